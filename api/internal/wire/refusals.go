package wire

import (
	"errors"
	"net/http"

	"mirnode/internal/base/refusal"
	"mirnode/protocol"
)

// refusalStatuses has the status for each kind of refusal.
var refusalStatuses = map[refusal.Kind]int{
	refusal.Invalid:         http.StatusBadRequest,
	refusal.Unauthenticated: http.StatusUnauthorized,
	refusal.PaymentRequired: http.StatusPaymentRequired,
	refusal.Forbidden:       http.StatusForbidden,
	refusal.Unconfirmed:     http.StatusForbidden,
	refusal.NotFound:        http.StatusNotFound,
	refusal.Conflict:        http.StatusConflict,
	refusal.NotHeld:         http.StatusMisdirectedRequest,
	refusal.Unprocessable:   http.StatusUnprocessableEntity,
	refusal.TooMany:         http.StatusTooManyRequests,
	refusal.Unavailable:     http.StatusServiceUnavailable,
	refusal.Waiting:         http.StatusServiceUnavailable,
}

// RefusalOf returns the answer to an error with which a service or a rule decided against a
// request. It returns nil for any other error, including a *Problem of the HTTP layer itself.
func RefusalOf(err error) *Problem {
	e, ok := errors.AsType[*refusal.Error](err)
	if !ok {
		return nil
	}
	return &Problem{
		Status: refusalStatuses[e.Kind], Code: protocol.Code(e.Code), Message: e.Message, Hint: e.Hint,
		RetryAfter: e.RetryAfter, confirm: e.Kind == refusal.Unconfirmed, Foreign: e.Kind == refusal.Waiting,
	}
}
