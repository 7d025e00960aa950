package issuers_test

import (
	"slices"
	"testing"
	"testing/synctest"

	"mirnode/protocol"
)

func TestDomainsThatPublishTheSameKeyAreNotNamesakes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newChronicle(t)
		shared, own := newKey(t, 1), newKey(t, 2)
		verify := func(n int, domain string, keys ...protocol.IssuerKey) *protocol.Issuer {
			d, published := draft("home.test", n, domain), make(map[string]protocol.DomainKey)
			d.Name, d.Keys = "The Daily Herald", keys
			for _, key := range keys {
				published[key.Fingerprint] = protocol.DomainKey{}
			}
			c.set(func() { c.keys[domain] = published })
			return c.verify(d)
		}
		herald, sister := verify(1, "herald.test", shared), verify(2, "herald.example", shared)
		// An impostor can publish the newsroom's key too, but it signs with a key of its own.
		impostor := verify(3, "evil.test", shared, own)
		for range 2 {
			for r, want := range map[*protocol.Issuer][]string{
				herald: {"evil.test"}, sister: {"evil.test"}, impostor: {"herald.test", "herald.example"},
			} {
				var got []string
				if found := stateOf(t, c.d, r.ID).Namesakes; found != nil {
					for _, other := range found.Issuers {
						got = append(got, other.Domain)
					}
				}
				if !slices.Equal(got, want) {
					t.Errorf("the namesakes of %s are %q, want %q", r.Domain, got, want)
				}
			}
			c.restart()
		}
	})
}
