package dnstest

import (
	"net"
	"strings"
	"sync"
	"testing"

	"mirnode/internal/base/freeport"

	"github.com/miekg/dns"
)

// Handler returns the reply to a query over "udp" or "tcp". The bytes are sent unchanged; nil sends
// no reply.
type Handler func(query *dns.Msg, network string) []byte

// Serve serves DNS on a free loopback port, over UDP and TCP, until the test ends, and returns
// host:port. The handler is called concurrently. The test cannot end before it returns.
func Serve(t testing.TB, handler Handler) string {
	t.Helper()
	return ServeAt(t, "127.0.0.1", handler)
}

// ServeAt is Serve at another IPv4 loopback address.
func ServeAt(t testing.TB, address string, handler Handler) string {
	t.Helper()
	tcp, udp, err := freeport.ListenBoth(net.JoinHostPort(address, "0"))
	if err != nil {
		t.Fatal(err)
	}
	answer := func(network string) dns.HandlerFunc {
		return func(w dns.ResponseWriter, query *dns.Msg) {
			if reply := handler(query, network); reply != nil {
				_, _ = w.Write(reply) // the client may be gone
			}
		}
	}
	servers := []*dns.Server{{PacketConn: udp, Handler: answer("udp")}, {Listener: tcp, Handler: answer("tcp")}}
	for _, s := range servers {
		up := make(chan struct{})
		s.NotifyStartedFunc = func() { close(up) }
		done := make(chan struct{})
		go func() {
			defer close(done)
			_ = s.ActivateAndServe() // ends with Shutdown
		}()
		<-up
		t.Cleanup(func() {
			// the context has ended, so this closes at once; ActivateAndServe waits for handlers
			_ = s.ShutdownContext(t.Context())
			<-done
		})
	}
	return tcp.Addr().String()
}

// Pack returns a message's bytes. It panics if the message is invalid.
func Pack(m *dns.Msg) []byte {
	packed, err := m.Pack()
	if err != nil {
		panic(err)
	}
	return packed
}

// Records is a small authoritative server whose records can change while it runs. It is safe for
// concurrent use.
type Records struct {
	mu      sync.Mutex
	rrs     map[string][]dns.RR // by lower-case name; owned by mu
	queries map[string]int      // by "TYPE name"; owned by mu
}

// Set replaces all records of a name. Each is a line of a zone file, such as `300 IN A 192.0.2.1`.
func (r *Records) Set(name string, records ...string) {
	var rrs []dns.RR
	for _, text := range records {
		rr, err := dns.NewRR(dns.Fqdn(name) + " " + text)
		if err != nil {
			panic(err)
		}
		rrs = append(rrs, rr)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.rrs == nil {
		r.rrs = make(map[string][]dns.RR)
	}
	r.rrs[strings.ToLower(dns.Fqdn(name))] = rrs
}

// Queries returns the number of queries such as "TXT _mir-key.example.com".
func (r *Records) Queries(question string) int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.queries[question]
}

// Answer is the Handler.
func (r *Records) Answer(query *dns.Msg, _ string) []byte {
	reply := new(dns.Msg)
	reply.SetReply(query)
	q := query.Question[0]
	name := strings.ToLower(q.Name)
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.queries == nil {
		r.queries = make(map[string]int)
	}
	r.queries[dns.TypeToString[q.Qtype]+" "+strings.TrimSuffix(name, ".")]++
	rrs, exists := r.rrs[name]
	for _, rr := range rrs {
		if rr.Header().Rrtype == q.Qtype || rr.Header().Rrtype == dns.TypeCNAME {
			reply.Answer = append(reply.Answer, rr)
		}
	}
	if !exists {
		reply.Rcode = dns.RcodeNameError
	}
	if len(reply.Answer) == 0 {
		soa, err := dns.NewRR(". 60 IN SOA ns. hostmaster. 1 3600 600 86400 60")
		if err != nil {
			panic(err)
		}
		reply.Ns = append(reply.Ns, soa)
	}
	return Pack(reply)
}
