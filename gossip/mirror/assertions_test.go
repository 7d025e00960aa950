package mirror_test

import (
	"encoding/hex"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/protocol"
)

// story is what an honest home logs about one issuer, a minute apart.
type story struct {
	issuer                    *issuer
	records                   []protocol.Record
	first, last               *protocol.Issuer
	kept, revoked, superseded *protocol.Assertion
	successor                 *protocol.Assertion
	revocation, replaced      *protocol.Revocation
	newest                    *protocol.MetadataEdit
}

// logsStory makes the story and logs it.
func (n *node) logsStory() *story {
	home := n
	i := home.issuer("a newspaper")
	s := &story{issuer: i}
	log := func(r protocol.Record) {
		s.records = append(s.records, r)
		home.writesNow(r)
		home.clock.move(time.Minute)
	}
	s.first = i.record()
	log(s.first)
	s.revoked, s.superseded = i.asserts("a photo"), i.asserts("a text")
	log(s.revoked)
	log(s.superseded)
	s.revocation = i.revokes(s.revoked)
	log(s.revocation)
	fresh := i.adds(protocol.ES256)
	log(i.record())
	s.kept = i.assertion(i.payload("a film"), fresh)
	log(s.kept)
	log(i.edits(s.kept, 1, "the first name"))
	s.replaced = i.revocation(&protocol.RevocationPayload{
		Action: protocol.ActionSupersede, AssertionID: s.superseded.ID(), IssuerID: i.id(), Timestamp: home.clock.Now().Format(time.RFC3339Nano),
	}, fresh)
	log(s.replaced)
	p := i.payload("a text")
	p.Supersedes = s.superseded.ID()
	s.successor = i.assertion(p, fresh)
	log(s.successor)
	s.newest = i.edits(s.kept, 2, "the second name")
	log(s.newest)
	i.draft.Keys[0].RevokedAt = home.clock.Now()
	s.last = i.record()
	log(s.last)
	return s
}

// holdsStory fails the test unless the node holds the whole story.
func (n *node) holdsStory(home *node, s *story) {
	n.t.Helper()
	n.hasIssuer(s.last)
	n.active(s.kept, s.successor)
	n.revoked(s.revoked, s.revocation)
	n.revoked(s.superseded, s.replaced)
	state, err := n.store.Assertion(n.t.Context(), s.superseded.IDHash())
	if err != nil || state.SupersededBy == nil || *state.SupersededBy != s.successor.IDHash() {
		n.t.Fatalf("the old assertion is superseded by %v (%v)", state.SupersededBy, err)
	}
	if k, _ := n.knows(s.kept); !strings.Contains(k.metadata, "the second name") || !k.at.Equal(start.Add(5*time.Minute)) || k.positions != 1 {
		n.t.Fatalf("%s holds the edited assertion as %+v", n.domain, k)
	}
	logStatus := n.logStatus(home.origin)
	if logStatus.Processed != uint64(len(s.records)) || logStatus.Refused+logStatus.Quarantined+logStatus.Missing != 0 {
		n.t.Fatalf("%s has processed %d of %d: refused %d, quarantined %d, missing %d", n.domain, logStatus.Processed, len(s.records), logStatus.Refused, logStatus.Quarantined, logStatus.Missing)
	}
	if got := n.registry.reported(home.domain); got != nil {
		n.t.Fatalf("there is a complaint about an honest home: %v", got)
	}
}

// TestIssuersRecordsAreMirrored: in one batch, in batches of any size, and from another node's
// mirror.
func TestIssuersRecordsAreMirrored(t *testing.T) {
	synctest.Test(t, testIssuersRecordsAreMirrored)
}

