package discovery

import (
	"context"
	"net/netip"

	"mirnode/discovery/internal/guard"
)

const nameServerPort = 53

// Propagated reports whether a zone's own name servers have a TXT record with a value. Use it to wait
// for a new record before anybody asks a resolver, which would remember its absence. The answer is not
// validated, so it must never decide anything else. Only servers at public or allowed addresses are
// asked. An error means that none of them has answered.
func (d *Discoverer) Propagated(ctx context.Context, name, value string) (bool, error) {
	allowed := guard.New(nameServerPort, d.cfg.AllowRanges)
	return d.dns.Propagated(ctx, name, value, func(ip netip.Addr) (netip.AddrPort, bool) {
		return netip.AddrPortFrom(ip, nameServerPort), allowed.Check(ip) == nil
	})
}
