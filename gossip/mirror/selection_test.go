package mirror_test

import (
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/gossip/mirror"
	"mirnode/internal/serving/logs/partial"
	"mirnode/protocol"
	"mirnode/store"
)

// partialNode is a node whose selection can change, as it does at a restart.
type partialNode struct {
	*node
	*partial.Keeper
}

func (w *world) partialNode(domain string, s partial.Selection) *partialNode {
	p := new(partialNode)
	p.node = w.node(domain, func(o *mirror.Options) { o.Selection = p })
	p.keeps(s)
	return p
}

func (p *partialNode) keeps(s partial.Selection) {
	p.t.Helper()
	var err error
	p.Keeper, err = partial.Open(p.t.Context(), partial.Options{
		Selection: s, Store: p.store, Domain: p.domain,
		Clock: func() error { return nil }, Now: p.clock.Now, Logger: slog.New(slog.DiscardHandler),
	})
	if err == nil && p.Keeper != nil {
		err = p.Drop(p.t.Context())
	}
	if err != nil {
		p.t.Fatal(err)
	}
}

func (p *partialNode) widens() {
	p.t.Helper()
	for more := true; more; {
		var err error
		if more, err = p.Widen(p.t.Context(), p.mirror); err != nil {
			p.t.Fatal(err)
		}
	}
}

// copies pulls the whole log of a node from some peer.
func (n *node) copies(log, from *node) {
	n.t.Helper()
	if _, err := n.mirror.Pull(n.t.Context(), from.peer, log.origin, log.logStatus(log.origin).Size); err != nil {
		n.t.Fatal(err)
	}
	n.same(log)
}

func TestAPartialNodeMirrorsTheLogWithoutItsClaims(t *testing.T) {
	synctest.Test(t, testAPartialNodeMirrorsTheLogWithoutItsClaims)
}

func testAPartialNodeMirrorsTheLogWithoutItsClaims(t *testing.T) {
	w := newWorld(t)
	one, small, three := w.node("one.test"), w.partialNode("small.test", partial.Selection{AssertionsOnly: true}), w.node("three.test")
	list := claims(t, 0, 40)
	one.takes(list...)
	small.copies(one, one)
	small.lacks(list[0])
	if n := one.askedRecords(); n != 0 {
		t.Errorf("it fetched %d bodies that it does not keep", n)
	}

	// A peer that pulls the log from the partial node gets the bodies elsewhere, and blames nobody.
	three.copies(one, small.node)
	three.holds(list...)
	if small.askedRecords() == 0 || three.registry.reported(small.domain) != nil {
		t.Errorf("asked for %d bodies, with the complaint %v", small.askedRecords(), three.registry.reported(small.domain))
	}
}

func TestTheSelectionNarrowsAgesAndWidens(t *testing.T) {
	synctest.Test(t, testTheSelectionNarrowsAgesAndWidens)
}

func testTheSelectionNarrowsAgesAndWidens(t *testing.T) {
	w := newWorld(t)
	for _, domain := range []string{"eu.shop.test", "workshop.test"} {
		w.domains.publish(domain, public(domain))
	}
	one, two := w.node("one.test"), w.node("two.test")
	small := w.partialNode("small.test", partial.Selection{Domains: []string{"shop.test"}, Days: 10})
	old, sub := claim(t, 0), claimOf(t, "eu.shop.test", "eu.shop.test", 1)
	other, own := claimOf(t, "workshop.test", "workshop.test", 2), claim(t, 3)
	one.takes(old, sub, other, own)
	two.takes(old)
	small.copies(one, one)
	small.copies(two, two)
	small.takes(own)
	small.holds(old, sub, own)
	small.lacks(other)

	w.clock.move(11 * 24 * time.Hour)
	recent := claim(t, 4)
	one.takes(recent)
	small.copies(one, one)
	if err := small.Drop(t.Context()); err != nil {
		t.Fatal(err)
	}
	small.lacks(old)
	small.holds(recent, own)
	if stats := small.store.Stats(); stats.Claims != 2 || stats.Erased != 0 {
		t.Errorf("it counts %d claims and %d erased ones, want 2 and 0", stats.Claims, stats.Erased)
	}
	err := small.store.Bodies(t.Context(), [][32]byte{old.RecordHash()}, func(_ int, b store.Body) bool {
		if !b.Missing || b.Erased != nil {
			t.Errorf("peers are told %+v about a dropped claim, want that it is missing", b)
		}
		return true
	})
	if err != nil {
		t.Fatal(err)
	}

	// Widening goes on after a restart, and does not end while no peer answers.
	small.keeps(partial.Selection{})
	small.knowsOnly()
	if _, err := small.Widen(t.Context(), small.mirror); err == nil {
		t.Error("widening reports no error without peers")
	}
	small.keeps(partial.Selection{})
	if s := small.Describe(); s == nil || !s.Widening {
		t.Fatalf("the node describes itself as %+v, although it lacks claims", s)
	}
	small.knowsOnly(one, two)
	small.widens()
	small.holds(old, sub, other, own, recent)
	if r, _ := small.store.Claim(t.Context(), old.SigHash()); len(r.Positions) != 2 {
		t.Errorf("a claim of two logs came back with the positions %+v", r.Positions)
	}
	if n := small.store.Stats().Claims; n != 5 || small.Describe() != nil {
		t.Errorf("it counts %d claims and describes itself as %+v", n, small.Describe())
	}
	if small.keeps(partial.Selection{}); small.Keeper != nil {
		t.Error("the node still counts as partial at its next start")
	}
	if err := small.store.Check(t.Context()); err != nil {
		t.Error(err)
	}
}

func TestWideningWaitsForClaimsThatNoPeerHas(t *testing.T) {
	synctest.Test(t, testWideningWaitsForClaimsThatNoPeerHas)
}

func testWideningWaitsForClaimsThatNoPeerHas(t *testing.T) {
	w := newWorld(t)
	none := partial.Selection{AssertionsOnly: true}
	one, small, relay := w.node("one.test"), w.partialNode("small.test", none), w.partialNode("relay.test", none)
	lone := claim(t, 0)
	one.takes(lone)
	small.copies(one, one)
	small.knowsOnly(relay.node)
	small.keeps(partial.Selection{})
	if small.widens(); small.Describe() == nil {
		t.Fatal("the node takes itself for complete")
	}
	small.knowsOnly(one)
	w.clock.move(time.Minute)
	if _, _, err := small.mirror.RetryMissing(t.Context()); err != nil {
		t.Fatal(err)
	}
	small.holds(lone)
	if small.widens(); small.Describe() != nil {
		t.Errorf("the node still describes itself as %+v", small.Describe())
	}
}

func TestDroppedClaimsMakeRoom(t *testing.T) {
	synctest.Test(t, testDroppedClaimsMakeRoom)
}

func testDroppedClaimsMakeRoom(t *testing.T) {
	w := newWorld(t)
	one, small := w.node("one.test"), w.partialNode("small.test", partial.Selection{Days: 1})
	grown := func(list []*protocol.Claim) int64 {
		before := small.store.Stats().LogBytes
		one.takes(list...)
		small.copies(one, one)
		return small.store.Stats().LogBytes - before
	}
	first := grown(claims(t, 0, 1_500))
	w.clock.move(25 * time.Hour)
	if err := small.Drop(t.Context()); err != nil {
		t.Fatal(err)
	}
	if second := grown(claims(t, 1_500, 2_250)); second > first/10 {
		t.Errorf("1,500 claims took %d bytes; after they were dropped, 750 more took another %d", first, second)
	}
}
