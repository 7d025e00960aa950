package accounts

import (
	"fmt"
	"time"
)

// Kind is the kind of a [Refusal].
type Kind int

// The kinds, with the HTTP status of each.
const (
	Invalid         Kind = iota + 1 // 400: the input is invalid
	Unauthenticated                 // 401: no session, or one that ended
	Unconfirmed                     // 403: the action needs a fresh confirmation, see [Accounts.Confirmed]
	Forbidden                       // 403: not for this caller
	NotFound                        // 404: there is no such thing
	TooMany                         // 429: RetryAfter is set
)

// Refusal is the node's decision against a call. The caller may read all of it.
type Refusal struct {
	Kind       Kind
	Message    string        // what is wrong
	Hint       string        // how to go on; may be empty
	RetryAfter time.Duration // set for TooMany only
}

// Error returns the message without the hint.
func (r *Refusal) Error() string { return r.Message }

func refuse(kind Kind, hint, format string, args ...any) *Refusal {
	return &Refusal{Kind: kind, Message: fmt.Sprintf(format, args...), Hint: hint}
}
