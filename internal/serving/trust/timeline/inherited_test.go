package timeline_test

import (
	"math/rand/v2"
	"testing"
	"time"

	"mirnode/internal/serving/trust/quorum"
	"mirnode/internal/serving/trust/timeline"
	"mirnode/internal/testkit/testtier"
)

// withFounders has this node inherit a.test and b.test, who vote together, and c.test, who has no group.
func withFounders() *quorum.Electorate {
	d := quorum.New(2, quorum.ByRegistrableDomain, self).Describe()
	for _, domain := range []string{"a.test", "b.test", "c.test"} {
		d.Members = append(d.Members, quorum.Member{Domain: domain, Owner: domain, Role: quorum.Inherited})
	}
	d.Groups = []quorum.Group{{Nodes: []string{"a.test", "b.test"}}}
	return quorum.From(d)
}

func TestAnInheritedObserverCountsOnlyWithinAQuorum(t *testing.T) {
	r := rand.New(rand.NewPCG(testtier.Seed(t), 0))
	for _, c := range []struct {
		by   []string
		want bool
	}{
		{[]string{"a.test"}, false},
		{[]string{"a.test", "c.test"}, false},
		{[]string{"a.test", "b.test"}, true},
	} {
		missed := until(31).saw("key", 1, 5, c.by...).seen["key"]
		key := timeline.Of(timeline.Evidence{Node: self, Observers: withFounders(), Sightings: missed})
		if got := !key.Reported(day(31)).First().IsZero(); got != c.want {
			t.Errorf("the word of %v ends a key: %v, want %v", c.by, got, c.want)
		}
		p := intrusion().saw("stray", 1, 11, c.by...)
		p.observers = withFounders()
		if got := !p.stray(r).Disowned(); got != c.want {
			t.Errorf("the word of %v vetoes a report: %v, want %v", c.by, got, c.want)
		}
	}
}

// The founders took the first report of an end, so their heirs must not move it to the second.
func TestAQuorumConfirmsAnInheritedObserversDate(t *testing.T) {
	for lag, want := range map[time.Duration]time.Time{time.Minute: day(5), 24 * time.Hour: day(6)} {
		key := timeline.Of(timeline.Evidence{Node: self, Observers: withFounders(), Sightings: []timeline.Sighting{
			{Observer: "a.test", First: day(1), Last: day(5), Expires: day(4)},
			{Observer: "b.test", First: day(1), Last: day(5).Add(lag), Expires: day(4)},
		}})
		if got := key.Reported(day(31)).First(); !got.Equal(want) {
			t.Errorf("if the second observer is %v later, the key ends at %v, want %v", lag, got, want)
		}
	}
}
