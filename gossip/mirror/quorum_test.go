package mirror_test

import (
	"context"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/gossip/mirror"
	"mirnode/gossip/planner"
	"mirnode/protocol"
)

// observes makes the node log that it saw a domain publish a key.
func (n *node) observes(domain, key string, from, to time.Time) {
	n.t.Helper()
	n.logs(observation(n.t, n, domain, key, from, to))
}

// observation makes a node's observation of a key.
func observation(t testing.TB, n *node, domain, key string, from, to time.Time) *protocol.Observation {
	t.Helper()
	o, err := protocol.ObservationDraft{
		Observer: n.domain, Network: n.origin.Network, Domain: domain,
		Key:       protocol.DomainKey{Public: public(key), Fingerprint: protocol.Fingerprint(public(key)), Channels: []protocol.Channel{protocol.DNS}},
		FirstSeen: from, LastSeen: to,
	}.Sign(n.key)
	if err != nil {
		t.Fatal(err)
	}
	return o
}

// logs appends a statement of the node to its local log.
func (n *node) logs(s protocol.Statement) {
	n.t.Helper()
	if _, err := n.store.AppendStatement(n.t.Context(), s); err != nil {
		n.t.Fatal(err)
	}
}

// retry calls Retry and RetryMissing until nothing is due.
func (n *node) retry() (done int) {
	n.t.Helper()
	for _, look := range []func(context.Context) (int, time.Time, error){n.mirror.Retry, n.mirror.RetryMissing} {
		for due := true; due; {
			some, next, err := look(n.t.Context())
			if err != nil {
				n.t.Fatal(err)
			}
			done += some
			due = !next.After(n.clock.Now())
		}
	}
	return done
}

func TestAnUnpublishedKeyNeedsAQuorum(t *testing.T) {
	synctest.Test(t, testAnUnpublishedKeyNeedsAQuorum)
}

func testAnUnpublishedKeyNeedsAQuorum(t *testing.T) {
	w := newWorld(t)
	one, two, three, late := w.node("node1.test"), w.node("node2.test"), w.node("node3.test"), w.node("late.test")
	old := claimOf(t, "old.test", "old.test", 1) // an hour before the start
	one.takes(old)
	w.domains.publish("old.test", public("the next key")) // the old key is removed

	late.pull(one, one.origin)
	late.lacks(old)
	if logStatus := late.logStatus(one.origin); logStatus.Processed != 1 || logStatus.Quarantined != 1 {
		t.Fatalf("processed %d, quarantined %d", logStatus.Processed, logStatus.Quarantined)
	}

	one.observes("old.test", "old.test", start.Add(-48*time.Hour), start.Add(-30*time.Minute))
	late.pull(one, one.origin)
	late.lacks(old) // one observer is not enough, even the claim's origin

	one.observes("old.test", "old.test", start.Add(-48*time.Hour), start.Add(-20*time.Minute))
	late.pull(one, one.origin)
	late.lacks(old) // nor is one observer twice

	two.observes("old.test", "old.test", start.Add(-31*24*time.Hour), start.Add(-30*24*time.Hour))
	late.pull(two, two.origin)
	late.lacks(old) // nor one that last saw it long before the claim was logged

	two.observes("old.test", "another key", start.Add(-48*time.Hour), start)
	late.pull(two, two.origin)
	late.lacks(old) // nor one that saw another key

	three.observes("old.test", "old.test", start.Add(-24*time.Hour), start)
	late.pull(three, three.origin)
	late.holds(old)
	record, err := late.store.Claim(t.Context(), old.SigHash())
	if err != nil || !slices.Equal(record.Provenance.Quorum, []string{"node1.test", "node3.test"}) || len(record.Provenance.Channels) != 0 {
		t.Fatalf("it was verified by %+v (%v)", record.Provenance, err)
	}
	if len(record.Positions) != 1 || record.Positions[0].Origin != one.origin.String() {
		t.Errorf("its positions are %+v", record.Positions)
	}
	if logStatus := late.logStatus(one.origin); logStatus.Quarantined != 0 {
		t.Errorf("%d are left in quarantine", logStatus.Quarantined)
	}

	// A node that joins later accepts the claim at once. A forgery under the old key is refused.
	forged := claimOf(t, "old.test", "old.test", 2)
	one.takes(claimOf(t, "old.test", "old.test", 3), forge(t, forged))
	late.pull(one, one.origin)
	late.holds(claimOf(t, "old.test", "old.test", 3))
	if logStatus := late.logStatus(one.origin); logStatus.Refused != 1 || logStatus.Quarantined != 0 {
		t.Errorf("refused %d, quarantined %d", logStatus.Refused, logStatus.Quarantined)
	}
}

