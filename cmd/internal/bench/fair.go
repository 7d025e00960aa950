package bench

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"mirnode/internal/base/wait"
	"mirnode/node"
	"mirnode/protocol"
)

const (
	calmCount = 1_000 // each with an address and a connection of its own
	// calmRate is how many requests all of them send a second: about a fifth of what two cores can do,
	// since each takes 0.1 ms of the node's time, and as much of the clients'.
	calmRate    = 2_000
	calmEach    = 6  // requests of each in a round
	calmSubmits = 10 // one in so many of them submits a claim

	// calmPause lets the node end what the greedy client began.
	calmPause = time.Second

	greedyConnections = 256     // as many as a node takes of one client
	greedyMost        = 300_000 // its requests in a round, at most
)

// benchFair measures how long the requests of calm clients take while another client sends as much as
// it can. The limit is how long they take without it. The two take turns, at a node with the limits
// that nodes have by default. The greedy client has a new address in each round, and so full budgets.
// A third turn has a flood of new claims in its place.
//
// All clients have addresses in 127.0.0.0/8, which Linux has without being asked.
func benchFair(ctx context.Context, w *suite) (_ []Measurement, err error) {
	// The calm clients' domains are exempt from the storage budgets, as partners are.
	c, err := w.federation(ctx, "fair", 1, append(defaultLimits(), "--limits-exempt-domains", "example.com")...)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, c.Close()) }()
	nodes, closeIdle, err := clientsOf(c)
	if err != nil {
		return nil, err
	}
	defer closeIdle()
	clients := min(calmCount, w.Requests)
	claims, err := w.corpus.claims(ctx, 0, spreadFirst+3*lookupRounds*(clients*calmEach/calmSubmits+1))
	if err != nil {
		return nil, err
	}
	known := claims[:spreadFirst]
	if err := warmUp(ctx, nodes, known); err != nil {
		return nil, err
	}
	spam, err := newFlood(c.State().Dir, clients*floodEach)
	if err != nil {
		return nil, err
	}
	address := strings.TrimPrefix(c.State().Nodes[0].URL, "http://")
	calm := &calmClients{known: known, fresh: claims[spreadFirst:]}
	defer calm.close()
	if err := calm.connect(ctx, address, clients); err != nil {
		return nil, err
	}

	var alone, beside, flooded calmTimes
	for round := range lookupRounds {
		wait.For(ctx, calmPause)
		if err := calm.round(ctx, &alone); err != nil {
			return nil, err
		}
		for i, other := range []struct {
			name    string
			request func(connection int) []byte
			times   *calmTimes
		}{{"greedy client", greedyRequests(known), &beside}, {"flood", spam.request, &flooded}} {
			wait.For(ctx, time.Duration(i)*calmPause)
			stop, err := beGreedy(ctx, address, loopbackAddress(calmCount+2*round+i), other.request)
			if err != nil {
				return nil, err
			}
			err = calm.round(ctx, other.times)
			w.print("  the %s sent %d requests", other.name, stop())
			if err != nil {
				return nil, err
			}
		}
	}
	name := fmt.Sprintf("%d calm clients beside a greedy one, p99 of ", clients)
	return []Measurement{
		slowed(name+"GET /claims/{id}", beside.reads, alone.reads),
		slowed(name+"POST /claims", beside.submissions, alone.submissions),
		slowed("a partner during a flood of new claims, p99 of POST /claims", flooded.submissions, alone.submissions),
	}, nil
}

// slowed compares times, in milliseconds, with those without the greedy client.
func slowed(name string, beside, alone []float64) Measurement {
	m := Measurement{Name: name, Value: median(beside), Unit: "ms"}
	return against(m, "without it", median(alone))
}

// defaultLimits returns flags that give a cluster's node the limits that nodes have by default.
func defaultLimits() (flags []string) {
	settings := node.Default()
	for _, s := range settings.Settings() {
		if strings.HasPrefix(s.Key, "limits.") && s.Value() != "" {
			flags = append(flags, "--"+s.Flag(), s.Value())
		}
	}
	return flags
}

// loopbackAddress returns the address of client i.
func loopbackAddress(i int) netip.Addr {
	return netip.AddrFrom4([4]byte{127, 1, byte(i / 250), byte(i%250 + 1)})
}

// caller is a connection of one client.
type caller struct {
	net.Conn
	reader *bufio.Reader
}

// connectFrom connects from a loopback address.
func connectFrom(ctx context.Context, from netip.Addr, to string) (*caller, error) {
	dialer := net.Dialer{LocalAddr: &net.TCPAddr{IP: from.AsSlice()}}
	connection, err := dialer.DialContext(ctx, "tcp4", to)
	if err != nil {
		return nil, err
	}
	return &caller{connection, bufio.NewReader(connection)}, nil
}

