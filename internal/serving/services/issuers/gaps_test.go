package issuers_test

import (
	"bytes"
	"crypto/ed25519"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/internal/serving/services/issuers"
	"mirnode/protocol"
)

// interruption is a newsroom that was verified for 40 days, and has then lost its token and its key.
type interruption struct {
	*chronicle
	first, latest *protocol.Issuer
	denial        issuers.Logged // signed after the home had dropped the verification
}

func interrupt(t *testing.T) *interruption { return interruptAt(t, "home.test") }

func interruptAt(t *testing.T, home string) *interruption {
	i := &interruption{chronicle: newChronicle(t)}
	herald := draft(home, 1, "herald.test")
	for seed := range byte(2) {
		public := ed25519.NewKeyFromSeed(bytes.Repeat([]byte{seed}, ed25519.SeedSize)).Public().(ed25519.PublicKey)
		herald.Keys = append(herald.Keys,
			protocol.IssuerKey{Algorithm: protocol.Ed25519, Public: public, Created: herald.Issued})
	}
	i.first = i.verify(herald)
	i.publishKeys(0)
	time.Sleep(40 * aDay)
	i.removeTokens("herald.test")
	i.publishKeys()
	i.latest = i.log(withDomain(i.first, ""))
	i.denial = i.assertion(time.Now())
	return i
}

// publishKeys has the domain publish only these of the issuer's keys.
func (i *interruption) publishKeys(numbers ...int) {
	keys := map[string]protocol.DomainKey{}
	for _, n := range numbers {
		keys[i.first.Keys[n].Fingerprint] = protocol.DomainKey{}
	}
	i.set(func() { i.keys["herald.test"] = keys })
}

// restore puts the token back. The home always claims the earlier age, so that the node has to decide.
func (i *interruption) restore() {
	again := i.first.Draft()
	again.Sequence, again.Issued = i.latest.Sequence+1, time.Now()
	i.latest = i.verify(again)
}

func (i *interruption) wantClosed(want bool) {
	i.t.Helper()
	s := stateAfterCheck(i.t, i.d, i.first.ID)
	if s.Domain != "herald.test" {
		i.t.Fatalf("after the token has returned, the issuer is %s, want it verified", s.JSON)
	}
	keepsAge, regains := s.Since.Equal(i.first.VerifiedAt), s.HeldAt(i.denial).Confirmed
	if isNew := s.Describe().Verification.Recent; keepsAge != want || regains != want || isNew == want {
		i.t.Errorf("keeps its age: %t, regains its denial: %t, is not new: %t; want all to be %t",
			keepsAge, regains, !isNew, want)
	}
}

func TestAGapClosesOnlyForTheSameOwner(t *testing.T) {
	for name, c := range map[string]struct {
		meanwhile func(*interruption)
		closes    bool
	}{
		"after 29 days":     {func(*interruption) { time.Sleep(26 * aDay) }, true},
		"after 31 days":     {func(*interruption) { time.Sleep(28 * aDay) }, false},
		"after a restart":   {func(i *interruption) { i.restart() }, true},
		"with the same key": {func(i *interruption) { i.publishKeys(0) }, true},
		"with another key":  {func(i *interruption) { i.publishKeys(1) }, false},
		"after another holder": {func(i *interruption) {
			i.verify(draft("home.test", 2, "herald.test"))
			i.removeTokens("herald.test")
		}, false},
		"with the same key, after another holder": {func(i *interruption) {
			i.verify(draft("home.test", 2, "herald.test"))
			time.Sleep(22 * aDay)
			i.publishKeys(0)
		}, true},
		"with another key, after another holder": {func(i *interruption) {
			i.verify(draft("home.test", 2, "herald.test"))
			i.publishKeys(1)
		}, false},
		"after this node was down for 60 days": {func(i *interruption) {
			i.stop()
			i.addToken(i.first.Draft())
			time.Sleep(60 * aDay)
			i.restart()
		}, true},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				i := interrupt(t)
				time.Sleep(3 * aDay)
				if s := stateOf(t, i.d, i.first.ID); s.Verified || s.HeldAt(i.denial).Confirmed {
					t.Errorf("without its token the issuer is %s, want its powers paused", s.JSON)
				}
				c.meanwhile(i)
				i.restore()
				i.wantClosed(c.closes)
				i.restart()
				i.wantClosed(c.closes)
			})
		})
	}
}

