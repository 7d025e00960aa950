package lease_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"mirnode/internal/serving/rules/problems"
	"mirnode/internal/testkit/pgtest"
	"mirnode/node/internal/lease"
	"mirnode/store/kv"
	"mirnode/store/kv/postgres"
)

var same = postgres.Shared{
	Log: "node.test/mir", NodeKey: "5b1c", MasterKey: "271a", Submission: "open", MergeClaims: "1000",
}

// process is a keeper whose steps the test takes, and what that keeper has heard.
type process struct {
	*lease.Keeper
	db     *postgres.Server
	closed string
	heard  []string
}

func (p *process) Closed(int64) string { return p.closed }

func (p *process) Hear(news lease.News) bool {
	p.heard = append(p.heard, news.Closed)
	return true
}

// world is a database for one test. Its leases expire only when the test says so.
type world struct {
	*testing.T
	pg     *pgtest.Pair
	schema string
}

func (w world) connect(name string) *process {
	w.Helper()
	db, err := postgres.Open(w.pg.URL(w.schema), postgres.Options{})
	w.must(err)
	w.Cleanup(db.Close)
	p := &process{db: db}
	p.Keeper = lease.NewKeeper(db, p, lease.Options{Name: "pod:/data", Lock: name, Shared: same, Now: time.Now})
	return p
}

// join starts a process, whose address is its name.
func (w world) join(name string) *process {
	w.Helper()
	p := w.connect(name)
	w.must(p.Join(name))
	w.prolong()
	return p
}

func (w world) set(assignments string) { w.pg.Exec("UPDATE " + w.schema + ".lease SET " + assignments) }

// prolong keeps a new lease from expiring on a slow machine. To a follower, it looks like a renewal.
func (w world) prolong() {
	w.set("until = until + interval '1 hour' WHERE until < now() + interval '1 minute'")
}

func (w world) renew(leader *process) {
	w.Helper()
	w.must(leader.Step())
	w.prolong()
}

func (w world) must(err error) {
	w.Helper()
	if err != nil {
		w.Fatal(err)
	}
}

func TestKeeper(t *testing.T) {
	pg := pgtest.StartSingle(t)
	for name, test := range map[string]func(world){
		"a_follower_takes_an_expired_lease":       takeover,
		"a_restarted_leader_does_not_wait":        restart,
		"only_a_renewal_is_news":                  renewalsAreNews,
		"a_leader_forgets_what_the_database_lost": rewound,
		"a_deleted_lease_stops_writes":            deleted,
		"other_settings_close_the_log":            otherSettings,
		"a_takeover_begins_when_the_leader_stops": stoppingLeader,
	} {
		t.Run(name, func(t *testing.T) { test(world{t, pg, name}) })
	}
}

func takeover(w world) {
	first, second, third := w.join("first"), w.join("second"), w.join("third")
	old := third.Leader()
	w.must(second.Step())
	if first.Epoch() == 0 || second.Epoch() != 0 || old.Address != "first" || old.Term.Err() != nil {
		w.Fatal("before the lease expires:", first.Epoch(), second.Epoch(), old)
	}
	waiting := second.Leader()
	w.set("until = now()")
	w.must(second.Step())
	w.prolong()
	w.must(third.Step())
	if second.Epoch() <= first.Epoch() || third.Epoch() != 0 || third.Leader().Address != "second" {
		w.Fatal("after it has expired:", first.Epoch(), second.Epoch(), third.Epoch(), third.Leader())
	}
	if old.Term.Err() == nil || waiting.Term.Err() == nil || third.Leader().Term.Err() != nil {
		w.Error("requests must stop waiting for the old leader, and only for the old leader")
	}
	if err := first.Step(); !errors.Is(err, postgres.ErrDeposed) || first.Epoch() != 0 {
		w.Error("the old leader:", err, first.Epoch())
	}
	second.Release()
	if w.must(third.Step()); third.Epoch() == 0 {
		w.Error("a released lease was not taken")
	}
}

// A leader that stops goes on renewing its lease while it closes its parts.
func stoppingLeader(w world) {
	leader, follower := w.join("leader"), w.join("follower")
	for i, step := range []struct {
		closed string
		want   bool
	}{
		{lease.Starting, false}, // the log has never been open
		{"", false},
		{"the disk is full", false},
		{"", false},
		{lease.Starting, true},
		{"", false},
	} {
		leader.closed = step.closed
		w.renew(leader)
		w.must(follower.Step())
		if got := follower.TakingOver(); got != step.want {
			w.Errorf("step %d: TakingOver() = %v after the leader announced %q, want %v", i, got, step.closed, step.want)
		}
	}
}

