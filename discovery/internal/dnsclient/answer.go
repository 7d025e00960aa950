package dnsclient

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/miekg/dns"

	"mirnode/internal/base/untrusted"
)

const (
	// maxNotes and maxNote bound the text of a server's extended errors in reports.
	maxNotes = 4
	maxNote  = 200
)

var errReferral = errors.New("it refers to other servers, so it is not a resolver")

// decode unpacks a message and checks that it answers the query (RFC 5452 section 9.1). The error
// is errMismatch if it answers another query. A truncated message may have fewer records than its
// header says.
//
// A resolver that offers recursion loses its AA bit here, because CoreDNS sets that bit on every answer
// from its cache. A direct question to a name server asks for no recursion, so its reply keeps the bit.
func decode(query *dns.Msg, packed []byte) (*dns.Msg, error) {
	reply := new(dns.Msg)
	err := reply.Unpack(packed)
	if !reply.Response || reply.Id != query.Id || reply.Opcode != dns.OpcodeQuery {
		return nil, errMismatch
	}
	asked := query.Question[0]
	switch {
	case len(reply.Question) == 1:
		q := reply.Question[0]
		if q.Qtype != asked.Qtype || q.Qclass != asked.Qclass || !strings.EqualFold(q.Name, asked.Name) {
			return nil, errMismatch
		}
	case len(reply.Question) == 0 && reply.Rcode != dns.RcodeSuccess && reply.Rcode != dns.RcodeNameError:
		// Error responses may omit the question. A forged one only causes a query to another
		// server.
	default:
		return nil, errMismatch
	}
	if err != nil && !reply.Truncated {
		return nil, fmt.Errorf("the answer cannot be read: %w", err)
	}
	if query.RecursionDesired && reply.RecursionAvailable {
		reply.Authoritative = false
	}
	return reply, nil
}

// Read parses one packed reply to a query. It does not follow a CNAME chain beyond the reply. The
// error reports a reply without an answer, or an invalid one.
func Read(query *dns.Msg, packed []byte) (Answer, error) {
	reply, err := decode(query, packed)
	if err != nil {
		return Answer{}, err
	}
	if !answered(reply) {
		return Answer{Notes: extendedErrors(reply)}, errors.New(rcodeName(reply.Rcode))
	}
	w := newResolution(query.Question[0].Name)
	_, err = w.read(reply, query.Question[0].Qtype)
	return w.answer, err
}

// resolution is the state of a look-up that follows a CNAME chain.
type resolution struct {
	answer Answer
	at     string // the current name of the chain, canonical
	seen   map[string]bool
	found  bool // the last reply had the records
	denied bool // the last reply lacked them, and had their zone's SOA
}

func newResolution(name string) *resolution {
	name = dns.CanonicalName(name)
	return &resolution{
		answer: Answer{Authenticated: true, TrustsAD: true, Authoritative: true}, at: name,
		seen: map[string]bool{name: true},
	}
}

// read processes one reply. If done is false, w.at has to be queried next.
func (w *resolution) read(reply *dns.Msg, qtype uint16) (done bool, err error) {
	w.note(extendedErrors(reply))
	started := w.at
	for {
		target, ttl, err := cnameAt(reply, w.at)
		if err != nil {
			return false, err
		}
		if target == "" {
			break
		}
		if w.seen[target] {
			return false, fmt.Errorf("the CNAME chain loops at %s", clip(target))
		}
		if len(w.answer.Chain) == MaxChain {
			return false, fmt.Errorf("the CNAME chain is longer than %d", MaxChain)
		}
		w.seen[target] = true
		w.answer.Chain = append(w.answer.Chain, strings.TrimSuffix(target, "."))
		w.shorten(ttl)
		if len(w.answer.Chain) == 1 {
			w.answer.AliasTTL = w.answer.TTL
		}
		w.at = target
	}
	found := w.collect(reply, qtype)
	w.found, w.denied = found, !found && hasSOA(reply, w.at)
	negative, ttl, referral := authority(reply)
	switch {
	case found && reply.Rcode == dns.RcodeNameError:
		return false, errors.New("the answer has records for a name that it reports as missing")
	case found:
		return true, nil
	case reply.Rcode == dns.RcodeNameError || negative:
		if negative {
			w.shorten(ttl)
		}
		w.answer.HasTTL = negative
		w.answer.Missing = reply.Rcode == dns.RcodeNameError
		return true, nil
	case w.at != started:
		return false, nil // the chain continues beyond this reply
	case referral:
		return false, errReferral
	}
	w.answer.HasTTL = false
	return true, nil
}

// cnameAt returns the target of the name's CNAME, or "".
func cnameAt(reply *dns.Msg, name string) (target string, ttl uint32, err error) {
	for _, rr := range reply.Answer {
		cname, ok := rr.(*dns.CNAME)
		if !ok || !owns(rr, name) {
			continue
		}
		next := dns.CanonicalName(cname.Target)
		if target != "" && next != target {
			return "", 0, fmt.Errorf("%s has several CNAME records", clip(name))
		}
		target, ttl = next, cname.Hdr.Ttl
	}
	return target, ttl, nil
}

