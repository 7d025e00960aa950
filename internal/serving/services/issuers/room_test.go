package issuers_test

import (
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/client"
	"mirnode/internal/serving/services/issuers"
	"mirnode/internal/serving/trust/anchors"
	"mirnode/internal/testkit/testtier"
	"mirnode/protocol"
)

func wantFull(t *testing.T, d *issuers.Directory, want ...client.FullBound) {
	t.Helper()
	synctest.Wait()
	if _, got := d.Room(); !slices.Equal(got, want) {
		t.Errorf("Room() = %+v, want %+v", got, want)
	}
}

func TestBoundsOfAnchors(t *testing.T) {
	testtier.Long(t)
	synctest.Test(t, func(t *testing.T) {
		f := newFakes()
		named := func(home string) bool { return home == namedHome }
		registry, err := anchors.New(anchors.Options{Home: ownDomain, Named: named})
		if err != nil {
			t.Fatal(err)
		}
		d := runDirectory(t, issuers.Options{Store: f, DNS: f, Keys: f, Home: ownDomain, Named: named, Anchors: registry})
		fill := func(home string, count int) {
			for i := range count {
				registry.Answered(fmt.Sprint(home, i), home, fmt.Sprint(i, home), anchors.Answer{Published: []string{"key"}})
			}
		}
		key, made := newKey(t, 1), 0
		wantAnchored := func(home string, want bool) {
			t.Helper()
			made++
			one := draft(home, made, fmt.Sprintf("desk%d.example", made))
			one.Keys = []protocol.IssuerKey{key}
			record := f.add(t, one)
			f.publish(record)
			f.set(func() { f.keys[one.Domain] = map[string]protocol.DomainKey{key.Fingerprint: {}} })
			s := stateAfterCheck(t, d, record.ID)
			if got, unchecked := s.Anchored(key.Fingerprint), s.Describe().AnchorsUnchecked; got != want || unchecked == want {
				t.Errorf("issuer %d, at %s, is anchored: %t, and unchecked: %t, want %t and %t", made, home, got, unchecked, want, !want)
			}
		}

		fill(namedHome, 39_999)
		wantAnchored(namedHome, true)
		wantFull(t, d)
		wantAnchored(namedHome, false) // 10,000 places stay free
		ofNamed := client.FullBound{Name: client.BoundAnchors, Home: namedHome, Named: true, Issuers: 1}
		wantFull(t, d, ofNamed)

		fill("third.test", 9_999)
		wantAnchored(otherHome, true)
		wantAnchored(otherHome, false)
		wantAnchored(ownDomain, true)
		ofNamed.Total = true
		wantFull(t, d, ofNamed, client.FullBound{Name: client.BoundAnchors, Home: otherHome, Total: true, Issuers: 1})
	})
}

// saveConfirmed gives the store so many confirmed checks of a home.
func (f *fakes) saveConfirmed(home string, count int) {
	now := time.Now().Format(time.RFC3339)
	for i := range count {
		f.state[fmt.Sprint("issuer_", home, i)] = fmt.Appendf(nil,
			`{"home":%q,"domain":"%d-%s","nonce":%q,"since":%q,"seen":%q,"asked":%q}`, home, i, home, nonce(1), now, now, now)
	}
}

func TestDisplacedChecksReturnWhenTheirHomeIsNamed(t *testing.T) {
	testtier.Long(t)
	synctest.Test(t, func(t *testing.T) {
		f := newFakes()
		f.saveConfirmed(otherHome, issuers.MaxConfirmedPerHome)
		late := f.add(t, draft(otherHome, 1, "late.example"))
		f.publish(late)
		var isNamed atomic.Bool
		options := f.mirrorOptions()
		options.Store, options.Named = &listedStore{fakes: f}, func(string) bool { return isNamed.Load() }
		d := runDirectory(t, options)
		time.Sleep(time.Minute)
		wantFull(t, d, client.FullBound{Name: client.BoundDomains, Home: otherHome, Issuers: 1})
		if s := stateOf(t, d, late.ID); !s.Describe().DomainUnchecked || !strings.Contains(s.Detail, "no room") {
			t.Errorf("the issuer without room is %s with the detail %q, want it unchecked for lack of room", s.JSON, s.Detail)
		}
		isNamed.Store(true)
		time.Sleep(time.Minute)
		wantFull(t, d)
		if s := stateOf(t, d, late.ID); !s.Verified {
			t.Errorf("after its home was named, the issuer has the detail %q, want it verified", s.Detail)
		}
	})
}

func TestManyIssuersOfTheNodeItselfAlwaysFit(t *testing.T) {
	testtier.Scenario(t)
	synctest.Test(t, func(t *testing.T) {
		f := newFakes()
		f.saveConfirmed(ownDomain, issuers.MaxConfirmed-2)
		f.saveConfirmed(otherHome, 2)
		d := f.directory(t)
		own := f.logIssuers(t, d, ownDomain, "desk%d.example", 1)
		if countVerified(t, d, own) != 1 {
			t.Error("the node's own issuer is not verified, want it to displace another home's")
		}
		wantFull(t, d, client.FullBound{Name: client.BoundDomains, Home: otherHome, Total: true, Issuers: 1})
	})
}
