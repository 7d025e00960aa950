package gossip_test

import (
	"context"
	"net/netip"
	"slices"
	"testing"
	"time"

	"mirnode/gossip"
	"mirnode/gossip/planner"
	"mirnode/internal/base/patience"
	"mirnode/internal/serving/peers"
)

var three = []string{"node1.test", "node2.test", "node3.test"}

// quiet turns polls practically off.
func quiet(o *gossip.Options) { o.Planner.PollEvery = time.Hour }

// polling polls often, without memberlist.
func polling(o *gossip.Options) {
	o.Planner.PollEvery = 50 * time.Millisecond
	o.Hints.Listen = ""
}

// spreads makes each node's log grow, and waits until all nodes hold all.
func spreads(t *testing.T, size uint64, nodes ...*node) {
	t.Helper()
	for _, n := range nodes {
		n.grow(size)
		for _, other := range nodes {
			await(t, other.domain+" holds "+n.domain, other.reached(n.origin(), size))
		}
	}
}

// TestHintsOverHTTP: without memberlist and polls, growth still reaches all nodes.
func TestHintsOverHTTP(t *testing.T) {
	w := newWorld(t, three...)
	var nodes []*node
	for _, d := range three {
		nodes = append(nodes, w.node(d, three, func(o *gossip.Options) { quiet(o); o.Hints.Listen = "" }))
	}
	introduce(t, nodes...)
	for size := uint64(1); size < 5; size++ {
		spreads(t, size, nodes...)
	}
	for _, n := range nodes {
		if _, ok := n.f.HintAddress(); ok || n.f.Descriptor().Gossip != "" {
			t.Error("memberlist is off and has an address")
		}
		for _, s := range n.f.Peers() {
			if !s.Admitted || s.MirroredSize != 4 || s.LagEntries != 0 || s.Hints != "off" {
				t.Errorf("%s: a peer is %+v, want it admitted and mirrored up to 4 entries, without memberlist", n.domain, s)
			}
		}
	}
}

// There are only two nodes, because a third could relay a log before its own node has been asked for anything.
func TestAPeersStatusShowsTheContact(t *testing.T) {
	two := three[:2]
	w := newWorld(t, two...)
	nodes := []*node{w.node(two[0], two, polling), w.node(two[1], two, polling)}
	introduce(t, nodes...)
	spreads(t, 1, nodes...)
	for _, n := range nodes {
		got := n.f.Peers()
		if len(got) != 1 || got[0].State != "in contact" || got[0].LastContact.IsZero() || got[0].BytesIn == 0 {
			t.Errorf("%s has the peers %+v, want one that is in contact and has sent data", n.domain, got)
		}
	}
}

// TestHintsByMemberlist: it is enough for nodes that ignore hints over HTTP.
func TestHintsByMemberlist(t *testing.T) {
	w := newWorld(t, three...)
	key := slices.Repeat([]byte{7}, 32)
	var nodes []*node
	for _, d := range three {
		n := w.node(d, three, func(o *gossip.Options) { quiet(o); o.Hints.Keys = [][]byte{key} })
		n.deaf = true
		nodes = append(nodes, n)
	}
	introduce(t, nodes...)
	for _, n := range nodes {
		await(t, n.domain+" has all members", n.there.reached(three...))
	}
	for size := uint64(1); size < 5; size++ {
		spreads(t, size, nodes...)
	}
}

// TestPollingAlone: a node without any hints converges too.
func TestPollingAlone(t *testing.T) {
	w := newWorld(t, three...)
	var nodes []*node
	for _, d := range three {
		n := w.node(d, three, polling)
		n.deaf = true
		nodes = append(nodes, n)
	}
	introduce(t, nodes...)
	spreads(t, 3, nodes...)
}

