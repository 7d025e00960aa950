package dnsclient_test

import (
	"testing"

	"github.com/miekg/dns"

	"mirnode/discovery/internal/dnsclient"
	"mirnode/internal/testkit/dnstest"
)

// CoreDNS sets the AA bit on every answer from its cache. The name server of a cluster offers no recursion.
func TestAResolverThatRecursesHasNoAuthority(t *testing.T) {
	var records dnstest.Records
	records.Set("x.example", `60 IN TXT "good"`)
	for _, recurses := range []bool{true, false} {
		resolver := dnstest.Serve(t, dnstest.Distorted(records.Answer, func(m *dns.Msg) {
			dnstest.Emptying("lame.example")(m)
			m.Authoritative = true
			m.RecursionAvailable = recurses
		}))
		c := client(t, dnsclient.Options{Resolvers: []string{resolver}})
		for name, wantBare := range map[string]bool{"x.example": false, "gone.example": false, "lame.example": recurses} {
			answer, err := c.TXT(t.Context(), name)
			if err != nil || answer.Authoritative == recurses || answer.Bare() != wantBare {
				t.Errorf("with recursion %t, TXT(%s) is authoritative: %t, and bare: %t (%v), want %t and %t",
					recurses, name, answer.Authoritative, answer.Bare(), err, !recurses, wantBare)
			}
		}
	}
}
