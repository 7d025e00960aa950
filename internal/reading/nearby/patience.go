package nearby

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/base/retry"
)

// AskPatiently is [Ask] for the libraries, whose callers have no loop of their own. If no node has
// answered, and one has said when to come back, it puts the question to that node again. Each request
// then waits for up to [Timeout] in all while the node is busy. Repeating the whole question instead would
// spend the rate limit on its first requests again and again.
func AskPatiently[T any](ctx context.Context, n *Nodes, question func(Node) (Reply[T], error)) (Reply[T], error) {
	reply, err := Ask(ctx, n, question)
	failure, failed := errors.AsType[*Failure](err)
	if !failed {
		return reply, err
	}
	first := slices.IndexFunc(failure.Attempts, func(a Attempt) bool {
		refusal, refused := errors.AsType[*client.Error](a.Err)
		return refused && worthWaiting(retry.Outcome{Status: refusal.Status, After: refusal.RetryAfter})
	})
	if first < 0 {
		return reply, err
	}
	busy := &failure.Attempts[first]
	defer n.awaitTurn(ctx)()
	node, err := n.locate(ctx, busy.Name)
	if err == nil {
		node.Client = node.patient
		reply, err = question(node)
	}
	switch {
	case ctx.Err() != nil: // the caller can still tell when to try again
		return Reply[T]{}, errors.Join(ctx.Err(), failure)
	case err != nil:
		busy.Err = err
		return Reply[T]{}, failure
	}
	reply.Node = node
	return reply, nil
}

// awaitTurn lets the questions wait for a busy node one after another. Otherwise the one that wakes first,
// and its successors, would use up the rate limit every time. After [Timeout], a question goes ahead anyway.
func (n *Nodes) awaitTurn(ctx context.Context) (done func()) {
	select {
	case n.turn <- struct{}{}:
		return func() { <-n.turn }
	case <-time.After(Timeout):
	case <-ctx.Done():
	}
	return func() {}
}

// worthWaiting reports whether a node is busy, and expects to have room soon.
func worthWaiting(o retry.Outcome) bool { return o.Busy() && o.After > 0 && o.After <= Timeout }

// withPatience returns a sender with which a client waits while its node is busy.
func withPatience(sender http.Client) *http.Client {
	sender.Transport = &retry.Transport{
		RoundTripper: sender.Transport, Policy: retry.Policy{Patience: Timeout, Again: worthWaiting},
	}
	return &sender
}
