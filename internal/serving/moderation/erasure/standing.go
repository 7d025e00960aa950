package erasure

import (
	"context"
	"errors"
	"slices"
	"time"

	"mirnode/internal/reading/keyend"
	"mirnode/internal/serving/trust/logtime"
	"mirnode/protocol"
	"mirnode/store"
)

// This file decides whether a request was logged before its key ended.

// cancelled reports whether the end of its key keeps a request from being applied.
//
// Erasing cannot be undone, and the owner usually learns of a theft from the thief's request. A revocation
// therefore cancels earlier requests too, unless the owner has had the whole delay to object, and has dated
// the theft after the request.
func (q *Requests) cancelled(r *request) bool {
	key := q.o.Keys.Status.Status(r.Domain, r.key)
	q.mu.RLock()
	positions, late := r.positions, r.late
	q.mu.RUnlock()
	if key.Stolen.IsZero() || late {
		return late || !key.Revoked.IsZero()
	}
	logged := q.o.Keys.Times.Dates(positions, r.arrived, nil).Believed
	revokedInTime := keyend.Ends{Revoked: key.Revoked}.At(logged.Add(q.o.Delay)) != ""
	return revokedInTime || !logged.Before(key.Stolen)
}

// awaitsPeers reports whether a request that only strangers have logged must wait until the node has caught up.
// A named peer's log may have the revocation of its key.
func (q *Requests) awaitsPeers(r *request) bool {
	if !q.catchingUp.Load() {
		return false
	}
	q.mu.RLock()
	positions, applied := r.positions, !r.progress.AppliedAt.IsZero()
	q.mu.RUnlock()
	inNamedLog := func(p store.LogPosition) bool { return q.o.Keys.Times.Named(logtime.NodeOf(p)) }
	return !applied && !slices.ContainsFunc(positions, inNamedLog)
}

func (q *Requests) place(r *request, positions []store.LogPosition) {
	q.mu.Lock()
	defer q.mu.Unlock()
	r.positions = slices.Clone(positions) // the original shares its memory with the whole record
}

// date reads the entries that name a request. The error is the store's.
func (q *Requests) date(ctx context.Context, r *request) error {
	record, err := q.o.Store.Record(ctx, r.hash)
	switch {
	case err == nil:
		q.place(r, record.Positions)
	case !errors.Is(err, store.ErrNotFound) && !store.RecordDamaged(err) && !isErased(err):
		return err
	}
	return nil
}

// dateNew dates the requests that further logs have named, and has the Worker look at them again.
func (q *Requests) dateNew(ctx context.Context) error {
	return q.undated.Drain(ctx, func(ctx context.Context, r *request) error {
		defer q.wake.Send()
		return q.date(ctx, r)
	})
}

// noticeArrived wakes the Worker for a compromise notice, which can put a cancelled request into force.
func (q *Requests) noticeArrived(record protocol.Record) {
	if record.Kind() == protocol.KindKeyCompromise {
		q.wake.Send()
	}
}

// review finds out whether a request that is about to be applied followed the removal or expiry of its key.
// This node may have had the key in its cache when the request arrived. The error is the store's.
func (q *Requests) review(ctx context.Context, r *request) error {
	now := q.o.Now()
	q.mu.RLock()
	applied, late := !r.progress.AppliedAt.IsZero(), r.late
	q.mu.RUnlock()
	if applied || (!late && !q.inForce(r)) {
		return nil
	}
	key, err := q.o.Keys.History.Timeline(ctx, r.Domain, r.key, time.Time{})
	if err := errors.Join(err, q.date(ctx, r)); err != nil {
		return err
	}
	ends := keyend.Ends{Withdrawn: keyend.JustAfter(key.Unpublished(now))}
	q.mu.Lock()
	defer q.mu.Unlock()
	r.late = ends.At(q.o.Keys.Times.Dates(r.positions, r.arrived, nil).Claimed) != ""
	return nil
}
