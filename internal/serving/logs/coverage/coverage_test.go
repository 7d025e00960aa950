package coverage_test

import (
	"encoding/json"
	"slices"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/internal/serving/logs/coverage"
	"mirnode/protocol"
)

var start = time.Date(2027, 1, 1, 12, 0, 0, 0, time.UTC)

func origin(domain string) protocol.Origin {
	return protocol.Origin{Domain: domain, Network: protocol.Production, Epoch: 1}
}

// node is a tracker with the facts that a federation would give it. Every log has one entry.
type node struct {
	*coverage.Tracker
	domain  string
	logs    map[protocol.Origin]coverage.Log
	blocked string
	ahead   time.Duration // of its clock
}

// newNode takes pairs of a domain and the source of its log.
func newNode(domain string, follows ...string) *node {
	n := &node{Tracker: coverage.NewTracker(coverage.Options{}), domain: domain, logs: map[protocol.Origin]coverage.Log{}}
	for pair := range slices.Chunk(append(follows, domain, client.SourceOwn), 2) {
		n.logs[origin(pair[0])] = coverage.Log{Source: pair[1], Held: true, Processed: 1}
	}
	return n
}

func (n *node) judge(at time.Duration) *client.Coverage {
	now := start.Add(at + n.ahead)
	n.Saw(origin(n.domain), 1, now)
	n.Judge(coverage.Facts{Now: now, Logs: n.logs, Blocked: func(domain string) bool { return domain == n.blocked }})
	return n.Now().Summary()
}

// ask reads the details of a named peer.
func (n *node) ask(peer *node, at time.Duration) {
	peer.judge(at)
	n.Learn(origin(peer.domain), peer.Now().Details(start.Add(at+peer.ahead)), start.Add(at+n.ahead))
}

func (n *node) want(t *testing.T, at time.Duration, state string, asOf time.Duration, setAside int) {
	t.Helper()
	if c := n.judge(at); c.State != state || !c.CurrentAsOf.Equal(start.Add(asOf+n.ahead)) || c.SetAside != setAside {
		t.Errorf("after %v, %s has %+v, want %s as of %v with %d set aside", at, n.domain, c, state, asOf, setAside)
	}
}

func TestALogIsCurrentOnlyAsFarAsItIsProcessed(t *testing.T) {
	a, b := newNode("a.example", "b.example", client.SourceNamed), origin("b.example")
	a.want(t, 0, client.CoveragePartial, 0, 0)
	a.Saw(b, 1, start)
	for minute := range 20 {
		a.Saw(b, uint64(2+minute), start.Add(time.Duration(1+minute)*time.Minute))
		a.judge(time.Duration(1+minute) * time.Minute)
	}
	a.want(t, 20*time.Minute, client.CoverageStale, 0, 0)
	a.logs[b] = coverage.Log{Source: client.SourceNamed, Processed: 21, Frozen: true}
	a.want(t, 20*time.Minute, client.CoveragePartial, 20*time.Minute, 0)
	a.logs[b] = coverage.Log{Source: client.SourceNamed, Processed: 21}
	a.want(t, 21*time.Minute, client.CoverageCurrent, 20*time.Minute, 0)
	// A node that is cut off never gets used to it.
	a.want(t, 1000*time.Hour, client.CoverageStale, 20*time.Minute, 0)
}

func TestASilentStrangerIsSetAside(t *testing.T) {
	a := newNode("a.example", "b.example", client.SourceNamed, "cheap.example", client.SourceRelayed)
	b := newNode("b.example", "cheap.example", client.SourceOpen)
	b.Saw(origin("cheap.example"), 1, start)
	a.ask(b, time.Hour)
	a.want(t, time.Hour, client.CoverageCurrent, time.Hour, 1)
	b.want(t, time.Hour, client.CoverageCurrent, time.Hour, 1)

	for answer, want := range map[string][]string{
		`{"assertions":[{"issuer":{"home":"b.example"}},{"issuer":{"home":"cheap.example"}}]}`: {"cheap.example"},
		`{"assertions":[{"context":"\"home\":\"cheap.example\"","issuer":{"home":null}}]}`:     nil,
	} {
		var l client.Lookup
		if err := json.Unmarshal(a.Now().AddToAssertions([]byte(answer)), &l); err != nil {
			t.Fatal(err)
		}
		typed := a.Now().Summary(l.Assertions...)
		if !slices.Equal(l.Coverage.StaleHomes, want) || !slices.Equal(typed.StaleHomes, want) {
			t.Errorf("%s has the stale homes %v and %v, want %v", answer, l.Coverage.StaleHomes, typed.StaleHomes, want)
		}
	}
}