func restart(w world) {
	crashed, restarted := w.join("first"), w.join("first")
	if restarted.Epoch() <= crashed.Epoch() {
		w.Fatal(crashed.Epoch(), restarted.Epoch())
	}
	if restarted.Resign(crashed.Epoch()); restarted.Epoch() == 0 {
		w.Error("resigning an earlier epoch ended the current one")
	}
	restarted.Resign(restarted.Epoch())
	if w.must(restarted.Step()); restarted.Epoch() != 0 {
		w.Error("a process that resigned took its lease back before it expired")
	}
}

func renewalsAreNews(w world) {
	leader := w.join("leader")
	w.renew(leader)
	follower := w.join("follower")
	w.must(follower.Step())
	if len(follower.heard) > 0 || follower.SawLogOpen(time.Hour) {
		w.Fatalf("a lease that nobody renews was trusted: %q", follower.heard)
	}
	for _, closed := range []string{"the disk is full", ""} {
		leader.closed, follower.heard = closed, nil
		w.renew(leader)
		w.must(follower.Step())
		if len(follower.heard) != 1 || follower.heard[0] != closed || follower.SawLogOpen(time.Hour) != (closed == "") {
			w.Errorf("the leader said %q, and the follower heard %q", closed, follower.heard)
		}
	}
	if follower.SawLogOpen(0) {
		w.Error("the news never becomes too old")
	}
}

func rewound(w world) {
	leader := w.join("leader")
	if w.renew(leader); !leader.SawLogOpen(time.Hour) {
		w.Fatal("the leader did not see its own log open")
	}
	w.set("until = now() - interval '1 day'")
	err := leader.Step()
	if !errors.Is(err, postgres.ErrRewound) || leader.Epoch() != 0 || leader.SawLogOpen(time.Hour) {
		w.Error(err, leader.Epoch(), leader.SawLogOpen(time.Hour))
	}
}

func deleted(w world) {
	leader, follower := w.join("leader"), w.join("follower")
	write := func(p *process) error {
		return p.db.DB("log", p.Epoch()).Update(func(kv.Tx) error { return nil })
	}
	w.pg.Exec("DELETE FROM " + w.schema + ".lease")
	for _, p := range []*process{leader, follower} {
		for _, err := range []error{p.Step(), write(p), w.connect("new").Join("new")} {
			if !errors.Is(err, kv.ErrUnavailable) || !strings.Contains(err.Error(), "lease has lost its row") {
				w.Errorf("without a lease, a step, a write or a start gives %v, want it to name the lease", err)
			}
		}
	}
	if got := fmt.Sprintf("%v, because %v", lease.ErrNoWrites, leader.db.Unsafe()); got != problems.SaysNoLease {
		w.Errorf("/readyz would say %q, want %q", got, problems.SaysNoLease)
	}

	w.pg.Exec("INSERT INTO " + w.schema + ".lease SELECT 0, '{}', 'epoch'") // as the manual says
	before := leader.Epoch()
	if err := leader.Step(); !errors.Is(err, postgres.ErrDeposed) {
		w.Errorf("with a new row, Step() = %v, want the end of the old epoch", err)
	}
	w.renew(leader)
	w.must(errors.Join(follower.Step(), write(leader), write(follower)))
	if got := leader.Epoch(); got <= before {
		w.Errorf("Epoch() = %d, want one after %d", got, before)
	}
}

func otherSettings(w world) {
	w.join("leader")
	follower := w.join("follower")
	for _, test := range []struct {
		shared  string
		refused bool
	}{
		// A setting that only one of the two processes knows is ignored.
		{`{"log": "node.test/mir", "submission": "open", "later": "x"}`, false},
		{`{"log": "node.test/mir", "submission": "partners"}`, true},
	} {
		w.set(fmt.Sprintf(`until = until + interval '1 second', holder = '{"shared": %s}'`, test.shared))
		follower.heard = nil
		follower.ForgetLog()
		err := follower.Step()
		told := len(follower.heard) == 1 && strings.HasPrefix(follower.heard[0], "processes must not differ")
		if (err != nil) != test.refused || told != test.refused || follower.SawLogOpen(time.Hour) == test.refused {
			w.Errorf("%+v: %v, heard %q", test, err, follower.heard)
		}
	}
}

func TestAProcessThatGivesUpLeavesNoLeaseBehind(t *testing.T) {
	w := world{t, pgtest.StartSingle(t), "refused"}
	refused := w.join("refused")
	refused.Resign(refused.Epoch())
	refused.Release()
	owner := w.join("owner")
	if owner.Epoch() == 0 {
		t.Fatal("after the first process has gone, the next one is a follower, want it to lead at once")
	}
	refused.Release()
	if follower := w.join("follower"); follower.Epoch() != 0 {
		t.Error("an earlier holder has ended its successor's lease, want it left alone")
	}
}
