package store_test

import (
	"crypto/ed25519"
	"slices"
	"testing"
	"time"

	"mirnode/internal/testkit/testtier"
	"mirnode/protocol"
	"mirnode/store"
)

// sees is an observation of a key that is named by its seed.
func sees(t testing.TB, observer, domain, key string, at time.Time) *protocol.Observation {
	t.Helper()
	o, err := protocol.ObservationDraft{
		Observer: observer, Network: protocol.Development, Domain: domain, FirstSeen: at, LastSeen: at,
		Key: protocol.DomainKey{Public: nodeKey(key).Public().(ed25519.PublicKey), Channels: []protocol.Channel{protocol.DNS}},
	}.Sign(nodeKey(observer))
	if err != nil {
		t.Fatal(err)
	}
	return o
}

// history pages through the observations of a domain.
func history(t testing.TB, s *store.Store, domain string, page int) (all []store.LoggedObservation) {
	t.Helper()
	for cursor := ""; ; {
		some, next, err := s.Observations(t.Context(), domain, page, cursor)
		if err != nil || len(some) > page {
			t.Fatalf("%d observations, %v", len(some), err)
		}
		all = append(all, some...)
		if cursor = next; cursor == "" {
			return all
		}
	}
}

// TestOneObserverDoesNotCrowdOutOthers: whatever one observer logs, what the others saw is found,
// and found soon.
func TestOneObserverDoesNotCrowdOutOthers(t *testing.T) {
	testtier.Long(t)
	dir := t.TempDir()
	options := withLog(store.Options{FlushClaims: 256})
	s := open(t, dir, options)
	flood, honest := newOtherLog("flood.example"), newOtherLog("honest.example")
	for i := range 1_500 { // three days full of them, all later than what the other saw on that day
		flood.add(sees(t, "flood.example", "shop.example", "many", noon.Add(time.Duration(i%3)*24*time.Hour).Add(time.Duration(i)*time.Second)))
	}
	for i := range 3 {
		honest.add(sees(t, "honest.example", "shop.example", "strange", noon.Add(time.Duration(i)*24*time.Hour-time.Hour)))
	}
	for _, l := range []*otherLog{flood, honest} {
		l.mirror(t, s)
		l.process(t, s, store.Held)
	}
	check := func(s *store.Store) {
		t.Helper()
		whole := history(t, s, "shop.example", 1_000)
		if len(whole) != 3*store.MaxObservedDay+3 {
			t.Errorf("%d observations are told", len(whole))
		}
		for i, o := range whole {
			if i > 0 && o.LastSeen.After(whole[i-1].LastSeen) {
				t.Errorf("%d is newer than the one before", i)
			}
			if day := i / (store.MaxObservedDay + 1); (i%(store.MaxObservedDay+1) == store.MaxObservedDay) != (o.Observer == "honest.example") {
				t.Errorf("%d of day %d is of %s", i, day, o.Observer)
			}
		}
		for _, size := range []int{1, 5, 24, 25, 50} {
			paged := history(t, s, "shop.example", size)
			if !slices.EqualFunc(paged, whole, func(a, b store.LoggedObservation) bool { return a.Position == b.Position }) {
				t.Errorf("in pages of %d there are %d", size, len(paged))
			}
		}
		shown := map[string]int{}
		err := s.Observed(t.Context(), "shop.example", protocol.Fingerprint(nodeKey("strange").Public().(ed25519.PublicKey)),
			[]string{"flood.example", "honest.example", "nobody.example"}, func(o *protocol.Observation) bool {
				shown[o.Observer]++
				return o.LastSeen.After(noon)
			})
		if err != nil || len(shown) != 1 || shown["honest.example"] != 3 {
			t.Errorf("of the strange key is shown %v (%v)", shown, err)
		}
		clear(shown)
		err = s.Observed(t.Context(), "shop.example", "", []string{"honest.example"}, func(o *protocol.Observation) bool { shown[o.Observer]++; return true })
		if err != nil || len(shown) != 1 || shown["honest.example"] != 3 {
			t.Errorf("of all keys is shown %v (%v)", shown, err)
		}
		clear(shown)
		err = s.Observed(t.Context(), "shop.example", protocol.Fingerprint(nodeKey("many").Public().(ed25519.PublicKey)),
			[]string{"flood.example", "honest.example"}, func(o *protocol.Observation) bool { shown[o.Observer]++; return true })
		if err != nil || len(shown) != 1 || shown["flood.example"] != store.MaxObservations {
			t.Errorf("of the other key is shown %v (%v)", shown, err)
		}
		var oldest time.Time
		key := protocol.Fingerprint(nodeKey("many").Public().(ed25519.PublicKey))
		flooder := []string{"flood.example"}
		err = s.Observed(t.Context(), "shop.example", key, flooder, func(o *protocol.Observation) bool {
			oldest = o.FirstSeen
			return true
		})
		if err != nil || !oldest.Equal(noon) {
			t.Errorf("Observed ends with a sight at %v (%v), want the key's first, at %v", oldest, err, noon)
		}
	}
	check(s)
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	s = open(t, dir, options)
	check(s)
}

// TestWhatAnObserverLogsLaterBuriesNothing has a peer confirm a key for two days, and go on after its removal.
func TestWhatAnObserverLogsLaterBuriesNothing(t *testing.T) {
	const observer = "removed.example"
	s := open(t, t.TempDir(), withLog(store.Options{
		Unheard: func(_ string, p store.LogPosition) bool { return p.Index >= 4 },
	}))
	log := newOtherLog(observer)
	first := sees(t, observer, "shop.example", "shop", noon)
	log.add(first)
	for days := range 2 * store.MaxObservations {
		draft := protocol.ConfirmationDraft{
			Log:    protocol.Origin{Domain: observer, Network: protocol.Development, Epoch: 1},
			Roster: noon, SeenAt: noon.AddDate(0, 0, days), Seen: []bool{true},
		}
		if days == 0 || days > 2 {
			draft.Keys = []protocol.ObservationDraft{{Domain: first.Domain, Key: first.Key, FirstSeen: noon}}
		}
		confirmation, err := draft.Sign(nodeKey(observer))
		if err != nil {
			t.Fatal(err)
		}
		log.add(confirmation)
		if days > 2 {
			log.add(sees(t, observer, "shop.example", "shop", draft.SeenAt))
		}
	}
	log.mirror(t, s)
	log.process(t, s, store.Held)
	var got []time.Time
	err := s.Observed(t.Context(), first.Domain, first.Key.Fingerprint, []string{observer},
		func(o *protocol.Observation) bool {
			got = append(got, o.LastSeen)
			return true
		})
	if want := []time.Time{noon.AddDate(0, 0, 2), noon}; err != nil || !slices.EqualFunc(got, want, time.Time.Equal) {
		t.Errorf("Observed() passes sights at %v (%v), want %v", got, err, want)
	}
}
