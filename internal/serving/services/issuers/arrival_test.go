package issuers_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/store"
)

// Record puts all of the chronicle's records into one log, where each has its Seq as its index.
func (c *chronicle) Record(_ context.Context, hash [32]byte) (held store.Record, err error) {
	err = store.ErrNotFound
	c.set(func() {
		for seq, r := range c.arrivals {
			if r != nil && r.RecordHash() == hash {
				held.IngestedAt = c.received[r]
				held.Positions = []store.LogPosition{{Origin: "home.test/mir/2", Index: uint64(seq)}}
				err = nil
			}
		}
	})
	return held, err
}

func TestOnlyTheOrderOfTheLogsExcusesALateAssertion(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newChronicle(t)
		r := c.verify(withDomain(c.log(unverified("home.test", 1)), "old.test"))
		entry := c.assertion(time.Now())
		r = c.verify(withDomain(r, "new.test"))
		const confirmed, unconfirmed = "old.test replaced", "old.test replaced unconfirmed"
		for _, inEarlierLog := range []string{confirmed, unconfirmed} {
			time.Sleep(13 * time.Hour)
			late := c.assertion(entry.At)
			for position, want := range map[store.LogPosition]string{
				{Origin: "home.test/mir", Index: late.Seq}:    inEarlierLog,
				{Origin: "home.test/mir/2", Index: entry.Seq}: confirmed,
				{Origin: "home.test/mir/2", Index: late.Seq}:  unconfirmed,
				{Origin: "home.test/mir/3", Index: entry.Seq}: unconfirmed,
			} {
				t.Logf("The assertion is entry %d of %s.", position.Index, position.Origin)
				late.Position = position
				c.want(r, late, want)
			}
		}
	})
}
