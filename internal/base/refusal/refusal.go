// Package refusal has the error with which the services and the rules decide against a request.
//
// A refusal is not a fault of the node, and whoever sent the request may read all of it. Its kind
// says what went wrong without naming a status; the HTTP layer has the table from kinds to statuses.
package refusal

import (
	"cmp"
	"errors"
	"fmt"
	"time"
)

// Kind is the kind of an [Error].
type Kind int

// The kinds of refusals.
const (
	Invalid       Kind = iota + 1 // the request has to be corrected
	Forbidden                     // this caller may not do this, or not at this node
	NotFound                      // there is no such thing, as far as the caller may know
	Unavailable                   // the same request may succeed after RetryAfter
	Unprocessable                 // the request is well-formed, but contradicts an earlier one
	TooMany                       // a budget is used up, and the same request may succeed after RetryAfter
	NotHeld                       // a partial node cannot tell, but another node can

	Unauthenticated // there is no valid session or API key
	PaymentRequired // the operator requires a plan
	Unconfirmed     // the action needs a fresh confirmation of who is logged in
	Conflict        // what the request names is not in a state that allows it
	Waiting         // like Unavailable, but the sender's own side has to act first, and the node is well
)

// Error is a decision against a request.
type Error struct {
	Kind       Kind
	Code       string        // the protocol's error code, or "" if it has none
	Message    string        // what is wrong
	Hint       string        // what to do about it
	RetryAfter time.Duration // set for Unavailable, Waiting and TooMany only
}

// Error returns the message without the hint.
func (e *Error) Error() string { return e.Message }

// New returns a refusal with a hint and a formatted message. An empty hint stands for the advice to
// correct the request.
func New(kind Kind, hint, format string, args ...any) error {
	hint = cmp.Or(hint, "correct the request, and send it again")
	return &Error{Kind: kind, Message: fmt.Sprintf(format, args...), Hint: hint}
}

// Wait returns a refusal of the kind TooMany, whose hint says how long to wait.
func Wait(wait time.Duration, message string) error {
	hint := "try again in " + max(wait.Round(time.Second), time.Second).String()
	return &Error{Kind: TooMany, Message: message, Hint: hint, RetryAfter: wait}
}

// Is reports whether err is, or wraps, a refusal of the kind.
func Is(err error, kind Kind) bool {
	refused, ok := errors.AsType[*Error](err)
	return ok && refused.Kind == kind
}

// The refusals of a node that lacks the part which a request needs.
var (
	ErrNoHome = New(Forbidden, "send the request to the issuer's home node, which GET /issuers/{id} shows",
		"this node has no domain, and no issuer belongs to it")
	ErrNoAssertions = New(NotFound, "ask another node", "this node keeps no assertions")
	ErrNoAccessLog  = New(NotFound, "ask your home node", "this node keeps no access log")

	ErrAccountsSealed error = &Error{
		Kind: Unavailable, RetryAfter: time.Minute, Hint: "the node's operator can find the reason in its log",
		Message: "nobody can log in at this node right now, because it cannot read its accounts",
	}
)

// UnknownIssuer returns the refusal for an issuer whose record this node does not hold.
func UnknownIssuer(id string) error {
	return New(NotFound, "check the ID; a new issuer reaches other nodes within about a second",
		"no issuer %s is known here", id)
}

// The refusals of a text that is not what it should be.
var (
	ErrNoSubject = New(Invalid, "a subject is 64 hex digits; `mir subject` derives one from your domain and an ID",
		"the subject is not a hash")
	ErrNoIssuerID = New(Invalid, "an issuer ID is issuer_ and 32 hex digits", "this is not an issuer ID")
)

// LostLineEnds is the hint for a text that should have several lines and has arrived as one.
const LostLineEnds = "curl -d removes them: use --data-binary @FILE"
