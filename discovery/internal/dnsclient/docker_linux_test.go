package dnsclient_test

import (
	"testing"

	"github.com/miekg/dns"

	"mirnode/discovery/internal/dnsclient"
	"mirnode/internal/testkit/dnstest"
	"mirnode/internal/testkit/testtier"
)

// TestForwarderIsNotTrusted: an AD bit from a resolver at the address of Docker's is ignored, even
// if the resolver is configured.
func TestForwarderIsNotTrusted(t *testing.T) {
	testtier.WholeLoopback(t)
	handler := func(q *dns.Msg, _ string) []byte {
		m := reply(q, good)
		m.AuthenticatedData = true
		return dnstest.Pack(m)
	}
	for address, trusted := range map[string]bool{"127.0.0.11": false, "127.0.0.53": true} {
		resolver := dnstest.ServeAt(t, address, handler)
		answer, err := client(t, dnsclient.Options{Resolvers: []string{resolver}}).TXT(t.Context(), "x.example")
		if err != nil || answer.Authenticated != trusted || answer.TrustsAD != trusted {
			t.Errorf("%s: %+v, %v; want it trusted: %v", address, answer, err, trusted)
		}
	}
}
