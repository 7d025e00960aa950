package mirror_test

import (
	"errors"
	"log/slog"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/gossip/mirror"
	"mirnode/internal/format/loglist"
	"mirnode/internal/serving/moderation/budget"
	"mirnode/protocol"
)

// serveList answers with the signed list of the node's logs.
func (n *node) serveList(w http.ResponseWriter) {
	var logs []loglist.Log
	statuses, _ := n.store.LogStatuses(0, 100)
	for _, status := range statuses {
		origin, _ := protocol.ParseOrigin(status.Origin)
		if log, err := loglist.NewLog(public(origin.Domain), status.Checkpoint.Note); err == nil {
			logs = append(logs, log)
		}
	}
	signed, err := loglist.Sign(n.origin, n.key, logs)
	if err != nil {
		n.t.Error(err)
	}
	w.Write(signed)
}

// ownMirror adds a node with the ledger of a mirror, on a full disk. restart makes it forget all that is
// not in its store.
func (w *world) ownMirror(limits budget.Limits, entries mirror.Limits) (n *node, restart func()) {
	var options mirror.Options
	n = w.node("mirror.test", func(o *mirror.Options) { options = *o })
	options.Limits = entries
	restart = func() {
		var err error
		options.Ledger, err = budget.Open(budget.Options{
			Limits: limits, Mirror: true, Store: n.store, Now: options.Now, Logger: slog.New(slog.DiscardHandler),
			Disk: func() budget.Disk { return budget.Disk{Capacity: 100e9} },
		})
		if err == nil {
			n.mirror, err = mirror.New(options)
		}
		if err != nil {
			w.t.Fatal(err)
		}
	}
	restart()
	return n, restart
}

func (n *node) wantPostponed(when string, want uint64) {
	n.t.Helper()
	if got := n.store.Stats().Postponed; got != want {
		n.t.Errorf("%s, %d records are postponed, want %d", when, got, want)
	}
}

func TestOnlyDefaultLimitsSpareTheHistory(t *testing.T) {
	cost := budget.Cost(claim(t, 0))
	for name, test := range map[string]struct {
		limits budget.Limits
		want   uint64 // postponed claims, of 10
	}{
		"defaults": {
			budget.Limits{Domain: cost, Strangers: cost, DomainIsDefault: true, StrangersIsDefault: true}, 0,
		},
		"a budget for domains": {budget.Limits{Domain: 3 * cost, Strangers: cost, StrangersIsDefault: true}, 7},
		"a budget for all":     {budget.Limits{Domain: cost, Strangers: 5 * cost, DomainIsDefault: true}, 5},
		"the reserve":          {budget.Limits{Reserve: 1e9, DomainIsDefault: true, StrangersIsDefault: true}, 10},
	} {
		runInBubble(t, name, func(t *testing.T) {
			w := newWorld(t)
			home := w.node("home.test")
			home.takes(claims(t, 0, 10)...)
			own, _ := w.ownMirror(test.limits, mirror.Limits{})
			own.pull(home, home.origin)
			own.wantPostponed("after the first pull", test.want)
		})
	}
}

func TestTheHistoryEndsAtTheFirstStart(t *testing.T) {
	synctest.Test(t, testTheHistoryEndsAtTheFirstStart)
}

func testTheHistoryEndsAtTheFirstStart(t *testing.T) {
	w := newWorld(t)
	home, relay, list := w.node("home.test"), w.node("relay.test"), claims(t, 0, 20)
	home.takes(list[:12]...)
	relay.pull(home, home.origin)
	limits := budget.Limits{Domain: 2 * budget.Cost(list[0]), DomainIsDefault: true}
	own, restart := w.ownMirror(limits, mirror.Limits{EntriesPerSecond: 1, EntriesPerDay: 3})
	if got := own.pull(relay, home.origin).Size; got != 4 {
		t.Errorf("the first pull took %d entries, want the 4 of the limit per second", got)
	}

	home.takes(list[12:]...) // these have the same time as the history
	relay.pull(home, home.origin)
	w.clock.move(30 * 24 * time.Hour)
	restart()
	for _, want := range []uint64{8, 12, 15} {
		if got := own.pull(relay, home.origin).Size; got != want {
			t.Fatalf("after a restart, a pull ends at entry %d, want %d", got, want)
		}
		w.clock.move(time.Minute)
	}
	own.holds(list[:14]...)
	own.wantPostponed("with three newer claims", 1)
	if _, err := own.mirror.Pull(t.Context(), relay.peer, home.origin, 20); !errors.Is(err, mirror.ErrBudget) {
		t.Errorf("pulling more new entries than a day allows gives %v, want %v", err, mirror.ErrBudget)
	}
}

// The mirror has postponed records before it knows the node's history, as one of release 0.7 has.
func TestANodeThatAnswersLateAddsOnlyItsPast(t *testing.T) {
	synctest.Test(t, testANodeThatAnswersLateAddsOnlyItsPast)
}

func testANodeThatAnswersLateAddsOnlyItsPast(t *testing.T) {
	w := newWorld(t)
	first, late, list := w.node("first.test"), w.node("late.test"), claims(t, 0, 10)
	first.takes(list[0])
	late.takes(list[1:7]...)
	own, _ := w.ownMirror(budget.Limits{Domain: 1, DomainIsDefault: true}, mirror.Limits{})
	late.alters(func(path string, honest []byte) []byte {
		if path == loglist.Path {
			return nil
		}
		return honest
	})
	own.retry()
	w.clock.move(time.Hour)
	late.takes(list[7:]...)
	own.pull(late, late.origin)
	own.wantPostponed("without the node's list", 9)

	late.alters(nil)
	w.clock.move(2 * time.Minute)
	own.retry()
	own.holds(list[1:7]...)
	own.wantPostponed("with the node's list", 3)
}

func TestPostponedStatementsComeFirstAndClaimsInBatches(t *testing.T) {
	synctest.Test(t, testPostponedStatementsComeFirstAndClaimsInBatches)
}

func testPostponedStatementsComeFirstAndClaimsInBatches(t *testing.T) {
	w := newWorld(t)
	home, flood := w.node("home.test"), claims(t, 0, 1_000)
	newsroom := home.issuer("a newspaper")
	record, denial := newsroom.record(), newsroom.asserts("a video")
	home.takes(flood...)
	home.appends(record, denial)
	var options mirror.Options
	replica := w.node("node2.test", withBudget(t, 1), func(o *mirror.Options) { options = *o })
	replica.pull(home, home.origin)

	replica.wantPostponed("with a budget of one byte", uint64(len(flood)+1))
	options.Ledger = nil
	restarted, err := mirror.New(options)
	if err != nil {
		t.Fatal(err)
	}
	if got := restarted.HeldBack(t.Context()); len(got) != 1 {
		t.Errorf("after a restart, HeldBack() = %q, want the log with the denial", got)
	}
	before := home.requests("/records/fetch")
	home.alters(bodyLines(func(line map[string]any) {
		if line["kind"] == "claim" && len(restarted.PostponedAssertions()) > 0 {
			t.Error("a claim was fetched while the denial was postponed, want the denial first")
		}
	}))
	if done, _, err := restarted.RetryMissing(t.Context()); err != nil || done != len(flood)+1 {
		t.Errorf("RetryMissing() = %d, %v, want all %d records", done, err, len(flood)+1)
	}
	replica.active(denial)
	if got := home.requests("/records/fetch") - before; got > 16 {
		t.Errorf("fetching %d claims took %d requests, want at most 16", len(flood), got)
	}
}
