package dnsclient_test

import (
	"net/netip"
	"testing"

	"github.com/miekg/dns"

	"mirnode/discovery/internal/dnsclient"
	"mirnode/internal/base/dnswait"
	"mirnode/internal/testkit/dnstest"
)

// serveWithAuthority starts a server that sets the AA bit and also offers recursion, as some name servers
// and the cache of CoreDNS do.
func serveWithAuthority(t *testing.T, records *dnstest.Records) netip.AddrPort {
	return netip.MustParseAddrPort(dnstest.Serve(t, func(query *dns.Msg, network string) []byte {
		packed := records.Answer(query, network)
		packed[2] |= 1 << 2 // the AA bit
		packed[3] |= 1 << 7 // the RA bit
		return packed
	}))
}

func TestPropagatedAsksOnlyTheZonesOwnServers(t *testing.T) {
	const name = "_mir-verify.desk.news.example"
	var cache, primary, secondary dnstest.Records
	cache.Set("news.example", "60 IN NS a.news.example.", "60 IN NS b.news.example.", "60 IN NS gone.news.example.")
	cache.Set("a.news.example", "60 IN A 127.0.0.1")
	cache.Set("b.news.example", "60 IN A 127.0.0.2")
	servers := map[string]netip.AddrPort{
		"127.0.0.1": serveWithAuthority(t, &primary), "127.0.0.2": serveWithAuthority(t, &secondary),
	}
	client, err := dnsclient.New(dnsclient.Options{Resolvers: []string{serveWithAuthority(t, &cache).String()}})
	if err != nil {
		t.Fatal(err)
	}
	allowed := true
	locate := func(ip netip.Addr) (netip.AddrPort, bool) { return servers[ip.String()], allowed }
	check := func(when string, want bool) {
		t.Helper()
		if got, err := client.Propagated(t.Context(), name, "token", locate); got != want || (err == nil) != allowed {
			t.Errorf("Propagated %s = %t, %v, want %t, and an error only if no server is allowed", when, got, err, want)
		}
	}
	check("before the record exists", false)
	for _, server := range []*dnstest.Records{&primary, &secondary} {
		server.Set(name, "60 IN CNAME www.news.example.")
	}
	check("with an alias", true)
	primary.Set(dnswait.UnusedSibling(name), "60 IN CNAME www.news.example.")
	check("with a wildcard's alias", false)
	primary.Set(dnswait.UnusedSibling(name), "60 IN CNAME parked.example.")
	check("with an alias beside a wildcard", true)
	primary.Set(name, `60 IN TXT "token"`)
	secondary.Set(name, `60 IN TXT "another"`)
	check("while one server lacks the record", false)
	secondary.Set(name, `60 IN TXT "another"`, `60 IN TXT "to" "ken"`)
	check("when both have it", true)
	allowed = false
	check("with forbidden addresses", false)
	if got := cache.Queries("TXT " + name); got != 0 {
		t.Errorf("the resolver was asked for the record %d times, want never", got)
	}
}
