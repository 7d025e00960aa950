package logindex_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/client"
	"mirnode/internal/serving/logs/logindex"
	"mirnode/internal/testkit/testtier"
	"mirnode/store"
)

// idleFederation starts nodes that hold each other's logs. The function linked says which are peers.
func idleFederation(n *network, size int, linked func(a, b int) bool, prepare func(int, *node)) []*node {
	nodes := make([]*node, size)
	for i := range nodes {
		var peers []string
		for other := range size {
			if other != i && (linked(i, other) || linked(other, i)) {
				peers = append(peers, fmt.Sprintf("node%d.test", other))
			}
		}
		nodes[i] = n.add(fmt.Sprintf("node%d.test", i), peers...).open()
		nodes[i].options.RootEvery = 24 * time.Hour
		nodes[i].deny("fake")
	}
	for i, mirror := range nodes {
		for _, home := range slices.Concat(nodes[:i], nodes[i+1:]) {
			mirror.mirror(home, store.Held)
		}
		if prepare != nil {
			prepare(i, mirror)
		}
		mirror.run()
		time.Sleep(7130 * time.Millisecond) // on synctest's clock, so that the nodes do not start in step
	}
	return nodes
}

func TestIdleNodesKeepHeadsFreshWithFewRequests(t *testing.T) {
	testtier.Scenario(t)
	const size, heartbeats = 10, 4
	everybody := func(int, int) bool { return true }
	ring := func(a, b int) bool { return (a+1)%size == b }
	for name, c := range map[string]struct {
		linked  func(a, b int) bool
		prepare func(i int, n *node)
		// The bounds are for one node and one heartbeat. Three partners that each renew ten heads send
		// over 5,000 bytes, and whole heads would take more than three times as many.
		requests, bytes int64
		oldest          time.Duration
	}{
		"all are peers": {linked: everybody, requests: 16, bytes: 7_000, oldest: 45 * time.Second},
		"a ring":        {linked: ring, requests: 12, bytes: 5_000, oldest: 45 * time.Second},
		"a star": {
			linked: func(a, _ int) bool { return a == 0 }, requests: 22, bytes: 6_000, oldest: 45 * time.Second,
		},
		"half are older": {
			linked: everybody, prepare: func(i int, n *node) { n.older = i%2 == 0 },
			requests: 13, bytes: 20_000, oldest: 90 * time.Second,
		},
		"the others hide the heads": {
			linked: everybody, prepare: func(i int, n *node) { n.hides.Store(i > 0) },
			requests: 4, bytes: 2_000, oldest: 60 * time.Second,
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				n := &network{t: t}
				nodes := idleFederation(n, size, c.linked, c.prepare)
				time.Sleep(2 * time.Minute)
				n.answers.Store(0)
				n.sent.Store(0)
				for range heartbeats * 10 {
					time.Sleep(logindex.DefaultHeartbeat / 10)
					for _, mirror := range nodes {
						if _, head := mirror.read(nodes[0].origin, "fake"); time.Since(head.Time) > c.oldest {
							t.Errorf("the head at %s is %v old, want at most %v",
								mirror.origin.Domain, time.Since(head.Time), c.oldest)
						}
					}
				}
				requests, bytes := n.answers.Load()/size/heartbeats, n.sent.Load()/size/heartbeats
				if requests > c.requests || bytes > c.bytes {
					t.Errorf("a heartbeat cost each node %d requests and %d bytes, want at most %d and %d",
						requests, bytes, c.requests, c.bytes)
				}
			})
		})
	}
}

func TestASilentLogCostsFewRequests(t *testing.T) {
	testtier.Long(t)
	synctest.Test(t, func(t *testing.T) {
		n := &network{t: t}
		nodes := idleFederation(n, 4, func(int, int) bool { return true }, nil)
		requests := func() int64 {
			time.Sleep(3 * time.Minute) // on synctest's clock
			n.answers.Store(0)
			time.Sleep(5 * time.Minute)
			return n.answers.Load()
		}
		before := requests() / 4
		nodes[0].restart(func() {
			if got := requests() / 3; got > before {
				t.Errorf("with a dead peer, each node gave %d answers, want at most the usual %d", got, before)
			}
		})
	})
}

// holdClosedLogs gives a node the logs of nodes that have closed without ever sending a head.
func (n *node) holdClosedLogs(count int) {
	for i := range count {
		closed := n.origin
		closed.Domain = fmt.Sprintf("closed%d.test", i)
		n.must(n.store.OpenMirror(n.t.Context(), closed))
	}
}

