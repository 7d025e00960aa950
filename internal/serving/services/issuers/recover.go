package issuers

import (
	"context"
	"errors"
	"fmt"
	"time"

	"mirnode/internal/serving/view"
	"mirnode/protocol"
	"mirnode/store"
)

// Postponed checks are only in memory. The store has a mark while there are none, and a start that does not find
// the mark reads all issuer records. That also covers stored data that never had a mark, and may lack checks.

const (
	// markSpace and markKey name the mark in the store's state.
	markSpace, markKey = "resume", "no-postponed-checks"
	// refillEvery is the time between two looks for room, while anything lacks it.
	refillEvery = time.Second
	// searchPage is how many records are read at a time.
	searchPage = 4_096
)

// recovery is what the node knows about checks that are only in the store. Directory.mu guards it.
type recovery struct {
	settled    bool      // every check has a place, so the store has the mark or is about to
	overflowed bool      // a check has exceeded maxPostponed since the last search began
	searched   time.Time // when the last search of the store ended; zero before the first

	unsaved *view.Pending[string]
	wake    view.Signal
}

// unsettle has the mark removed.
func (r *recovery) unsettle() {
	if r.settled {
		r.settled = false
		r.unsaved.Add(markKey)
		r.wake.Send()
	}
}

// markTable must be saved before the other tables, from which a postponed check is deleted.
func (d *Directory) markTable() view.Table {
	return view.Table{
		Space: markSpace,
		Load: func(key string, _ []byte) {
			if key == markKey {
				d.recovery.settled, d.recovery.searched = true, d.options.Now()
			}
		},
		Encode: func(string) ([]byte, error) {
			d.mu.Lock()
			defer d.mu.Unlock()
			if !d.recovery.settled {
				return nil, nil
			}
			return []byte("true"), nil
		},
	}
}

// recoverStep brings back the checks and anchors for which there is room by now.
func (d *Directory) recoverStep(ctx context.Context) (time.Duration, error) {
	d.mu.Lock()
	r, now := &d.recovery, d.options.Now()
	d.refill(now)
	d.recheckUnanchored(now)
	isOwed := r.searched.IsZero() || r.overflowed
	isDue := now.Sub(r.searched) >= d.options.RecheckEvery
	maySettle := !r.settled && !isOwed && len(d.postponed.byKey) == 0 && d.isIdle()
	isDone := r.settled && len(d.unanchored) == 0
	d.mu.Unlock()
	switch {
	case isOwed && isDue:
		return 0, d.search(ctx)
	case maySettle:
		return 0, d.settle(ctx)
	case isDone:
		return view.Idle, nil
	}
	return refillEvery, nil
}

// settle writes the mark, once the results of the last postponed checks are on disk.
func (d *Directory) settle(ctx context.Context) error {
	if err := d.Save(ctx); err != nil {
		return err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if len(d.postponed.byKey) == 0 && !d.recovery.overflowed {
		d.recovery.settled = true
		d.recovery.unsaved.Add(markKey)
	}
	return nil
}

// search gives a check to every issuer in the store that needs one and has none.
func (d *Directory) search(ctx context.Context) error {
	d.mu.Lock()
	d.recovery.overflowed, d.recovery.searched = false, time.Time{}
	d.mu.Unlock()
	isIssuer := func(kind protocol.Kind, _ []byte) bool { return kind == protocol.KindIssuer }
	for after, more := uint64(0), true; more; after += searchPage {
		records, last, err := d.options.Store.Follow(ctx, after, searchPage, isIssuer)
		if err != nil {
			return fmt.Errorf("reading the issuers' records: %w", err)
		}
		for i := range records {
			if err := d.recoverCheck(ctx, records[i].Raw); err != nil {
				return err
			}
		}
		more = last == after+searchPage
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.recovery.searched = d.options.Now()
	return nil
}

// recoverCheck gives a check to the issuer of a stored record, unless it has one or needs none. The check
// displaces no confirmed one, or else every start would.
func (d *Directory) recoverCheck(ctx context.Context, raw []byte) error {
	record, err := protocol.ParseIssuer(raw)
	if err != nil || record.VerifiedBy != protocol.ByDomain {
		return nil // it was parsed when it arrived, so an error is damage, which the store reports
	}
	record, _, err = d.options.Store.Issuer(ctx, record.ID)
	if errors.Is(err, store.ErrNotFound) || store.RecordDamaged(err) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("reading an issuer's latest record: %w", err)
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.byIssuer[record.ID] != nil || d.postponed.byKey[record.ID] != nil {
		return nil
	}
	d.updateCheck(record, d.options.Now())
	check := d.byIssuer[record.ID]
	if check != nil && check.home != d.own && d.evictFrom(d.confirmed, check.home) != "" {
		d.postpone(check, true)
	}
	return nil
}
