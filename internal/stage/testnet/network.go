package testnet

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"strings"
	"sync"
	"time"
)

// NameServer is the host that every zone's SOA record names.
const NameServer = "ns.mir-cluster.test."

// Options say where the servers listen, and for which names.
type Options struct {
	// Suffix is the domain above the published ones; "" is the whole tree, as of a root server.
	Suffix      string
	DNSListen   string // host:port, UDP and TCP; "": any free port of 127.0.0.1
	HTTPSListen string // "": any free port of 127.0.0.1
	// Address is that of domains which name no other; the zero value: that of the HTTPS server.
	Address   netip.Addr
	Authority *Authority   // nil: a new one, for names below Suffix and below .test alone
	Logger    *slog.Logger // nil: silent
	// RealNameNote accompanies the answer that a name outside .test does not exist; "": none.
	RealNameNote string
}

// Network is a running pair of servers. Its methods may be called from several goroutines.
type Network struct {
	realNameNote string // see Options

	suffix    string
	address   netip.Addr
	log       *slog.Logger
	authority *Authority
	dns       *dnsServer
	https     *httpsServer
	running   context.Context //nolint:containedctx // until Close: delayed answers are dropped then
	stop      context.CancelFunc

	mu       sync.Mutex              // guards all below
	domains  map[string]*published   // by lower-case name without a final dot
	handlers map[string]http.Handler // by lower-case host
	serial   uint32                  // of the SOA records; grows with each change
	refresh  func()                  // see SetRefresh
}

// published is a domain in force. Network.mu guards the counts; the rest does not change.
type published struct {
	name   string
	domain Domain
	zone   zone
	counts Counts
	guest  net.Conn // of the Guest that published it; nil: the owner did
}

// Start listens, and answers until Close.
func Start(o Options) (*Network, error) {
	n := &Network{
		suffix: plainName(o.Suffix), address: o.Address, log: o.Logger, authority: o.Authority,
		domains: map[string]*published{}, handlers: map[string]http.Handler{}, realNameNote: o.RealNameNote,
	}
	if n.log == nil {
		n.log = slog.New(slog.DiscardHandler)
	}
	n.running, n.stop = context.WithCancel(context.Background())
	var err error
	if n.authority == nil {
		if n.authority, err = NewAuthority("mir conformance CA", time.Now, n.suffix, "test"); err != nil {
			return nil, err
		}
	}
	if n.https, err = startHTTPS(n, o.HTTPSListen); err != nil {
		return nil, err
	}
	if !n.address.IsValid() {
		n.address = n.https.address.Addr()
	}
	if n.dns, err = startDNS(n, o.DNSListen); err != nil {
		return nil, errors.Join(err, n.https.Close())
	}
	return n, nil
}

// Close stops both servers within a few seconds.
func (n *Network) Close() error {
	n.stop()
	return errors.Join(n.dns.Close(), n.https.Close())
}

// DNS is where the DNS server listens, for UDP and TCP.
func (n *Network) DNS() netip.AddrPort { return n.dns.address }

// HTTPS is where the HTTPS server listens. Its port takes the place of 443.
func (n *Network) HTTPS() netip.AddrPort { return n.https.address }

// Authority signs the certificates of the HTTPS server.
func (n *Network) Authority() *Authority { return n.authority }

// SetRefresh has f called before each answer, so that it can publish what has changed; nil ends that.
func (n *Network) SetRefresh(f func()) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.refresh = f
}

func (n *Network) callRefresh() {
	n.mu.Lock()
	refresh := n.refresh
	n.mu.Unlock()
	if refresh != nil {
		refresh()
	}
}

// Handle serves a host over HTTPS with h, where no document is published; nil removes the handler.
// The host must be published too, so that it has an address and a certificate.
func (n *Network) Handle(host string, h http.Handler) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.handlers[plainName(host)] = h
}

// handler is the host's own, or nil.
func (n *Network) handler(host string) http.Handler {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.handlers[host]
}

// Publish puts a domain in force, in place of what it published before. Its counts go on.
func (n *Network) Publish(name string, d Domain) error {
	p, err := n.prepare(name, d)
	if err != nil {
		return err
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.put(p)
	return nil
}

// put puts a domain in force, with the counts of the one that it replaces. Its caller holds mu.
func (n *Network) put(p *published) {
	if before := n.domains[p.name]; before != nil {
		p.counts = before.counts
	}
	n.domains[p.name] = p
	n.serial++
}

// Replace puts domains in force in place of all that was published, in one step, but keeps the other
// domains of guests. Serial becomes that of the SOA records. An error changes nothing.
func (n *Network) Replace(serial uint32, domains map[string]Domain) error {
	next := make(map[string]*published, len(domains))
	for name, d := range domains {
		p, err := n.prepare(name, d)
		if err != nil {
			return err
		}
		next[p.name] = p
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	for name, p := range n.domains {
		if p.guest != nil && next[name] == nil {
			next[name] = p
		}
	}
	n.domains, n.serial = next, serial
	return nil
}

func (n *Network) prepare(name string, d Domain) (*published, error) {
	name = plainName(name)
	zone, err := newZone(name, &d, n.address)
	return &published{name: name, domain: d, zone: zone}, err
}

// Remove withdraws a domain: it does not exist any more.
func (n *Network) Remove(name string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	delete(n.domains, plainName(name))
	n.serial++
}

// Queries counts the queries for a domain since it was first published.
func (n *Network) Queries(name string) Counts {
	n.mu.Lock()
	defer n.mu.Unlock()
	if p := n.domains[plainName(name)]; p != nil {
		return p.counts
	}
	return Counts{}
}

// count adds to a domain's counts.
func (n *Network) count(p *published, add func(*Counts)) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if now := n.domains[p.name]; now != nil {
		add(&now.counts)
	}
}

// covering returns the published domains that the name is or is below, the nearest first.
func (n *Network) covering(name string) []*published {
	n.mu.Lock()
	defer n.mu.Unlock()
	var found []*published
	for more := true; more; _, name, more = strings.Cut(name, ".") {
		if p := n.domains[name]; p != nil {
			found = append(found, p)
		}
	}
	return found
}

// leadsTo reports whether a published domain lies below the name, which therefore exists.
func (n *Network) leadsTo(name string) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	for domain := range n.domains {
		if below(domain, name) {
			return true
		}
	}
	return name == ""
}

// plainName is a name as it is looked up: in lower case, without a final dot.
func plainName(name string) string { return strings.ToLower(strings.TrimSuffix(name, ".")) }

// below reports whether a name is the domain or lies below it. All names lie below "".
func below(name, domain string) bool {
	return name == domain || domain == "" || strings.HasSuffix(name, "."+domain)
}
