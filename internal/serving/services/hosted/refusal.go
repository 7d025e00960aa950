package hosted

import (
	"errors"
	"fmt"
	"time"

	"mirnode/internal/base/secret"
	"mirnode/protocol"
)

// Kind is the kind of a [Refusal].
type Kind int

// The kinds, with the HTTP status of each.
const (
	Invalid         Kind = iota + 1 // 400: the input is invalid, or conflicts with existing data
	Unauthenticated                 // 401: no API key, or not a valid one
	PaymentRequired                 // 402: the operator requires a plan
	Forbidden                       // 403: not with this status, not with this API key, or not at this node
	NotFound                        // 404: no such issuer, key or API key
	TooMany                         // 429: RetryAfter is set
)

// Refusal is this node's decision against a call. It is not a fault of the node, and the caller may
// read all of it.
type Refusal struct {
	Kind       Kind
	Message    string        // what is wrong
	Hint       string        // how to correct it; may be empty
	RetryAfter time.Duration // set for TooMany only
}

// Error returns the message without the hint.
func (r *Refusal) Error() string { return r.Message }

func refuse(kind Kind, hint, format string, args ...any) *Refusal {
	return &Refusal{Kind: kind, Message: fmt.Sprintf(format, args...), Hint: hint}
}

// checkPublic refuses a text that contains a key, since others can read it.
func checkPublic(text string) error {
	if found := secret.In(text); found != "" {
		return refuse(Invalid, "leave it out", "the text contains %s, and others can read it", found)
	}
	return nil
}

// asRefusal turns a *protocol.Error about an input into a Refusal, and returns other errors
// unchanged.
func asRefusal(err error) error {
	var verdict *protocol.Error
	if errors.As(err, &verdict) {
		return &Refusal{Kind: Invalid, Message: verdict.Message, Hint: verdict.Hint}
	}
	return err
}
