package partner

import (
	"context"
	"testing"
	"time"

	"mirnode/internal/serving/services/events"
)

func TestOnlyRequestsThatMayShareAnEventWaitForEachOther(t *testing.T) {
	noon := time.Date(2026, time.March, 1, 12, 0, 0, 0, time.UTC)
	ann := &user{subjects: []events.Subject{{Domain: "boots.example", Hash: "ann"}}}
	bob := &user{subjects: []events.Subject{{Domain: "boots.example", Hash: "bob"}}}
	order := func(u *user, after time.Duration, digests ...string) *row {
		return &row{user: u, stamp: stampOf(noon.Add(after), true), digests: digests}
	}
	of := func(u *user, rows ...*row) *lock { return lockOfRows(rows, []*user{u}) }
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	for name, c := range map[string]struct {
		second *lock
		waits  bool
	}{
		"the same order":           {of(ann, order(ann, 0)), true},
		"a time in the list":       {of(ann, order(ann, 30*time.Minute)), true},
		"59 seconds before it":     {of(ann, order(ann, -59*time.Second)), true},
		"59 seconds after it":      {of(ann, order(ann, time.Hour+59*time.Second)), true},
		"the same ID a day later":  {of(ann, order(ann, 24*time.Hour, "order-2")), true},
		"the erasure of the user":  {lockOfUsers(ann.subjects), true},
		"another ID a day later":   {of(ann, order(ann, 24*time.Hour, "order-3")), false},
		"an order of the last day": {of(ann, order(ann, -24*time.Hour)), false},
		"another user":             {of(bob, order(bob, 0)), false},
		"the erasure of another":   {lockOfUsers(bob.subjects), false},
	} {
		list := of(ann, order(ann, time.Hour, "order-2"), order(ann, 0), order(ann, time.Hour, "order-2"))
		for _, pair := range [][2]*lock{{list, c.second}, {c.second, list}} {
			var all locks
			release, err := all.hold(ended, pair[0])
			if err != nil {
				t.Fatalf("%s: the first request got %v", name, err)
			}
			releaseSecond, err := all.hold(ended, pair[1])
			if waits := err != nil; waits != c.waits {
				t.Errorf("%s: the second request waits: %t, want %t", name, waits, c.waits)
			}
			if release(); err != nil {
				if releaseSecond, err = all.hold(ended, pair[1]); err != nil {
					t.Fatalf("%s: the second request still waits after the first has ended", name)
				}
			}
			if releaseSecond(); len(all.held) != 0 {
				t.Errorf("%s: %d names are held after both requests have ended", name, len(all.held))
			}
		}
	}
}