// TestNetworksApart: nodes with another key do not become members, and converge all the same. While a
// key is replaced, a node that knows both is a member.
func TestNetworksApart(t *testing.T) {
	key, other := slices.Repeat([]byte{7}, 32), slices.Repeat([]byte{8}, 32)
	with := func(keys ...[]byte) func(*gossip.Options) {
		return func(o *gossip.Options) { quiet(o); o.Hints.Keys = keys }
	}
	t.Run("another key", func(t *testing.T) {
		w := newWorld(t, three...)
		one, two, same := w.node("node1.test", three, with(key)), w.node("node2.test", three, with(other)), w.node("node3.test", three, with(key))
		introduce(t, one, two, same)
		await(t, "node1 has node3", one.there.reached("node1.test", "node3.test"))
		for _, s := range one.f.Peers() {
			if s.Domain == "node2.test" && s.Hints != "not a member" {
				t.Errorf("a node with another key: %+v", s)
			}
		}
		spreads(t, 2, one, two, same)
	})
	t.Run("both keys", func(t *testing.T) {
		w := newWorld(t, three...)
		one, both := w.node("node1.test", three, with(key, other)), w.node("node3.test", three, with(other, key))
		introduce(t, one, both)
		await(t, "node1 has node3, which sends by another of its keys", one.there.reached("node1.test", "node3.test"))
	})
}

// TestFindingEachOther: nodes that know only an address find each other, and their peers' peers,
// and log their own descriptors.
func TestFindingEachOther(t *testing.T) {
	w := newWorld(t, three...)
	first := w.bare("node1.test", nil, func(o *gossip.Options) { o.Peers.Admission = peers.Open })
	address := first.f.Descriptor().URL
	second := w.bare("node2.test", nil, func(o *gossip.Options) { o.Peers.Admission, o.Peers.Addresses = peers.Open, []string{address} })
	third := w.bare("node3.test", nil, func(o *gossip.Options) { o.Peers.Admission, o.Peers.Addresses = peers.Open, []string{address} })
	for _, n := range []*node{first, second, third} {
		n.start()
		await(t, n.domain+" may write", n.f.Confirmed())
	}
	introduce(t, first, second) // the first learns of the second in some way, as from its log
	first.grow(1)
	await(t, "node3 holds node1", third.reached("node1.test/mir-dev", 1))
	third.f.Registry().Exchange(t.Context(), peers.NewClient(mustOutside(t, w), third.f.Registry(), "node3.test"))
	if _, ok := third.f.Registry().Peer("node2.test"); !ok {
		t.Error("node3 has not learned of node2 by node1")
	}
	second.grow(5)
	await(t, "node3 holds node2", third.reached("node2.test/mir-dev", 5))
}

// TestHintNeverBlocks, even if nothing reads the queue.
func TestHintNeverBlocks(t *testing.T) {
	w := newWorld(t, three...)
	n := w.bare("node1.test", three, nil)
	defer func() { _ = n.f.Close() }()
	for i := range 20_000 {
		n.f.Hint("node2.test", []planner.Hint{{Origin: planner.OriginID{byte(i), byte(i >> 8)}, Size: uint64(i)}})
	}
	for range 20_000 {
		n.f.Observed("shop.test", "00")
	}
	if _, ok := n.f.HintAddress(); !ok {
		t.Error("memberlist is off")
	}
	if err := n.f.Close(); err != nil {
		t.Error(err)
	}
}

// TestOwnObservations: after this node's own observer logs a key, records that wait for it are
// verified again.
func TestOwnObservations(t *testing.T) {
	w := newWorld(t, three...)
	n := w.node("node1.test", three, quiet)
	n.f.Observed("shop.test", "00")
	select {
	case got := <-n.observed:
		if got != "shop.test 00" {
			t.Errorf("verified %s", got)
		}
	case <-time.After(patience.Scale(10 * time.Second)):
		t.Error("nothing was verified")
	}
}

