package issuers_test

import (
	"testing"
	"testing/synctest"
	"time"
)

func (i *interruption) wantSold(when string, want bool, colleagues ...string) {
	i.t.Helper()
	sold := i.d.SoldDomains(append(colleagues, i.first.ID))
	if _, got := sold["herald.test"]; got != want {
		i.t.Errorf("%s, SoldDomains = %v, want a sign: %t", when, sold, want)
	}
}

func TestASignOfANewOwnerLastsUntilTheDomainIsRegained(t *testing.T) {
	for name, c := range map[string]struct {
		meanwhile         func(*interruption)
		inGap, afterwards bool
	}{
		"a short gap": {func(i *interruption) { i.publishKeys(0) }, false, false},
		"a long gap":  {func(*interruption) { time.Sleep(31 * aDay) }, true, true},
		"another key": {func(i *interruption) { i.publishKeys(1) }, false, true},
		"another holder, who copies the records": {func(i *interruption) {
			i.verify(draft("home.test", 2, "herald.test"))
			i.publishKeys(0)
		}, true, true},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				i := interruptAt(t, ownDomain)
				time.Sleep(time.Hour)
				c.meanwhile(i)
				i.wantSold("in the gap", c.inGap)
				i.verify(withDomain(i.latest, "herald.test"))
				time.Sleep(time.Hour)
				i.restart()
				i.wantSold("after the record's return", c.afterwards)
				if err := i.d.Regain(t.Context(), []string{i.first.ID}, "herald.test"); err != nil {
					t.Fatal(err)
				}
				i.restart()
				time.Sleep(2 * aDay)
				i.wantSold("after Regain", false)
			})
		})
	}
}

func TestAnIssuerOfTheSameTeamIsNoNewOwner(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		i := interruptAt(t, ownDomain)
		successor := i.verify(draft(ownDomain, 2, "herald.test"))
		time.Sleep(31 * aDay)
		i.wantSold("with the successor in the team", false, successor.ID)
	})
}

func TestAReplacedDomainIsSoldOnlyOnceItHasAnotherHolder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		i := &interruption{chronicle: newChronicle(t)}
		i.first = i.verify(draft(ownDomain, 1, "herald.test"))
		time.Sleep(aDay)
		i.verify(withDomain(i.first, "courier.test"))
		time.Sleep(31 * aDay)
		i.wantSold("a month after the change", false)
		i.verify(draft("home.test", 2, "herald.test"))
		i.wantSold("with another holder", true)
	})
}
