package mirror_test

import (
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	answers "mirnode/client"
	"mirnode/gossip/mirror"
	"mirnode/internal/serving/services/history"
	"mirnode/internal/serving/trust/declaration"
	"mirnode/internal/serving/trust/keyfacts"
	"mirnode/internal/serving/trust/keyhistory"
	"mirnode/internal/serving/trust/quorum"
	"mirnode/protocol"
	"mirnode/store"
)

// judgingNode is a node that judges claims by when they were logged.
type judgingNode struct {
	*node
	observers *quorum.Current
	keys      keyfacts.Parts // those that the mirror uses
	declared  []declared
}

// declared is a declaration about a key of old.test, and when the node learned of it.
type declared struct {
	record protocol.Declaration
	at     time.Time
}

func (w *world) judgingNode(domain string) *judgingNode {
	j := &judgingNode{observers: quorum.NewCurrent(quorum.New(2, quorum.ByRegistrableDomain, domain))}
	j.node = w.node(domain, func(o *mirror.Options) {
		j.keys = j.load(w.t, o.Own, o.Store, w.clock.Now)
		declarations := &declaration.Service{Network: protocol.Development}
		declarations.Register(protocol.KindLateEntries, declaration.Rule{})
		declarations.Register(protocol.KindConfirmation, declaration.Rule{})
		o.Times, o.KeyEnds, o.Declarations = j.keys.Times, j.keys.History, declarations
	})
	return j
}

// load returns what a node knows about keys when it starts on a store.
func (j *judgingNode) load(t testing.TB, own mirror.Own, s *store.Store, now func() time.Time) keyfacts.Parts {
	t.Helper()
	keys := keyfacts.New(keyfacts.Options{
		Node: own.Origin.Domain, Key: own.Key, Network: protocol.Development, Observers: j.observers, Now: now,
		Logger: slog.New(slog.DiscardHandler),
	})
	if err := keys.Load(t.Context(), s); err != nil {
		t.Fatal(err)
	}
	return keys
}

func (j *judgingNode) updateObservers() { j.observers.Set(j.mirror.Roll().Electorate()) }

// learns tells the node of a declaration now, without putting it into a log.
func (j *judgingNode) learns(record protocol.Declaration, err error) {
	j.t.Helper()
	if err != nil {
		j.t.Fatal(err)
	}
	j.keys.Status.Rule().Learned(record)
	j.declared = append(j.declared, declared{record, j.clock.Now()})
}

// learnsOfRevocation tells the node that a key of old.test was revoked at a time.
func (j *judgingNode) learnsOfRevocation(key string, at time.Time) {
	j.t.Helper()
	back := j.clock.Now().Sub(at)
	j.clock.move(-back)
	j.learns(protocol.NewKeyRevocation("old.test", protocol.Development, keyOf(key)))
	j.clock.move(back)
}

// learnsOfLink tells the node that one key of old.test continues another.
func (j *judgingNode) learnsOfLink(earlier, next string) {
	j.t.Helper()
	draft := protocol.KeySuccessionDraft{Domain: "old.test", Network: protocol.Development, Issued: j.clock.Now()}
	j.learns(draft.Sign(keyOf(earlier), keyOf(next)))
}

// restarted returns the history of keys as the node has it after a start.
func (j *judgingNode) restarted() *keyhistory.History {
	j.t.Helper()
	j.updateObservers()
	var now time.Time
	keys := j.load(j.t, mirror.Own{Origin: j.origin, Key: j.key}, j.store, func() time.Time { return now })
	for _, d := range j.declared {
		now = d.at
		keys.Status.Rule().Learned(d.record)
	}
	now = j.clock.Now()
	return keys.History
}

// facts returns what the node says about a claim.
func (j *judgingNode) facts(c *protocol.Claim) keyhistory.Claim {
	j.t.Helper()
	record, err := j.store.Claim(j.t.Context(), c.SigHash())
	if err != nil {
		j.t.Fatalf("%s does not serve the claim: %v", j.domain, err)
	}
	facts, err := j.restarted().Claim(j.t.Context(), &record)
	if err != nil {
		j.t.Fatal(err)
	}
	return facts
}

