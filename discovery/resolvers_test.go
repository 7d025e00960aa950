package discovery_test

import (
	"crypto/ed25519"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/miekg/dns"

	"mirnode/discovery"
	"mirnode/internal/testkit/dnstest"
	"mirnode/protocol"
)

func wantOutcome(t *testing.T, d *discovery.Discoverer, domain string, key ed25519.PublicKey, want string) {
	t.Helper()
	if _, err := d.FindKey(t.Context(), domain, protocol.Fingerprint(key)); outcome(err) != want {
		t.Errorf("FindKey(%s) = %s (%v), want %s", domain, outcome(err), err, want)
	}
}

// behind returns a Discoverer whose first resolver has a fault.
func (w *fixture) behind(t *testing.T, fault dnstest.Fault, further ...string) *discovery.Discoverer {
	first := "tcp://" + dnstest.Serve(t, dnstest.Distorted(w.Answer, fault))
	return w.discoverer(t, func(c *discovery.Config) { c.Resolvers = slices.Insert(further, 0, first) })
}

func TestABadResolverGivesNoVerdict(t *testing.T) {
	w, key := newFixture(t), newKey(t)
	w.publishDNS("shop.example", key)
	w.publishDocument("site.example", key)
	for name, fault := range dnstest.BadResolvers {
		t.Run(name, func(t *testing.T) {
			wantOutcome(t, w.behind(t, fault), "shop.example", key, "unreachable")
			withSecond := w.behind(t, fault, w.resolver)
			wantOutcome(t, withSecond, "shop.example", key, "found")
			wantOutcome(t, withSecond, "site.example", key, "found")
			wantOutcome(t, withSecond, "nobody.example", key, "KEY_NOT_FOUND")
		})
	}
}

func TestAResolverThatRecoversDoesNotVouchForItsBadReply(t *testing.T) {
	w, key := newFixture(t), newKey(t)
	w.publishDNS("shop.example", key)
	var recovered atomic.Bool
	d := w.behind(t, func(m *dns.Msg) {
		if m.Question[0].Qtype == dns.TypeTXT && !recovered.Swap(true) {
			dnstest.BadResolvers["no-txt"](m)
		}
	})
	wantOutcome(t, d, "shop.example", key, "found")
}

func TestAClosedNetworkNeedsNoSOA(t *testing.T) {
	w, key := newFixture(t), newKey(t)
	w.publishDNS("shop.example", key)
	w.publishDNS("node.example", key)
	wantOutcome(t, w.behind(t, dnstest.WithoutSOA), "shop.example", newKey(t), "KEY_NOT_FOUND")

	d := w.behind(t, dnstest.WithoutSOA)
	wantOutcome(t, d, "node.example", key, "found")
	wantOutcome(t, d, "shop.example", key, "found")
	w.publishDNS("shop.example")
	w.clock.Advance(time.Hour)
	wantOutcome(t, d, "shop.example", key, "KEY_NOT_FOUND")
	wantOutcome(t, d, "nobody.example", key, "KEY_NOT_FOUND")
}

func TestASoundResolverGetsNoControlQuestion(t *testing.T) {
	w, key := newFixture(t), newKey(t)
	w.publishDNS("shop.example", key)
	w.publishDocument("site.example", key)
	var questions atomic.Int64
	d := w.behind(t, func(*dns.Msg) { questions.Add(1) })
	wantOutcome(t, d, "shop.example", key, "found")
	wantOutcome(t, d, "site.example", key, "found")
	wantOutcome(t, d, "nobody.example", key, "KEY_NOT_FOUND")
	if got := questions.Load(); got > 9 {
		t.Errorf("three look-ups sent %d questions, want only TXT, A and AAAA for each", got)
	}
}

func TestARemovalAtRealServers(t *testing.T) {
	w, key := newFixture(t), newKey(t)
	bind := dnstest.StartBind(t, dnstest.Zone{Name: "shop.example"})
	unbound := dnstest.StartUnboundWith(t, bind, w.ca, "server:\n  cache-max-ttl: 0\n  cache-max-negative-ttl: 0\n")
	bind.AddTXT(t, "shop.example", "_mir-key.shop.example", protocol.KeyRecord(key))
	var all []*discovery.Discoverer
	for _, resolver := range []string{bind.Address(), unbound.Address()} {
		d := w.discoverer(t, func(c *discovery.Config) { c.Resolvers = []string{resolver} })
		wantOutcome(t, d, "shop.example", key, "found")
		all = append(all, d)
	}
	bind.RemoveTXT(t, "shop.example", "_mir-key.shop.example")
	w.clock.Advance(time.Hour)
	for _, d := range all {
		wantOutcome(t, d, "shop.example", key, "KEY_NOT_FOUND")
	}
}
