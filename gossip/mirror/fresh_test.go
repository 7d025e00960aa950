package mirror_test

import (
	"context"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/gossip/mirror"
)

// srv is a Home with a fixed list of hosts.
type srv map[string][]string

func (s srv) HomeNodes(_ context.Context, domain string) ([]string, error) { return s[domain], nil }

func TestFreshReadsWhatTheHomeNodeHasNow(t *testing.T) {
	synctest.Test(t, testFreshReadsWhatTheHomeNodeHasNow)
}

func testFreshReadsWhatTheHomeNodeHasNow(t *testing.T) {
	w := newWorld(t)
	one := w.node("node1.test")
	two := w.node("node2.test", func(o *mirror.Options) { o.Nodes = srv{"shop.test": {"unknown.test", "NODE1.test."}} })
	one.takes(claims(t, 0, 30)...)
	for _, domain := range []string{"node1.test", "Shop.test"} {
		fresh, err := two.mirror.Fresh(t.Context(), domain)
		if err != nil || !fresh.Reached || fresh.Node != "node1.test" || fresh.Detail == "" {
			t.Fatalf("%s: %+v (%v)", domain, fresh, err)
		}
		two.same(one)
		one.takes(claim(t, 100+len(domain)))
	}
	if fresh, err := two.mirror.Fresh(t.Context(), "node2.test"); err != nil || !fresh.Reached || fresh.Node != "node2.test" {
		t.Errorf("our own domain: %+v (%v)", fresh, err)
	}
	if fresh, err := two.mirror.Fresh(t.Context(), "nobody.test"); err != nil || fresh.Reached || fresh.Node != "" {
		t.Errorf("a domain without a node: %+v (%v)", fresh, err)
	}
}

func TestFreshIsBounded(t *testing.T) {
	synctest.Test(t, testFreshIsBounded)
}

func testFreshIsBounded(t *testing.T) {
	w := newWorld(t)
	slow, gone, hostile := w.node("slow.test"), w.node("gone.test"), w.node("hostile.test")
	asked := w.node("node2.test", func(o *mirror.Options) { o.Limits.FreshTimeout = 50 * time.Millisecond })
	slow.takes(claim(t, 0))
	slow.stall = "/entries"
	gone.server.Close()
	hostile.alters(func(string, []byte) []byte { return []byte("x") })
	for domain, want := range map[string]string{"slow.test": "within", "gone.test": "did not give a valid answer", "hostile.test": "invalid data"} {
		fresh, err := asked.mirror.Fresh(t.Context(), domain)
		if err != nil || fresh.Reached || fresh.Node != domain || !strings.Contains(fresh.Detail, want) {
			t.Errorf("%s: %+v (%v)", domain, fresh, err)
		}
	}
}

func TestFreshCallersShareAPull(t *testing.T) {
	synctest.Test(t, testFreshCallersShareAPull)
}

func testFreshCallersShareAPull(t *testing.T) {
	w := newWorld(t)
	one, two := w.node("node1.test"), w.node("node2.test")
	one.takes(claims(t, 0, 10)...)
	var asked, release sync.WaitGroup
	asked.Add(1)
	release.Add(1)
	var once sync.Once
	one.alters(func(path string, honest []byte) []byte {
		if path == "/log/checkpoint" {
			once.Do(func() { asked.Done(); release.Wait() })
		}
		return honest
	})
	const callers = 50
	var wait sync.WaitGroup
	wait.Go(func() { _, _ = two.mirror.Fresh(t.Context(), "node1.test") })
	asked.Wait()
	late := claim(t, 99)
	one.takes(late) // after the first call's request for the checkpoint, before the others
	var started sync.WaitGroup
	for range callers {
		started.Add(1)
		wait.Go(func() {
			started.Done()
			fresh, err := two.mirror.Fresh(t.Context(), "node1.test")
			if err != nil || !fresh.Reached {
				t.Errorf("%+v (%v)", fresh, err)
			}
			two.holds(late) // what was logged before the call
		})
	}
	started.Wait()
	release.Done()
	wait.Wait()
	if n := one.requests("/log/checkpoint"); n > 2*callers {
		t.Errorf("%d callers caused %d requests for the checkpoint", callers, n)
	}
}
