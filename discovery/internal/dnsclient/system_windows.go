package dnsclient

import (
	"errors"
	"fmt"
	"log/slog"
	"net/netip"
	"slices"
	"strconv"
	"unsafe"

	"golang.org/x/sys/windows"
)

// placeholders contains the obsolete addresses that Windows lists for an adapter without DNS servers.
var placeholders = netip.MustParsePrefix("fec0::/10")

// systemResolvers returns the DNS servers of the network adapters that are up, in the order in which
// Windows prefers the adapters. Nothing says whether they validate, so their AD bit is not trusted.
func systemResolvers(*slog.Logger) ([]resolver, error) {
	adapter, err := firstAdapter()
	if err != nil {
		return nil, fmt.Errorf("no resolver is configured and Windows does not list its own: %w (%s)", err, nameOne)
	}
	var list []resolver
	for ; adapter != nil; adapter = adapter.Next {
		for _, ip := range serversOf(adapter) {
			address := netip.AddrPortFrom(ip, 53).String()
			if !slices.ContainsFunc(list, func(r resolver) bool { return r.address == address }) {
				list = append(list, resolver{name: "udp://" + address, network: "udp", address: address})
			}
		}
	}
	if len(list) == 0 {
		return nil, fmt.Errorf("no resolver is configured and no network connection has one (%s)", nameOne)
	}
	return list[:min(len(list), maxResolvers)], nil
}

// serversOf returns the usable DNS servers of an adapter.
func serversOf(adapter *windows.IpAdapterAddresses) (servers []netip.Addr) {
	if adapter.OperStatus != windows.IfOperStatusUp {
		return nil
	}
	for server := adapter.FirstDnsServerAddress; server != nil; server = server.Next {
		ip, ok := netip.AddrFromSlice(server.Address.IP())
		if !ok || placeholders.Contains(ip) {
			continue
		}
		if ip.IsLinkLocalUnicast() { // many home routers announce such an address
			ip = ip.WithZone(strconv.Itoa(int(adapter.Ipv6IfIndex)))
		}
		servers = append(servers, ip.Unmap())
	}
	return servers
}

// firstAdapter returns the head of the linked list of network adapters.
func firstAdapter() (first *windows.IpAdapterAddresses, err error) {
	size := uint32(16 << 10)
	for range 4 { // a call that needs more room says how much, but the list may grow meanwhile
		first = (*windows.IpAdapterAddresses)(unsafe.Pointer(&make([]byte, size)[0]))
		err = windows.GetAdaptersAddresses(windows.AF_UNSPEC, 0, 0, first, &size)
		if !errors.Is(err, windows.ERROR_BUFFER_OVERFLOW) {
			break
		}
	}
	return first, err
}
