package assertions_test

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"testing"

	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/services/assertions"
	"mirnode/internal/serving/services/hosted"
	"mirnode/protocol"
)

// cancelling cancels the client's request when its write begins, and calls released at its end.
type cancelling struct {
	leave    context.CancelFunc
	released func()
}

func (*cancelling) May(string, hosted.Action) error { return nil }

func (l *cancelling) LockRecord(context.Context, string) (func(), error) {
	l.leave()
	return l.released, nil
}

// A write that has begun is finished. Until the store has answered, neither the issuer's record nor
// what was checked may change.
func TestWriteOfCancelledRequest(t *testing.T) {
	h := newTestHome(t)
	i := h.issuer()
	l := new(cancelling)
	h.service = h.serviceWith(l)
	ctx := func() context.Context {
		ctx, cancel := context.WithCancel(t.Context())
		l.leave = cancel
		return ctx
	}
	releases := 0
	created := i.submission(i.payload(protocol.IssuedBy, artifact(1)))
	payload, err := protocol.ParsePayload(created.Payload)
	must(t, err)
	created.Note = "for us"
	l.released = func() {
		releases++
		_, err := h.store.Assertion(context.Background(), payload.IDHash())
		must(t, err)
		note, err := h.store.Note(context.Background(), payload.IDHash())
		if err != nil || note == "" {
			t.Errorf("the note is %q, %v", note, err)
		}
	}
	written, err := h.service.Create(ctx(), i.caller(), created)
	must(t, err)
	id := written.State.IDHash

	l.released = func() {
		releases++
		if state, err := h.store.Assertion(context.Background(), id); err != nil || state.MetadataSequence != 1 {
			t.Errorf("the edit is not there: %v", err)
		}
	}
	patch, err := assertions.ParsePatch([]byte(`{"displayName":"a name"}`))
	must(t, err)
	_, err = h.service.Edit(ctx(), i.caller(), id, patch)
	must(t, err)

	l.released = func() {
		releases++
		if state, err := h.store.Assertion(context.Background(), id); err != nil || state.Revocation == nil {
			t.Errorf("the revocation is not there: %v", err)
		}
	}
	next := i.payload(protocol.IssuedBy, artifact(1))
	next.Supersedes = protocol.AssertionID(id)
	successor, err := h.service.Supersede(ctx(), i.caller(), id, i.revocation(id, protocol.ActionSupersede),
		i.submission(next))
	must(t, err)
	id = successor.State.IDHash
	_, err = h.service.Revoke(ctx(), i.caller(), id, i.revocation(id, protocol.ActionRevoke))
	must(t, err)
	if releases != 4 {
		t.Errorf("%d writes let go of the issuer", releases)
	}
}

// Of concurrent writes one is accepted, even if its client has disconnected.
func TestConcurrentWritesOfCancelledRequests(t *testing.T) {
	h := newTestHome(t)
	i := h.issuer()
	for round := range 20 {
		var group sync.WaitGroup
		for n := range 8 {
			p := i.payload(protocol.IssuedBy, artifact(round))
			p.Context = fmt.Sprint(n)
			submission := i.submission(p)
			group.Go(func() {
				ctx, cancel := context.WithCancel(context.Background())
				defer cancel()
				if n%2 == 0 {
					go cancel()
				}
				_, err := h.service.Create(ctx, i.caller(), submission)
				var refused *refusal.Error
				if err != nil && !errors.As(err, &refused) && !errors.Is(err, context.Canceled) {
					t.Error(err)
				}
			})
		}
		group.Wait()
		if got := h.lookup(artifact(round)); len(got.Assertions) != 1 {
			t.Errorf("%d are active: %+v", len(got.Assertions), got.Assertions)
		}
	}
}
