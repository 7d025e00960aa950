package protocol

import (
	"fmt"
	"time"

	"mirnode/internal/base/untrusted"
)

// Code is the protocol's reason for a rejection. A rejected claim has exactly one.
type Code string

// The codes. The first four are mandatory; the last three are the verifier's policy.
const (
	InvalidSchema         Code = "INVALID_SCHEMA"
	CanonicalizationError Code = "CANONICALIZATION_ERROR"
	KeyNotFound           Code = "KEY_NOT_FOUND"
	InvalidSignature      Code = "INVALID_SIGNATURE"
	KeyExpired            Code = "KEY_EXPIRED"
	ClaimExpired          Code = "CLAIM_EXPIRED"
	DomainMismatch        Code = "DOMAIN_MISMATCH"
)

// Error is a rejection: a verdict on the input, never a temporary failure.
type Error struct {
	Code    Code   // the protocol's code
	Message string // what is wrong, for the person who sent the input
	Hint    string // how to fix it; may be empty
}

// Error returns the code and the message. It leaves the hint to the caller.
func (e *Error) Error() string { return string(e.Code) + ": " + e.Message }

func refuse(code Code, hint, format string, args ...any) *Error {
	return &Error{Code: code, Message: fmt.Sprintf(format, args...), Hint: hint}
}

// UnreachableError reports that a domain, or the resolver queried for it, did not answer. It is a
// temporary failure and no verdict: the caller should retry after RetryAfter.
type UnreachableError struct {
	Domain     string        // in lower case
	RetryAfter time.Duration // when to retry; 0 if unknown
	Err        error         // the cause
}

// Error names the domain and the cause.
func (e *UnreachableError) Error() string {
	return fmt.Sprintf("the keys of %s are unreachable: %v", e.Domain, e.Err)
}

// Unwrap returns the cause.
func (e *UnreachableError) Unwrap() error { return e.Err }

// maxQuoted bounds, in bytes, how much of an untrusted value a message repeats.
const maxQuoted = 80

// quote formats an untrusted value for a message: short, printable, in quotes.
func quote(s string) string { return untrusted.Quote(s) }

func clip(s string) string { return untrusted.Cut(s, maxQuoted) }
