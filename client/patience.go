package client

import (
	"cmp"
	"math"
	"time"

	"mirnode/internal/base/retry"
	"mirnode/internal/format/reply"
	"mirnode/protocol"
)

// Values for [Options.Patience].
const (
	// DefaultPatience applies if the option is 0. It outlasts a node's wait for its peers after a restart.
	DefaultPatience = time.Minute
	// NoRetries sends every request only once.
	NoRetries time.Duration = -1
)

// policyFor returns the rules for a value of [Options.Patience], and for the timeout of one attempt.
func policyFor(option, timeout time.Duration) retry.Policy {
	patience := max(cmp.Or(option, DefaultPatience), 0)
	again := func(o retry.Outcome) bool {
		failed := o.Busy() || (o.Unanswered() && reply.MayRepeat(o, timeout, patience))
		return failed && (option != 0 || !reply.RouteOf(o.Method, o.Path).Urgent)
	}
	return retry.Policy{Patience: patience, CountAttempts: true, HeedDeadline: true, Again: again}
}

// pauseAfter returns how long to wait after a refusal with a code, for which the node has asked for a pause. If
// the key for events is missing from DNS, a person has to put it back, so no patience is enough.
func pauseAfter(r *Request, code protocol.Code, asked time.Duration) time.Duration {
	if r.Path == eventsPath && code == protocol.KeyNotFound {
		return math.MaxInt64
	}
	return asked
}