func testIssuersRecordsAreMirrored(t *testing.T) {
	w := newWorld(t)
	home := w.node("home.test")
	s := home.logsStory()
	all := home.made.entries
	for _, size := range []int{1, 2, 3, 5, len(all)} {
		t.Logf("case: %d at a time", size)
		replica := w.node(fmt.Sprintf("node%d.test", size))
		for end := size; ; end += size {
			home.made.entries = all[:min(end, len(all))]
			replica.pull(home, home.origin)
			if end >= len(all) {
				break
			}
		}
		replica.holdsStory(home, s)
		second := w.node(fmt.Sprintf("second%d.test", size))
		second.pull(replica, home.origin)
		second.holdsStory(home, s)
	}
}

// TestBodiesMayArriveInAnyOrder: what depends on a missing body waits for it, and is processed as
// soon as it arrives.
func TestBodiesMayArriveInAnyOrder(t *testing.T) {
	synctest.Test(t, testBodiesMayArriveInAnyOrder)
}

func testBodiesMayArriveInAnyOrder(t *testing.T) {
	w := newWorld(t)
	home := w.node("home.test")
	s := home.logsStory()
	var odd, even []protocol.Record
	for i, r := range s.records {
		if i%2 == 0 {
			even = append(even, r)
		} else {
			odd = append(odd, r)
		}
	}
	cases := [][]protocol.Record{odd, even, s.records}
	for _, r := range s.records {
		cases = append(cases, []protocol.Record{r})
	}
	for i, late := range cases {
		replica := w.node(fmt.Sprintf("node%d.test", i))
		replica.knowsOnly(home)
		home.withhold(late...)
		replica.pull(home, home.origin)
		if logStatus := replica.logStatus(home.origin); logStatus.Missing != uint64(len(late)) || logStatus.Refused != 0 {
			t.Fatalf("without %d bodies %d are missing, and %d refused", len(late), logStatus.Missing, logStatus.Refused)
		}
		home.withhold()
		w.clock.move(11 * time.Second)
		if _, _, err := replica.mirror.RetryMissing(t.Context()); err != nil {
			t.Fatal(err)
		}
		replica.holdsStory(home, s)
	}
}

// TestIssuersRecordsWaitForTheHomesKey: all records wait while the home's key is not found. Then
// they are released together, not each after its own backoff.
func TestIssuersRecordsWaitForTheHomesKey(t *testing.T) {
	synctest.Test(t, testIssuersRecordsWaitForTheHomesKey)
}

func testIssuersRecordsWaitForTheHomesKey(t *testing.T) {
	w := newWorld(t)
	home, replica := w.node("home.test"), w.node("node1.test")
	w.domains.silence("home.test")
	i := home.issuer("a newspaper")
	first := i.record()
	home.writesNow(first)
	replica.pull(home, home.origin)

	w.clock.move(9 * time.Second)
	kept, gone := i.asserts("a photo"), i.asserts("a text")
	revocation := i.revokes(gone)
	home.writesNow(kept, gone, revocation)
	home.writes(entryOf{record: i.edits(kept, 1, "a name"), at: w.clock.Now()})
	replica.pull(home, home.origin)
	if logStatus := replica.logStatus(home.origin); logStatus.Quarantined != 5 {
		t.Fatalf("quarantined %d, refused %d", logStatus.Quarantined, logStatus.Refused)
	}
	replica.ignores(kept, gone)

	w.domains.publish("home.test", public("home.test"))
	w.clock.move(time.Second) // only the issuer record is due
	if _, _, err := replica.mirror.Retry(t.Context()); err != nil {
		t.Fatal(err)
	}
	replica.hasIssuer(first)
	replica.active(kept)
	replica.revoked(gone, revocation)
	if k, _ := replica.knows(kept); !strings.Contains(k.metadata, "a name") || replica.logStatus(home.origin).Quarantined != 0 {
		t.Fatalf("the edit did not follow: %+v", k)
	}
}