func (j *judgingNode) summary(subject string) *answers.History {
	j.t.Helper()
	h, err := history.Summarise(j.t.Context(), j.restarted(), subject, nil)
	if err != nil {
		j.t.Fatal(err)
	}
	return h
}

func (j *judgingNode) pullsAll(from ...*node) {
	j.t.Helper()
	j.updateObservers()
	for _, n := range from {
		j.pull(n, n.origin)
	}
}

func (j *judgingNode) polls(n *node) {
	j.t.Helper()
	if _, _, err := j.mirror.LogStatuses(j.t.Context(), n.peer, ""); err != nil {
		j.t.Fatal(err)
	}
}

// misses makes the node log that old.test no longer publishes a key, which it last saw at a time.
func (n *node) misses(key string, lastSeen time.Time) {
	n.t.Helper()
	o, err := protocol.ObservationDraft{
		Observer: n.domain, Network: n.origin.Network, Domain: "old.test", FirstSeen: start, LastSeen: lastSeen, Gone: true,
		Key: protocol.DomainKey{Public: public(key), Channels: []protocol.Channel{protocol.DNS}},
	}.Sign(n.key)
	if err != nil {
		n.t.Fatal(err)
	}
	n.logs(o)
}

var buyer = protocol.Subject("old.test", "buyer")

// datedClaim makes a claim of old.test about the buyer. Its metadata names another domain and key.
func datedClaim(t *testing.T, key string, at time.Time) *protocol.Claim {
	t.Helper()
	draft := protocol.Draft{
		Type: "mir.transaction.completed", Domain: "old.test", Subject: buyer, Timestamp: at.Format(time.RFC3339),
		KeyFingerprint: protocol.Fingerprint(public(key)),
		Metadata:       []byte(`{"domain":"shop.test","keyFingerprint":"other"}`),
	}
	c, err := draft.Sign(keyOf(key))
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func TestALateNodeAcceptsWhatWasLoggedWhileTheKeyWasPublished(t *testing.T) {
	synctest.Test(t, testALateNodeAcceptsWhatWasLoggedWhileTheKeyWasPublished)
}

func testALateNodeAcceptsWhatWasLoggedWhileTheKeyWasPublished(t *testing.T) {
	w := newWorld(t)
	one, two := w.node("node1.test"), w.node("node2.test")
	imported, last, tooLate := datedClaim(t, "old", start.AddDate(-3, 0, 0)), datedClaim(t, "old", start.Add(25*time.Hour)),
		datedClaim(t, "old", start)
	one.takes(imported)
	one.observes("old.test", "old", start, start)
	two.observes("old.test", "old", start, start)
	w.clock.move(25 * time.Hour) // the key is still in a cache, so there is no new observation
	one.takes(last)
	w.clock.move(30 * 24 * time.Hour)
	one.takes(tooLate)

	late := w.judgingNode("late.test")
	late.pullsAll(one, two)
	late.holds(imported, last)
	late.lacks(tooLate)
}

func TestClaimsLoggedAfterAWithdrawalAreFlaggedAndDoNotCount(t *testing.T) {
	synctest.Test(t, testClaimsLoggedAfterAWithdrawalAreFlaggedAndDoNotCount)
}

func testClaimsLoggedAfterAWithdrawalAreFlaggedAndDoNotCount(t *testing.T) {
	w := newWorld(t)
	one, cached := w.judgingNode("node1.test"), w.node("node2.test")
	honest, forged := datedClaim(t, "old", start), datedClaim(t, "old", start.Add(-time.Hour))
	one.takes(honest)
	one.observes("old.test", "old", start, start)
	cached.observes("old.test", "old", start, start)
	w.clock.move(time.Minute)
	one.misses("old", start)
	w.clock.move(time.Minute)
	cached.takes(forged)

	late := w.judgingNode("late.test")
	one.pullsAll(cached)
	late.pullsAll(cached, one.node)
	for _, n := range []*judgingNode{one, late} {
		want := answers.ClaimKey{Status: answers.KeyWithdrawn, Since: start.Add(time.Minute), FirstSeenAt: start}
		if got := n.facts(honest).Key; got != want {
			t.Errorf("%s says of the honest claim's key: %+v", n.domain, got)
		}
		if got := n.facts(forged); !got.Key.LoggedAfterEnd {
			t.Errorf("%s says of the forged claim: %+v", n.domain, got)
		}
		if h := n.summary(buyer); h.Events != 1 || h.Excluded != 1 || !h.FirstSeen.Equal(start) ||
			!h.FirstLogged.Equal(start) || !h.LastLogged.Equal(start) {
			t.Errorf("%s has the history %+v", n.domain, h)
		}
	}

	// One observer's word is void once this node has seen the key later.
	late.observes("old.test", "old", w.clock.Now(), w.clock.Now())
	if got := late.facts(forged).Key; got.Status != answers.KeyPublished || got.LoggedAfterEnd {
		t.Errorf("after the key was seen again: %+v", got)
	}
	if h := late.summary(buyer); h.Events != 2 || h.Excluded != 0 || !h.LastLogged.Equal(w.clock.Now()) {
		t.Errorf("after the key was seen again, the history is %+v", h)
	}
}

// Assertions and erasure requests count a theft in the same way.
func TestATheftIncludesTheMillisecondInWhichItBegins(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t)
		w.domains.publish("old.test", public("old"))
		one, two := w.node("node1.test"), w.judgingNode("node2.test")
		honest, forged := datedClaim(t, "old", start), datedClaim(t, "old", start.Add(-time.Hour))
		one.takes(honest)
		w.clock.move(time.Millisecond)
		one.takes(forged)
		two.pullsAll(one)
		two.learnsOfLink("old", "new")
		two.learns(protocol.KeyCompromiseDraft{
			Domain: "old.test", Network: protocol.Development, Compromised: protocol.Fingerprint(public("old")),
			Since: two.facts(forged).LoggedAt, Issued: w.clock.Now(),
		}.Sign(keyOf("new")))
		for claim, want := range map[*protocol.Claim]bool{honest: false, forged: true} {
			if got := two.facts(claim); got.Key.LoggedAfterEnd != want {
				t.Errorf("the claim that was logged at %v has the key %+v, want LoggedAfterEnd to be %t", got.LoggedAt, got.Key, want)
			}
		}
	})
}