// forge gives a claim the signature of another.
func forge(t *testing.T, c *protocol.Claim) *protocol.Claim {
	t.Helper()
	forged, err := protocol.ParseClaim([]byte(strings.Replace(string(c.Raw()), c.Sig, claim(t, 77).Sig, 1)))
	if err != nil {
		t.Fatal(err)
	}
	return forged
}

func TestOurOwnObservationCountsAsOne(t *testing.T) {
	synctest.Test(t, testOurOwnObservationCountsAsOne)
}

func testOurOwnObservationCountsAsOne(t *testing.T) {
	w := newWorld(t)
	one, two := w.node("node1.test"), w.node("node2.test")
	old := claimOf(t, "old.test", "old.test", 1)
	one.takes(old)
	w.domains.publish("old.test")
	two.observes("old.test", "old.test", start.Add(-24*time.Hour), start)
	two.pull(one, one.origin)
	two.lacks(old)
	one.observes("old.test", "old.test", start.Add(-24*time.Hour), start)
	two.pull(one, one.origin)
	two.holds(old)

	// A later observation of this node itself also releases records.
	gone := claimOf(t, "gone.test", "gone.test", 1)
	w.domains.publish("gone.test")
	one.takes(gone)
	one.observes("gone.test", "gone.test", start.Add(-24*time.Hour), start)
	two.pull(one, one.origin)
	two.lacks(gone)
	two.observes("gone.test", "gone.test", start.Add(-24*time.Hour), start)
	if err := two.mirror.Observed(t.Context(), "gone.test", protocol.Fingerprint(public("gone.test"))); err != nil {
		t.Fatal(err)
	}
	two.holds(gone)
}

// A claim says for good how it was verified, so a quorum counts only if a second look-up fails too.
func TestOneLateAnswerDoesNotLeaveAClaimToTheQuorum(t *testing.T) {
	for name, c := range map[string]struct {
		misses        int
		observedFirst bool
		observers     []string
	}{
		"a quorum exists":                     {1, true, nil},
		"a quorum forms later":                {1, false, nil},
		"no answer, and a quorum exists":      {2, true, []string{"node1.test", "node3.test"}},
		"no answer, and a quorum forms later": {2, false, []string{"node1.test", "node3.test"}},
	} {
		runInBubble(t, name, func(t *testing.T) {
			w := newWorld(t)
			one, two, three := w.node("node1.test"), w.node("node2.test"), w.node("node3.test")
			observe := func() {
				for _, n := range []*node{one, three} {
					n.observes("shop.test", "shop.test", start.Add(-time.Hour), start)
					two.pull(n, n.origin)
				}
			}
			if c.observedFirst {
				observe()
			}
			one.takes(claim(t, 0))
			w.domains.misses = c.misses
			two.pull(one, one.origin)
			if !c.observedFirst {
				two.lacks(claim(t, 0))
				observe()
			}
			record, err := two.store.Claim(t.Context(), claim(t, 0).SigHash())
			if err != nil || !slices.Equal(record.Provenance.Quorum, c.observers) {
				t.Errorf("it was verified by %+v (%v), want the observers %q", record.Provenance, err, c.observers)
			}
		})
	}
}

func TestObserversThatAreNotAdmittedDoNotCount(t *testing.T) {
	synctest.Test(t, testObserversThatAreNotAdmittedDoNotCount)
}

func testObserversThatAreNotAdmittedDoNotCount(t *testing.T) {
	w := newWorld(t)
	one, two, three, four := w.node("node1.test"), w.node("node2.test"), w.node("node3.test"), w.node("node4.test")
	two.observes("old.test", "old.test", start.Add(-24*time.Hour), start)
	three.observes("old.test", "old.test", start.Add(-24*time.Hour), start)
	four.pull(two, two.origin)
	four.pull(three, three.origin)
	four.knowsOnly(one, two) // node3 was admitted, but is not any more
	old := claimOf(t, "old.test", "old.test", 1)
	one.takes(old)
	w.domains.publish("old.test")
	four.pull(one, one.origin)
	four.lacks(old)
	four.meet(three)
	w.clock.move(time.Minute)
	four.retry()
	four.holds(old)
}

func TestAnUnreachableDomainIsTriedAgain(t *testing.T) {
	synctest.Test(t, testAnUnreachableDomainIsTriedAgain)
}