// TestRestart: known peers and their backoff survive a restart.
func TestRestart(t *testing.T) {
	w := newWorld(t, three...)
	two := w.node("node2.test", three, quiet)
	one := w.bare("node1.test", three, quiet)
	introduce(t, one, two)
	one.start()
	two.grow(1)
	await(t, "node1 holds node2", one.reached("node2.test/mir-dev", 1))
	one.stop()
	if err := <-one.ended; err != nil {
		t.Fatal(err)
	}
	one.ended <- nil
	state, _ := one.State("peers")
	if len(state["node2.test"]) == 0 {
		t.Errorf("kept: %q", state)
	}
	again := w.bare("node1.test", three, func(o *gossip.Options) { quiet(o); o.Store = one.disk })
	defer func() { _ = again.f.Close() }()
	if p, ok := again.f.Registry().Peer("node2.test"); !ok || p.URL != two.f.Descriptor().URL {
		t.Errorf("after a restart: %+v", p)
	}
	if again.f.Descriptor().Sequence <= one.f.Descriptor().Sequence { // its server has another port
		t.Error("the descriptor's sequence did not grow")
	}
}

// TestOptions: invalid settings are refused at the start.
func TestOptions(t *testing.T) {
	w := newWorld(t, three...)
	for name, change := range map[string]func(*gossip.Options){
		"no key":     func(o *gossip.Options) { o.Key = nil },
		"no mirror":  func(o *gossip.Options) { o.Mirror = nil },
		"listen":     func(o *gossip.Options) { o.Hints.Listen = "localhost" },
		"advertise":  func(o *gossip.Options) { o.Hints.Advertise = "node1.test" },
		"gossip key": func(o *gossip.Options) { o.Hints.Keys = [][]byte{{1, 2, 3}} },
		"url":        func(o *gossip.Options) { o.URL = "http://node1.test" },
		"taken":      func(o *gossip.Options) { o.Hints.Listen = netip.MustParseAddrPort(w.resolver[len("udp://"):]).String() },
	} {
		o := gossip.Options{
			Origin: origin("node1.test"), Key: w.keys["node1.test"], URL: "https://node1.test", Store: newDisk(), Outside: mustOutside(t, w),
			Verifier: anyVerifier(w), Mirror: func(*peers.Registry, *peers.Client) (gossip.Mirror, error) { return &fakeMirror{}, nil },
		}
		o.Hints.Listen = "127.0.0.1:0"
		change(&o)
		if f, err := gossip.New(o); err == nil {
			t.Errorf("%s: accepted", name)
			_ = f.Close()
		}
	}
	for text, want := range map[string]int{
		"": 0, "# nothing\n": 0, "AAAA": 0, "\ufeffMDEyMzQ1Njc4OTAxMjM0NTY3ODkwMTIzNDU2Nzg5MDE=\r\n": 1, "MDEyMzQ1Njc4OTAxMjM0NTY3ODkwMTIzNDU2Nzg5MDE=\n\n# old\nMDEyMzQ1Njc4OTAxMjM0NQ==": 2,
	} {
		if keys, err := gossip.ParseKeys([]byte(text)); len(keys) != want || (err == nil) != (want > 0) {
			t.Errorf("%q: %d keys, %v", text, len(keys), err)
		}
	}
}

// TestStops: a node that reaches no other ends at once.
func TestStops(t *testing.T) {
	w := newWorld(t, three...)
	n := w.bare("node1.test", three, nil)
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan struct{})
	go func() {
		defer close(done)
		if err := n.f.Run(ctx); err != nil {
			t.Error(err)
		}
	}()
	n.f.Peers()
	cancel()
	await(t, "the node stops", done)
	if list := n.f.Peers(); len(list) != 2 {
		t.Errorf("after the end: %+v", list)
	}
	if err := n.f.Retry("unknown.test"); err == nil {
		t.Error("retrying an unknown peer")
	}
	if err := n.f.Retry("node2.test"); err != nil {
		t.Error(err)
	}
}
