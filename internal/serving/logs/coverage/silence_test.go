package coverage_test

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/internal/serving/logs/coverage"
)

func (n *node) wantSilent(t *testing.T, at time.Duration, outOfDate bool, domains ...string) {
	t.Helper()
	c := n.judge(at)
	if got := cmp.Or(c.Silent, &client.Silence{}).Domains; !slices.Equal(got, domains) || c.OutOfDate() != outOfDate {
		t.Errorf("after %v, %q are silent and OutOfDate is %v, want %q and %v", at, got, c.OutOfDate(), domains, outOfDate)
	}
}

func TestOneSilentNodeLeavesTheOthersConnected(t *testing.T) {
	a, b := chain()
	a.ask(b, 2*time.Minute)
	a.wantSilent(t, 2*time.Minute, false)
	for _, at := range []time.Duration{121 * time.Second, time.Hour, 100 * time.Hour} {
		a.ask(b, at)
		a.wantSilent(t, at, false, "c.example")
	}
	var follower coverage.View
	follower.Follow(a.Now().Brief(), nil, start.Add(101*time.Hour))
	if c := follower.Now().Summary(); !c.CutOff {
		t.Errorf("a follower without a leader has %+v, want it to be cut off", c)
	}
	a.wantSilent(t, 100*time.Hour+3*time.Minute, true, "b.example", "c.example")
}

func TestRemovingTheOnlyPeerEndsItsSilence(t *testing.T) {
	a, b := newNode("a.example", "b.example", client.SourceNamed), origin("b.example")
	a.Saw(b, 1, start)
	a.wantSilent(t, time.Hour, true, "b.example")
	a.logs[b] = coverage.Log{Held: true, Processed: 1}
	a.wantSilent(t, time.Hour, false)
}

func TestAnotherOutageDoesNotKeepARemovedPeer(t *testing.T) {
	a, b := chain()
	a.logs[origin("dead.example")] = coverage.Log{Source: client.SourceNamed, Processed: 1, Failure: "it is down"}
	a.Saw(origin("dead.example"), 1, start)
	a.ask(b, time.Hour)
	b.logs[origin("c.example")] = coverage.Log{Source: client.SourceRelayed, Processed: 1}
	for at := time.Hour; at <= 72*time.Minute; at += time.Minute {
		a.ask(b, at)
		b.ask(a, at)
	}
	a.wantSilent(t, 72*time.Minute, false, "dead.example")
}

func TestALogsOwnNodeIsAskedOnlyWhileItsNewsIsOverdue(t *testing.T) {
	a, far := newNode("a.example", "far.example", client.SourceRelayed), origin("far.example")
	var at time.Duration
	// play returns the times of the inquiries, from the start of the period.
	play := func(period time.Duration, relayed bool, answer error) (asked []time.Duration) {
		for began := at; at < began+period; at += 5 * time.Second {
			now := start.Add(at)
			if relayed {
				a.Saw(far, 1, now.Add(-15*time.Second))
			}
			a.judge(at)
			for range a.Overdue(now) {
				asked = append(asked, at-began)
				if answer == nil {
					a.Saw(far, 1, now)
				}
				a.Asked(far, answer, now)
			}
		}
		return asked
	}
	for range 2 { // the relay returns, and the backoff starts afresh
		if got := play(5*time.Minute, true, nil); got != nil {
			t.Errorf("with a working relay, the node was asked after %v, want never", got)
		}
		if got := play(5*time.Minute, false, nil); len(got) < 3 || got[0] < 20*time.Second || got[0] > 35*time.Second {
			t.Errorf("without the relay, the node was asked after %v, want after half a minute and then regularly", got)
		}
		if got := play(time.Hour, false, errors.New("it is down")); len(got) < 8 || len(got) > 17 {
			t.Errorf("a dead node was asked after %v, want pauses that grow to between five and ten minutes", got)
		}
	}
}