// chain returns a node that names b, and b, which names c. b's clock is wrong, and c falls silent at the start.
func chain() (a, b *node) {
	a = newNode("a.example", "b.example", client.SourceNamed, "c.example", client.SourceRelayed)
	b = newNode("b.example", "a.example", client.SourceNamed, "c.example", client.SourceNamed)
	b.ahead = 3 * time.Hour
	b.Saw(origin("c.example"), 1, start.Add(b.ahead))
	return a, b
}

func TestAPeersPeerCountsForADay(t *testing.T) {
	a, b := chain()
	a.ask(b, time.Minute)
	a.want(t, time.Minute, client.CoverageCurrent, 0, 0)
	a.ask(b, 23*time.Hour)
	a.want(t, 23*time.Hour, client.CoverageStale, 0, 0)
	a.ask(b, 25*time.Hour)
	a.want(t, 25*time.Hour, client.CoverageCurrent, 25*time.Hour, 1)
	b.ask(a, 25*time.Hour)
	b.want(t, 25*time.Hour, client.CoverageStale, 0, 0) // its operator has to remove the peer
}

func TestLogsBehindABreakKeepCounting(t *testing.T) {
	a, b := chain()
	a.ask(b, time.Hour)
	a.Saw(origin("b.example"), 1, start.Add(time.Hour+time.Minute)) // the last contact
	for _, at := range []time.Duration{time.Hour + 12*time.Minute, 23 * time.Hour} {
		a.want(t, at, client.CoverageStale, 0, 0)
	}
	a.wantSilent(t, 100*time.Hour, true, "b.example", "c.example")
}

func TestLogsBehindTwoBreaksKeepCounting(t *testing.T) {
	a, b := chain()
	c := newNode("c.example", "d.example", client.SourceNamed)
	c.Saw(origin("d.example"), 1, start)
	for _, n := range []*node{a, b} {
		n.logs[origin("d.example")] = coverage.Log{Source: client.SourceRelayed, Held: true, Processed: 1}
	}
	b.ask(c, time.Minute) // their last contact
	a.ask(b, time.Hour)   // and theirs
	a.want(t, 2*time.Hour, client.CoverageStale, 0, 0)
}

func TestARemovedPeerStopsCountingEverywhere(t *testing.T) {
	a, b := chain()
	a.ask(b, time.Hour)
	b.logs[origin("c.example")] = coverage.Log{Source: client.SourceRelayed, Processed: 1}
	at := time.Hour
	for range 11 { // each of them keeps hearing of the log from the other
		at += time.Minute
		b.ask(a, at)
		a.ask(b, at)
	}
	a.want(t, at, client.CoverageCurrent, at, 1)
	b.want(t, at, client.CoverageCurrent, at, 1)
}

func TestALogThatIsLeftOutMakesAnswersPartial(t *testing.T) {
	a, b := chain()
	delete(a.logs, origin("c.example"))
	a.ask(b, 0)
	a.want(t, 0, client.CoveragePartial, 0, 0)
	z := newNode("z.example", "a.example", client.SourceNamed, "b.example", client.SourceRelayed)
	z.ask(a, 0)
	z.want(t, 0, client.CoveragePartial, 0, 0)
	a.blocked = "c.example"
	a.want(t, 0, client.CoverageCurrent, 0, 0)
}

func TestSavedCoverage(t *testing.T) {
	a, b := chain()
	a.ask(b, 0)
	a.judge(0)
	restarted, _ := chain()
	if err := restarted.Restore(a.Save(), start.Add(time.Hour)); err != nil {
		t.Fatal(err)
	}
	restarted.want(t, time.Hour, client.CoverageStale, 0, 0)

	for after, want := range map[time.Duration]string{time.Minute: client.CoverageCurrent, time.Hour: client.CoverageStale} {
		var follower coverage.View
		follower.Follow(a.Now().Brief(), nil, start.Add(after))
		if c := follower.Now().Summary(); c.State != want || c.Logs != 3 {
			t.Errorf("after %v, a follower has %+v, want %s", after, c, want)
		}
	}
}

func TestAddingCoverageAllocatesNothing(t *testing.T) {
	a, _ := chain()
	a.judge(0)
	answer := append(make([]byte, 0, 512), `{"assertions":[]}`...)
	if n := testing.AllocsPerRun(10, func() { a.Now().AddToAssertions(answer) }); n != 0 {
		t.Errorf("%v allocations", n)
	}
}

