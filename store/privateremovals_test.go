package store_test

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"mirnode/store"
)

// erasedTimes returns the times that the erased events of a purchase's subject have left.
func erasedTimes(t *testing.T, s *store.Store, domain string, purchase int) (times []int64) {
	t.Helper()
	past := &store.Past{Domain: domain, Subject: subject(purchase), Wanted: func(time.Time) bool { return false }}
	succeed(t, s.ReadPasts(t.Context(), []*store.Past{past}))
	for _, erased := range past.Erased {
		times = append(times, erased.At.Unix())
	}
	return times
}

func TestAnErasedEventKeepsItsTimeUntilItsUserIsErased(t *testing.T) {
	ctx, claims := t.Context(), purchases(t, 1, 2)
	s := open(t, t.TempDir(), withLog(store.Options{}))
	succeed(t, only(s.AppendPrivate(ctx, "shop", nil, claims[:1])), only(s.AppendClaims(ctx, claims[1:])))
	trace, err := s.TraceAnyPrivate(ctx, claims[0].Claim.SigHash())
	succeed(t, err, only(s.ErasePrivate(ctx, []store.PrivateTrace{trace})),
		s.EraseClaim(ctx, claims[1].Claim.SigHash(), "asked for", nil))

	for i, c := range claims {
		eraseUser := func(domain string) {
			succeed(t, only(s.ErasePrivate(ctx, []store.PrivateTrace{s.TraceUser([]string{domain}, domain, c.Claim.Subject)})))
		}
		eraseUser("other.example")
		if got, want := erasedTimes(t, s, "shop.example", i+1), []int64{c.Claim.Time().Unix()}; !slices.Equal(got, want) {
			t.Errorf("after another domain has erased the user, claim %d has left the times %v, want %v", i, got, want)
		}
		if got := erasedTimes(t, s, "other.example", i+1); got != nil {
			t.Errorf("another domain reads the times %v of claim %d, want none", got, i)
		}
		eraseUser("shop.example")
		if got := erasedTimes(t, s, "shop.example", i+1); got != nil {
			t.Errorf("after its user's erasure, claim %d has left the times %v, want none", i, got)
		}
	}
}

// A restored copy lacks the request that has erased the user, so only the journal knows which times may stay.
func TestARepeatedErasureLeavesNoTimeOfItsOwn(t *testing.T) {
	ctx, dir, restoredDir, claims := t.Context(), t.TempDir(), t.TempDir(), purchases(t, 1)
	var trace store.ErasureTrace
	options := withLog(store.Options{Erased: func(_ context.Context, _ [32]byte, made store.ErasureTrace) error {
		trace = made
		return nil
	}})
	s := open(t, dir, options)
	succeed(t, only(s.AppendClaims(ctx, claims)), s.Close())
	copyOf(t, dir, restoredDir)
	s = open(t, dir, options)
	succeed(t, s.EraseClaim(ctx, claims[0].Claim.SigHash(), "asked for", nil), s.Close())

	restored := open(t, restoredDir, withLog(store.Options{}))
	succeed(t, restored.RepeatErasure(ctx, claims[0].Claim.RecordHash(), trace))
	if got := erasedTimes(t, restored, "shop.example", 1); got != nil {
		t.Errorf("the repeated erasure has left the times %v, want none", got)
	}
	succeed(t, restored.RepeatErasedTimes(ctx, []store.ErasedTime{trace.Time}))
	if got := erasedTimes(t, restored, "shop.example", 1); len(got) != 1 {
		t.Errorf("with the journal's row, the event has the times %v, want one", got)
	}
}

func TestARemovalIsLoggedOnceAndBeforeFurtherEvents(t *testing.T) {
	ctx, dir := t.Context(), t.TempDir()
	var closed error
	options := withLog(store.Options{Now: func() time.Time { return noon }}) // all happens in one millisecond
	options.Log.Ready = func() error { return closed }
	s := open(t, dir, options)
	run := runOf(s, store.EventsRun, "nightly")
	wantSize := func(when string, want uint64) {
		t.Helper()
		if local, _ := s.Own(); local.Size != want {
			t.Errorf("%s, the log has %d entries, want %d", when, local.Size, want)
		}
	}
	succeed(t, only(s.AppendPrivate(ctx, "shop", run, purchases(t, 1, 2))))
	trace, err := s.TraceUndo(ctx, "shop", run.ID)
	succeed(t, err)

	closed = errors.New("the log is closed")
	if removed, err := s.RepeatUndo(ctx, trace); err != nil || removed != 2 {
		t.Errorf("the undo removes %d events, %v, want 2", removed, err)
	}
	succeed(t, s.LogRemovals(ctx), s.Close())
	closed = nil
	s = open(t, dir, options)
	wantSize("after an undo while it was closed", 1)

	results, err := s.AppendPrivate(ctx, "shop", run, purchases(t, 1))
	if err != nil || results[0].Receipt.Index != 2 {
		t.Fatalf("the next event gives %+v, %v, want the index 2, behind the undo", results, err)
	}
	if removed, err := s.RepeatUndo(ctx, trace); err != nil || removed != 0 {
		t.Errorf("repeating the undo removes %d later events, %v, want none", removed, err)
	}
	succeed(t, s.LogRemovals(ctx))
	wantSize("after the undo was repeated", 3)
}
