package sharing

import (
	"context"
	"errors"
	"time"
)

// A shop can say when its history is due. Each step then keeps a part of the time that is left, so that
// the parts which have arrived can still be checked and logged after a node has given up on the others.

// errDue is the cause of a context that has ended because a caller did not want to wait any longer.
var errDue = errors.New("the answer is due")

// gatheringContext bounds all the waiting for a history. due is zero if the shop has named no time.
func gatheringContext(ctx context.Context, due time.Time) (context.Context, context.CancelFunc) {
	if wait := time.Until(due) / 10 * 9; !due.IsZero() && wait < historyTime {
		return context.WithTimeoutCause(ctx, wait, errDue)
	}
	return context.WithTimeout(ctx, historyTime)
}

// waitForHomes returns how long the person's node may wait for counts, within a [gatheringContext].
func waitForHomes(ctx context.Context) time.Duration {
	deadline, _ := ctx.Deadline()
	return max(time.Until(deadline)/4*3, time.Millisecond)
}

// collectingContext bounds the waiting for counts at the person's node. wait is 0 if the asker has named none.
func collectingContext(ctx context.Context, wait time.Duration) (context.Context, context.CancelFunc) {
	if wait > 0 && wait < callTime {
		return context.WithTimeoutCause(ctx, wait, errDue)
	}
	return context.WithTimeout(ctx, callTime)
}

// isCutShort reports whether a context has ended because of the caller, whose time is over or who has
// left, and not because of this node's own limits.
func isCutShort(ctx context.Context) bool {
	return ctx.Err() != nil && !errors.Is(context.Cause(ctx), context.DeadlineExceeded)
}

// orLate replaces the error of a step that was cut short, because that error says nothing about a link.
func orLate(ctx context.Context, err error) error {
	if err != nil && !errors.Is(err, errEnded) && isCutShort(ctx) {
		return CauseSilent
	}
	return err
}