// ask sends a request, and reads the answer to its end.
func (p *caller) ask(request []byte) (status int, err error) {
	if _, err := p.Write(request); err != nil {
		return 0, err
	}
	answer, err := http.ReadResponse(p.reader, nil)
	if err != nil {
		return 0, err
	}
	_, err = io.Copy(io.Discard, answer.Body)
	return answer.StatusCode, errors.Join(err, answer.Body.Close())
}

// calmClients are clients that each send a request now and then.
type calmClients struct {
	clients []*caller
	known   []*protocol.Claim // those that the node has
	fresh   []*protocol.Claim // those to submit
	next    atomic.Int64      // of fresh
}

// calmTimes has the p99 of each round, in milliseconds.
type calmTimes struct{ reads, submissions []float64 }

func (k *calmClients) connect(ctx context.Context, address string, clients int) error {
	for i := range clients {
		client, err := connectFrom(ctx, loopbackAddress(i), address)
		if err != nil {
			return err
		}
		k.clients = append(k.clients, client)
	}
	return nil
}

func (k *calmClients) close() {
	for _, client := range k.clients {
		_ = client.Close() // a benchmark's client has nothing to lose
	}
}

// round has each client send its requests, one after the other, spread evenly over the time.
func (k *calmClients) round(ctx context.Context, into *calmTimes) error {
	reads, submissions := make([][]time.Duration, len(k.clients)), make([][]time.Duration, len(k.clients))
	group, ctx := errgroup.WithContext(ctx)
	start := time.Now()
	for c, client := range k.clients {
		group.Go(func() error {
			for n := range calmEach {
				i := n*len(k.clients) + c
				if !wait.For(ctx, time.Until(start.Add(time.Duration(i)*time.Second/calmRate))) {
					return ctx.Err()
				}
				request, want, times := get("/claims/"+k.known[i%len(k.known)].ID()), http.StatusOK, &reads[c]
				if i%calmSubmits == 0 {
					request, want = post("/claims", k.fresh[k.next.Add(1)-1].Raw()), http.StatusCreated
					times = &submissions[c]
				}
				began := time.Now()
				status, err := client.ask(request)
				if err == nil && status != want {
					err = fmt.Errorf("a calm client was answered %d", status)
				}
				if err != nil {
					return err
				}
				*times = append(*times, time.Since(began))
			}
			return nil
		})
	}
	if err := group.Wait(); err != nil {
		return err
	}
	into.reads = append(into.reads, slowest(reads))
	into.submissions = append(into.submissions, slowest(submissions))
	return nil
}

// slowest returns the p99 of all clients' times, in milliseconds.
func slowest(times [][]time.Duration) float64 {
	all := slices.Concat(times...)
	slices.Sort(all)
	return milliseconds(share(0.99, all))
}

// greedyRequests returns what the greedy client sends: all kinds that anybody can, the dearest of each.
func greedyRequests(known []*protocol.Claim) func(connection int) []byte {
	var lines []byte
	for i := range ingestBatch {
		lines = append(append(lines, known[i%len(known)].Raw()...), '\n')
	}
	requests := [][]byte{
		get("/claims?limit=200&domain=" + known[0].Domain), get("/claims?subject=" + known[0].Subject),
		get("/log/entries?start=0&end=300"), post("/claims", known[0].Raw()), post("/claims/batch", lines),
		post("/verify", known[0].Raw()),
	}
	return func(connection int) []byte { return requests[connection%len(requests)] }
}

// beGreedy sends requests from one address over all connections that it gets, each as soon as the last
// was answered, whatever the answer was. stop ends that, and returns their number.
func beGreedy(
	ctx context.Context, address string, from netip.Addr, request func(connection int) []byte,
) (stop func() int64, err error) {
	ctx, cancel := context.WithCancel(ctx)
	var sent atomic.Int64
	var all sync.WaitGroup
	stop = func() int64 {
		cancel()
		all.Wait()
		return sent.Load()
	}
	for i := range greedyConnections {
		client, err := connectFrom(ctx, from, address)
		if err != nil {
			stop()
			return nil, err
		}
		all.Go(func() {
			for {
				closeNow := context.AfterFunc(ctx, func() { _ = client.Close() })
				var err error
				for err == nil && sent.Add(1) <= greedyMost {
					_, err = client.ask(request(i))
				}
				closeNow()
				_ = client.Close()
				if err == nil || ctx.Err() != nil {
					return
				}
				// the node closed the connection
				if client, err = connectFrom(ctx, from, address); err != nil {
					return
				}
			}
		})
	}
	return stop, nil
}