func TestRequestsForMissingHeadsDelayNoOtherLog(t *testing.T) {
	for name, c := range map[string]struct {
		peers, located []string
		settle         time.Duration
	}{
		"a partner delivers the head": {peers: []string{"home.test", "slow.test"}},
		// Only the first request about a closed log can be in the way, and those take two minutes.
		"the mirror has to ask for the head": {
			peers: []string{"slow.test"}, located: []string{"home.test"}, settle: 3 * time.Minute,
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				n := &network{t: t}
				home := n.add("home.test").run()
				n.add("slow.test").run().hangs.Store(true)
				mirror := n.add("mirror.test", c.peers...).open()
				mirror.located = c.located
				mirror.holdClosedLogs(200)
				mirror.run()
				time.Sleep(c.settle) // on synctest's clock
				for round := range 5 {
					home.deny(fmt.Sprint("fake ", round))
					mirror.mirror(home, store.Held)
					time.Sleep(logindex.DefaultHeartbeat)
					if got, _ := mirror.read(home.origin, fmt.Sprint("fake ", round)); got.items != 1 {
						t.Fatalf("a heartbeat after denial %d, the mirror proves %+v, want one item", round, got)
					}
				}
			})
		})
	}
}

func TestALogWithoutAHeadCostsFewRequests(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const closed = 20
		n := &network{t: t}
		peer := n.add("peer.test").run()
		mirror := n.add("mirror.test", "peer.test").open().run()
		requests := func() int64 {
			time.Sleep(8 * time.Minute) // on synctest's clock
			peer.asked.Store(0)
			time.Sleep(5 * time.Minute)
			return peer.asked.Load()
		}
		polls := requests()
		mirror.holdClosedLogs(closed)
		if got := requests() - polls; got < closed/2 || got > 2*closed {
			t.Errorf("%d logs without a head cost %d requests in five minutes, want about one each", closed, got)
		}
	})
}

func TestAFirstHeadIsFoundAfterManyRequestsInVain(t *testing.T) {
	testtier.Long(t)
	for name, c := range map[string]struct {
		grows  bool
		within time.Duration
	}{
		"the log has grown":   {grows: true, within: logindex.DefaultHeartbeat / 2},
		"the log is the same": {within: logindex.DefaultHeartbeat * 9 / 10},
	} {
		for offset := time.Duration(0); offset < logindex.DefaultHeartbeat; offset += 3 * time.Second {
			synctest.Test(t, func(t *testing.T) {
				n := &network{t: t}
				home := n.add("home.test").run()
				home.hides.Store(true)
				home.deny("fake")
				mirror := n.add("mirror.test").open()
				mirror.located = []string{"home.test"}
				mirror.mirror(home, store.Held)
				mirror.run()
				time.Sleep(time.Minute + offset) // on synctest's clock
				home.hides.Store(false)
				if c.grows {
					home.deny("another fake")
					mirror.mirror(home, store.Held)
				}
				time.Sleep(c.within)
				if got, _ := mirror.read(home.origin, "fake"); got.items != 1 {
					t.Errorf("%s at %v: after %v the mirror proves %+v, want one item", name, offset, c.within, got)
				}
			})
		}
	}
}

func TestACursorGetsOnlyWhatHasChanged(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		home := (&network{t: t}).add("home.test").run()
		var last client.IndexHeads
		expect := func(when string, heads, renewed int) {
			t.Helper()
			time.Sleep(time.Second) // on synctest's clock
			last = home.index.Changes(t.Context(), last.Next)
			if len(last.Heads) != heads || len(last.Renewed) != renewed {
				t.Fatalf("the changes %s are %+v, want %d whole and %d renewed heads", when, last, heads, renewed)
			}
		}
		expect("at first", 1, 0)
		expect("a moment later", 0, 0)
		time.Sleep(logindex.DefaultHeartbeat)
		expect("after a heartbeat", 0, 1)
		whole := home.index.Heads(t.Context(), nil).Heads[0]
		if got, want := last.Renewed[whole.Origin], strings.SplitN(whole.Head, "\n", 6)[5]; got != want {
			t.Errorf("the renewed head is %q, want %q", got, want)
		}
		home.deny("fake")
		expect("after a write", 1, 0)
		home.restart(func() {})
		expect("after a restart", 1, 0)
		last.Next += "99"
		expect("for a cursor that was never given", 1, 0)
	})
}

func TestAPartnerIsPolledAgainAfterItsRestart(t *testing.T) {
	const longerThanAPoll = logindex.DefaultHeartbeat/3 + 2*time.Second
	for offset := time.Duration(0); offset < logindex.DefaultHeartbeat; offset += 5 * time.Second {
		synctest.Test(t, func(t *testing.T) {
			nodes := idleFederation(&network{t: t}, 2, func(int, int) bool { return true }, nil)
			time.Sleep(time.Minute + offset) // on synctest's clock
			nodes[0].restart(func() { time.Sleep(logindex.DefaultHeartbeat + longerThanAPoll) })
			_, want := nodes[0].read(nodes[0].origin, "fake")
			time.Sleep(longerThanAPoll)
			if _, got := nodes[1].read(nodes[0].origin, "fake"); got.Time.Before(want.Time) {
				t.Errorf("after a restart at %v, the mirror's head is of %v, want that of %v", offset, got.Time, want.Time)
			}
		})
	}
}
