package issuers_test

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/client"
)

// fillPast uses up a home's share of earlier domains. No directory may be running yet.
func (f *fakes) fillPast(t *testing.T, home string) {
	const share, ofIssuer = 20_000, 16
	for i := range share / ofIssuer {
		var sightings []string
		for n := range ofIssuer {
			sightings = append(sightings, fmt.Sprintf(`{"domain":"past%d-%d.example"}`, i, n))
		}
		saved := fmt.Appendf(nil, `{"home":%q,"sightings":[%s]}`, home, strings.Join(sightings, ","))
		if err := f.PutState(t.Context(), "issuer-domains", fmt.Sprint("issuer_", i), saved); err != nil {
			t.Fatal(err)
		}
	}
}

func TestAnEarlierDomainReturnsWhenItsHomeIsNamed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFakes()
		f.fillPast(t, otherHome)
		var isNamed atomic.Bool
		options := f.mirrorOptions()
		options.Named = func(string) bool { return isNamed.Load() }
		d := runDirectory(t, options)
		var id string
		for i, domain := range []string{"old.example", "new.example"} {
			next := draft(otherHome, 1, domain)
			next.Sequence += uint64(i)
			record := f.add(t, next)
			f.publish(record)
			d.Learned(record)
			id = record.ID
			time.Sleep(3 * aDay)
		}
		wantFull(t, d, client.FullBound{Name: client.BoundEarlierDomains, Home: otherHome})
		if past := stateOf(t, d, id).Past; len(past) != 0 {
			t.Fatalf("with a full share, the earlier domains are %+v, want none", past)
		}

		isNamed.Store(true)
		time.Sleep(aDay)
		wantFull(t, d)
		if past := stateOf(t, d, id).Past; len(past) != 1 || past[0].Domain != "old.example" {
			t.Errorf("a day after the home was named, the earlier domains are %+v, want old.example", past)
		}
	})
}
