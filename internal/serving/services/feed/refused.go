package feed

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"slices"

	"mirnode/client"
)

// This file keeps an event that a receiver refuses from holding back the others. A receiver with a wrong
// secret refuses everything, so an event is passed over only just after a later one has been accepted.

const (
	// refusalsInOrder is the number of refusals after which later events are tried too.
	refusalsInOrder = 3
	// laterPerAttempt is how many more of the later events each attempt tries.
	laterPerAttempt = 5
	// maxPassedOver bounds the events that a webhook lists as passed over.
	maxPassedOver = 100
)

// refusalStatus returns the status of an answer that may be about the event itself, and otherwise 0.
func refusalStatus(err error) int {
	aboutReceiver := []int{
		http.StatusUnauthorized, http.StatusRequestTimeout, http.StatusGone, http.StatusTooManyRequests,
	}
	answer, ok := errors.AsType[*statusError](err)
	if !ok || answer.status/100 != 4 || slices.Contains(aboutReceiver, answer.status) {
		return 0
	}
	return answer.status
}

// deliverEvent offers a webhook its next event. It returns nil if the event is accepted or passed over.
func (f *Feed) deliverEvent(ctx context.Context, h *hook, to receiver, e *Event) error {
	if e.Cursor == h.acceptedEarly {
		return nil
	}
	failure := f.offer(ctx, to, e)
	status := refusalStatus(failure)
	if status == 0 {
		return failure
	}
	if e.Cursor < h.acceptedEarly {
		kept := h.PassedOver[max(0, len(h.PassedOver)+1-maxPassedOver):]
		h.PassedOver = slices.Concat(kept, []client.RefusedEvent{{ID: e.ID, Type: e.Type, Status: status, At: f.o.Now()}})
		return nil
	}
	if h.Refusals++; h.Refusals < refusalsInOrder {
		return failure
	}
	limit := (h.Refusals - refusalsInOrder + 1) * laterPerAttempt
	accepted, err := f.offerLater(ctx, to, f.Reader(h.Issuer, e.Cursor, h.filter()), limit)
	if accepted == nil {
		return cmp.Or(err, failure)
	}
	h.acceptedEarly = accepted.Cursor
	return f.deliverEvent(ctx, h, to, e)
}

// offerLater offers up to limit events in order, and returns the first that is accepted, or nil. A failure
// other than a refusal ends it with an error.
func (f *Feed) offerLater(ctx context.Context, to receiver, later *Reader, limit int) (*Event, error) {
	for limit > 0 && later.More() {
		events, err := later.Read(ctx)
		if err != nil {
			return nil, errUnread
		}
		for _, e := range events[:min(len(events), limit)] {
			err := f.offer(ctx, to, e)
			if err == nil {
				return e, nil
			}
			if refusalStatus(err) == 0 {
				return nil, err
			}
		}
		limit -= len(events)
	}
	return nil, nil
}

func (f *Feed) offer(ctx context.Context, to receiver, e *Event) error {
	_, err := f.post(ctx, to, "evt_"+e.ID, e.JSON)
	return err
}