func TestBodiesAreAskedForAtTheirOwnPace(t *testing.T) {
	a, far := newNode("a.example", "far.example", client.SourceRelayed), origin("far.example")
	a.judge(0)
	if got := a.OverdueBodies(start); got != nil {
		t.Errorf("while nothing is missing, %v are asked for bodies, want nobody", got)
	}
	a.logs[far] = coverage.Log{Source: client.SourceRelayed, Unrelayed: true}
	var asked []time.Duration
	for at := time.Duration(0); at < time.Hour; at += 5 * time.Second {
		a.judge(at)
		for range a.OverdueBodies(start.Add(at)) {
			asked = append(asked, at)
			a.AskedForBodies(far, errors.New("it is down"), start.Add(at))
		}
	}
	if len(asked) < 8 || len(asked) > 17 {
		t.Errorf("a dead node was asked after %v, want pauses that grow to between five and ten minutes", asked)
	}
	later := start.Add(2 * time.Hour)
	first, again, news := a.OverdueBodies(later), a.OverdueBodies(later), a.Overdue(later)
	if len(first) != 1 || len(again) != 0 || len(news) != 1 {
		t.Errorf("%v are asked for bodies, and meanwhile %v again and %v for news, want one question of each kind",
			first, again, news)
	}
}

func TestHangingStrangersLeaveRoomForMembers(t *testing.T) {
	a, b := chain()
	for i := range 2 * coverage.MaxInquiries {
		a.logs[origin(fmt.Sprintf("cheap%d.example", i))] = coverage.Log{Source: client.SourceRelayed}
	}
	a.ask(b, 0)
	a.judge(0)
	if got := a.Overdue(start.Add(31 * time.Second)); len(got) != coverage.MaxInquiries/2 {
		t.Errorf("%d strangers are asked at once, want %d", len(got), coverage.MaxInquiries/2)
	}
	if got := a.Overdue(start.Add(2 * time.Minute)); len(got) != 2 || !slices.Contains(got, origin("c.example")) {
		t.Errorf("while they hang, %v are asked, want b and c", got)
	}
}

func TestBeingBehindIsPassedOn(t *testing.T) {
	a, b := chain()
	c := origin("c.example")
	a.ask(b, 0)
	b.logs[c] = coverage.Log{Source: client.SourceNamed, Held: true, Processed: 1, Signed: 9}
	b.judge(time.Second)
	a.ask(b, 35*time.Second)
	if got := a.judge(35 * time.Second); !slices.Equal(got.Reasons, []string{client.ReasonBehind}) {
		t.Errorf("behind a peer that is behind, the coverage is %+v, want the reason behind", got)
	}
	if got := a.Overdue(start.Add(35 * time.Second)); !slices.Contains(got, c) {
		t.Errorf("%v are asked, want %v", got, c)
	}
	a.Saw(c, 1, start.Add(36*time.Second))
	a.ask(b, 40*time.Second)
	if got := a.judge(40 * time.Second); got.Incomplete() {
		t.Errorf("after the log's own node has contradicted the peer, the coverage is %+v, want current", got)
	}
}

func TestEachChangeOfHealthIsLoggedOnce(t *testing.T) {
	var output strings.Builder
	changes := coverage.ChangeLog{Logger: slog.New(slog.NewTextHandler(&output, nil)), Settle: 10 * time.Second}
	a, b := newNode("a.example"), origin("b.example")
	var at time.Duration
	for _, period := range []struct {
		seconds int
		failure string
		signed  uint64
	}{{20, "", 0}, {3, "a lost request", 0}, {20, "", 0}, {700, "refused", 0}, {60, "", 9}, {20, "", 0}} {
		a.logs[b] = coverage.Log{Source: client.SourceNamed, Processed: 1, Failure: period.failure, Signed: period.signed}
		for range period.seconds {
			at += time.Second
			if period.failure == "" {
				a.Saw(b, 1, start.Add(at))
			}
			a.judge(at)
			changes.Note(t.Context(), a.Now().Details(start.Add(at)))
		}
	}
	got := regexp.MustCompile(`health=.*`).FindAllString(output.String(), -1)
	want := []string{"health=no-contact cause=unreachable error=refused", "health=catching-up cause=behind", "health=in-sync"}
	if !slices.Equal(got, want) {
		t.Errorf("the log has %q, want %q", got, want)
	}
}
