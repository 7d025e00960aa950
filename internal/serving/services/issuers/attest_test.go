package issuers_test

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/protocol"
	"mirnode/store"
)

// These tests run under synctest, where time.Sleep only advances a simulated clock.

// logSighting appends a sighting to the node's own log.
func (c *chronicle) logSighting(_ context.Context, d protocol.DomainSightingDraft) error {
	var closed bool
	c.set(func() { closed = c.logClosed })
	if closed {
		return store.ErrNotConfirmed
	}
	return c.attest(ownDomain, d)
}

// loggedDays returns the length in whole days of each sighting that the node has logged.
func (c *chronicle) loggedDays() (days []int) {
	time.Sleep(time.Minute)
	c.set(func() {
		for _, logged := range c.sightings {
			if s, ok := logged.Declaration.(*protocol.DomainSighting); ok {
				days = append(days, int(s.Until.Sub(s.Since).Round(aDay)/aDay))
			}
		}
	})
	return days
}

// A log takes no entries until the peers have answered, and the node may stop before they do.
func TestARestartLosesNoSightingThatWaitsForTheLog(t *testing.T) {
	for _, test := range []struct {
		name      string
		meanwhile func(*chronicle, *protocol.Issuer)
		want      []int
	}{
		{"it lasts", func(*chronicle, *protocol.Issuer) {}, []int{1}},
		{"the issuer changes its domain", func(c *chronicle, r *protocol.Issuer) {
			c.verify(withDomain(r, "herald.example"))
		}, []int{1}},
		{"the token disappears", func(c *chronicle, r *protocol.Issuer) {
			c.removeTokens(r.Domain)
			time.Sleep(2 * aDay)
		}, []int{2}},
		{"a version that saved no gaps saw it end", func(c *chronicle, r *protocol.Issuer) {
			c.verify(withDomain(r, "herald.example"))
			key := [2]string{"issuer-domains", r.ID}
			c.set(func() { c.spaces[key] = bytes.Replace(c.spaces[key], []byte(`"gaps"`), []byte(`"unknown"`), 1) })
		}, []int{1}},
		{"the issuer changes its domain twice", func(c *chronicle, r *protocol.Issuer) {
			r = c.verify(withDomain(r, "herald.example"))
			time.Sleep(2 * aDay)
			c.verify(withDomain(r, "daily.example"))
		}, []int{1, 2}},
	} {
		t.Run(test.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newChronicle(t)
				c.set(func() { c.logClosed = true })
				r := c.verify(draft("home.test", 1, "herald.test"))
				time.Sleep(30 * time.Hour)
				test.meanwhile(c, r)
				c.restart()
				synctest.Wait() // the first attempt fails, so the node must retry
				c.set(func() { c.logClosed = false })
				for _, when := range []string{"after a restart", "after another restart"} {
					if got := c.loggedDays(); !slices.Equal(got, test.want) {
						t.Errorf("%s, the log has sightings of %v days, want %v", when, got, test.want)
					}
					c.restart()
				}
			})
		})
	}
}

func TestARestartLogsNoEndsBeyondTheLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		i := interrupt(t)
		for range 20 {
			time.Sleep(time.Hour)
			i.restore()
			i.removeTokens("herald.test")
			i.latest = i.log(withDomain(i.latest, ""))
			i.restart()
		}
		if got := len(i.loggedDays()); got != 17 {
			t.Errorf("21 gaps leave %d logged sightings, want one after the first day and 16 ends", got)
		}
	})
}

// The saved sighting ends in the future, as it does after the clock has been set back.
func TestASightingThatCannotBeSignedDoesNotBlockOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newChronicle(t)
		r := c.verify(draft("home.test", 1, "herald.test"))
		on := func(days int) string { return r.VerifiedAt.AddDate(0, 0, days).Format(time.RFC3339) }
		saved := fmt.Appendf(nil, `{"home":%q,"sightings":[{"domain":"old.test","firstSeen":%q,"end":%q}]}`,
			r.Home, on(-5), on(5))
		c.set(func() { c.spaces[[2]string{"issuer-domains", r.ID}] = saved })
		c.restart()
		time.Sleep(30 * time.Hour)
		if got, want := c.loggedDays(), []int{1}; !slices.Equal(got, want) {
			t.Errorf("the log has sightings of %v days, want %v", got, want)
		}
		time.Sleep(5 * aDay)
		c.restart()
		if got, want := c.loggedDays(), []int{1, 10}; !slices.Equal(got, want) {
			t.Errorf("once the clock has caught up, the log has sightings of %v days, want %v", got, want)
		}
	})
}
