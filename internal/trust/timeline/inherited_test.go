package timeline_test

import (
	"math/rand/v2"
	"testing"

	"mirnode/internal/testkit/testtier"
	"mirnode/internal/trust/quorum"
	"mirnode/internal/trust/timeline"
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
