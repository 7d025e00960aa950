package timeline_test

import (
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
	"time"

	"mirnode/internal/serving/trust/quorum"
	"mirnode/internal/serving/trust/timeline"
	"mirnode/internal/testkit/testtier"
	"mirnode/protocol"
)

const self = "self.test"

var observers = []string{self, "a.test", "twin.a.test", "b.test", "c.test"}

// day returns a day of January, or the zero time for 0.
func day(n int) time.Time {
	if n == 0 {
		return time.Time{}
	}
	return time.Date(2027, time.January, n, 0, 0, 0, 0, time.UTC)
}

func evidence(sightings ...timeline.Sighting) timeline.Evidence {
	return timeline.Evidence{
		Key: "old", Node: self, Observers: quorum.New(2, quorum.ByRegistrableDomain, observers...), Sightings: sightings,
	}
}

func TestWhoseWordEndsAKey(t *testing.T) {
	type seen = []timeline.Sighting
	saw := func(observer string, on, expires int) timeline.Sighting {
		return timeline.Sighting{Observer: observer, First: day(1), Last: day(on), Expires: day(expires)}
	}
	missed := func(observer string, on int) timeline.Sighting {
		return timeline.Sighting{Observer: observer, First: day(1), Last: day(2), Gone: day(on)}
	}
	for _, c := range []struct {
		name               string
		sightings          seen
		claims, statements int // the day on which the key ends for each, as seen on day 20
	}{
		{"it is published", seen{saw(self, 5, 0)}, 0, 0},
		{"this node misses it", seen{missed(self, 5)}, 5, 5},
		{"one peer misses it", seen{missed("a.test", 5)}, 5, 0},
		{"two peers of one owner miss it", seen{missed("a.test", 5), missed("twin.a.test", 6)}, 5, 0},
		{"strangers miss it", seen{missed("x.test", 5), missed("y.test", 5)}, 0, 0},
		{"a quorum misses it", seen{missed("a.test", 5), missed("b.test", 6)}, 5, 6},
		{"this node was away", seen{missed("a.test", 5), missed("b.test", 6), missed(self, 9)}, 5, 6},
		{"one peer cannot backdate the removal", seen{missed("a.test", 3), missed(self, 9)}, 3, 9},
		{"this node sees it again", seen{missed("a.test", 5), missed("b.test", 6), saw(self, 7, 0)}, 0, 0},
		{"a quorum sees it again", seen{missed("a.test", 5), saw("b.test", 7, 0), saw("c.test", 7, 0)}, 0, 0},
		{"this node believes its own eyes", seen{missed(self, 5), saw("b.test", 7, 0), saw("c.test", 7, 0)}, 5, 5},
		{"one peer sees an expiry", seen{saw("a.test", 3, 8)}, 8, 0},
		{"a quorum sees an expiry", seen{saw("a.test", 3, 8), saw("b.test", 4, 8), saw(self, 15, 8)}, 8, 8},
		{"the expiry is backdated", seen{saw(self, 9, 2)}, 9, 9},
		{"the expiry is extended", seen{saw("a.test", 3, 8), saw("b.test", 4, 8), saw(self, 9, 25)}, 0, 0},
	} {
		key := timeline.Of(evidence(c.sightings...))
		if got := key.Reported(day(20)).First().Truncate(time.Hour); !got.Equal(day(c.claims)) {
			t.Errorf("%s: the key ends for claims at %v, want %v", c.name, got, day(c.claims))
		}
		if got := key.Unpublished(day(20)); !got.Equal(day(c.statements)) {
			t.Errorf("%s: the key ends for statements at %v, want %v", c.name, got, day(c.statements))
		}
	}
}

// randomEvidence uses few days and keys, so that ties and contradictions are common.
func randomEvidence(r *rand.Rand) timeline.Evidence {
	someDay := func() time.Time { return day(1 + r.IntN(5)) }
	dayOrNone := func() time.Time { return day(r.IntN(2) * r.IntN(7)) }
	e := evidence()
	for range r.IntN(12) {
		s := timeline.Sighting{
			Observer: observers[r.IntN(len(observers))], First: someDay(), Last: someDay(), Gone: dayOrNone(), Expires: dayOrNone(),
		}
		if s.Observer == self && r.IntN(2) == 0 {
			s.Unlogged = true
			s.ExpiryUnknown = r.IntN(2) == 0
			s.CachedUntil = dayOrNone()
		}
		e.Sightings = append(e.Sightings, s)
	}
	keys := []string{"old", "new", "newest"}
	kinds := []protocol.Kind{protocol.KindKeyRevocation, protocol.KindKeyCompromise, protocol.KindKeySuccession}
	e.Declared = timeline.Declarations{}
	for range r.IntN(16) {
		about := keys[r.IntN(len(keys))]
		e.Declared[about] = append(e.Declared[about], timeline.Declaration{
			Kind: kinds[r.IntN(len(kinds))], Other: keys[r.IntN(len(keys))], Since: someDay(), Logged: someDay(),
		})
	}
	return e
}

// shuffled returns a list in another order, with some of its elements repeated.
func shuffled[T any](r *rand.Rand, list []T) []T {
	list = slices.Concat(list, list[:r.IntN(len(list)+1)])
	r.Shuffle(len(list), func(i, j int) { list[i], list[j] = list[j], list[i] })
	return list
}

func TestTheOrderOfTheEvidenceDoesNotMatter(t *testing.T) {
	r := rand.New(rand.NewPCG(testtier.Seed(t), 0))
	endedInEveryWay := 0
	for range 5_000 {
		e := randomEvidence(r)
		other := evidence(shuffled(r, e.Sightings)...)
		other.Observers = quorum.New(2, quorum.ByRegistrableDomain, shuffled(r, observers)...)
		other.Declared = timeline.Declarations{}
		for _, key := range []string{"old", "new", "newest"} {
			other.Declared[key] = shuffled(r, e.Declared[key])
		}
		vouches := []timeline.Vouch{{Handover: timeline.Handover{From: "new", To: "old"}, Issuers: []string{"desk"}}}
		e.Verdict = timeline.Verdicts(e.Declared, vouches, timeline.Circumstances{})["old"]
		other.Verdict = timeline.Verdicts(other.Declared, vouches, timeline.Circumstances{})["old"]
		want := timeline.Of(e)
		if got := timeline.Of(other); !reflect.DeepEqual(got, want) {
			t.Fatalf("Of(%+v) = %+v, want %+v as for %+v", other, got, want, e)
		}
		if !slices.ContainsFunc([]time.Time{want.Missed, want.Lapses, want.Revoked, want.Stolen}, time.Time.IsZero) {
			endedInEveryWay++
		}
	}
	if endedInEveryWay == 0 {
		t.Error("no random key has ended in every way, want some that exercise all the rules")
	}
}
