package testnet

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/miekg/dns"
	"golang.org/x/sync/errgroup"

	"mirnode/internal/base/freeport"
	"mirnode/internal/base/wait"
)

// Bounds of the DNS server.
const (
	maxUDPAnswer   = 1232 // bytes; what passes every path without fragments (DNS flag day 2020)
	maxAliases     = 8    // CNAME steps that one answer follows
	dnsIdleTimeout = 5 * time.Second
	maxTCPQueries  = 128 // on one connection
	stopTimeout    = 3 * time.Second
	maxDelay       = 30 * time.Second
	// maxWaiting bounds the answers that are delayed at one time. Further questions get no answer, as
	// from a server that is overloaded.
	maxWaiting = 512
	// maxRemembered bounds the questions that are recognised when they are sent again.
	maxRemembered = 256
)

// dnsServer answers with authority for all names.
type dnsServer struct {
	network *Network
	address netip.AddrPort
	servers []*dns.Server
	running errgroup.Group
	waiting chan struct{} // holds one for each answer that is delayed
	distort atomic.Pointer[func(*dns.Msg)]

	mu      sync.Mutex
	counted []datagram // owned by mu; the latest questions for keys, at most maxRemembered
}

// datagram identifies a question. A resolver sends the same one again if the answer is late.
type datagram struct {
	from, name string
	id         uint16
}

// repeated reports whether a question was counted already, and remembers it otherwise.
func (s *dnsServer) repeated(d datagram) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if slices.Contains(s.counted, d) {
		return true
	}
	s.counted = append(s.counted[max(0, len(s.counted)+1-maxRemembered):], d)
	return false
}

func startDNS(n *Network, at string) (*dnsServer, error) {
	listener, packets, err := freeport.ListenBoth(cmp.Or(at, anyPort))
	if err != nil {
		return nil, fmt.Errorf("listen for DNS: %w", err)
	}
	s := &dnsServer{
		network: n, address: listener.Addr().(*net.TCPAddr).AddrPort(), waiting: make(chan struct{}, maxWaiting),
	}
	s.servers = []*dns.Server{
		{Listener: listener, Handler: s, MaxTCPQueries: maxTCPQueries,
			ReadTimeout: dnsIdleTimeout, WriteTimeout: dnsIdleTimeout,
			IdleTimeout: func() time.Duration { return dnsIdleTimeout }},
		// By default the server wakes every two seconds, which makes days of virtual time expensive.
		{PacketConn: packets, Handler: s, UDPSize: dns.DefaultMsgSize, ReadTimeout: time.Hour},
	}
	for _, server := range s.servers {
		started := make(chan struct{})
		server.NotifyStartedFunc = func() { close(started) }
		s.running.Go(server.ActivateAndServe)
		// Shutdown refuses a server that is not running yet. ActivateAndServe on open sockets
		// always gets there.
		<-started
	}
	return s, nil
}

// Close stops the servers, and waits for the answers that are being sent.
func (s *dnsServer) Close() error {
	ctx, cancel := context.WithTimeout(context.Background(), stopTimeout)
	defer cancel()
	var failed error
	for _, server := range s.servers {
		failed = errors.Join(failed, server.ShutdownContext(ctx))
	}
	return errors.Join(failed, s.running.Wait())
}

// Distort has a function change every DNS answer before it is sent, as a faulty resolver does. nil ends that.
func (n *Network) Distort(change func(answer *dns.Msg)) { n.dns.distort.Store(&change) }

// ServeDNS implements dns.Handler.
func (s *dnsServer) ServeDNS(w dns.ResponseWriter, question *dns.Msg) {
	s.network.callRefresh()
	answer := s.answer(question, w.RemoteAddr())
	if answer == nil {
		return
	}
	if err := w.WriteMsg(answer); err != nil {
		s.network.log.Debug("DNS answer not sent", "error", err)
	}
}

// answer makes the answer for a name of the network; nil sends none.
func (s *dnsServer) answer(question *dns.Msg, from net.Addr) *dns.Msg {
	_, overUDP := from.(*net.UDPAddr)
	answer := new(dns.Msg).SetReply(question)
	answer.Authoritative = true
	size := dns.MinMsgSize
	opt := question.IsEdns0()
	if opt != nil {
		size = min(max(int(opt.UDPSize()), dns.MinMsgSize), maxUDPAnswer)
		answer.SetEdns0(maxUDPAnswer, opt.Do())
	}
	if !overUDP {
		size = dns.MaxMsgSize
	}
	switch {
	case question.Opcode != dns.OpcodeQuery:
		answer.Rcode = dns.RcodeNotImplemented
	case len(question.Question) != 1:
		answer.Rcode = dns.RcodeFormatError
	case opt != nil && opt.Version() != 0:
		answer.Rcode = dns.RcodeBadVers
	case question.Question[0].Qclass != dns.ClassINET, refused[question.Question[0].Qtype]:
		answer.Rcode = dns.RcodeRefused
	default:
		if !s.fill(answer, question.Question[0], from) {
			return nil
		}
	}
	if distort := s.distort.Load(); distort != nil && *distort != nil && len(answer.Question) == 1 {
		(*distort)(answer)
	}
	answer.Compress = true
	answer.Truncate(size)
	return answer
}

// refused are the types of questions that are not answered: zone transfers, and ANY (RFC 8482).
var refused = map[uint16]bool{dns.TypeAXFR: true, dns.TypeIXFR: true, dns.TypeANY: true}

