package discovery

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"mirnode/internal/base/contain"
	"mirnode/internal/base/recent"
	"mirnode/protocol"
)

var (
	errBusy   = errors.New("this node has too many concurrent look-ups")
	errClosed = errors.New("this node is stopping")
	errBug    = errors.New("a bug in this program keeps it from reading the answer")
	errBudget = errors.New("the rate limit for look-ups of the domain has been reached")
)

// call is one look-up of a domain, shared by all concurrent callers.
type call struct {
	done  chan struct{} // closed when entry and err are set
	entry *entry
	err   error

	outdated bool // owned by callGroup.mu; Forget was called during the look-up
}

// callGroup allows one look-up at a time for each domain, and limits their number.
type callGroup struct {
	slots chan struct{} // one token for each running look-up
	limit int           // running and waiting look-ups

	mu      sync.Mutex
	byName  map[string]*call // owned by mu
	domains domainLimits     // owned by mu
	closed  bool             // owned by mu
	running sync.WaitGroup   // Add under mu while not closed
}

// budgets limit the rate of look-ups of each domain that are caused by an unknown fingerprint or by
// Refresh. Evicting a domain resets its limit, but requires that many look-ups of other domains.
type budgets struct {
	every   time.Duration
	burst   int
	domains recent.Cache[string, *rate.Limiter]
}

func (b *budgets) of(domain string) *rate.Limiter {
	if l, ok := b.domains.Get(domain); ok {
		return l
	}
	fresh := rate.NewLimiter(rate.Every(b.every), b.burst)
	if l, ok, _ := b.domains.PeekOrAdd(domain, fresh); ok {
		return l
	}
	return fresh
}

// spend takes a token, or returns the time until there is one.
func (b *budgets) spend(domain string, now time.Time) (wait time.Duration) {
	r := b.of(domain).ReserveN(now, 1)
	if wait = r.DelayFrom(now); wait > 0 {
		r.CancelAt(now)
	}
	return wait
}

// left reports whether spend would get a token.
func (b *budgets) left(domain string, now time.Time) bool {
	l, ok := b.domains.Peek(domain)
	return !ok || l.TokensAt(now) >= 1
}

// purpose is the reason for a look-up.
type purpose int

const (
	needed  purpose = iota // the cache has no valid entry
	refetch                // an unknown fingerprint or Refresh; limited by the domain's budget
)

// fetch returns a newer entry than seen, from a running look-up or a new one. The error is a
// *protocol.UnreachableError or that of ctx, after which the look-up continues.
func (d *Discoverer) fetch(ctx context.Context, domain string, why purpose, seen *entry) (*entry, error) {
	c, err := d.joinCall(domain, why, seen)
	if err != nil {
		return nil, err
	}
	select {
	case <-c.done:
		return c.entry, c.err
	case <-ctx.Done():
		return nil, fmt.Errorf("waiting for the keys of %s: %w", domain, context.Cause(ctx))
	}
}

// joinCall returns the domain's running look-up, or starts one.
func (d *Discoverer) joinCall(domain string, why purpose, seen *entry) (*call, error) {
	d.calls.mu.Lock()
	defer d.calls.mu.Unlock()
	if c, ok := d.calls.byName[domain]; ok {
		return c, nil
	}
	now := d.cfg.Now()
	if e := d.cache.get(domain); e != nil && e != seen && e.fresh(now) {
		return finishedCall(e), nil // a look-up has finished since the caller read the cache
	}
	switch {
	case d.calls.closed:
		return nil, &protocol.UnreachableError{Domain: domain, RetryAfter: busyRetry, Err: errClosed}
	case len(d.calls.byName) >= d.calls.limit:
		d.stats.busyRefusals.Add(1)
		return nil, &protocol.UnreachableError{Domain: domain, RetryAfter: busyRetry, Err: errBusy}
	}
	at, err := d.calls.domains.enter(domain, now)
	if err != nil {
		d.stats.busyRefusals.Add(1)
		return nil, err
	}
	if why == refetch {
		if wait := d.budgets.spend(domain, now); wait > 0 {
			d.calls.domains.leave(at)
			d.stats.budgetRefusals.Add(1)
			err := errBudget
			if e := d.cache.get(domain); e != nil && e.report.Silence() != nil {
				err = fmt.Errorf("%w: %w", errBudget, e.report.Silence())
			}
			return nil, &protocol.UnreachableError{Domain: domain, RetryAfter: wait, Err: err}
		}
		d.stats.refetches.Add(1)
	}
	c := &call{done: make(chan struct{})}
	d.calls.byName[domain] = c
	d.calls.running.Add(1)
	go d.runCall(domain, at, c)
	return c, nil
}

func finishedCall(e *entry) *call {
	c := &call{done: make(chan struct{}), entry: e}
	close(c.done)
	return c
}