// TestQuarantinedRecordsAreVerifiedInLogOrder: of two signatures of one payload the first in the
// log counts, as on nodes without quarantined records.
func TestQuarantinedRecordsAreVerifiedInLogOrder(t *testing.T) {
	for name, apart := range map[string]time.Duration{"due with their issuer": 0, "due after it": 5 * time.Second} {
		runInBubble(t, name, func(t *testing.T) {
			w := newWorld(t)
			home, replica := w.node("home.test"), w.node("node1.test")
			w.domains.silence("home.test")
			i := home.issuer("a newspaper")
			home.writesNow(i.record())
			replica.pull(home, home.origin)
			w.clock.move(apart)
			var first []*protocol.Assertion
			for n := range 10 {
				p := i.payload(fmt.Sprint("photo ", n))
				a := i.assertion(p, &i.keys[1])
				first = append(first, a)
				home.writesNow(a, i.assertion(p, &i.keys[1]))
			}
			replica.pull(home, home.origin)
			if logStatus := replica.logStatus(home.origin); logStatus.Quarantined != 21 {
				t.Fatalf("quarantined %d", logStatus.Quarantined)
			}
			w.domains.publish("home.test", public("home.test"))
			w.clock.move(10*time.Second - apart)
			if _, _, err := replica.mirror.Retry(t.Context()); err != nil {
				t.Fatal(err)
			}
			replica.active(first...)
			if logStatus := replica.logStatus(home.origin); logStatus.Refused != 10 || logStatus.Quarantined != 0 {
				t.Errorf("refused %d, quarantined %d", logStatus.Refused, logStatus.Quarantined)
			}
		})
	}
}

// TestAnEarlyEditFollowsItsAssertion: it waits for the home's key first, and then for its
// assertion.
func TestAnEarlyEditFollowsItsAssertion(t *testing.T) {
	synctest.Test(t, testAnEarlyEditFollowsItsAssertion)
}

