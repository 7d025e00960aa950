// Package address normalises IP addresses, so that all packages agree on the client of a request
// and on the range that an address is in.
//
// An address may arrive with a zone, in brackets or with a port, and an IPv4 address may be mapped
// to IPv6 (::ffff:192.0.2.1, RFC 4291 section 2.5.5.2). The normal form is the plain address, IPv4
// as IPv4.
package address

import (
	"fmt"
	"net/netip"
	"strings"
)

// mappedBits is the length of the prefix of IPv4-mapped IPv6 addresses.
const mappedBits = 96

// Plain returns the address without a zone, and an IPv4-mapped IPv6 address as IPv4.
func Plain(a netip.Addr) netip.Addr { return a.Unmap().WithZone("") }

// Client returns the address to which a client's limits apply: its IPv4 address, or its IPv6 /64,
// because one subscriber commonly has a whole /64.
func Client(a netip.Addr) netip.Addr {
	a = Plain(a)
	if !a.Is6() {
		return a
	}
	network, err := a.Prefix(64)
	if err != nil {
		return a
	}
	return network.Addr()
}

// Parse parses an address as reverse proxies write it in a header: optionally in white space,
// quotes or brackets, and with a port or a zone.
func Parse(text string) (netip.Addr, error) {
	text = strings.Trim(text, " \t\"")
	if withPort, err := netip.ParseAddrPort(text); err == nil {
		return Plain(withPort.Addr()), nil
	}
	if inner, ok := strings.CutPrefix(text, "["); ok {
		if inner, ok = strings.CutSuffix(inner, "]"); ok {
			text = inner
		}
	}
	a, err := netip.ParseAddr(text)
	return Plain(a), err
}

// ParseRange parses an address range, or a single address as a range of one. It returns a range of
// IPv4-mapped IPv6 addresses as an IPv4 range.
func ParseRange(text string) (netip.Prefix, error) {
	if a, err := netip.ParseAddr(text); err == nil {
		a = Plain(a)
		return netip.PrefixFrom(a, a.BitLen()), nil
	}
	prefix, err := netip.ParsePrefix(text)
	if err != nil {
		return prefix, err
	}
	if a := prefix.Addr(); a.Is4In6() {
		if prefix.Bits() < mappedBits {
			return prefix, fmt.Errorf("%s contains more than the IPv4 addresses", text)
		}
		prefix = netip.PrefixFrom(a.Unmap(), prefix.Bits()-mappedBits)
	}
	return prefix.Masked(), nil
}
