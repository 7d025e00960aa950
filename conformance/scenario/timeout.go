package scenario

import (
	"errors"
	"net"

	"mirnode/internal/base/patience"
)

// lateError reports that a step has not succeeded within its time.
type lateError struct{ error }

// Unwrap returns the failure with its last try's error.
func (e lateError) Unwrap() error { return e.error }

// advised returns the message of a failure. If a time limit has run out, the machine may be at fault
// rather than the target, so the message says how to wait longer.
func advised(message string, err error) string {
	_, late := errors.AsType[lateError](err)
	request, failed := errors.AsType[net.Error](err)
	if late || (failed && request.Timeout()) {
		return message + patience.Advice()
	}
	return message
}
