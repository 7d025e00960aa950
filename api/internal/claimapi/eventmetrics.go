package claimapi

import (
	"context"
	"errors"
	"net/http"

	"mirnode/api/internal/wire"
	"mirnode/internal/serving/rules/intake"
)

// countEvent counts the outcome of an event.
func (a *API) countEvent(item *intake.Item) {
	switch {
	case item.Err != nil:
		a.countRefusedEvent(item.Err)
	case item.Duplicate:
		a.Metrics.Events.Duplicate.Inc()
	default:
		a.Metrics.Events.New.Inc()
	}
}

// countRefusedEvent counts an event, or a whole request, that is answered with an error.
func (a *API) countRefusedEvent(err error) {
	counters := &a.Metrics.Events
	switch p := wire.KnownProblem(err); {
	case errors.Is(err, context.Canceled): // the sender has left, and gets no answer
	case p != nil && p.Foreign:
		counters.Waiting.Inc()
	case p == nil || p.Status >= http.StatusInternalServerError:
		counters.Failed.Inc()
	case p.Status == http.StatusGone:
		counters.Erased.Inc()
	case p.Status == http.StatusTooManyRequests:
		counters.Limited.Inc()
	default:
		counters.Refused.Inc()
	}
}
