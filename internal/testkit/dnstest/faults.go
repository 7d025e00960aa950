package dnstest

import (
	"net"
	"strings"

	"github.com/miekg/dns"
)

// Fault turns a sound answer to one question into that of a faulty resolver.
type Fault = func(answer *dns.Msg)

// BadResolvers are the resolvers whose answers say nothing about any domain, by name.
var BadResolvers = map[string]Fault{
	// A hotel's log-in page has every name. Its address is on loopback, but no test allows it.
	"portal":   func(m *dns.Msg) { onlyAddress(m, net.IPv4(127, 200, 0, 1)) },
	"no-names": func(m *dns.Msg) { empty(m, dns.RcodeNameError) },
	"no-txt": func(m *dns.Msg) {
		if m.Question[0].Qtype == dns.TypeTXT {
			empty(m, dns.RcodeSuccess)
		}
	},
	"no-underscores": func(m *dns.Msg) {
		if strings.HasPrefix(m.Question[0].Name, "_") {
			empty(m, dns.RcodeSuccess)
		}
	},
	"foreign-soa": func(m *dns.Msg) {
		empty(m, dns.RcodeNameError)
		m.Ns = []dns.RR{&dns.SOA{Hdr: header("hotel.invalid.", dns.TypeSOA), Ns: "ns.", Mbox: "hostmaster."}}
	},
	"referral": func(m *dns.Msg) {
		empty(m, dns.RcodeSuccess)
		m.Ns = []dns.RR{&dns.NS{Hdr: header(".", dns.TypeNS), Ns: "root.invalid."}}
	},
}

// WithoutSOA is a sound resolver that never gives an SOA, like the dnsmasq of a closed network.
func WithoutSOA(m *dns.Msg) { m.Ns = nil }

// Hiding returns a filter that denies the existence of one domain.
func Hiding(domain string) Fault { return emptyWithin(domain, dns.RcodeNameError) }

// Emptying returns a filter, or a lame name server, that has an empty NOERROR for all names in one domain.
func Emptying(domain string) Fault { return emptyWithin(domain, dns.RcodeSuccess) }

func emptyWithin(domain string, rcode int) Fault {
	return func(m *dns.Msg) {
		if dns.IsSubDomain(dns.Fqdn(domain), m.Question[0].Name) {
			empty(m, rcode)
		}
	}
}

// Distorted returns a handler whose answers have a fault.
func Distorted(sound Handler, fault Fault) Handler {
	return func(query *dns.Msg, network string) []byte {
		answer := new(dns.Msg)
		if answer.Unpack(sound(query, network)) != nil {
			return nil
		}
		fault(answer)
		return Pack(answer)
	}
}

func empty(m *dns.Msg, rcode int) {
	m.Answer, m.Ns = nil, nil
	m.Rcode = rcode
	m.Authoritative = false
}

func onlyAddress(m *dns.Msg, address net.IP) {
	empty(m, dns.RcodeSuccess)
	if q := m.Question[0]; q.Qtype == dns.TypeA {
		m.Answer = []dns.RR{&dns.A{Hdr: header(q.Name, dns.TypeA), A: address}}
	}
}

func header(name string, rrtype uint16) dns.RR_Header {
	return dns.RR_Header{Name: name, Rrtype: rrtype, Class: dns.ClassINET}
}
