package mirror

import (
	"context"
	"sync/atomic"
	"time"
)

const (
	// outageWait is the longest wait of a quarantined record while this node's own resolver is down. Such a
	// failure says nothing about the record, which should be served soon after the repair. It is also the
	// least time between two checks of the resolver.
	outageWait = time.Minute
	// outageLingers is how long a failed check counts, because caches repeat failures after a repair.
	outageLingers = 5 * time.Minute
)

// resolverHealth remembers whether this node's own resolver has failed lately. It is safe for concurrent use.
type resolverHealth struct {
	check           func(context.Context) error // may be nil
	checked, failed atomic.Int64                // when that last happened, in Unix milliseconds
}

// refresh checks the resolver, unless that was done within outageWait.
func (r *resolverHealth) refresh(ctx context.Context, now time.Time) {
	if r.check == nil || now.Sub(time.UnixMilli(r.checked.Load())).Abs() < outageWait {
		return
	}
	r.checked.Store(now.UnixMilli())
	if r.check(ctx) != nil {
		r.failed.Store(now.UnixMilli())
	}
}

func (r *resolverHealth) isDown(now time.Time) bool {
	return now.Sub(time.UnixMilli(r.failed.Load())).Abs() < outageLingers
}