// runCall carries out a look-up, even if all callers have left.
func (d *Discoverer) runCall(domain string, at *registrableDomain, c *call) {
	defer d.calls.running.Done()
	for finished := false; !finished; {
		finished = d.attemptCall(domain, at, c)
	}
	close(c.done)
	if c.entry != nil && d.cfg.Observed != nil {
		d.cfg.Observed(c.entry.report)
	}
}

// attemptCall looks the domain up, and stores the result in the call and the cache. It drops the result and
// returns false if the domain was forgotten in the meantime.
func (d *Discoverer) attemptCall(domain string, at *registrableDomain, c *call) bool {
	ctx, cancel := context.WithTimeout(d.ctx, d.cfg.Timeout)
	defer cancel()
	release, err := d.acquire(ctx, domain, at)
	var began, finished time.Time
	var found *entry
	if err == nil {
		began = d.cfg.Now()
		found, err = contain.Value(d.cfg.Logger, func() (*entry, error) { return d.lookUp(ctx, domain), nil })
		if err != nil {
			err = &protocol.UnreachableError{Domain: domain, RetryAfter: d.cfg.FailureTTL, Err: errBug}
		}
		finished = d.cfg.Now()
		release()
	} else {
		d.stats.busyRefusals.Add(1)
	}
	d.calls.mu.Lock()
	defer d.calls.mu.Unlock()
	d.calls.domains.took(at.name, finished.Sub(began), finished)
	if c.outdated && found != nil {
		c.outdated = false
		return false
	}
	c.entry, c.err = found, err
	d.calls.domains.leave(at)
	delete(d.calls.byName, domain)
	if found != nil && d.ctx.Err() == nil {
		d.cache.put(domain, found)
	}
	return true
}

// lookUp reads both channels concurrently. If one does not answer, its earlier keys are used until
// they expire.
func (d *Discoverer) lookUp(ctx context.Context, domain string) *entry {
	d.stats.lookups.Add(1)
	d.stats.inFlight.Add(1)
	defer d.stats.inFlight.Add(-1)
	at := d.cfg.Now()
	document := make(chan ChannelReport, 1)
	go func() { document <- d.readChannel(ctx, domain, protocol.WellKnown) }()
	dns := d.readChannel(ctx, domain, protocol.DNS)
	wellKnown := <-document
	if wellKnown.insideResolver && dns.Status == StatusAbsent {
		dns = d.finish(ChannelReport{Where: dns.Where, FetchedAt: at}, StatusUnreachable, "the resolver cannot tell")
	}
	old := d.cache.get(domain)
	if old != nil && !old.report.Hidden {
		wellKnown = retained(wellKnown, old.report.WellKnown, at)
		dns = retained(dns, old.report.DNS, at)
	}
	r := newReport(domain, wellKnown, dns, at, d.cfg)
	inDocument := d.excuseSlip(ctx, r, old)
	d.recallHidden(ctx, r)
	d.excuseBareReplies(ctx, r, old)
	d.cfg.Logger.Debug("looked up keys", "domain", domain, "keys", len(r.Keys),
		"wellKnown", r.WellKnown.Status, "dns", r.DNS.Status, "agreement", r.Agreement)
	e := newEntry(r, d.cfg.Now())
	e.inDocument = inDocument
	return e
}

// readChannel reads one of a domain's channels. An answer that sets off a bug counts as no answer.
func (d *Discoverer) readChannel(ctx context.Context, domain string, channel protocol.Channel) ChannelReport {
	read, where := d.readDNS, keyLabel+domain
	if channel == protocol.WellKnown {
		read, where = d.readWellKnown, d.wellKnownURL(domain)
	}
	report, bug := contain.Value(d.cfg.Logger, func() (ChannelReport, error) { return read(ctx, domain), nil })
	if bug != nil {
		return d.finish(ChannelReport{Where: where, FetchedAt: d.cfg.Now()}, StatusUnreachable, errBug.Error())
	}
	return report
}

// retained returns the new report of a channel. If the channel did not answer, it adds the keys of
// the earlier report that have not expired. A web page instead of an earlier document counts as no
// answer, because it may be a check for robots.
func retained(now, before ChannelReport, at time.Time) ChannelReport {
	if len(before.Keys) == 0 || !at.Before(before.ExpiresAt) {
		return now
	}
	if now.page {
		now.Status = StatusUnreachable
	}
	if now.Status != StatusUnreachable {
		return now
	}
	now.Keys, now.DNSSEC, now.TTL = before.Keys, before.DNSSEC, before.TTL
	now.unlimited = before.unlimited
	now.FetchedAt, now.ExpiresAt = before.FetchedAt, before.ExpiresAt
	return now
}