// collect adds the records of the type and the current name to the answer.
func (w *resolution) collect(reply *dns.Msg, qtype uint16) (found bool) {
	for _, rr := range reply.Answer {
		if rr.Header().Rrtype != qtype || !owns(rr, w.at) {
			continue
		}
		switch rr := rr.(type) {
		case *dns.TXT:
			w.answer.TXT = append(w.answer.TXT, unescape(strings.Join(rr.Txt, "")))
		case *dns.A:
			ip, ok := netip.AddrFromSlice(rr.A.To4())
			if !ok {
				continue
			}
			w.answer.Addresses = append(w.answer.Addresses, ip)
		case *dns.AAAA:
			ip, ok := netip.AddrFromSlice(rr.AAAA.To16())
			if !ok {
				continue
			}
			w.answer.Addresses = append(w.answer.Addresses, ip)
		case *dns.SRV:
			w.answer.Services = append(w.answer.Services, Service{
				Host: strings.TrimSuffix(dns.CanonicalName(rr.Target), "."), Port: rr.Port, Priority: rr.Priority,
				Weight: rr.Weight,
			})
		default:
			continue
		}
		w.shorten(rr.Header().Ttl)
		found = true
	}
	return found
}

// authority reports whether a reply has an SOA, which makes it a negative answer with that TTL (RFC
// 2308 section 5), or is a referral: NS records without SOA.
func authority(reply *dns.Msg) (negative bool, ttl uint32, referral bool) {
	for _, rr := range reply.Ns {
		switch rr := rr.(type) {
		case *dns.SOA:
			return true, min(rr.Hdr.Ttl, rr.Minttl), false
		case *dns.NS:
			referral = !reply.Authoritative
		}
	}
	return false, 0, referral
}

// hasSOA reports whether a reply has the SOA of a zone that contains the name. A server that answers
// with authority for all names, as in a test network, may have one SOA for all of them.
func hasSOA(reply *dns.Msg, name string) bool {
	return slices.ContainsFunc(reply.Ns, func(rr dns.RR) bool {
		h := rr.Header()
		return h.Rrtype == dns.TypeSOA && (reply.Authoritative || dns.IsSubDomain(h.Name, name))
	})
}

func owns(rr dns.RR, name string) bool {
	h := rr.Header()
	return h.Class == dns.ClassINET && dns.CanonicalName(h.Name) == name
}

// shorten lowers the answer's TTL. Values with the top bit set are zero (RFC 2181 section 8).
func (w *resolution) shorten(seconds uint32) {
	if seconds > 1<<31-1 {
		seconds = 0
	}
	ttl := time.Duration(seconds) * time.Second
	if !w.answer.HasTTL || ttl < w.answer.TTL {
		w.answer.TTL, w.answer.HasTTL = ttl, true
	}
}

func (w *resolution) note(notes []string) {
	for _, n := range notes {
		if len(w.answer.Notes) < maxNotes && !slices.Contains(w.answer.Notes, n) {
			w.answer.Notes = append(w.answer.Notes, n)
		}
	}
}

// extendedErrors returns a reply's extended DNS errors as text (RFC 8914).
func extendedErrors(reply *dns.Msg) []string {
	var notes []string
	for _, ede := range edes(reply) {
		text, ok := dns.ExtendedErrorCodeToString[ede.InfoCode]
		if !ok {
			text = "extended error " + strconv.Itoa(int(ede.InfoCode))
		}
		if ede.ExtraText != "" {
			text += ": " + clip(ede.ExtraText)
		}
		notes = append(notes, text)
	}
	return notes
}

// answered reports whether a reply is the domain's positive or negative answer.
func answered(reply *dns.Msg) bool {
	return (reply.Rcode == dns.RcodeSuccess || reply.Rcode == dns.RcodeNameError) && !filtered(reply)
}

// filtered reports whether a resolver says that its own policy has replaced the domain's answer (RFC
// 8914). Such a reply can be NXDOMAIN, be empty, or have the address of a warning page.
func filtered(reply *dns.Msg) bool {
	return slices.ContainsFunc(edes(reply), func(e *dns.EDNS0_EDE) bool {
		switch e.InfoCode {
		case dns.ExtendedErrorCodeForgedAnswer, dns.ExtendedErrorCodeBlocked, dns.ExtendedErrorCodeCensored,
			dns.ExtendedErrorCodeFiltered:
			return true
		}
		return false
	})
}

// failedValidation reports whether a resolver returned SERVFAIL because of DNSSEC validation,
// according to the extended errors 6 to 12 of RFC 8914.
func failedValidation(reply *dns.Msg) bool {
	if reply.Rcode != dns.RcodeServerFailure {
		return false
	}
	return slices.ContainsFunc(edes(reply), func(e *dns.EDNS0_EDE) bool {
		return e.InfoCode >= dns.ExtendedErrorCodeDNSBogus && e.InfoCode <= dns.ExtendedErrorCodeNSECMissing
	})
}

func edes(reply *dns.Msg) []*dns.EDNS0_EDE {
	opt := reply.IsEdns0()
	if opt == nil {
		return nil
	}
	var list []*dns.EDNS0_EDE
	for _, o := range opt.Option {
		if ede, ok := o.(*dns.EDNS0_EDE); ok && len(list) < maxNotes {
			list = append(list, ede)
		}
	}
	return list
}

func rcodeName(code int) string {
	if name, ok := dns.RcodeToString[code]; ok {
		return name
	}
	return "RCODE " + strconv.Itoa(code)
}

// unescape decodes the presentation format (\DDD and \c, RFC 1035 section 5.1), in which the DNS
// library stores character strings.
func unescape(s string) string {
	if !strings.Contains(s, `\`) {
		return s
	}
	out := make([]byte, 0, len(s))
	for i := 0; i < len(s); i++ {
		if s[i] != '\\' || i+1 == len(s) {
			out = append(out, s[i])
			continue
		}
		if i+3 < len(s) {
			if n, err := strconv.ParseUint(s[i+1:i+4], 10, 8); err == nil {
				out = append(out, byte(n))
				i += 3
				continue
			}
		}
		i++
		out = append(out, s[i])
	}
	return string(out)
}

// clip formats a server's text for a report: printable and short.
func clip(s string) string { return untrusted.Printable(s, maxNote) }
