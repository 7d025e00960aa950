package mirror_test

import (
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/gossip/mirror"
	"mirnode/internal/serving/moderation/budget"
	"mirnode/store"
)

// withBudget gives each domain a daily budget in bytes.
func withBudget(t *testing.T, bytes int64) setup {
	return func(o *mirror.Options) {
		var err error
		o.Ledger, err = budget.Open(budget.Options{
			Limits: budget.Limits{Domain: bytes}, Store: o.Store, Disk: func() budget.Disk { return budget.Disk{} },
			Now: o.Now, Logger: slog.New(slog.DiscardHandler),
		})
		if err != nil {
			t.Fatal(err)
		}
	}
}

// TestClaimsOverBudgetArePostponed: they arrive day by day, for longer than missing bodies are asked
// for, and hold up neither the rest of their log nor its checkpoint.
func TestClaimsOverBudgetArePostponed(t *testing.T) {
	synctest.Test(t, testClaimsOverBudgetArePostponed)
}

func testClaimsOverBudgetArePostponed(t *testing.T) {
	const days = store.MissingAttempts + 2
	w := newWorld(t)
	w.domains.publish("honest.test", public("honest.test"))
	flood, honest := claims(t, 0, 2*(days+1)), claimOf(t, "honest.test", "honest.test", 0)
	one, two := w.node("node1.test"), w.node("node2.test", withBudget(t, 2*budget.Cost(flood[0])))
	one.takes(append(flood, honest)...)
	two.pull(one, one.origin)
	two.same(one)
	two.holds(flood[0], flood[1], honest)
	for left := days; left > 0; left-- {
		if got := two.store.Stats().Postponed; got != uint64(2*left) {
			t.Fatalf("%d claims are postponed, want %d", got, 2*left)
		}
		w.clock.move(48 * time.Hour)
		two.retry()
	}
	two.holds(flood...)
	if s := two.logStatus(one.origin); s.Missing+s.GivenUp+s.Refused != 0 {
		t.Errorf("the log ends as %+v", s)
	}
}

func TestTheQuarantineIsNoWayAroundABudget(t *testing.T) {
	synctest.Test(t, testTheQuarantineIsNoWayAroundABudget)
}

func testTheQuarantineIsNoWayAroundABudget(t *testing.T) {
	w := newWorld(t)
	first, second := claimOf(t, "late.test", "late.test", 0), claimOf(t, "late.test", "late.test", 1)
	one, two := w.node("node1.test"), w.node("node2.test", withBudget(t, budget.Cost(first)))
	one.takes(first, second)
	two.pull(one, one.origin)
	w.domains.publish("late.test", public("late.test"))
	for _, want := range []uint64{1, 0} {
		w.clock.move(24 * time.Hour)
		two.retry()
		if got := two.logStatus(one.origin).Quarantined; got != want {
			t.Fatalf("%d claims are in quarantine, want %d", got, want)
		}
	}
	two.holds(first, second)
}

func TestRevocationsPassAUsedUpBudget(t *testing.T) {
	synctest.Test(t, testRevocationsPassAUsedUpBudget)
}

func testRevocationsPassAUsedUpBudget(t *testing.T) {
	w := newWorld(t)
	home := w.node("home.test")
	i := home.issuer("a newspaper")
	record, held, late := i.record(), i.asserts("a photo"), i.asserts("a text")
	replica := w.node("node2.test", withBudget(t, budget.Cost(record)+budget.Cost(held)))
	ofHeld, ofLate := i.revokes(held), i.revokes(late)
	home.writesNow(record, held, late, ofHeld, ofLate)
	replica.pull(home, home.origin)
	replica.revoked(held, ofHeld)
	replica.ignores(late)
	if logs := replica.mirror.PostponedAssertions(); len(logs) != 1 || logs[0] != home.origin.String() {
		t.Errorf("the logs with postponed assertions are %q", logs)
	}
	w.clock.move(48 * time.Hour)
	replica.retry()
	replica.revoked(late, ofLate)
	if logs := replica.mirror.PostponedAssertions(); len(logs) != 0 {
		t.Errorf("the assertion has arrived, but %q still count as incomplete", logs)
	}
}

func TestRecordsArriveOnceTheDiskHasRoom(t *testing.T) {
	synctest.Test(t, testRecordsArriveOnceTheDiskHasRoom)
}

func testRecordsArriveOnceTheDiskHasRoom(t *testing.T) {
	w := newWorld(t)
	home := w.node("home.test")
	i := home.issuer("a newspaper")
	record, assertion := i.record(), i.asserts("a photo")
	disk := budget.Disk{Capacity: 100e9}
	var ledger *budget.Ledger
	replica := w.node("node2.test", func(o *mirror.Options) {
		var err error
		ledger, err = budget.Open(budget.Options{
			Limits: budget.Limits{Reserve: 1e9}, Store: o.Store, Disk: func() budget.Disk { return disk },
			Now: o.Now, Logger: slog.New(slog.DiscardHandler),
		})
		if err != nil {
			t.Fatal(err)
		}
		o.Ledger = ledger
	})
	replica.retry() // the first one after a start tries everything anyway
	home.writesNow(record, assertion)
	replica.pull(home, home.origin)
	w.clock.move(time.Minute)
	replica.retry()
	replica.ignores(assertion)

	disk.Free = 50e9
	if err := ledger.Sync(t.Context()); err != nil {
		t.Fatal(err)
	}
	w.clock.move(time.Minute)
	replica.retry()
	if missing, logs := replica.logStatus(home.origin).Missing, replica.mirror.PostponedAssertions(); missing != 0 || len(logs) != 0 {
		t.Errorf("a minute after there was room, %d records are missing, and %q count as incomplete", missing, logs)
	}
}
