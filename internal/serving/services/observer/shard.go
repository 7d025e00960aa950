package observer

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	lru "github.com/hashicorp/golang-lru/v2"

	"mirnode/discovery"
	"mirnode/internal/base/recent"
	"mirnode/store"
)

// task is a domain to observe. Without a report, discovery's cached one is used.
type task struct {
	domain  string
	report  *discovery.Report
	unknown bool // observe it only if the log has observations of it
}

// shard processes its share of the domains one after the other, so that a domain's observations
// stay in order.
type shard struct {
	observer *Observer
	tasks    chan task
	domains  recent.Cache[string, *domainKeys] // owned by run
	retry    map[string]*discovery.Report      // owned by run; the latest reports that could not be logged
	failing  bool                              // owned by run; the last append failed
	remedy   string                            // owned by run; what that failure asked the operator to do
}

func newShard(o *Observer) (*shard, error) {
	domains, err := lru.New[string, *domainKeys](max(1, o.options.MaxDomains/shards))
	if err != nil {
		return nil, fmt.Errorf("creating the cache of domains: %w", err)
	}
	return &shard{
		observer: o, tasks: make(chan task, queue/shards), domains: domains, retry: make(map[string]*discovery.Report),
	}, nil
}

// put queues a task, and reports whether there was room. Half of the queue is reserved for domains
// that are known to be observed. Dropped reports of other domains are not counted, because most of
// them would be ignored.
func (s *shard) put(t task) bool {
	if t.unknown && len(s.tasks) >= cap(s.tasks)/2 {
		return false
	}
	s.observer.unfinished.Add(1)
	select {
	case s.tasks <- t:
		return true
	default:
		s.observer.stats.dropped.Add(1)
		s.observer.unfinished.Add(-1)
		return false
	}
}

func (s *shard) run(ctx context.Context) {
	var due <-chan time.Time // nil while there is nothing to retry
	for {
		if due == nil && len(s.retry) > 0 {
			due = time.After(retryEvery)
		}
		select {
		case <-ctx.Done():
			return
		case t := <-s.tasks:
			s.do(ctx, t)
		case <-due:
			due = nil
			for domain, report := range s.retry {
				delete(s.retry, domain)
				s.do(ctx, task{domain: domain, report: report})
				if ctx.Err() != nil {
					return
				}
			}
		}
	}
}

// do observes one domain. If logging fails, it is retried.
func (s *shard) do(ctx context.Context, t task) {
	o := s.observer
	defer o.unfinished.Add(-1)
	if t.report == nil {
		var err error
		if t.report, err = o.options.Keys.Keys(ctx, t.domain); err != nil {
			o.used.Remove(t.domain) // the next claim retries
			return
		}
	}
	err := s.observe(ctx, t)
	if err == nil || ctx.Err() != nil {
		s.failing = false
		return
	}
	level := slog.LevelWarn
	remedy := ""
	if stopped, ok := errors.AsType[*store.StoppedError](err); ok {
		remedy = stopped.Do
	}
	if s.failing && remedy == s.remedy { // warn again only if the operator has something else to do
		level = slog.LevelDebug
	}
	s.failing = true
	s.remedy = remedy
	o.stats.failed.Add(1)
	o.options.Logger.Log(ctx, level, "could not log observations of a domain's keys; retrying", "domain",
		t.domain, "error", err)
	s.retryLater(t)
}

// retryLater keeps the report of a failed task, if there is room.
func (s *shard) retryLater(t task) {
	o := s.observer
	if _, waits := s.retry[t.domain]; !waits {
		if len(s.retry) == maxRetry {
			o.stats.dropped.Add(1)
			o.used.Remove(t.domain) // the next claim retries
			return
		}
		o.unfinished.Add(1)
	}
	s.retry[t.domain] = t.report
}

// observe logs the changes in the report.
func (s *shard) observe(ctx context.Context, t task) error {
	o, r := s.observer, t.report
	known, ok := s.domains.Get(r.Domain)
	if !ok {
		var err error
		if known, err = readLogged(ctx, o.options.Log, r.Domain, o.options); err != nil {
			return fmt.Errorf("reading the last observations from the log: %w", err)
		}
		if t.unknown && known.neverSeen {
			return nil
		}
		s.domains.Add(r.Domain, known)
	}
	if r.FetchedAt.Before(known.fetchedAt) {
		return nil // a newer report was processed first
	}
	now, firstLook := o.options.Now(), known.neverSeen
	for _, change := range known.compare(r, o.options.Refresh) {
		change.draft.Observer, change.draft.Network, change.draft.Domain = o.options.Node, o.options.Network, r.Domain
		deferred, err := o.options.Log.Defer(ctx, &change.draft, change.why != isOld && !firstLook)
		if err != nil {
			return fmt.Errorf("deferring an observation: %w", err)
		}
		if deferred {
			known.keep(change)
			continue
		}
		if !known.day.spend(now) || !o.day.spend(now) {
			o.stats.overBudget.Add(1)
			continue // the next look-up finds it again
		}
		if err := o.log(ctx, r.Domain, change); err != nil {
			known.day.refund()
			o.day.refund()
			return err
		}
		known.keep(change)
	}
	known.fetchedAt = r.FetchedAt
	return nil
}

// log signs an observation and appends it to the log.
func (o *Observer) log(ctx context.Context, domain string, c change) error {
	statement, err := c.draft.Sign(o.options.Key)
	if err != nil {
		return fmt.Errorf("signing an observation: %w", err)
	}
	if _, err := o.options.Log.AppendStatement(ctx, statement); err != nil {
		return fmt.Errorf("appending an observation: %w", err)
	}
	o.stats.logged.Add(1)
	if o.options.Logged != nil {
		o.options.Logged(domain, statement.Key.Fingerprint)
	}
	o.options.Logger.Info("logged a key observation", "domain", domain, "fingerprint", statement.Key.Fingerprint,
		"why", string(c.why))
	return nil
}
