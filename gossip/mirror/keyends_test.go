package mirror_test

import (
	"context"
	"errors"
	"log/slog"
	"testing"
	"time"

	answers "mirnode/client"
	"mirnode/discovery"
	"mirnode/gossip/mirror"
	"mirnode/history"
	"mirnode/internal/trust/declaration"
	"mirnode/internal/trust/keyhistory"
	"mirnode/internal/trust/logtime"
	"mirnode/protocol"
	"mirnode/store"
)

// judgingNode is a node that judges claims by when they were logged.
type judgingNode struct {
	*node
	times    *logtime.Times
	declared map[string]keyhistory.Declared // by the name of a key
}

func (w *world) judgingNode(domain string) *judgingNode {
	j := &judgingNode{declared: make(map[string]keyhistory.Declared)}
	j.node = w.node(domain, func(o *mirror.Options) {
		j.times = logtime.New(logtime.Options{
			Node: domain, Key: o.Own.Key, Observers: j.observers, Append: o.Store.AppendStatement,
			Now: w.clock.Now, Logger: slog.New(slog.DiscardHandler),
		})
		declarations := &declaration.Service{Network: protocol.Development}
		declarations.Register(protocol.KindLateEntries, declaration.Rule{})
		o.Times, o.KeyEnds, o.Declarations = j.times, j.history(domain, o.Store), declarations
	})
	return j
}

func (j *judgingNode) observers() map[string]string { return j.mirror.Observers() }

func (j *judgingNode) history(domain string, s *store.Store) *keyhistory.History {
	h := keyhistory.New(keyhistory.Options{
		Network: protocol.Development, Observers: j.observers, LoggedAt: j.times.LoggedAt,
		Node: domain, Now: func() time.Time { return j.clock.Now() },
		Declared: func(_, fingerprint string) keyhistory.Declared {
			for name, declared := range j.declared {
				if protocol.Fingerprint(public(name)) == fingerprint {
					return declared
				}
			}
			return keyhistory.Declared{}
		},
		LookUp: func(context.Context, string) (*discovery.Report, error) { return nil, errors.ErrUnsupported },
	})
	h.Store = s
	return h
}

// restarted returns the history of keys as the node has it after a start.
func (j *judgingNode) restarted() *keyhistory.History {
	j.t.Helper()
	err := j.store.EachDeclaration(j.t.Context(), protocol.KindLateEntries, func(d store.LoggedDeclaration) error {
		j.times.Learned(d.Declaration)
		return nil
	})
	if err != nil {
		j.t.Fatal(err)
	}
	return j.history(j.domain, j.store)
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

func TestARevocationOverridesTheDomain(t *testing.T) {
	w := newWorld(t)
	w.domains.publish("old.test", public("old"))
	one, two := w.node("node1.test"), w.judgingNode("node2.test")
	before, racing, after := datedClaim(t, "old", start), datedClaim(t, "old", start.Add(-time.Hour)),
		datedClaim(t, "old", start.Add(-2*time.Hour))
	one.takes(before)
	two.declared["old"] = keyhistory.Declared{RevokedAt: start.Add(time.Second)}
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
	two.declared["old"] = keyhistory.Declared{CompromisedSince: start.Add(-time.Second)}
	if h := two.summary(buyer); h.Events != 0 || h.Excluded != 2 || !h.FirstLogged.IsZero() {
		t.Errorf("after a compromise, the history is %+v", h)
	}
}

func TestALogCannotBackdateItsEntries(t *testing.T) {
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
		n.declared["old"] = keyhistory.Declared{RevokedAt: start.Add(time.Hour)}
		if got := n.facts(forged); !got.LoggedAt.Equal(polled) || !got.Key.LoggedAfterEnd {
			t.Errorf("%s says of the backdated entry: %+v", n.domain, got)
		}
		if h := n.summary(buyer); h.Events != 2 || h.Excluded != 1 || !h.LastLogged.Equal(start.Add(time.Minute)) {
			t.Errorf("%s has the history %+v", n.domain, h)
		}
	}
}

func TestAStrangersNewLogHasNoPast(t *testing.T) {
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
		one.declared["new"] = keyhistory.Declared{Continues: []string{protocol.Fingerprint(public(earlier))}}
		if got := one.facts(backdated).Key; got != want {
			t.Errorf("with a link to the key %q: %+v", earlier, got)
		}
	}
}