func TestAGapMakesAnswersPartialWithItsReason(t *testing.T) {
	current, earlier := origin("b.example"), origin("b.example")
	current.Epoch = 2
	named, open := client.SourceNamed, client.SourceOpen
	for name, c := range map[string]struct {
		current, earlier coverage.Log
		want             []string
	}{
		"a fork":                     {current: coverage.Log{Source: named, Frozen: true}, want: []string{"fork"}},
		"a fork without a next log":  {current: coverage.Log{Source: named, Frozen: true, Merged: true}, want: []string{"fork"}},
		"a fork that is not merged":  {coverage.Log{Source: named}, coverage.Log{Frozen: true}, []string{"fork"}},
		"a resolved fork":            {coverage.Log{Source: named}, coverage.Log{Frozen: true, Merged: true}, nil},
		"a stranger's fork":          {current: coverage.Log{Source: open, Frozen: true}},
		"a record that is held back": {current: coverage.Log{Source: named, HeldBack: true}, want: []string{"held-back"}},
		"claims that wait":           {current: coverage.Log{Source: named, Waiting: 9}},
		"lost entries":               {current: coverage.Log{Source: named, Unheld: true}, want: []string{"behind"}},
		"two reasons": {
			coverage.Log{Source: named, HeldBack: true}, coverage.Log{Lacking: true}, []string{"held-back", "missing-log"},
		},
	} {
		a := newNode("a.example")
		a.logs[current], a.logs[earlier] = c.current, c.earlier
		a.Saw(current, 0, start)
		if got := a.judge(0); !slices.Equal(got.Reasons, c.want) || got.Incomplete() != (c.want != nil) {
			t.Errorf("%s: got %+v, want the reasons %q", name, got, c.want)
		}
	}
}

func TestALogThatStaysShorterThanItsCheckpointIsBehind(t *testing.T) {
	a, b := newNode("a.example"), origin("b.example")
	a.Saw(b, 0, start)
	for second, step := range []struct {
		processed, signed uint64
		want              []string
	}{
		{1, 2, nil}, {2, 3, nil}, {3, 4, nil}, // it keeps up with a log that grows
		{3, 5, nil}, {3, 6, []string{"behind"}}, {6, 6, nil},
	} {
		a.logs[b] = coverage.Log{Source: client.SourceNamed, Processed: step.processed, Signed: step.signed}
		if got := a.judge(time.Duration(second) * 20 * time.Second); !slices.Equal(got.Reasons, step.want) {
			t.Errorf("with %d of %d entries, got %+v, want %q", step.processed, step.signed, got, step.want)
		}
	}
}

func TestALogIsStillBehindAfterARestart(t *testing.T) {
	a, b := newNode("a.example"), origin("b.example")
	a.Saw(b, 1, start)
	a.logs[b] = coverage.Log{Source: client.SourceNamed, Held: true, Processed: 1, Signed: 5}
	a.judge(0)
	a.judge(time.Minute)
	for name, c := range map[string]struct {
		log  coverage.Log
		want []string
	}{
		"its node shows the shorter log again": {coverage.Log{Processed: 1, Signed: 1}, []string{"behind"}},
		"the entries have arrived":             {coverage.Log{Processed: 5, Signed: 5}, nil},
		"the log has been retired":             {coverage.Log{Processed: 1, Signed: 1, Retired: true}, nil},
	} {
		restarted := newNode("a.example")
		c.log.Source, c.log.Held = client.SourceNamed, true
		restarted.logs[b] = c.log
		if err := restarted.Restore(a.Save(), start.Add(2*time.Minute)); err != nil {
			t.Fatal(err)
		}
		if got := restarted.judge(2 * time.Minute); !slices.Equal(got.Reasons, c.want) {
			t.Errorf("%s: got %+v, want %q", name, got, c.want)
		}
	}
}

func TestTheLogOfAClosedNodeCountsWhileANamedPeerHoldsIt(t *testing.T) {
	for name, c := range map[string]struct {
		source string        // of the log at the peer
		silent time.Duration // since the peer last heard from the log's node
		listed bool          // by the peer
		want   string
	}{
		"the peer no longer follows it": {"", 0, true, client.CoveragePartial},
		"it has long been silent":       {client.SourceRelayed, 48 * time.Hour, true, client.CoveragePartial},
		"a running stranger":            {client.SourceOpen, 0, true, client.CoverageCurrent},
		"only a stranger lists it":      {"", 0, false, client.CoverageCurrent},
	} {
		late, peer := newNode("a.example", "b.example", client.SourceNamed), newNode("b.example", "c.example", c.source)
		peer.Saw(origin("c.example"), 1, start)
		late.logs[origin("c.example")] = coverage.Log{Lacking: true, Listed: c.listed}
		late.ask(peer, c.silent)
		got := late.judge(c.silent)
		if admits := got.Incomplete() || got.Lacking > 0; got.State != c.want || admits != c.listed {
			t.Errorf("%s: the coverage is %+v, want %s, and that it admits the lack: %v", name, got, c.want, c.listed)
		}
	}
}