func TestARevocationOverridesTheDomain(t *testing.T) {
	synctest.Test(t, testARevocationOverridesTheDomain)
}

func testARevocationOverridesTheDomain(t *testing.T) {
	w := newWorld(t)
	w.domains.publish("old.test", public("old"))
	one, two := w.node("node1.test"), w.judgingNode("node2.test")
	before, racing, after := datedClaim(t, "old", start), datedClaim(t, "old", start.Add(-time.Hour)),
		datedClaim(t, "old", start.Add(-2*time.Hour))
	one.takes(before)
	two.learnsOfRevocation("old", start.Add(time.Second))
	w.clock.move(time.Minute)
	one.takes(racing)
	w.clock.move(2 * time.Hour)
	one.takes(after)

	two.pullsAll(one)
	two.lacks(after)
	if got := two.facts(before).Key; got.Status != answers.KeyRevoked || got.LoggedAfterEnd {
		t.Errorf("the claim from before the revocation has %+v", got)
	}
	if got := two.facts(racing).Key; !got.LoggedAfterEnd {
		t.Errorf("the claim from after the revocation has %+v", got)
	}
	two.declared = nil // a link that came after the revocation would not count
	two.learnsOfLink("old", "new")
	two.learns(protocol.KeyCompromiseDraft{
		Domain: "old.test", Network: protocol.Development, Compromised: protocol.Fingerprint(public("old")),
		Since: start.Add(-time.Second), Issued: w.clock.Now(),
	}.Sign(keyOf("new")))
	if h := two.summary(buyer); h.Events != 0 || h.Excluded != 2 || !h.FirstLogged.IsZero() {
		t.Errorf("after a compromise, the history is %+v", h)
	}
}

