package mirror_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/gossip/mirror"
)

// retriesFor lets time pass, and retries only when the mirror asks for it, as a running node does.
func (n *node) retriesFor(d time.Duration) {
	n.t.Helper()
	for end := n.clock.Now().Add(d); !n.clock.Now().After(end); {
		_, quarantined, err := n.mirror.Retry(n.t.Context())
		if err != nil {
			n.t.Fatal(err)
		}
		_, missing, err := n.mirror.RetryMissing(n.t.Context())
		if err != nil {
			n.t.Fatal(err)
		}
		n.clock.move(max(quarantined.Sub(n.clock.Now()), missing.Sub(n.clock.Now())))
	}
}

// missesBodies pulls the log of a node that fails after it has returned its entries, and goes on
// failing. A third node must answer that it lacks the bodies.
func (n *node) missesBodies(from *node) {
	n.t.Helper()
	from.isBusy("/records/fetch")
	_, err := n.mirror.Pull(n.t.Context(), from.peer, from.origin, 1)
	if n.logStatus(from.origin).Missing == 0 {
		n.t.Fatalf("nothing is missing after a pull that ended with %v", err)
	}
}

func TestBodiesArriveSoonAfterTheirNodeIsBack(t *testing.T) {
	synctest.Test(t, testBodiesArriveSoonAfterTheirNodeIsBack)
}

func testBodiesArriveSoonAfterTheirNodeIsBack(t *testing.T) {
	w := newWorld(t)
	one, two, _ := w.node("node1.test"), w.node("node2.test"), w.node("node3.test")
	one.takes(claim(t, 0))
	two.missesBodies(one)
	two.retriesFor(2 * time.Second)
	one.isBusy("")
	two.retriesFor(3 * time.Second)
	two.holds(claim(t, 0))
}

func TestBodiesAreAskedForOverDays(t *testing.T) {
	synctest.Test(t, testBodiesAreAskedForOverDays)
}

func testBodiesAreAskedForOverDays(t *testing.T) {
	w := newWorld(t)
	one, two, _ := w.node("node1.test"), w.node("node2.test"), w.node("node3.test")
	one.takes(claim(t, 0))
	two.missesBodies(one)
	for range 3 * 24 * 6 {
		w.clock.move(10 * time.Minute)
		two.retry()
	}
	one.isBusy("")
	w.clock.move(24 * time.Hour)
	two.retry()
	two.holds(claim(t, 0))
}

func TestOneSlowLookUpDelaysARecordLittle(t *testing.T) {
	synctest.Test(t, testOneSlowLookUpDelaysARecordLittle)
}

func testOneSlowLookUpDelaysARecordLittle(t *testing.T) {
	w := newWorld(t)
	w.domains.hangs = "shop.test"
	one := w.node("node1.test")
	two := w.node("node2.test", func(o *mirror.Options) { o.Limits.VerifyTimeout = 200 * time.Millisecond })
	one.takes(claim(t, 0))
	two.pull(one, one.origin)
	two.lacks(claim(t, 0))
	w.domains.hangs = ""
	two.retriesFor(3 * time.Second)
	two.holds(claim(t, 0))
}

func TestOnlyADomainsOwnOutageMakesItsRecordsWaitLong(t *testing.T) {
	errDown := errors.New("the resolver does not answer")
	for name, test := range map[string]struct {
		resolver error
		cached   time.Duration // how long look-ups still fail after the repair
		restart  bool
	}{
		"the domain was down":                 {},
		"the resolver was down":               {resolver: errDown},
		"a cache repeats the failure":         {resolver: errDown, cached: 2 * time.Minute},
		"a restart has replaced the resolver": {resolver: errDown, restart: true},
	} {
		runInBubble(t, name, func(t *testing.T) {
			w := newWorld(t)
			var options mirror.Options
			resolver := test.resolver
			one := w.node("node1.test")
			two := w.node("node2.test", func(o *mirror.Options) {
				o.CheckResolver = func(context.Context) error { return resolver }
				options = *o
			})
			one.takes(claim(t, 0))
			w.domains.silent = map[string]bool{"shop.test": true}
			two.pull(one, one.origin)
			for range 16 {
				w.clock.move(6 * time.Hour)
				two.retry()
			}

			resolver = nil
			two.retriesFor(test.cached)
			clear(w.domains.silent)
			if test.restart {
				var err error
				if two.mirror, err = mirror.New(options); err != nil {
					t.Fatal(err)
				}
			}
			two.retriesFor(time.Minute)
			if test.resolver == nil {
				two.lacks(claim(t, 0))
			} else {
				two.holds(claim(t, 0))
			}
		})
	}
}

// TestRetriesSurviveAClockThatWasAhead: the time of the next try is stored. One that a wrong clock
// has set is not waited for, and others are, also after a restart.
func TestRetriesSurviveAClockThatWasAhead(t *testing.T) {
	for name, test := range map[string]struct {
		ahead   time.Duration
		restart bool
	}{
		"an hour":               {time.Hour, false},
		"a year, and a restart": {365 * 24 * time.Hour, true},
		"a restart alone":       {0, true},
	} {
		runInBubble(t, name, func(t *testing.T) {
			w := newWorld(t)
			var options mirror.Options
			one, three := w.node("node1.test"), w.node("node3.test")
			two := w.node("node2.test", func(o *mirror.Options) { options = *o })
			lost, waiting := claim(t, 0), claimOf(t, "late.test", "late.test", 1)
			one.takes(claims(t, 0, 300)...) // more than the store corrects at once
			three.takes(waiting)
			two.missesBodies(one)
			two.pull(three, three.origin)

			w.clock.move(time.Minute + test.ahead)
			two.retry()
			w.clock.move(-test.ahead)
			if test.restart {
				var err error
				if two.mirror, err = mirror.New(options); err != nil {
					t.Fatal(err)
				}
			}
			one.isBusy("")
			w.domains.publish("late.test", public("late.test"))
			if test.ahead == 0 && two.retry() != 0 {
				t.Error("records were tried before their time")
			}
			two.retriesFor(time.Minute)
			if s := two.logStatus(one.origin); s.Missing != 0 {
				t.Errorf("%d bodies are still missing", s.Missing)
			}
			two.holds(waiting, lost)
		})
	}
}