func TestTheFirstKeysAfterAGapDecide(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		i := interrupt(t)
		time.Sleep(3 * aDay)
		i.restore()
		i.restart()
		i.publishKeys(1)
		time.Sleep(2 * aDay)
		i.wantClosed(false)
		i.publishKeys(0, 1)
		time.Sleep(2 * aDay)
		i.wantClosed(true)
	})
}

func TestAfterAnotherHolderTheKeyMayFollowTheToken(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		i := interrupt(t)
		i.verify(draft("home.test", 2, "herald.test"))
		time.Sleep(25 * aDay)
		i.restore()
		i.wantClosed(false)
		i.restart()
		i.publishKeys(0)
		time.Sleep(time.Hour)
		i.wantClosed(true)
	})
}

func TestAGapClosesWithoutTheHome(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		i := interrupt(t)
		time.Sleep(10 * aDay)
		i.restart()
		time.Sleep(10 * aDay)
		i.addToken(i.first.Draft())
		time.Sleep(time.Hour)
		i.want(i.latest, i.denial, "herald.test dropped")
		if got := stateOf(t, i.d, i.first.ID).Dropped.Since; !got.Equal(i.first.VerifiedAt) {
			t.Errorf("the domain is verified since %v, want %v", got, i.first.VerifiedAt)
		}
	})
}

func TestManyGapsFillNeitherThePastNorTheLog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		i := interrupt(t)
		for range 40 {
			time.Sleep(time.Hour)
			i.restore()
			i.removeTokens("herald.test")
			i.latest = i.log(withDomain(i.latest, ""))
		}
		i.restore()
		i.wantClosed(true)
		logged, _ := i.declarations(t.Context(), "", protocol.SightingTerm(ownDomain, i.first.ID), 0, 0)
		if past := stateOf(t, i.d, i.first.ID).Past; len(past) != 0 || len(logged) > 17 {
			t.Errorf("41 gaps leave %d ended sightings and %d logged ones, want none and at most 17", len(past), len(logged))
		}
	})
}

func TestAGapDoesNotHideARename(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		i := interrupt(t)
		victim := i.called("The Post", 2, "post.test")
		i.restart()
		renamed := i.first.Draft()
		renamed.Name, renamed.Sequence, renamed.Issued = "The Post", i.latest.Sequence+1, time.Now()
		i.verify(renamed)
		if got := stateOf(t, i.d, victim.ID).Namesakes.Issuers[0]; !got.NamedSince.After(victim.VerifiedAt) {
			t.Errorf("the older domain has had the name since %v, want a time after %v", got.NamedSince, victim.VerifiedAt)
		}
	})
}

func TestAFirstSightGivesNoAgeUnlessTheHomeHasBackdated(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newChronicle(t)
		herald := draft("home.test", 1, "herald.test")
		time.Sleep(200 * aDay)
		impostor := draft("home.test", 2, "heraid.test")
		time.Sleep(200 * aDay) // before this node joined
		for _, r := range []*protocol.Issuer{c.verify(impostor), c.verify(herald)} {
			if s := stateOf(t, c.d, r.ID); s.Describe().Verification.Recent || !s.Namesakes.Issuers[0].OrderUnknown {
				t.Errorf("a late node shows %s, want neither an age nor an order", s.JSON)
			}
		}

		backdated := draft("evil.test", 3, "hera1d.test")
		backdated.VerifiedAt = herald.VerifiedAt.Add(-aDay)
		s := stateOf(t, c.d, c.verify(backdated).ID)
		if !s.Describe().Verification.Recent || s.Namesakes.Issuers[0].OrderUnknown {
			t.Errorf("a backdated domain is shown as %s, want it new and later than its namesakes", s.JSON)
		}
	})
}

