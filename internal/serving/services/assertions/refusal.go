package assertions

import (
	"fmt"

	"mirnode/internal/base/secret"
	"mirnode/protocol"
)

// Kind is the kind of a refusal, like an HTTP status.
type Kind int

// The kinds of refusal.
const (
	Invalid   Kind = iota + 1 // 400: what was sent cannot be accepted
	Forbidden                 // 403: not by this caller, or not on this node
	NotFound                  // 404: no such assertion or issuer
)

// Refusal is a decision against a client's request. Its texts are for that client. Errors of a
// parser are a *[protocol.Error] instead, and what an issuer's status does not allow is a
// *hosted.Refusal.
type Refusal struct {
	Kind    Kind
	Code    protocol.Code // empty if the protocol has none
	Message string        // what is wrong
	Hint    string        // how to correct it
}

// Error returns the message without the hint.
func (r *Refusal) Error() string { return r.Message }

func invalid(hint, format string, args ...any) error {
	return &Refusal{Kind: Invalid, Message: fmt.Sprintf(format, args...), Hint: hint}
}

// checkPublic refuses texts that contain a key. Every node stores them forever, so a key could not
// be withdrawn.
func checkPublic(texts ...string) error {
	for _, text := range texts {
		if found := secret.In(text); found != "" {
			return invalid("leave it out", "the text contains %s, and others can read it", found)
		}
	}
	return nil
}

func forbidden(hint, format string, args ...any) error {
	return &Refusal{Kind: Forbidden, Message: fmt.Sprintf(format, args...), Hint: hint}
}

func notFound(hint, format string, args ...any) error {
	return &Refusal{Kind: NotFound, Message: fmt.Sprintf(format, args...), Hint: hint}
}
