package cluster

import (
	"crypto/x509"
	"log/slog"
	"net/netip"
	"testing"
	"time"

	"mirnode/internal/stage/testnet"
)

// TestProxies are proxies before a test's own listeners, without any node.
type TestProxies struct {
	t       testing.TB
	Links   *links
	Proxies []*proxy
	Roots   *x509.CertPool
}

// NewTestProxies starts a proxy for each pair of listeners.
func NewTestProxies(t testing.TB, api, gossip []netip.AddrPort) *TestProxies {
	t.Helper()
	authority, err := testnet.NewAuthority(authorityName, time.Now)
	if err != nil {
		t.Fatal(err)
	}
	e := &TestProxies{t: t, Links: newLinks(len(api)), Roots: x509.NewCertPool()}
	e.Roots.AppendCertsFromPEM(authority.PEM())
	for i := range api {
		opened, err := startProxy(i, e.Links, backend{api: api[i], gossip: gossip[i]}, authority, slog.New(slog.DiscardHandler))
		if err != nil {
			t.Fatal(err)
		}
		e.Proxies = append(e.Proxies, opened)
	}
	t.Cleanup(func() {
		for _, opened := range e.Proxies {
			if err := opened.Close(); err != nil {
				t.Error(err)
			}
		}
	})
	return e
}

// URL is where callers reach the i-th node.
func (e *TestProxies) URL(i int) string { return e.Proxies[i].url }

// Gossip is where callers send the i-th node's gossip.
func (e *TestProxies) Gossip(i int) netip.AddrPort { return e.Proxies[i].gossip() }

// Cut cuts all links between the groups.
func (e *TestProxies) Cut(how Break, groups ...[]int) {
	e.t.Helper()
	if err := e.Links.partition(groups, how); err != nil {
		e.t.Fatal(err)
	}
	for _, opened := range e.Proxies {
		opened.resetCut()
	}
}

// Heal makes the link whole.
func (e *TestProxies) Heal(a, b int) {
	e.Links.between(a, b).change(func(c *condition) { c.cut, c.delay = false, 0 })
}

// Delay slows the link down.
func (e *TestProxies) Delay(a, b int, delay time.Duration) {
	e.Links.between(a, b).change(func(c *condition) { c.delay = delay })
}

// Source is the address that the i-th node talks from.
func Source(i int) netip.Addr { return sourceOf(i) }
