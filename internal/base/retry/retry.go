// Package retry has the two loops that send something to a node again: [Policy.Request] for a whole
// request, and [Batch] for the items of a request that the node has put off. Package client and the
// commands share them, and differ only in their [Policy].
package retry

import (
	"context"
	"net/http"
	"time"

	"mirnode/internal/base/wait"
)

const (
	// longestPause is the longest that a node can make its client wait before one more attempt.
	longestPause = time.Minute
	// slowestPoll is the longest pause between two attempts to reach a node that does not answer.
	slowestPoll = 4 * time.Second
)

// Outcome is the result of one attempt.
type Outcome struct {
	Method, Path string        // of the request; an empty Method means GET
	Status       int           // 0 if there is no answer
	After        time.Duration // how long the node asks to wait; 0 if it does not say
	Reason       string        // the message of a refusal
	Err          error         // why there is no answer
}

// Busy reports whether the node asks for the same request again later.
func (o Outcome) Busy() bool {
	return o.Status == http.StatusTooManyRequests || o.Status == http.StatusServiceUnavailable
}

// Unanswered reports whether there is no answer, or only a proxy's report that it got none. The node
// may still have carried out the request.
func (o Outcome) Unanswered() bool {
	return o.Err != nil || o.Status == http.StatusBadGateway || o.Status == http.StatusGatewayTimeout
}

// Policy says what is sent again, and for how long. The zero value sends everything once.
type Policy struct {
	// Patience bounds the sum of the pauses. If a node asks for a longer pause than is left, as it does
	// when a daily quota is used up, there is no pause at all.
	Patience time.Duration
	// CountAttempts also charges the whole seconds that repeated requests take to Patience.
	CountAttempts bool
	// HeedDeadline ends the repetitions at once if a node asks for a pause that outlasts the context's deadline,
	// so that the caller gets the refusal.
	HeedDeadline bool
	// Again sees the outcome of every request, and reports whether to repeat it. The default is
	// [Outcome.Busy].
	Again func(Outcome) bool
	// Waiting is called before each pause, unless it is nil.
	Waiting func(o Outcome, pause time.Duration)
}

// Transport hands a policy to package client, whose public options have no place for one. A client
// with this transport follows the policy instead of its option Patience.
type Transport struct {
	http.RoundTripper
	Policy Policy
}

// WhileBusy returns a sender with which package client waits only for a busy node. It is for benchmarks and tests
// that must notice a lost answer or a node that has died. The timeout is that of one attempt.
func WhileBusy(patience, timeout time.Duration) *http.Client {
	return &http.Client{Transport: &Transport{Policy: Policy{Patience: patience}}, Timeout: timeout}
}

// Request calls attempt until its outcome is final or the patience is used up. The only error is that
// of a context that ends during a pause.
func (p Policy) Request(ctx context.Context, attempt func() Outcome) error {
	if p.Again == nil {
		p.Again = Outcome.Busy
	}
	left := p.Patience
	poll := time.Second
	for outcome := attempt(); p.Again(outcome); {
		if outcome.Unanswered() {
			outcome.After = min(poll, left)
			poll = min(2*poll, slowestPoll)
		}
		if paused, err := p.pause(ctx, &left, outcome); !paused {
			return err
		}
		began := time.Now()
		outcome = attempt()
		if p.CountAttempts {
			left -= time.Since(began).Truncate(time.Second)
		}
	}
	return nil
}

// Batch calls send with the items, and then with those that it returns for later. The patience begins
// anew whenever the node has taken some, because a plan lets a part through at a time. Batch returns
// the items that are left when the patience is used up, or the error of send or of the context.
func Batch[T any](
	ctx context.Context, p Policy, items []T, send func([]T) (later []T, why Outcome, err error),
) ([]T, error) {
	for left := p.Patience; len(items) > 0; {
		later, why, err := send(items)
		if err != nil || len(later) == 0 {
			return nil, err
		}
		if len(later) < len(items) {
			left = p.Patience
		}
		items = later
		if paused, err := p.pause(ctx, &left, why); !paused {
			return items, err
		}
	}
	return nil, nil
}

// pause waits as long as the outcome asks, and takes that off the time that is left.
func (p Policy) pause(ctx context.Context, left *time.Duration, o Outcome) (paused bool, _ error) {
	length := max(o.After, time.Second)
	if length > *left {
		return false, nil
	}
	length = min(length, longestPause)
	deadline, hasDeadline := ctx.Deadline()
	isTooLong := hasDeadline && time.Until(deadline) <= length
	if p.HeedDeadline && isTooLong && o.Err == nil {
		return false, nil
	}
	*left -= length
	if p.Waiting != nil {
		p.Waiting(o, length)
	}
	if !wait.For(ctx, length) {
		return false, ctx.Err()
	}
	return true, nil
}
