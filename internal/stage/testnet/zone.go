package testnet

import (
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"

	"github.com/miekg/dns"
)

// negativeTTL is how long, in seconds, it may be cached that a name does not exist: it may at any
// moment.
const negativeTTL = 1

// zone holds a domain's records by owner, and every name between an owner and the domain. Names are
// in lower case, without a final dot.
type zone map[string][]dns.RR

// Check reports whether the domain can be published under the name.
func (d *Domain) Check(name string) error {
	_, err := newZone(name, d, netip.IPv4Unspecified())
	return err
}

// newZone lays out the records of a domain, whose address is the given one if it names none.
func newZone(name string, d *Domain, address netip.Addr) (zone, error) {
	if _, ok := dns.IsDomainName(name); !ok || name == "" {
		return nil, fmt.Errorf("%q is no domain name", name)
	}
	z := zone{name: nil}
	header := func(owner string, rrtype uint16) dns.RR_Header {
		return dns.RR_Header{Name: dns.Fqdn(owner), Rrtype: rrtype, Class: dns.ClassINET, Ttl: uint32(max(d.TTL, 0))}
	}
	addresses := d.Addresses
	if addresses == nil {
		addresses = []netip.Addr{address}
	}
	for _, a := range addresses {
		if a.Is4() {
			z.add(name, &dns.A{Hdr: header(name, dns.TypeA), A: a.AsSlice()})
		} else {
			z.add(name, &dns.AAAA{Hdr: header(name, dns.TypeAAAA), AAAA: a.AsSlice()})
		}
	}
	text := func(owner, value string) {
		z.add(name, &dns.TXT{Hdr: header(owner, dns.TypeTXT), Txt: splitText(value)})
	}
	for _, k := range d.Keys {
		if k.Channels == nil || slices.Contains(k.Channels, DNS) {
			text("_mir-key."+name, "mir-key="+k.Public)
		}
	}
	for _, owner := range slices.Sorted(maps.Keys(d.Texts)) {
		if !below(plainName(owner), name) {
			return nil, fmt.Errorf("%q is not below %s", owner, name)
		}
		for _, value := range d.Texts[owner] {
			text(owner, value)
		}
	}
	for _, line := range d.Records {
		record, err := parseRecord(name, line, d.TTL)
		if err != nil {
			return nil, err
		}
		z.add(name, record)
	}
	for _, code := range append(slices.Collect(maps.Values(d.RcodeOf)), d.Rcode) {
		if _, known := parseRcode(code); !known && code != "" {
			return nil, fmt.Errorf("%q is no DNS answer code; SERVFAIL and REFUSED are", code)
		}
	}
	return z, nil
}

// splitText cuts a value into the strings of at most 255 bytes that a TXT record is made of (RFC
// 1035, 3.3.14). A backslash starts an escape in the library's form.
func splitText(value string) []string {
	var parts []string
	for part := range slices.Chunk([]byte(value), 255) {
		parts = append(parts, strings.ReplaceAll(string(part), `\`, `\\`))
	}
	return parts
}

// parseRecord reads one record in the form of a zone file, whose relative names are below the
// domain. Its owner must be, too.
func parseRecord(domain, line string, ttl int) (dns.RR, error) {
	if strings.ContainsAny(line, "\n$") {
		return nil, fmt.Errorf("record %q: one record on one line", line)
	}
	parser := dns.NewZoneParser(strings.NewReader(line), dns.Fqdn(domain), "")
	parser.SetDefaultTTL(uint32(max(ttl, 0)))
	record, ok := parser.Next()
	if err := parser.Err(); err != nil {
		return nil, fmt.Errorf("record %q: %w", line, err)
	}
	if !ok || record == nil {
		return nil, fmt.Errorf("record %q: is empty", line)
	}
	if !dns.IsSubDomain(dns.Fqdn(domain), record.Header().Name) {
		return nil, fmt.Errorf("record %q: %s is not below %s", line, record.Header().Name, domain)
	}
	return record, nil
}

func (z zone) add(domain string, record dns.RR) {
	owner := plainName(record.Header().Name)
	z[owner] = append(z[owner], record)
	for name := owner; len(name) > len(domain); _, name, _ = strings.Cut(name, ".") {
		if _, ok := z[name]; !ok {
			z[name] = nil
		}
	}
}

// wildcard returns the records of the wildcard that covers a name without records of its own (RFC
// 4592).
func (z zone) wildcard(domain, name string) (found []dns.RR, exists bool) {
	for len(name) > len(domain) {
		_, name, _ = strings.Cut(name, ".")
		if found, exists = z["*."+name]; exists {
			return found, true
		}
		if _, exists := z[name]; exists {
			break // the closest encloser: wildcards further up do not count
		}
	}
	return nil, false
}

// soa is the SOA record of a zone; "" is the root.
func (n *Network) soa(apex string) dns.RR {
	n.mu.Lock()
	defer n.mu.Unlock()
	return &dns.SOA{
		Hdr: dns.RR_Header{Name: dns.Fqdn(apex), Rrtype: dns.TypeSOA, Class: dns.ClassINET, Ttl: negativeTTL},
		Ns:  NameServer, Mbox: "hostmaster.mir-cluster.test.", Serial: n.serial,
		Refresh: 60, Retry: 60, Expire: 60, Minttl: negativeTTL,
	}
}
