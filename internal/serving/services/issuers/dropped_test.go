package issuers_test

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestADomainStaysVerifiedWhileItsDNSSaysSo(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newChronicle(t)
		r := c.verify(draft("home.test", 1, "herald.test"))
		before := c.assertion(time.Now())
		time.Sleep(time.Hour)
		r = c.log(withDomain(r, ""))
		time.Sleep(3 * aDay)
		c.restart()
		c.want(r, before, "herald.test dropped")
		c.want(r, c.assertion(time.Now()), "herald.test dropped")
		if s := stateOf(t, c.d, r.ID); s.Dropped.Domain != "herald.test" || s.Describe().Verification != nil {
			t.Errorf("the node keeps %+v, and the issuer object, which must follow the record, is %s", s.Dropped, s.JSON)
		}

		c.removeTokens("herald.test")
		time.Sleep(2 * aDay)
		c.want(r, before, "herald.test lapsed")
		time.Sleep(30 * aDay) // in which the token could have returned
		asked := c.count("_mir-verify.herald.test")
		time.Sleep(2 * aDay)
		if s := stateOf(t, c.d, r.ID); s.Dropped.Confirmed || c.count("_mir-verify.herald.test") != asked {
			t.Errorf("after the token has gone, the node keeps %+v or still asks the domain", s.Dropped)
		}
	})
}

func TestADroppedDomainKeepsItsNamesakes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newChronicle(t)
		c.called("The Daily Herald", 1, "herald.test")
		time.Sleep(time.Hour)
		impostor := c.log(withDomain(c.called("Somebody Else", 2, "heraid.test"), ""))
		if got := stateOf(t, c.d, impostor.ID).Namesakes; got == nil || !got.Issuers[0].SimilarDomain {
			t.Errorf("the impostor has the namesakes %+v, want herald.test", got)
		}
	})
}

func TestOnlyALateNodeMarksItsFirstSight(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newChronicle(t)
		early := draft("home.test", 1, "herald.test")
		time.Sleep(400 * aDay) // before this node joined
		for want, r := range map[bool]string{
			true: c.verify(early).ID, false: c.verify(draft("home.test", 2, "heraid.test")).ID,
		} {
			if v := stateOf(t, c.d, r).Describe().Verification; v.FirstSight != want {
				t.Errorf("got %+v, want FirstSight %t", v, want)
			}
		}
	})
}
