package observer

import (
	"sync"
	"sync/atomic"
	"time"
)

// budget limits the observations of a UTC day.
type budget struct {
	most int

	mu    sync.Mutex
	day   int64 // since 1970; owned by mu
	spent int   // owned by mu
}

// spend reports whether another observation is allowed today, and counts it.
func (b *budget) spend(now time.Time) bool {
	day := now.Unix() / int64(24*time.Hour/time.Second)
	b.mu.Lock()
	defer b.mu.Unlock()
	if day != b.day {
		b.day, b.spent = day, 0
	}
	if b.spent >= b.most {
		return false
	}
	b.spent++
	return true
}

// refund takes back what was spent on an observation that could not be logged.
func (b *budget) refund() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.spent = max(b.spent-1, 0)
}

// Stats are counters since New, for metrics. The last two are current values.
type Stats struct {
	Logged     int64 // observations appended to the log
	Dropped    int64 // reports and domains dropped because a queue was full
	OverBudget int64 // observations beyond the day's limits
	Failed     int64 // appends to the log that failed

	Waiting int64 // reports and domains in the queues
	Domains int64 // domains that are observed because of claims
}

type counters struct{ logged, dropped, overBudget, failed atomic.Int64 }

// Stats returns the counters; zero for a nil Observer.
func (o *Observer) Stats() Stats {
	if o == nil {
		return Stats{}
	}
	waiting := 0
	for _, s := range o.shards {
		waiting += len(s.tasks)
	}
	return Stats{
		Logged: o.stats.logged.Load(), Dropped: o.stats.dropped.Load(),
		OverBudget: o.stats.overBudget.Load(), Failed: o.stats.failed.Load(),
		Waiting: int64(waiting), Domains: int64(o.used.Len()),
	}
}