func testAnUnreachableDomainIsTriedAgain(t *testing.T) {
	w := newWorld(t)
	one, two := w.node("node1.test"), w.node("node2.test")
	list := claims(t, 0, 20)
	one.takes(list...)
	w.domains.silence("shop.test")
	two.pull(one, one.origin)
	if logStatus := two.logStatus(one.origin); logStatus.Processed != 20 || logStatus.Quarantined != 20 {
		t.Fatalf("processed %d, quarantined %d", logStatus.Processed, logStatus.Quarantined)
	}
	lookups := w.domains.asked()
	if two.retry() != 0 || w.domains.asked() != lookups {
		t.Error("records were retried too early")
	}
	tries := 0
	for range 60 { // an hour
		w.clock.move(time.Minute)
		before := w.domains.asked()
		two.retry()
		if w.domains.asked() != before {
			tries++
		}
	}
	if tries < 4 || tries > 12 {
		t.Errorf("in an hour an unreachable domain was tried %d times", tries)
	}
	w.domains.publish("shop.test", public("shop.test"))
	w.clock.move(6 * time.Hour)
	if done := two.retry(); done != 20 {
		t.Errorf("%d left quarantine", done)
	}
	two.holds(list...)
	if asked := one.askedRecords(); asked != 20 {
		t.Errorf("%d quarantined bodies were fetched again", asked)
	}
}

func TestAHangingDomainDelaysNoOther(t *testing.T) {
	synctest.Test(t, testAHangingDomainDelaysNoOther)
}

func testAHangingDomainDelaysNoOther(t *testing.T) {
	w := newWorld(t)
	w.domains.hangs = "hangs.test"
	one := w.node("node1.test")
	two := w.node("node2.test", func(o *mirror.Options) { o.Limits.VerifyTimeout = mirror.DefaultVerifyTimeout })
	one.takes(claim(t, 0), claimOf(t, "hangs.test", "hangs.test", 1), claim(t, 2))
	two.pull(one, one.origin)
	two.holds(claim(t, 0), claim(t, 2))
	if logStatus := two.logStatus(one.origin); logStatus.Processed != 3 || logStatus.Quarantined != 1 {
		t.Fatalf("processed %d, quarantined %d", logStatus.Processed, logStatus.Quarantined)
	}
}

func TestAnObserverWithAForkedLogDoesNotCount(t *testing.T) {
	synctest.Test(t, testAnObserverWithAForkedLogDoesNotCount)
}

func testAnObserverWithAForkedLogDoesNotCount(t *testing.T) {
	w := newWorld(t)
	one, two := w.node("node1.test"), w.node("node2.test")
	a, b := w.forkingNodes(nil, claims(t, 0, 3))
	a.observes("old.test", "old.test", start.Add(-24*time.Hour), start)
	one.observes("old.test", "old.test", start.Add(-24*time.Hour), start)
	two.pull(a, a.origin)
	two.pull(one, one.origin)
	_ = two.pullsFrom(b)
	two.frozen(a.origin)
	old := claimOf(t, "old.test", "old.test", 1)
	w.domains.publish("old.test")
	one.takes(old)
	two.pull(one, one.origin)
	two.lacks(old)
}

func TestALargerQuorum(t *testing.T) {
	synctest.Test(t, testALargerQuorum)
}

func testALargerQuorum(t *testing.T) {
	w := newWorld(t)
	one := w.node("node1.test")
	var observers []*node
	for _, name := range []string{"a.test", "b.test", "c.test", "d.test", "e.test", "f.test", "g.test", "h.test", "i.test"} {
		n := w.node(name)
		n.observes("old.test", "old.test", start.Add(-24*time.Hour), start)
		observers = append(observers, n)
	}
	two := w.node("node2.test", func(o *mirror.Options) { o.Quorum = 9 })
	old := claimOf(t, "old.test", "old.test", 1)
	w.domains.publish("old.test")
	one.takes(old)
	two.pull(one, one.origin)
	for i, n := range observers {
		two.lacks(old)
		two.pull(n, n.origin)
		if i == len(observers)-1 {
			two.holds(old)
		}
	}
}

func TestRefusedRecordsAreNotFetchedAgain(t *testing.T) {
	synctest.Test(t, testRefusedRecordsAreNotFetchedAgain)
}

