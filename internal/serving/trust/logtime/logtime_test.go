package logtime_test

import (
	"log/slog"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/internal/serving/trust/logtime"
	"mirnode/internal/serving/trust/quorum"
	"mirnode/protocol"
	"mirnode/store"
)

func day(n int) time.Time { return time.Date(2027, time.January, n, 0, 0, 0, 0, time.UTC) }

func logOf(domain string) protocol.Origin {
	return protocol.Origin{Domain: domain, Network: protocol.Development, Epoch: 1}
}

// entry returns the sixth entry of a node's log.
func entry(domain string, dated int) store.LogPosition {
	return store.LogPosition{Origin: logOf(domain).String(), Index: 5, IngestedAt: day(dated)}
}

// node has no key, so it logs no findings. It has named a.test and b.test.
type node struct {
	*logtime.Times
	t     *testing.T
	store *store.Store
	now   time.Time
}

func newNode(t *testing.T) *node {
	s, err := store.Open(t.TempDir(), store.Options{})
	n := &node{t: t, store: s, now: day(1)}
	n.must(err)
	t.Cleanup(func() { n.must(s.Close()) })
	n.restart()
	return n
}

func (n *node) must(err error) {
	n.t.Helper()
	if err != nil {
		n.t.Fatal(err)
	}
}

func (n *node) restart() {
	n.Times = logtime.New(logtime.Options{
		Node: "self.test", Named: func(domain string) bool { return domain == "b.test" },
		Now:       func() time.Time { return n.now },
		Observers: quorum.NewCurrent(quorum.New(2, quorum.ByRegistrableDomain, "self.test", "a.test")),
		Logger:    slog.New(slog.DiscardHandler),
	})
	n.must(n.Load(n.t.Context(), n.store))
}

func (n *node) poll(on int, size uint64) {
	n.now = day(on)
	n.Polled(n.t.Context(), logOf("a.test"), size, true, 5, n.now)
}

// TestOnlyContactShowsThatAnEntryIsLate has an entry that is dated on day 3 arrive on day 20.
func TestOnlyContactShowsThatAnEntryIsLate(t *testing.T) {
	relayed := func(n *node, on int) {
		n.Current([]client.CoveredLog{
			{Origin: logOf("a.test").String(), Source: client.SourceRelayed, Size: 5, CurrentAsOf: day(on)},
		})
	}
	for name, c := range map[string]struct {
		before func(*node)
		want   int
	}{
		"the node is new":                 {func(*node) {}, 3},
		"an outage":                       {func(n *node) { n.poll(2, 5) }, 3},
		"a later poll showed the entry":   {func(n *node) { n.poll(10, 6) }, 3},
		"a later poll lacked the entry":   {func(n *node) { n.poll(10, 5) }, 10},
		"this node's clock was ahead":     {func(n *node) { n.poll(30, 5) }, 3},
		"a relayed log went silent":       {func(n *node) { relayed(n, 2) }, 3},
		"a relayed log was current later": {func(n *node) { relayed(n, 10) }, 9},
		"a stop after the poll": {func(n *node) {
			n.poll(10, 5)
			n.must(n.SavePolls(n.t.Context(), true))
			n.restart()
		}, 10},
		"a crash while the log was silent": {func(n *node) {
			n.poll(10, 5)
			n.now = n.now.Add(time.Hour)
			n.must(n.SavePolls(n.t.Context(), false))
			n.restart()
		}, 10},
	} {
		t.Run(name, func(t *testing.T) {
			n, p := newNode(t), entry("a.test", 3)
			c.before(n)
			n.now = day(20)
			n.Arrived(t.Context(), logOf("a.test"), true, p.Index, []protocol.Entry{{IngestedAt: p.IngestedAt}})
			n.restart()
			if got := n.AtHome(p); !got.Equal(day(c.want)) {
				t.Errorf("AtHome() = %v, want %v", got, day(c.want))
			}
			if got := n.Dates([]store.LogPosition{p}, n.now, nil).Believed; !got.Equal(day(c.want)) {
				t.Errorf("Dates() believes %v, want %v", got, day(c.want))
			}
			if got := n.LoggedAt(p); !got.Equal(p.IngestedAt) {
				t.Errorf("LoggedAt() = %v, want a claim to keep its date, %v", got, p.IngestedAt)
			}
		})
	}
}

// TestOnlyTrustedLogsDateAWithdrawal has a record arrive on day 20.
func TestOnlyTrustedLogsDateAWithdrawal(t *testing.T) {
	n := newNode(t)
	atHome := func(p store.LogPosition) bool { return logtime.NodeOf(p) == "home.test" }
	for _, c := range []struct {
		entries                      []store.LogPosition
		by                           string
		believed, otherwise, claimed int
	}{
		{[]store.LogPosition{entry("stranger.test", 2)}, "", 20, 20, 2},
		{[]store.LogPosition{entry("stranger.test", 2), entry("a.test", 5)}, "a.test", 5, 20, 2},
		{[]store.LogPosition{entry("a.test", 6), entry("b.test", 5)}, "b.test", 5, 6, 5},
		{[]store.LogPosition{entry("a.test", 5), entry("a.test", 6)}, "a.test", 5, 20, 5},
		{[]store.LogPosition{entry("home.test", 4)}, "home.test", 4, 20, 4},
		{[]store.LogPosition{entry("a.test", 5), entry("self.test", 5)}, "", 5, 5, 5},
	} {
		want := logtime.Dates{Believed: day(c.believed), By: c.by, Otherwise: day(c.otherwise), Claimed: day(c.claimed)}
		if got := n.Dates(c.entries, day(20), atHome); got != want {
			t.Errorf("Dates(%v) = %v, want %v", c.entries, got, want)
		}
	}
}

func TestAQuorumOfInheritedObserversDatesAWithdrawal(t *testing.T) {
	d := quorum.New(2, quorum.ByRegistrableDomain, "self.test").Describe()
	for domain, size := range map[string]uint64{"a.test": 6, "b.test": 6, "short.test": 5, "apart.test": 6} {
		sizes := map[string]uint64{logOf(domain).String(): size}
		d.Members = append(d.Members, quorum.Member{Domain: domain, Owner: domain, Role: quorum.Inherited, Sizes: sizes})
	}
	d.Groups = []quorum.Group{{Nodes: []string{"a.test", "b.test", "short.test"}}}
	times := logtime.New(logtime.Options{
		Node: "self.test", Observers: quorum.NewCurrent(quorum.From(d)), Now: time.Now,
		Logger: slog.New(slog.DiscardHandler),
	})
	seconds := map[string]int{"b.test": 6, "a.test": 20, "short.test": 20, "apart.test": 20, "stranger.test": 20}
	for second, want := range seconds {
		entries := []store.LogPosition{entry("a.test", 5), entry(second, 6)}
		if got := times.Dates(entries, day(20), nil).Believed; !got.Equal(day(want)) {
			t.Errorf("a.test and %s date the record to %v, want %v", second, got, day(want))
		}
	}
}