// fill answers a question, with the faults of the domain that it is for. It reports whether
// anything is to be sent.
func (s *dnsServer) fill(answer *dns.Msg, q dns.Question, from net.Addr) bool {
	_, overUDP := from.(*net.UDPAddr)
	name := plainName(q.Name)
	if found := s.network.covering(name); len(found) > 0 {
		p := found[0]
		isKey := strings.HasPrefix(name, "_mir-key.")
		if isKey && q.Qtype == dns.TypeTXT && (!overUDP || !s.repeated(datagram{from.String(), name, answer.Id})) {
			s.network.count(p, func(c *Counts) { c.DNS++ })
		}
		if p.domain.DropDNS && isKey {
			return false
		}
		if d := min(p.domain.DNSDelay, maxDelay); d > 0 && !s.wait(d) {
			return false
		}
		if p.domain.Truncate && overUDP {
			answer.Truncated = true
			return true
		}
	}
	s.lookUp(answer, q.Name, q.Qtype)
	return true
}

// wait delays an answer, and reports whether it is to be sent at all.
func (s *dnsServer) wait(d time.Duration) bool {
	select {
	case s.waiting <- struct{}{}:
	default:
		return false
	}
	defer func() { <-s.waiting }()
	return wait.For(s.network.running, d)
}

// lookUp answers for the name, and follows its aliases.
func (s *dnsServer) lookUp(answer *dns.Msg, name string, rrtype uint16) {
	for range maxAliases {
		apex, rcode, found := s.network.find(plainName(name))
		matching, alias := pick(found, rrtype)
		for _, record := range matching {
			record = dns.Copy(record)
			// The letters' case is the question's, which some resolvers check, and a wildcard's
			// records bear the name that was asked for.
			record.Header().Name = name
			answer.Answer = append(answer.Answer, record)
		}
		if alias == "" {
			answer.Rcode = rcode
			if rcode == rcodeBlocked {
				block(answer)
			}
			if rcode == dns.RcodeNameError && s.network.isReal(plainName(name)) {
				explain(answer, dns.ExtendedErrorCodeOther, s.network.realNameNote)
			}
			if len(matching) == 0 && (rcode == dns.RcodeSuccess || rcode == dns.RcodeNameError) {
				answer.Ns = []dns.RR{s.network.soa(apex)}
			}
			return
		}
		name = alias
	}
	answer.Rcode = dns.RcodeServerFailure // the aliases form a loop, or too long a chain
}

// find returns the zone that a name is in, the code that answers for it, and its records: its own, also
// those that a published domain further up has for it, or else a wildcard's.
func (n *Network) find(name string) (apex string, rcode int, found []dns.RR) {
	covering := n.covering(name)
	if len(covering) == 0 {
		return n.suffix, n.rcodeOfNone(name), nil
	}
	p := covering[0]
	if code := p.rcode(name); code != "" {
		rcode, _ = parseRcode(code) // newZone has checked it
		return p.name, rcode, nil
	}
	if p.name == name {
		found = append(found, n.soa(name))
	}
	exists := false
	for _, up := range covering {
		own, known := up.zone[name]
		found, exists = append(found, own...), exists || known
	}
	if !exists {
		found, exists = p.zone.wildcard(p.name, name)
	}
	if !exists {
		return p.name, n.rcodeOfNone(name), nil
	}
	return p.name, dns.RcodeSuccess, found
}

// rcodeBlocked stands for the code "BLOCKED", which is not one of DNS.
const rcodeBlocked = -1

func parseRcode(code string) (rcode int, known bool) {
	if code == "BLOCKED" {
		return rcodeBlocked, true
	}
	rcode, known = dns.StringToRcode[code]
	return rcode, known
}

// block answers as a filtering resolver does: NXDOMAIN, with the extended error "Blocked" (RFC 8914).
func block(answer *dns.Msg) {
	answer.Rcode = dns.RcodeNameError
	explain(answer, dns.ExtendedErrorCodeBlocked, "")
}

// explain adds an extended error to an answer (RFC 8914), if the question allows that.
func explain(answer *dns.Msg, code uint16, text string) {
	if opt := answer.IsEdns0(); opt != nil {
		opt.Option = append(opt.Option, &dns.EDNS0_EDE{InfoCode: code, ExtraText: text})
	}
}

// isReal reports whether a name that is not published here could exist in the real DNS, and so gets a note.
func (n *Network) isReal(name string) bool {
	return n.realNameNote != "" && !strings.HasSuffix(name, ".test") && len(n.covering(name)) == 0
}

// rcodeOfNone is the code for a name without records: it exists if a published domain is below it.
func (n *Network) rcodeOfNone(name string) int {
	if n.leadsTo(name) {
		return dns.RcodeSuccess
	}
	return dns.RcodeNameError
}

// rcode is the code that the domain answers with in place of the name's records, or "".
func (p *published) rcode(name string) string {
	if p.domain.Rcode != "" {
		return p.domain.Rcode
	}
	if name == p.name {
		return p.domain.RcodeOf["@"]
	}
	return p.domain.RcodeOf[strings.TrimSuffix(name, "."+p.name)]
}

// pick returns the records of a type; or the CNAME, if there is one and the question is not for it.
func pick(found []dns.RR, rrtype uint16) (matching []dns.RR, alias string) {
	for _, record := range found {
		switch cname, isAlias := record.(*dns.CNAME); {
		case record.Header().Rrtype == rrtype:
			matching = append(matching, record)
		case isAlias:
			return []dns.RR{record}, cname.Target
		}
	}
	return matching, ""
}