func testRefusedRecordsAreNotFetchedAgain(t *testing.T) {
	w := newWorld(t)
	one, two, three := w.node("node1.test"), w.node("node2.test"), w.node("node3.test")
	bad := forge(t, claim(t, 1))
	one.takes(claim(t, 0), bad, claim(t, 2))
	two.pull(one, one.origin)
	two.holds(claim(t, 0), claim(t, 2))
	two.lacks(bad)
	if logStatus := two.logStatus(one.origin); logStatus.Refused != 1 || logStatus.Processed != 3 {
		t.Fatalf("refused %d of %d", logStatus.Refused, logStatus.Processed)
	}
	three.pull(two, one.origin) // node2 does not have it; node1 is asked next
	if logStatus := three.logStatus(one.origin); logStatus.Refused != 1 || logStatus.Missing != 0 {
		t.Fatalf("refused %d, missing %d", logStatus.Refused, logStatus.Missing)
	}
	asked := one.askedRecords() + two.askedRecords()
	for range 100 {
		w.clock.move(time.Hour)
		two.retry()
		three.retry()
		two.pull(one, one.origin)
		three.pull(two, one.origin)
	}
	if again := one.askedRecords() + two.askedRecords() - asked; again != 0 {
		t.Errorf("%d bodies were asked for again", again)
	}
}

func TestMissingBodiesAreGivenUp(t *testing.T) {
	synctest.Test(t, testMissingBodiesAreGivenUp)
}

func testMissingBodiesAreGivenUp(t *testing.T) {
	w := newWorld(t)
	one, two, three := w.node("node1.test"), w.node("node2.test"), w.node("node3.test")
	lost, kept := claim(t, 0), claim(t, 1)
	one.takes(lost, kept)
	one.alters(func(path string, honest []byte) []byte {
		if path == "/records/fetch" {
			return missing(honest, lost)
		}
		return honest
	})
	result := two.pull(one, one.origin)
	if logStatus := two.logStatus(one.origin); result.Outcome != planner.Pulled || logStatus.Missing != 1 || logStatus.Processed != 2 {
		t.Fatalf("the pull gave %+v, missing %d", result, logStatus.Missing)
	}
	two.holds(kept)
	for range 30 * 24 {
		w.clock.move(time.Hour)
		two.retry()
	}
	if logStatus := two.logStatus(one.origin); logStatus.Missing != 0 || logStatus.GivenUp != 1 {
		t.Fatalf("missing %d, given up %d", logStatus.Missing, logStatus.GivenUp)
	}
	asked := one.askedRecords() + three.askedRecords()
	w.clock.move(30 * 24 * time.Hour)
	two.retry()
	if again := one.askedRecords() + three.askedRecords() - asked; again != 0 {
		t.Errorf("%d bodies were asked for after they were given up", again)
	}
}

func TestAMissingBodyIsFetchedFromAnotherPeer(t *testing.T) {
	synctest.Test(t, testAMissingBodyIsFetchedFromAnotherPeer)
}

func testAMissingBodyIsFetchedFromAnotherPeer(t *testing.T) {
	w := newWorld(t)
	one, two, three := w.node("node1.test"), w.node("node2.test"), w.node("node3.test")
	list := claims(t, 0, 10)
	one.takes(list...)
	two.pull(one, one.origin)
	two.alters(func(path string, honest []byte) []byte {
		if path == "/records/fetch" {
			return missing(honest, list[3])
		}
		return honest
	})
	if result := three.pull(two, one.origin); result.Size != 10 {
		t.Fatalf("the pull gave %+v", result)
	}
	three.holds(list...)
	if asked := one.askedRecords(); asked != 10+1 {
		t.Errorf("the origin was asked for %d bodies", asked)
	}
}

func TestStatementsOfOthersAreRefused(t *testing.T) {
	synctest.Test(t, testStatementsOfOthersAreRefused)
}

func testStatementsOfOthersAreRefused(t *testing.T) {
	w := newWorld(t)
	one, two := w.node("node1.test"), w.node("node2.test")
	key := protocol.DomainKey{Public: public("shop.test"), Fingerprint: protocol.Fingerprint(public("shop.test")), Channels: []protocol.Channel{protocol.DNS}}
	for _, o := range []protocol.ObservationDraft{
		{Observer: "node1.test", Network: protocol.Staging},     // of another network
		{Observer: "node9.test", Network: protocol.Development}, // of another node
		{Observer: "node1.test", Network: protocol.Development}, // valid
	} {
		o.Domain, o.Key, o.FirstSeen, o.LastSeen = "shop.test", key, start, start
		s, err := o.Sign(one.key)
		if err != nil {
			t.Fatal(err)
		}
		one.logs(s)
	}
	two.pull(one, one.origin)
	if logStatus := two.logStatus(one.origin); logStatus.Refused != 2 || logStatus.Processed != 3 {
		t.Fatalf("refused %d of %d", logStatus.Refused, logStatus.Processed)
	}
	list, _, err := two.store.Observations(t.Context(), "shop.test", 10, "")
	if err != nil || len(list) != 1 {
		t.Errorf("%d observations are held (%v)", len(list), err)
	}
}