// An older home hands out a new token after a gap, and states a new time of verification.
func TestAHomeCannotRestartAnAgeThatThisNodeHasSeen(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		i := interrupt(t)
		impostor := i.called("News", 2, "heraid.test")
		time.Sleep(3 * aDay)
		i.verify(withDomain(i.latest, "herald.test"))
		if got := stateOf(t, i.d, impostor.ID).Namesakes.Issuers[0]; !got.Since.Equal(i.first.VerifiedAt) {
			t.Errorf("the impostor's namesake is %+v, want it verified since %v", got, i.first.VerifiedAt)
		}
		i.want(i.first, i.denial, "")
		got := stateOf(t, i.d, i.first.ID).Describe().Verification
		if !got.InheritedSince.Equal(i.first.VerifiedAt) || got.Recent || got.FirstSight {
			t.Errorf("the verification is %+v, want it to inherit %v", got, i.first.VerifiedAt)
		}
	})
}

// The state has the form in which a419a0c0 saved a gap of one day.
func TestAnUpgradeClosesAnEarlierGap(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newChronicle(t)
		r := c.store(draft("home.test", 1, "herald.test"))
		time.Sleep(400 * aDay)
		on := func(days int) string { return r.VerifiedAt.AddDate(0, 0, days).Format(time.RFC3339) }
		c.shutDown()
		c.state[r.ID] = fmt.Appendf(nil, `{"home":%q,"domain":%q,"nonce":%q,"since":%[4]q,"seen":%[4]q,"asked":%[4]q}`,
			r.Home, r.Domain, r.DomainNonce, on(400))
		c.spaces[[2]string{"issuer-domains", r.ID}] = fmt.Appendf(nil, `{"home":%q,"sightings":[{"domain":%q,`+
			`"nonce":%q,"verifiedAt":%[4]q,"firstSeen":%[4]q,"lastSeen":%[5]q,"end":%[5]q}]}`,
			r.Home, r.Domain, r.DomainNonce, on(0), on(399))
		c.restart()
		if got := stateOf(t, c.d, r.ID).Since; !got.Equal(r.VerifiedAt) {
			t.Errorf("after the upgrade the domain is verified since %v, want %v", got, r.VerifiedAt)
		}
	})
}

func TestANewKeyLongAfterAGapCostsNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		i := interrupt(t)
		i.restore()
		time.Sleep(40 * aDay)
		i.publishKeys(1)
		time.Sleep(2 * aDay)
		i.wantClosed(true)
	})
}

// A sighting of a few seconds overlaps no other node's, so it cannot be part of a quorum.
func TestASightingWithAnEarlyGapIsLoggedOnceItLasts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		i := &interruption{chronicle: newChronicle(t)}
		i.first = i.verify(draft("home.test", 1, "herald.test"))
		time.Sleep(time.Minute)
		i.removeTokens("herald.test")
		i.latest = i.log(withDomain(i.first, ""))
		time.Sleep(time.Minute)
		i.restore()
		time.Sleep(5 * aDay)
		if got := i.loggedDays(); len(got) != 2 {
			t.Errorf("the log has sightings of %v days, want one that has ended and one that lasts", got)
		}
	})
}

func TestAChangeOfDomainClosesAGapOnlyIfTokenAndKeyAreBack(t *testing.T) {
	for name, c := range map[string]struct {
		gap   time.Duration
		token bool
		keys  []int
		want  bool
	}{
		"both are back":   {2 * aDay, true, []int{0}, true},
		"no token":        {2 * aDay, false, []int{0}, false},
		"no key":          {2 * aDay, true, nil, false},
		"an unlinked key": {2 * aDay, true, []int{1}, false},
		"too late":        {issuers.MaxGap + aDay, true, []int{0}, false},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				i := interrupt(t)
				time.Sleep(time.Hour) // more than clocks may differ
				denial := i.assertion(time.Now())
				time.Sleep(c.gap)
				synctest.Wait()
				if c.token {
					i.publish(i.first)
				}
				i.publishKeys(c.keys...)
				// The node gets the record that restores the domain together with the one that replaces it.
				again := i.first.Draft()
				again.Sequence = i.latest.Sequence + 1
				again.Issued = time.Now()
				i.verify(withDomain(i.store(again), "new-herald.test"))
				time.Sleep(time.Minute)
				if got := stateAfterCheck(t, i.d, i.first.ID).HeldAt(denial).Confirmed; got != c.want {
					t.Errorf("the denial from the gap is confirmed: %t, want %t", got, c.want)
				}
			})
		})
	}
}
