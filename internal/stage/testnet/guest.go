package testnet

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"path/filepath"
	"sync"
	"time"
)

// Bounds of guests: far above what the conformance suite needs.
const (
	maxGuestLine = 16 << 20         // bytes of a request or an answer
	maxDomains   = 50_000           // with this many domains in force, guests cannot add more
	maxGuests    = 8                // at the same time
	guestTimeout = 30 * time.Second // for one request and its answer
)

// Names publishes domains for nodes under test. It is a [Network], or a [Guest] of another process's.
type Names interface {
	Publish(name string, d Domain) error
	Remove(name string)
	Queries(name string) Counts
	DNS() netip.AddrPort
	HTTPS() netip.AddrPort
}

// guestRequest is a line of JSON that a guest sends. With neither change, it only asks for the counts.
type guestRequest struct {
	Name    string
	Publish *Domain
	Remove  bool
}

// guestAnswer is the line that answers a guestRequest.
type guestAnswer struct {
	Refusal    string
	Counts     Counts
	DNS, HTTPS netip.AddrPort
}

// Guest publishes domains in the Network of another process, until it is closed or its own process
// ends. It cannot change the domains of that Network's owner. Safe for concurrent use.
type Guest struct {
	dns, https netip.AddrPort
	lost       func(error)

	mu         sync.Mutex // held from a request until its answer
	connection net.Conn
	answers    *bufio.Scanner
}

// Join connects to the Unix socket of [Network.ServeGuests]. If the connection breaks later, every
// call reports that to lost, and has no effect.
func Join(ctx context.Context, socket string, lost func(error)) (*Guest, error) {
	connection, err := new(net.Dialer).DialContext(ctx, "unix", socket)
	if err != nil {
		return nil, err
	}
	g := &Guest{connection: connection, answers: guestLines(connection), lost: lost}
	answer, err := g.exchange(guestRequest{})
	if err != nil {
		return nil, errors.Join(err, connection.Close())
	}
	g.dns, g.https = answer.DNS, answer.HTTPS
	return g, nil
}

func guestLines(r io.Reader) *bufio.Scanner {
	lines := bufio.NewScanner(r)
	lines.Buffer(nil, maxGuestLine)
	return lines
}

func (g *Guest) exchange(request guestRequest) (answer guestAnswer, err error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if err := g.connection.SetDeadline(time.Now().Add(guestTimeout)); err != nil {
		return answer, err
	}
	if err := json.NewEncoder(g.connection).Encode(request); err != nil {
		return answer, err
	}
	if !g.answers.Scan() {
		return answer, errors.Join(errors.New("the connection has ended"), g.answers.Err())
	}
	err = json.Unmarshal(g.answers.Bytes(), &answer)
	return answer, err
}

// ask is exchange, and reports a broken connection.
func (g *Guest) ask(request guestRequest) (guestAnswer, error) {
	answer, err := g.exchange(request)
	if err != nil {
		g.lost(err)
	}
	return answer, err
}

// Publish is [Network.Publish]. It refuses a domain of the Network's owner.
func (g *Guest) Publish(name string, d Domain) error {
	answer, err := g.ask(guestRequest{Name: name, Publish: &d})
	if answer.Refusal != "" {
		return errors.New(answer.Refusal)
	}
	return err
}

// Remove is [Network.Remove]. It leaves a domain of the Network's owner alone.
func (g *Guest) Remove(name string) {
	_, _ = g.ask(guestRequest{Name: name, Remove: true}) // lost has been told
}

// Queries is [Network.Queries].
func (g *Guest) Queries(name string) Counts {
	answer, _ := g.ask(guestRequest{Name: name}) // lost has been told
	return answer.Counts
}

// DNS is [Network.DNS].
func (g *Guest) DNS() netip.AddrPort { return g.dns }

// HTTPS is [Network.HTTPS].
func (g *Guest) HTTPS() netip.AddrPort { return g.https }

// Close disconnects, after which the Network withdraws the guest's domains.
func (g *Guest) Close() error { return g.connection.Close() }

// ServeGuests serves each [Guest] that connects, until the listener is closed. It then disconnects them
// all. Whoever can connect can publish, so the listener should be a Unix socket of the same user.
func (n *Network) ServeGuests(listener net.Listener) {
	ctx, cancel := context.WithCancel(context.Background())
	var serving sync.WaitGroup
	defer serving.Wait()
	defer cancel()
	slots := make(chan struct{}, maxGuests)
	for {
		connection, err := listener.Accept()
		if err != nil {
			return
		}
		select {
		case slots <- struct{}{}:
			serving.Go(func() {
				defer func() { <-slots }()
				n.serveGuest(ctx, connection)
			})
		default:
			_ = connection.Close() // there are too many guests
		}
	}
}

func (n *Network) serveGuest(ctx context.Context, guest net.Conn) {
	defer func() { _ = guest.Close() }() // nothing is left to send
	defer context.AfterFunc(ctx, func() { _ = guest.Close() })()
	defer n.removeAllOf(guest)
	for requests := guestLines(guest); requests.Scan(); {
		var request guestRequest
		err := json.Unmarshal(requests.Bytes(), &request)
		if err == nil && (request.Publish != nil || request.Remove) {
			err = n.changeFor(guest, request)
		}
		answer := guestAnswer{Counts: n.Queries(request.Name), DNS: n.DNS(), HTTPS: n.HTTPS()}
		if err != nil {
			answer.Refusal = err.Error()
		}
		if json.NewEncoder(guest).Encode(answer) != nil {
			return
		}
	}
}

// changeFor publishes or removes a guest's domain.
func (n *Network) changeFor(guest net.Conn, request guestRequest) error {
	var next *published
	if request.Publish != nil {
		var err error
		if next, err = n.prepare(request.Name, *request.Publish); err != nil {
			return err
		}
		next.guest = guest
	}
	n.callRefresh()
	n.mu.Lock()
	defer n.mu.Unlock()
	name := plainName(request.Name)
	before := n.domains[name]
	switch {
	case before != nil && before.guest == nil:
		return fmt.Errorf("%s is already published, and does not belong to the suite", name)
	case next == nil:
		delete(n.domains, name)
	case before == nil && len(n.domains) >= maxDomains:
		return fmt.Errorf("%d domains are already published", maxDomains)
	default:
		n.put(next)
	}
	return nil
}

func (n *Network) removeAllOf(guest net.Conn) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for name, p := range n.domains {
		if p.guest == guest {
			delete(n.domains, name)
		}
	}
}

// plainDocument is a Document without its methods, so that encoding/json uses its default encoding.
type plainDocument Document

// sentDocument is a Document as a guest sends it. Its body is in base64, since it need not be UTF-8.
type sentDocument struct {
	plainDocument
	Body []byte
}

// MarshalJSON keeps every byte of the body.
func (d Document) MarshalJSON() ([]byte, error) {
	return json.Marshal(sentDocument{plainDocument(d), []byte(d.Body)})
}

// UnmarshalJSON reads what MarshalJSON has written.
func (d *Document) UnmarshalJSON(data []byte) error {
	var sent sentDocument
	err := json.Unmarshal(data, &sent)
	*d = Document(sent.plainDocument)
	d.Body = string(sent.Body)
	return err
}

// GuestSocket returns the path of a cluster's socket for guests, which is beside that for commands.
func GuestSocket(control string) string { return filepath.Join(filepath.Dir(control), "names.sock") }
