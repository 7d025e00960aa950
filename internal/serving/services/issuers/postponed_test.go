package issuers_test

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/internal/serving/services/issuers"
	"mirnode/internal/testkit/testtier"
	"mirnode/protocol"
	"mirnode/store"
)

const (
	otherHome = "other.test"
	// crowd is more issuers of one home than can wait for their checks.
	crowd = issuers.MaxUnconfirmedPerHome + 200
)

// listedStore is a store whose records can be read in order, like those of a real one.
type listedStore struct {
	*fakes
	reads atomic.Int64
}

func (s *listedStore) Follow(
	_ context.Context, after uint64, _ int, _ func(protocol.Kind, []byte) bool,
) (records []store.Record, last uint64, _ error) {
	s.reads.Add(1)
	if after > 0 {
		return nil, after, nil
	}
	s.set(func() {
		for _, r := range s.records {
			records = append(records, store.Record{Kind: protocol.KindIssuer, Raw: r.Raw()})
		}
	})
	return records, uint64(len(records)), nil
}

// mirrorOptions are those of a directory at which no look-up causes a check.
func (f *fakes) mirrorOptions() issuers.Options {
	return issuers.Options{Store: f, DNS: f, Keys: f, Home: ownDomain, Unprompted: true}
}

func countVerified(t *testing.T, d *issuers.Directory, ids []string) (verified int) {
	t.Helper()
	synctest.Wait()
	for _, id := range ids {
		if stateOf(t, d, id).Verified {
			verified++
		}
	}
	return verified
}

func TestChecksWithoutRoomArePostponed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFakes()
		d := runDirectory(t, f.mirrorOptions())
		ids := f.logIssuers(t, d, otherHome, "desk%d.example", crowd)
		verified := countVerified(t, d, ids)
		if waiting, about := d.Waiting(); waiting != crowd-verified || about < 19*time.Minute {
			t.Errorf("Waiting() = %d, %v, want %d, over 19 minutes", waiting, about, crowd-verified)
		}
		var warners []string
		for i := 0; i < crowd; i += 30 {
			d.CheckFirst(ids[i])
			warners = append(warners, ids[i])
		}
		time.Sleep(time.Minute)
		if got := countVerified(t, d, warners); got != len(warners) {
			t.Errorf("after a minute, %d urgent issuers are verified, want %d", got, len(warners))
		}
		if got := countVerified(t, d, ids); got > 30+61 {
			t.Errorf("after a minute, %d issuers are verified, want at most 91", got)
		}
		time.Sleep(crowd * time.Second)
		if got := countVerified(t, d, ids); got != crowd {
			t.Errorf("in the end, %d issuers are verified, want %d", got, crowd)
		}
	})
}

// A share that is full of checks which fail, or which wait for one target, must not keep the others out.
func TestManyIssuersWithStuckChecks(t *testing.T) {
	testtier.Scenario(t)
	for _, pattern := range []string{"lapsed%d.example", "desk%d.shared.example"} {
		synctest.Test(t, func(t *testing.T) {
			f := newFakes()
			d := runDirectory(t, f.mirrorOptions())
			ids := f.logIssuers(t, d, otherHome, "desk%d.example", 300)
			for i := range 2 * crowd {
				d.Learned(f.add(t, draft(otherHome, len(ids)+i, fmt.Sprintf(pattern, i))))
			}
			time.Sleep(2 * time.Hour)
			if got := countVerified(t, d, ids); got != len(ids) {
				t.Errorf("beside %s, %d issuers are verified, want %d", pattern, got, len(ids))
			}
		})
	}
}

func TestManyIssuersKeepTheirScheduleOfRetries(t *testing.T) {
	testtier.Scenario(t)
	synctest.Test(t, func(t *testing.T) {
		f := newFakes()
		d := runDirectory(t, f.mirrorOptions())
		var ids []string
		for i := range crowd {
			record := f.add(t, draft(otherHome, i, fmt.Sprintf("late%d.example", i)))
			d.Learned(record)
			ids = append(ids, record.ID)
		}
		time.Sleep(12 * time.Hour)
		for _, id := range ids {
			record := stateOf(t, d, id).Record
			if asked := f.count(protocol.VerifyLabel + record.Domain); asked < 1 || asked > 11 {
				t.Fatalf("%s was asked %d times in 12 hours, want 1 to 11", record.Domain, asked)
			}
			f.publish(record)
		}
		time.Sleep(25 * time.Hour)
		if got := countVerified(t, d, ids); got != crowd {
			t.Errorf("a day after their tokens appeared, %d issuers are verified, want %d", got, crowd)
		}
	})
}

func TestPostponedChecksSurviveARestart(t *testing.T) {
	testtier.Long(t)
	synctest.Test(t, func(t *testing.T) {
		f := newFakes()
		listed := &listedStore{fakes: f}
		options := f.mirrorOptions()
		options.Store = listed
		runFor := func(span time.Duration, begin func(*issuers.Directory)) *issuers.Directory {
			d, err := issuers.New(options)
			if err != nil {
				t.Fatal(err)
			}
			ctx, cancel := context.WithTimeout(t.Context(), span)
			defer cancel()
			time.AfterFunc(span/2, func() { begin(d) })
			if err := d.Run(ctx); err != nil {
				t.Fatal(err)
			}
			return d
		}
		var ids []string
		runFor(time.Minute, func(d *issuers.Directory) { ids = f.logIssuers(t, d, otherHome, "desk%d.example", crowd) })
		d := runFor(time.Hour, func(*issuers.Directory) {})
		if got := countVerified(t, d, ids); got != crowd {
			t.Errorf("after a restart, %d issuers are verified, want %d", got, crowd)
		}
		listed.reads.Store(0)
		runFor(time.Minute, func(*issuers.Directory) {})
		if got := listed.reads.Load(); got != 0 {
			t.Errorf("a start with nothing postponed read %d pages of the store, want none", got)
		}
	})
}