func testAnEarlyEditFollowsItsAssertion(t *testing.T) {
	w := newWorld(t)
	home, replica := w.node("home.test"), w.node("node1.test")
	i := home.issuer("a newspaper")
	a := i.asserts("a photo")
	home.writesNow(i.record())
	replica.pull(home, home.origin)
	w.domains.silence("home.test")
	home.writesNow(a, i.edits(a, 1, "a name"))
	home.withhold(a)
	replica.knowsOnly(home)
	replica.pull(home, home.origin)
	w.domains.publish("home.test", public("home.test"))
	for range 8 { // the edit's backoff is long by now
		w.clock.move(5 * time.Minute)
		if _, _, err := replica.mirror.Retry(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	if logStatus := replica.logStatus(home.origin); logStatus.Quarantined != 1 || logStatus.Missing != 1 {
		t.Fatalf("quarantined %d, missing %d", logStatus.Quarantined, logStatus.Missing)
	}
	home.withhold()
	w.clock.move(time.Second)
	if _, _, err := replica.mirror.RetryMissing(t.Context()); err != nil {
		t.Fatal(err)
	}
	if k, _ := replica.knows(a); !strings.Contains(k.metadata, "a name") {
		t.Fatalf("the edit did not follow: %+v", k)
	}
}

// TestDependantsOfARefusedRecordAreRefused, also when they were quarantined: none stays there for
// good.
func TestDependantsOfARefusedRecordAreRefused(t *testing.T) {
	synctest.Test(t, testDependantsOfARefusedRecordAreRefused)
}

func testDependantsOfARefusedRecordAreRefused(t *testing.T) {
	w := newWorld(t)
	home, replica := w.node("home.test"), w.node("node1.test")
	w.domains.silence("home.test")
	i := home.issuer("a newspaper")
	record := i.record()
	a := i.asserts("a photo")
	forged := strings.Replace(string(record.Raw()), `"name":"a news`, `"name":"a newt`, 1)
	home.writes(entryOf{raw: []byte(forged), kind: protocol.KindIssuer, at: w.clock.Now()})
	home.writesNow(a, i.revokes(a))
	replica.pull(home, home.origin)
	if logStatus := replica.logStatus(home.origin); logStatus.Quarantined != 3 {
		t.Fatalf("quarantined %d, refused %d", logStatus.Quarantined, logStatus.Refused)
	}
	w.domains.publish("home.test", public("home.test"))
	w.clock.move(10 * time.Second)
	if _, _, err := replica.mirror.Retry(t.Context()); err != nil {
		t.Fatal(err)
	}
	if logStatus := replica.logStatus(home.origin); logStatus.Quarantined != 0 || logStatus.Refused != 3 {
		t.Fatalf("quarantined %d, refused %d", logStatus.Quarantined, logStatus.Refused)
	}
	if replica.registry.reported("home.test") == nil {
		t.Error("nothing is reported")
	}
}

// TestRecordsWaitOnlyForWhatMayStillArrive: not for refused records, and not for unknown ones once
// no body is missing.
func TestRecordsWaitOnlyForWhatMayStillArrive(t *testing.T) {
	synctest.Test(t, testRecordsWaitOnlyForWhatMayStillArrive)
}

func testRecordsWaitOnlyForWhatMayStillArrive(t *testing.T) {
	w := newWorld(t)
	home, replica := w.node("home.test"), w.node("node1.test")
	replica.knowsOnly(home)
	i, ghost := home.issuer("a newspaper"), home.issuer("a ghost")
	late, lost, p := i.asserts("a photo"), ghost.asserts("a photo"), i.payload("a film")
	forged, err := protocol.NewAssertion(p.Encode(), i.keys[0].Fingerprint, i.keys[0].sign(t, []byte("another text")), nil)
	if err != nil {
		t.Fatal(err)
	}
	home.writesNow(i.record(), late, lost, forged, i.revokes(forged), ghost.revokes(lost))
	home.withhold(late, lost)
	replica.pull(home, home.origin)
	if logStatus := replica.logStatus(home.origin); logStatus.Missing != 2 || logStatus.Refused != 2 || logStatus.Quarantined != 1 {
		t.Fatalf("missing %d, refused %d, quarantined %d", logStatus.Missing, logStatus.Refused, logStatus.Quarantined)
	}
	home.withhold()
	w.clock.move(10 * time.Second)
	if _, _, err := replica.mirror.RetryMissing(t.Context()); err != nil {
		t.Fatal(err)
	}
	replica.active(late)
	if logStatus := replica.logStatus(home.origin); logStatus.Missing != 0 || logStatus.Refused != 3 || logStatus.Quarantined != 1 {
		t.Fatalf("missing %d, refused %d, quarantined %d", logStatus.Missing, logStatus.Refused, logStatus.Quarantined)
	}
	w.clock.move(10 * time.Second)
	replica.retry()
	if logStatus := replica.logStatus(home.origin); logStatus.Refused != 4 || logStatus.Quarantined != 0 {
		t.Fatalf("refused %d, quarantined %d", logStatus.Refused, logStatus.Quarantined)
	}
}

// TestAHomeCannotEraseIssuersRecords: if it answers that a body was erased, other peers are asked,
// and later the home again.
func TestAHomeCannotEraseIssuersRecords(t *testing.T) {
	synctest.Test(t, testAHomeCannotEraseIssuersRecords)
}

func testAHomeCannotEraseIssuersRecords(t *testing.T) {
	w := newWorld(t)
	home, replica := w.node("home.test"), w.node("node1.test")
	i := home.issuer("a newspaper")
	a := i.asserts("a photo")
	r := i.revokes(a)
	home.writesNow(i.record(), a, r)
	hash := r.RecordHash()
	home.alters(func(path string, honest []byte) []byte {
		if path != "/records/fetch" {
			return honest
		}
		lines := strings.SplitAfter(string(honest), "\n")
		for n, line := range lines {
			if name := hex.EncodeToString(hash[:]); strings.Contains(line, name) {
				lines[n] = `{"record":"` + name + `","erased":{"reason":"by law","at":"2026-11-22T07:00:00Z"}}` + "\n"
			}
		}
		return []byte(strings.Join(lines, ""))
	})
	replica.pull(home, home.origin)
	replica.active(a)
	home.alters(nil)
	w.clock.move(10 * time.Second)
	replica.retry()
	replica.revoked(a, r)
}

// TestACopyInAnotherLogHasNoEffect: a log that copies another home's assertion, and is pulled
// first, adds no position to it and does not block it.
func TestACopyInAnotherLogHasNoEffect(t *testing.T) {
	synctest.Test(t, testACopyInAnotherLogHasNoEffect)
}

func testACopyInAnotherLogHasNoEffect(t *testing.T) {
	w := newWorld(t)
	home, replica := w.node("home.test"), w.node("node1.test")
	thief := w.nodeAt(protocol.Origin{Domain: "thief.test", Network: protocol.Development, Epoch: 2}, t.TempDir(), true)
	i := home.issuer("a newspaper")
	record := i.record()
	a := i.asserts("a photo")
	revocation := i.revokes(a)
	thief.writes(entryOf{record: a, at: start.Add(-time.Minute)}, entryOf{record: revocation, at: start.Add(-time.Minute)})
	replica.pull(thief, thief.origin)
	// an earlier log of it may have the issuer
	if logStatus := replica.logStatus(thief.origin); logStatus.Quarantined != 2 {
		t.Fatalf("quarantined %d, refused %d", logStatus.Quarantined, logStatus.Refused)
	}
	w.domains.silence("home.test")
	home.writesNow(record, a, revocation)
	replica.pull(home, home.origin)
	replica.ignores(a)
	w.domains.publish("home.test", public("home.test"))
	w.clock.move(10 * time.Second)
	replica.retry()
	replica.revoked(a, revocation)
	if k, _ := replica.knows(a); k.positions != 1 || !k.at.Equal(start) || !k.revoked.Equal(start) {
		t.Fatalf("with the copy the node holds %+v", k)
	}
	thief.writes(entryOf{record: record, at: w.clock.Now()}, entryOf{record: a, kind: protocol.KindClaim, at: w.clock.Now()})
	replica.pull(thief, thief.origin)
	if k, _ := replica.knows(a); k.positions != 1 {
		t.Fatalf("with a later copy the node holds %+v", k)
	}
	held, err := replica.store.Record(t.Context(), record.RecordHash())
	if err != nil || len(held.Positions) != 1 || held.Positions[0].Origin != home.origin.String() {
		t.Fatalf("the issuer record's positions are %+v (%v)", held.Positions, err)
	}
}

// TestARestoredHomeRecoversItsIssuers from its peers, like its claims.
func TestARestoredHomeRecoversItsIssuers(t *testing.T) {
	synctest.Test(t, testARestoredHomeRecoversItsIssuers)
}

func testARestoredHomeRecoversItsIssuers(t *testing.T) {
	w := newWorld(t)
	two := w.node("node2.test")
	before := w.nodeAt(ownOrigin, t.TempDir(), true)
	s := before.logsStory()
	before.made = nil
	w.clock.move(-time.Duration(len(s.records)) * time.Minute)
	for _, r := range s.records {
		before.appends(r)
		w.clock.move(time.Minute)
	}
	two.pull(before, ownOrigin)
	two.holdsStory(before, s)
	restored := w.nodeAt(ownOrigin, t.TempDir(), false)
	if err := restored.mirror.Confirm(t.Context(), ownOrigin, false); err != nil {
		t.Fatal(err)
	}
	restored.holdsStory(restored, s)
	if held, err := restored.store.Record(t.Context(), s.kept.RecordHash()); err != nil || !held.Own {
		t.Errorf("the recovered record is the node's own: %v (%v)", held.Own, err)
	}
}
