package mirror_test

import (
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/gossip/mirror"
	"mirnode/gossip/planner"
	"mirnode/protocol"
)

// claimAt makes a claim of shop.test, signed at a time.
func claimAt(t *testing.T, at time.Time) *protocol.Claim {
	t.Helper()
	draft := protocol.Draft{
		Type: "mir.transaction.completed", Domain: "shop.test", Subject: protocol.Subject("shop.test", "a user"),
		Timestamp: at.Format(time.RFC3339Nano), KeyFingerprint: protocol.Fingerprint(public("shop.test")),
	}
	c, err := draft.Sign(keyOf("shop.test"))
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// TestAClaimAheadOfOurClockWaits: the origin accepted it by its own clock, and this node's may be
// wrong.
func TestAClaimAheadOfOurClockWaits(t *testing.T) {
	synctest.Test(t, testAClaimAheadOfOurClockWaits)
}

func testAClaimAheadOfOurClockWaits(t *testing.T) {
	w := newWorld(t)
	one, two := w.node("node1.test"), w.node("node2.test")
	soon, later, never := claimAt(t, start.Add(9*time.Minute)), claimAt(t, start.Add(50*time.Hour)), claimAt(t, start.Add(100*time.Hour))
	one.takes(soon, later, never)
	two.pull(one, one.origin)
	if logStatus := two.logStatus(one.origin); logStatus.Quarantined != 2 || logStatus.Refused != 1 {
		t.Fatalf("quarantined %d, refused %d", logStatus.Quarantined, logStatus.Refused)
	}
	two.lacks(soon)
	for range 20 { // retries before its time do no harm
		w.clock.move(time.Minute)
		two.retry()
	}
	two.holds(soon)
	two.lacks(later)
	for range 100 {
		w.clock.move(time.Hour)
		two.retry()
	}
	two.holds(later)
	two.lacks(never)
}

// TestAClaimOfAnOldKeyAheadOfOurClockWaits, also if a quorum of observers vouches for its key.
func TestAClaimOfAnOldKeyAheadOfOurClockWaits(t *testing.T) {
	synctest.Test(t, testAClaimOfAnOldKeyAheadOfOurClockWaits)
}

func testAClaimOfAnOldKeyAheadOfOurClockWaits(t *testing.T) {
	w := newWorld(t)
	one, two := w.node("node1.test"), w.node("node2.test")
	soon := claimAt(t, start.Add(9*time.Minute))
	w.domains.publish("shop.test", public("the next key"))
	one.observes("shop.test", "shop.test", start.Add(-time.Hour), start)
	two.observes("shop.test", "shop.test", start.Add(-time.Hour), start)
	three := w.node("node3.test")
	three.pull(two, two.origin)
	one.takes(soon)
	three.pull(one, one.origin)
	if logStatus := three.logStatus(one.origin); logStatus.Quarantined != 1 || logStatus.Refused != 0 {
		t.Fatalf("quarantined %d, refused %d", logStatus.Quarantined, logStatus.Refused)
	}
	for range 20 {
		w.clock.move(time.Minute)
		three.retry()
	}
	three.holds(soon)
}

// TestAlteredTimesAreNotBlamedOnTheOrigin: a relay can alter entries.
func TestAlteredTimesAreNotBlamedOnTheOrigin(t *testing.T) {
	synctest.Test(t, testAlteredTimesAreNotBlamedOnTheOrigin)
}

func testAlteredTimesAreNotBlamedOnTheOrigin(t *testing.T) {
	w := newWorld(t)
	one, relay, two := w.node("node1.test"), w.node("relay.test"), w.node("node2.test")
	one.takes(claims(t, 0, 30)...)
	relay.pull(one, one.origin)
	relay.alters(func(path string, honest []byte) []byte {
		if strings.HasSuffix(path, "/entries") {
			return []byte(strings.ReplaceAll(string(honest), `"2026-11-22T07`, `"2026-11-22T09`))
		}
		return honest
	})
	result, err := two.mirror.Pull(t.Context(), relay.peer, one.origin, 30)
	if invalid := new(mirror.InvalidDataError); !errors.As(err, &invalid) || invalid.Peer != "relay.test" || result.Outcome != planner.Refused {
		t.Errorf("the relay's entries gave %+v, %v", result, err)
	}
	if got := two.registry.reported("node1.test"); got != nil {
		t.Errorf("there is a complaint about the origin: %v", got)
	}
}

// TestRecordsDatedAheadReachPeersByTheNextLog: a node's clock was an hour ahead. Its log takes
// nothing until that hour has passed, or the next epoch begins.
func TestRecordsDatedAheadReachPeersByTheNextLog(t *testing.T) {
	synctest.Test(t, testRecordsDatedAheadReachPeersByTheNextLog)
}

func testRecordsDatedAheadReachPeersByTheNextLog(t *testing.T) {
	w := newWorld(t)
	two, dir := w.node("node2.test"), t.TempDir()
	one := w.nodeAt(ownOrigin, dir, true)
	one.takes(claims(t, 0, 5)...)
	w.clock.move(time.Hour)
	one.takes(claims(t, 5, 9)...)
	erased := claim(t, 9)
	one.takes(erased)
	if err := one.store.EraseClaim(t.Context(), erased.SigHash(), "a test", nil); err != nil {
		t.Fatal(err)
	}
	w.clock.move(-time.Hour)
	if _, err := two.mirror.Pull(t.Context(), one.peer, ownOrigin, 10); !errors.Is(err, mirror.ErrFuture) {
		t.Fatalf("entries of the future gave %v", err)
	}
	two.lacks(claim(t, 5))
	if err := one.store.Close(); err != nil {
		t.Fatal(err)
	}
	next := ownOrigin
	next.Epoch = 2
	one = w.nodeAt(next, dir, true)
	for i, want := range []int{4, 0} { // the second time there is nothing left to do
		if count, err := one.store.Reenter(t.Context()); err != nil || count != want {
			t.Fatalf("attempt %d entered %d records: %v", i, count, err)
		}
	}
	two.pull(one, next)
	two.holds(claims(t, 0, 9)...) // also those before them, which only the first log has
}

// TestTheNextLogRepeatsWhatNoTimelyCheckpointProves: peers take the entries before those of the future,
// but have no checkpoint of them, and so cannot pass them on when the origin has lost them.
func TestTheNextLogRepeatsWhatNoTimelyCheckpointProves(t *testing.T) {
	synctest.Test(t, testTheNextLogRepeatsWhatNoTimelyCheckpointProves)
}

func testTheNextLogRepeatsWhatNoTimelyCheckpointProves(t *testing.T) {
	w := newWorld(t)
	two, dir := w.node("node2.test"), t.TempDir()
	one := w.nodeAt(ownOrigin, dir, true)
	one.takes(claim(t, 0))
	two.pull(one, ownOrigin)
	if count, err := one.mirror.CollectCosignatures(t.Context()); count != 1 {
		t.Fatal(count, err)
	}
	three := w.node("node3.test")
	one.takes(claim(t, 1))
	w.clock.move(time.Hour)
	one.takes(claim(t, 2))
	w.clock.move(-time.Hour)
	_, _ = two.mirror.Pull(t.Context(), one.peer, ownOrigin, 3)
	two.holds(claim(t, 1))
	if err := one.store.Close(); err != nil {
		t.Fatal(err)
	}
	next := ownOrigin
	next.Epoch = 2
	one = w.nodeAt(next, dir, true)
	if count, err := one.store.Reenter(t.Context()); count != 2 {
		t.Errorf("%d records were entered again: %v", count, err)
	}
	two.pull(one, next)
	three.pull(two, ownOrigin)
	three.pull(two, next)
	three.holds(claims(t, 0, 3)...)
}
