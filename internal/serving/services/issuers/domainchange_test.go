package issuers_test

import (
	"bytes"
	"crypto/ed25519"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/protocol"
)

// The times in a log can be ahead of this node's clock, and so can those in its own store after the clock
// was set back.
func TestTheLastAssertionBeforeAChangeKeepsItsDomain(t *testing.T) {
	const skew = 90 * time.Second
	for name, test := range map[string]struct {
		home                 string
		logAhead, storeAhead time.Duration
	}{
		"the home's clock is fast":            {"home.test", skew, 0},
		"this node's clock was set back":      {"home.test", skew, skew},
		"the clock of this home was set back": {ownDomain, skew, skew},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newChronicle(t)
				r := c.verify(draft(test.home, 1, "old.test"))
				last := c.assertion(time.Now().Add(test.logAhead))
				last.SeenAt = last.SeenAt.Add(test.storeAhead)
				r = c.verify(withDomain(r, "new.test"))
				c.want(r, last, "old.test replaced")
				c.restart()
				c.want(r, last, "old.test replaced")
				c.want(r, c.assertion(r.Issued.Add(-time.Second)), "old.test replaced unconfirmed")
			})
		})
	}
}

func TestAChangeDoesNotConfirmWhatArrivedAfterTheTokenHadGone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newChronicle(t)
		r := c.verify(draft("evil.test", 1, "old.test"))
		c.removeTokens("old.test")
		for stateAfterCheck(t, c.d, r.ID).Verified {
			time.Sleep(time.Minute)
		}
		time.Sleep(protocol.ClockSkew + time.Second)
		forged := c.assertion(r.Issued)
		backdated := withDomain(r, "new.test")
		backdated.Issued = r.Issued.Add(time.Second)
		backdated.VerifiedAt = backdated.Issued
		c.want(c.verify(backdated), forged, "old.test replaced unconfirmed")
	})
}

func TestAnAgeIsInheritedAlthoughTheHomesClockIsFast(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newChronicle(t)
		first := c.anchoredInBothDomains()
		first.Issued = first.Issued.Add(3 * time.Minute)
		r := c.verify(withDomain(c.verify(first), "new.test"))
		c.signChange(r)
		c.wantInherited(r, first.VerifiedAt)
	})
}

func TestAnAgeIsInheritedOnceTheOldDomainAnswers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newChronicle(t)
		first := c.anchoredInBothDomains()
		c.addToken(first)
		r := c.store(first) // the directory does not hear of this record
		time.Sleep(time.Hour)
		c.set(func() { c.silent[protocol.VerifyLabel+"old.test"] = true })
		r = c.verify(withDomain(r, "new.test"))
		c.signChange(r)
		c.wantInherited(r, time.Time{})

		c.set(func() { clear(c.silent) })
		time.Sleep(2 * time.Minute)
		c.wantInherited(r, first.VerifiedAt)
	})
}

// anchoredInBothDomains returns the draft of an issuer at old.test, whose key new.test publishes too.
func (c *chronicle) anchoredInBothDomains() protocol.IssuerDraft {
	d := draft("home.test", 1, "old.test")
	d.Keys = []protocol.IssuerKey{newKey(c.t, 1)}
	for _, domain := range []string{"old.test", "new.test"} {
		c.set(func() { c.keys[domain] = map[string]protocol.DomainKey{d.Keys[0].Fingerprint: {}} })
	}
	return d
}

// signChange lets the signed change from old.test arrive for the issuer of anchoredInBothDomains.
func (c *chronicle) signChange(r *protocol.Issuer) {
	c.t.Helper()
	key := ed25519.NewKeyFromSeed(bytes.Repeat([]byte{1}, ed25519.SeedSize))
	change := protocol.DomainChange{IssuerID: r.ID, From: "old.test", To: r.Domain, Issued: time.Now()}
	signed, err := change.WithSignature(r.Keys[0].Fingerprint, ed25519.Sign(key, change.Text()))
	if err != nil {
		c.t.Fatal(err)
	}
	c.anchors.Rule().Learned(signed)
	c.d.Learned(signed)
}

func (c *chronicle) wantInherited(r *protocol.Issuer, want time.Time) {
	c.t.Helper()
	got := stateAfterCheck(c.t, c.d, r.ID).Describe().Verification
	if got == nil || !got.InheritedSince.Equal(want) {
		c.t.Errorf("the verification is %+v, want an age inherited since %v", got, want)
	}
}
