package private

import (
	"context"
	"encoding/base64"
	"slices"
	"time"

	"mirnode/internal/serving/moderation/restore"
	"mirnode/store"
)

// This file keeps the encrypted times of erased events in the journal of revocations. Public events have
// such times too, so every node needs it.

// TimeState returns the journal's state for the time of an erased event, or nil if the event has none.
func TimeState(t store.ErasedTime) restore.States {
	if len(t.Row) == 0 {
		return nil
	}
	return restore.States{{Kind: restore.ErasedTime, Hash: t.Event}: base64.StdEncoding.EncodeToString(t.Row)}
}

// journalledTimes returns the times in the journal. Those that have ended are empty.
func (e *Events) journalledTimes() (times []store.ErasedTime) {
	if !e.Revocations.Has(restore.ErasedTime) {
		return nil
	}
	for key, state := range e.Revocations.All(restore.ErasedTime) {
		t := store.ErasedTime{Event: key.Hash}
		if state != restore.Ended {
			t.Row, _ = base64.StdEncoding.DecodeString(state) // the store ignores a row that it cannot decrypt
		}
		times = append(times, t)
	}
	return times
}

// endCoveredTimes returns the states that end the journal's times which the erasures of some users cover.
func (e *Events) endCoveredTimes(users []store.PrivateTrace) restore.States {
	states := restore.States{}
	if len(users) == 0 {
		return states
	}
	for _, t := range e.journalledTimes() {
		if slices.ContainsFunc(users, t.CoveredBy) {
			states[restore.Key{Kind: restore.ErasedTime, Hash: t.Event}] = restore.Ended
		}
	}
	return states
}

// ForgetTimes deletes the times of a user's erased events, as far as a request to erase the user covers
// them. issued is the time of that request.
func (e *Events) ForgetTimes(ctx context.Context, domain, subject string, issued time.Time) error {
	user := e.Store.TraceUser(nil, domain, subject)
	user.At = issued
	if err := e.Revocations.Record(ctx, e.endCoveredTimes([]store.PrivateTrace{user})); err != nil {
		return err
	}
	return e.Store.DropErasedTimes(ctx, user)
}

// ReapplyTimes makes the store's times of erased events agree with the journal.
func (e *Events) ReapplyTimes(ctx context.Context) error {
	return e.Store.RepeatErasedTimes(ctx, e.journalledTimes())
}
