package wire

import (
	"cmp"
	"net/http"
	"slices"
	"time"

	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/services/accounts"
	"mirnode/internal/serving/services/assertions"
	"mirnode/internal/serving/services/events"
	"mirnode/internal/serving/services/feed"
	"mirnode/internal/serving/services/history"
	"mirnode/internal/serving/services/hosted"
)

// Six services have a refusal type of their own, and all other code uses refusal.Error.
// This file is the only one in the API that knows the six.

// refusalKinds has the kinds of refusals, by their status. Every other kind gets 400.
var refusalKinds = map[int][]any{
	http.StatusUnauthorized:    {accounts.Unauthenticated, hosted.Unauthenticated},
	http.StatusPaymentRequired: {hosted.PaymentRequired},
	http.StatusForbidden: {
		refusal.Forbidden, accounts.Forbidden, accounts.Unconfirmed, assertions.Forbidden, events.Forbidden,
		hosted.Forbidden,
	},
	http.StatusNotFound: {
		refusal.NotFound, accounts.NotFound, assertions.NotFound, events.NotFound, hosted.NotFound,
	},
	http.StatusMisdirectedRequest:  {refusal.NotHeld},
	http.StatusUnprocessableEntity: {refusal.Unprocessable},
	http.StatusTooManyRequests:     {refusal.TooMany, accounts.TooMany, hosted.TooMany},
	http.StatusServiceUnavailable:  {refusal.Unavailable, events.Sealed},
}

const correctIt = "correct the request, and send it again"

// refusalTypes has the answer to each type of refusal.
var refusalTypes = []func(error) *Problem{
	as(func(e *refusal.Error) *Problem {
		return refused(e.Kind, Problem{Message: e.Message, Hint: e.Hint, RetryAfter: e.RetryAfter})
	}),
	as(func(e *assertions.Refusal) *Problem {
		return refused(e.Kind, Problem{Message: e.Message, Hint: cmp.Or(e.Hint, correctIt), Code: e.Code})
	}),
	as(func(e *hosted.Refusal) *Problem {
		return refused(e.Kind, Problem{Message: e.Message, Hint: cmp.Or(e.Hint, correctIt), RetryAfter: e.RetryAfter})
	}),
	as(func(e *accounts.Refusal) *Problem {
		hint := correctIt
		if e.Kind == accounts.TooMany {
			hint = "try again in " + e.RetryAfter.Round(time.Second).String()
		}
		return refused(e.Kind, Problem{
			Message: e.Message, Hint: cmp.Or(e.Hint, hint), RetryAfter: e.RetryAfter,
			confirm: e.Kind == accounts.Unconfirmed,
		})
	}),
	as(func(e *events.Refusal) *Problem {
		p := refused(e.Kind, Problem{Message: e.Message, Hint: e.Hint, Code: e.Code})
		if e.Kind == events.Sealed {
			p.RetryAfter = time.Minute
		}
		return p
	}),
	as(func(e *feed.Refusal) *Problem {
		return refused(refusal.Invalid, Problem{Message: e.Message, Hint: e.Hint})
	}),
	as(func(e history.Refusal) *Problem {
		return refused(refusal.Invalid, Problem{
			Message: string(e),
			Hint: "a link must be for one of the domain's own subjects, " +
				"and signed with a key that the domain publishes",
		})
	}),
}

// refused gives an answer the status for a kind of refusal.
func refused(kind any, p Problem) *Problem {
	p.Status = http.StatusBadRequest
	for status, kinds := range refusalKinds {
		if slices.Contains(kinds, kind) {
			p.Status = status
		}
	}
	return &p
}

// RefusalOf returns the answer to an error with which a service or a rule decided against a
// request. It returns nil for any other error, including a *Problem of the HTTP layer itself.
func RefusalOf(err error) *Problem { return firstMatch(refusalTypes, err) }