func TestALogCannotBackdateItsEntries(t *testing.T) {
	synctest.Test(t, testALogCannotBackdateItsEntries)
}

func testALogCannotBackdateItsEntries(t *testing.T) {
	w := newWorld(t)
	w.domains.publish("old.test", public("old"))
	liar, away := w.node("liar.test"), w.node("away.test")
	one, two := w.judgingNode("node1.test"), w.judgingNode("node2.test")
	honest, delayed, forged := datedClaim(t, "old", start), datedClaim(t, "old", start.Add(-time.Minute)),
		datedClaim(t, "old", start.Add(-time.Hour))
	liar.takes(honest)
	one.polls(away)
	w.clock.move(time.Minute)
	away.takes(delayed) // nobody can reach this node for a day
	w.clock.move(24 * time.Hour)
	polled := w.clock.Now()
	one.polls(liar)
	two.polls(liar)
	w.clock.move(-24 * time.Hour)
	liar.takes(forged)
	w.clock.move(25 * time.Hour)
	one.pullsAll(liar, away)
	two.pullsAll(liar)

	late := w.judgingNode("late.test")
	late.pullsAll(liar, away, one.node)
	if got := late.facts(forged).LoggedAt; !got.Equal(start.Add(time.Minute)) {
		t.Errorf("one peer alone moved the time of an entry to %v", got)
	}
	late.pullsAll(two.node)
	for _, n := range []*judgingNode{one, late} {
		n.learnsOfRevocation("old", start.Add(time.Hour))
		if got := n.facts(forged); !got.LoggedAt.Equal(polled) || !got.Key.LoggedAfterEnd {
			t.Errorf("%s says of the backdated entry: %+v", n.domain, got)
		}
		if h := n.summary(buyer); h.Events != 2 || h.Excluded != 1 || !h.LastLogged.Equal(start.Add(time.Minute)) {
			t.Errorf("%s has the history %+v", n.domain, h)
		}
	}
}

func TestAStrangersNewLogHasNoPast(t *testing.T) {
	synctest.Test(t, testAStrangersNewLogHasNoPast)
}

func testAStrangersNewLogHasNoPast(t *testing.T) {
	w := newWorld(t)
	one, two := w.judgingNode("node1.test"), w.node("node2.test")
	one.polls(two)
	stranger := w.node("stranger.test")
	stranger.takes(claim(t, 0))
	stranger.peer.Configured = false
	one.meet(stranger)
	w.clock.move(24 * time.Hour)
	one.pullsAll(stranger)
	if got := one.facts(claim(t, 0)).LoggedAt; !got.Equal(w.clock.Now()) {
		t.Errorf("the stranger's entry counts as logged at %v", got)
	}
}

func TestANewOwnersBackdatedClaimIsMarked(t *testing.T) {
	synctest.Test(t, testANewOwnersBackdatedClaimIsMarked)
}

func testANewOwnersBackdatedClaimIsMarked(t *testing.T) {
	w := newWorld(t)
	one := w.judgingNode("node1.test")
	one.observes("old.test", "old", start, start)
	w.clock.move(365 * 24 * time.Hour)
	sold := w.clock.Now()
	one.observes("old.test", "new", sold, sold)
	backdated := datedClaim(t, "new", start.Add(time.Hour))
	one.takes(backdated)
	for earlier, want := range map[string]answers.ClaimKey{
		"made up": {Status: answers.KeyPublished, FirstSeenAt: sold, PredatesKey: true},
		"old":     {Status: answers.KeyPublished, FirstSeenAt: sold, ContinuesSince: start},
	} {
		one.declared = nil
		one.learnsOfLink(earlier, "new")
		if got := one.facts(backdated).Key; got != want {
			t.Errorf("with a link to the key %q: %+v", earlier, got)
		}
	}
}
