package address

import (
	"net"
	"net/netip"
	"strings"
)

// NamesLoopback reports whether a host, with or without a port, can only mean this machine: it is localhost or
// a loopback address. Any other name depends on DNS, and so does not count.
func NamesLoopback(host string) bool {
	if name, _, err := net.SplitHostPort(host); err == nil {
		host = name
	}
	ip, _ := netip.ParseAddr(strings.Trim(host, "[]"))
	return Plain(ip).IsLoopback() || strings.EqualFold(host, "localhost")
}
