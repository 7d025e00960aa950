package issuers

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"mirnode/internal/base/dnswait"
	"mirnode/internal/base/dormant"
	"mirnode/internal/serving/view"
	"mirnode/protocol"
	"mirnode/store"
)

const (
	// keepUnreachable is how long a domain that does not answer stays confirmed.
	keepUnreachable = 90 * 24 * time.Hour
	// checkTimeout bounds one check of the token and the keys.
	checkTimeout = 30 * time.Second
	// firstRetry is the wait after the first check that finds no token: the record may not have
	// spread through DNS yet. The wait doubles each time, up to RecheckEvery.
	firstRetry = time.Minute
	// retryMissing is the wait after a confirmed domain answers without its token, and maxMisses is
	// how many such answers in a row end the confirmation. One of several servers may be out of
	// date, or one answer forged.
	retryMissing = 30 * time.Second
	maxMisses    = 2
	// tokenTimeout bounds the DNS query for the token.
	tokenTimeout = 10 * time.Second
	// idle is how long Run sleeps where nothing is due.
	idle = time.Hour
	// never is the wait of a check that is not to run again.
	never = 100 * 365 * 24 * time.Hour
)

// Run checks domains until the context ends, and then returns nil. It must be called once.
func (d *Directory) Run(ctx context.Context) error {
	var running sync.WaitGroup
	defer running.Wait()
	slots := make(chan struct{}, maxRunning)
	startDue := func(ctx context.Context) (time.Duration, error) { return d.startDue(ctx, &running, slots), nil }
	view.Run(ctx, d.options.Logger,
		d.tables.Job(),
		d.attestJob(),
		view.Job{Step: d.awaitWitnesses, Wake: &d.wakeWitnesses},
		view.Job{
			Failure: "cannot take up the postponed checks of issuers' domains yet",
			Step:    d.recoverStep, Wake: &d.recovery.wake, Retry: firstRetry,
		},
		view.Job{Step: startDue, Wake: &d.wake},
	)
	return nil
}

// startDue starts the checks that are due, as slots become free. It returns how long no other can start.
func (d *Directory) startDue(ctx context.Context, running *sync.WaitGroup, slots chan struct{}) time.Duration {
	for {
		select {
		case slots <- struct{}{}:
		case <-ctx.Done():
			return 0
		}
		check, wait := d.next()
		if check == nil {
			<-slots
			return wait
		}
		running.Go(func() {
			defer func() { <-slots }()
			defer d.release(check)
			d.checkDomain(ctx, check)
		})
	}
}

// maxEnqueued bounds the work of one call of next: after a long stop every check is due.
const maxEnqueued = 1_000

// next takes a due check out of the scheduler, if there is budget for it. Otherwise it returns how
// long nothing can be done.
func (d *Directory) next() (check *domainCheck, wait time.Duration) {
	now := d.options.Now()
	d.mu.Lock()
	defer d.mu.Unlock()
	for range maxEnqueued {
		if d.scheduled.Len() == 0 || d.scheduled.first().due.After(now) {
			break
		}
		due := d.scheduled.first()
		d.unschedule(due)
		d.enqueue(due)
	}
	check, opens := d.serve(d.budgets, now)
	if check != nil {
		return check, 0
	}
	wait = idle
	if !opens.IsZero() {
		wait = min(wait, opens.Sub(now))
	}
	if d.scheduled.Len() > 0 {
		wait = min(wait, d.scheduled.first().due.Sub(now))
	}
	return nil, max(wait, 0)
}

// release lets another check take the place of one that has ended.
func (d *Directory) release(check *domainCheck) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.served(d.budgets, check)
	d.wake.Send()
}

// checkDomain looks up the issuer's token and keys at its domain.
func (d *Directory) checkDomain(ctx context.Context, check *domainCheck) {
	ctx, cancel := context.WithTimeout(ctx, checkTimeout)
	defer cancel()
	if check.former {
		d.checkFormer(ctx, check)
		return
	}
	d.mu.Lock()
	check.overtaken = false
	d.mu.Unlock()
	record, _, err := d.options.Store.Issuer(ctx, check.id)
	switch {
	case errors.Is(err, store.ErrNotFound):
		d.forget(check)
	case err != nil:
		d.options.Logger.Warn("cannot read the issuer's record", "issuer", check.id, "error", err)
		d.finishCheck(check, func(now time.Time) { check.due = now.Add(firstRetry) })
	case d.checksDropped(check, record):
		d.noteClaim(ctx, check, record)
		if d.checkToken(ctx, check) {
			d.checkKeys(ctx, check, record)
		}
	case record.VerifiedBy != protocol.ByDomain || record.Domain != check.domain || record.DomainNonce != check.nonce:
		d.Learned(record)
		d.forget(check)
	default:
		d.Learned(record) // a check that was loaded at the start may not have seen it
		d.lookBackUnprompted(ctx, record.ID)
		d.noteClaim(ctx, check, record)
		if d.checkToken(ctx, check) {
			d.checkKeys(ctx, check, record)
			d.refreshAttestation(ctx, record)
			d.refreshInherited(ctx, check)
			d.announce(check)
		}
	}
}

// checkFormer looks for the token at a domain that the issuer has left. A check that got an answer
// stays in place but is never due again, so that the domain is asked only once. If its home's share
// has no room for the sighting, the check is repeated daily, because the operator may yet name that home.
func (d *Directory) checkFormer(ctx context.Context, check *domainCheck) {
	values, err := d.askForToken(ctx, check)
	hasToken := err == nil && Published(values, check.token())
	if hasToken && check.leftInGap {
		d.closeLastGap(ctx, check)
		return
	}
	if hasToken {
		d.askFormerKeys(ctx, check)
	}
	d.finishCheck(check, func(now time.Time) {
		check.due = now.Add(never)
		switch {
		case err != nil:
			check.due = now.Add(d.backoff(check.failures))
		case hasToken && d.past.hasUsedShare(check.home) && !d.isNamed(check.home):
			check.due = now.Add(d.options.RecheckEvery)
		case hasToken:
			found := *check
			found.tokenFound(now)
			d.endSighting(&found, now)
		}
		check.failures++
	})
}

func (d *Directory) askForToken(ctx context.Context, check *domainCheck) ([]string, error) {
	ctx, cancel := context.WithTimeout(ctx, tokenTimeout)
	defer cancel()
	return d.options.DNS.TXT(ctx, protocol.VerifyLabel+check.domain)
}

func (c *domainCheck) token() string { return protocol.DomainToken(c.id, c.domain, c.nonce) }

// checkToken looks for the token, unless it was found recently and only the keys may have changed,
// and reports whether it is there.
func (d *Directory) checkToken(ctx context.Context, check *domainCheck) bool {
	d.mu.Lock()
	recent := check.isConfirmed() && !check.doubted && d.options.Now().Sub(check.lastSeen) < d.options.RecheckEvery/2
	d.mu.Unlock()
	if recent {
		return true
	}
	values, isHearsay, err := d.askOrHear(ctx, check)
	if ctx.Err() != nil && errors.Is(ctx.Err(), context.Canceled) {
		d.finishCheck(check, func(now time.Time) { check.due = now })
		return false
	}
	if err == nil && Published(values, check.token()) {
		d.mu.Lock()
		defer d.mu.Unlock()
		if d.byIssuer[check.id] != check {
			return false // replaced in the meantime
		}
		if !check.isConfirmed() {
			d.options.Logger.Info("confirmed the issuer's domain", "issuer", check.id, "home", check.home,
				"domain", check.domain)
		}
		check.hidden = isHearsay
		d.tokenFound(check, d.options.Now())
		return true
	}
	d.tokenMissing(check, values, err)
	return false
}

// tokenMissing records that the domain answered with other values (err is nil), or did not answer.
func (d *Directory) tokenMissing(check *domainCheck, values []string, err error) {
	lost := false
	d.finishCheck(check, func(now time.Time) {
		check.lastAsked, check.unreachable = now, err != nil
		check.due = now.Add(d.backoff(check.failures))
		check.failures++
		check.resolverDown = errors.Is(err, ErrResolverDown)
		check.hidden = errors.Is(err, errHidden) || (check.hidden && check.unreachable)
		inGap := !check.isConfirmed() && d.awaits(check)
		check.tokenSilent = silentSince(check.tokenSilent, check.unreachable && !check.resolverDown, now)
		if check.resolverDown || errors.Is(err, dnswait.ErrBare) || (inGap && !dormant.Is(check.tokenSilent, now)) {
			check.due = earlier(check.due, now.Add(lookInGapEvery))
		}
		if check.resolverDown {
			return
		}
		if inGap {
			d.stillInGap(check, now)
		}
		if !check.isConfirmed() && !check.unreachable {
			check.stillMissing(now)
		}
		if !check.isConfirmed() || check.unreachable && now.Sub(check.lastSeen) < keepUnreachable {
			return
		}
		if !check.unreachable && !check.dropped && !d.hasLaterToken(check, values) {
			if check.misses++; check.misses < maxMisses {
				check.due, check.failures = now.Add(retryMissing), 0
				d.unsaved.Add(check.id)
				return
			}
		}
		d.options.Logger.Info("the issuer's domain is no longer confirmed", "issuer", check.id, "home", check.home,
			"domain", check.domain, "answered", !check.unreachable)
		d.endSighting(check, now)
		d.setAwaited(check, true)
		check.returned, check.inherited = time.Time{}, age{}
		lost = true
		check.firstSeen, check.lastSeen, check.missingSince, check.absent = time.Time{}, time.Time{}, now, time.Time{}
		check.anchors, check.sequence, check.misses = nil, 0, 0
		check.attested, check.logged = time.Time{}, false
		check.due, check.failures = now.Add(d.backoff(0)), 1
		d.unsaved.Add(check.id)
	})
	if lost && check.home == d.own && d.options.Lost != nil {
		d.options.Lost(check.id)
	}
}

// stillMissing records an answer without the token while the domain is not confirmed.
func (c *domainCheck) stillMissing(now time.Time) {
	if c.missingSince.IsZero() {
		c.missingSince = now
	}
	if now.Sub(c.missingSince) > sinceTolerance {
		c.absent = now
	}
}

// hasLaterToken reports whether an answer has the token of an issuer that verified the domain after
// the check last found its own. Such an answer is not from a server that is out of date, so one is
// enough. The caller holds mu.
func (d *Directory) hasLaterToken(check *domainCheck, values []string) bool {
	return slices.ContainsFunc(d.byZone[check.zone][check.domain], func(other *domainCheck) bool {
		return !other.firstSeen.Before(check.lastSeen) && Published(values, other.token())
	})
}

// checkKeys looks up which of the record's keys the domain publishes, and schedules the next check.
func (d *Directory) checkKeys(ctx context.Context, check *domainCheck, record *protocol.Issuer) {
	anchors, unreachable := d.updateKeys(ctx, check, record)
	d.finishCheck(check, func(now time.Time) {
		check.sequence = record.Sequence
		every := d.options.RecheckEvery
		spread := rand.N(every / 5) //nolint:gosec // G404: it only spreads look-ups
		check.due = check.lastSeen.Add(every - every/10 + spread)
		check.keysSilent = silentSince(check.keysSilent, unreachable, now)
		if unreachable {
			wait := time.Hour
			if dormant.Is(check.keysSilent, now) {
				wait = dormant.AskEvery
			}
			check.due, check.sequence = now.Add(min(wait, every)), 0
		}
		if wait, awaited := d.awaitKey(record, anchors, now); awaited && now.Add(wait).Before(check.due) {
			check.due = now.Add(wait)
		}
		if !check.keyExpiry.IsZero() { // the wait keeps a domain from having itself checked all the time
			check.due = earlier(check.due, now.Add(max(firstRetry, check.keyExpiry.Sub(now))))
		}
		if d.owesLasting(check) {
			d.attestSoon(check.id)
		}
		if check.doubted { // since the token was found
			check.due = now
		}
		if check.overtaken && check.latest > record.Sequence { // the later record may have other keys
			check.due = now
		}
		d.unsaved.Add(check.id)
	})
}

// silentSince returns when a domain's silence began, given that time before a check. It is zero after an answer.
func silentSince(before time.Time, silent bool, now time.Time) time.Time {
	switch {
	case !silent:
		return time.Time{}
	case before.IsZero():
		return now
	}
	return before
}

// finishCheck applies the result of a check and schedules the next one, unless the check was
// replaced or dropped in the meantime.
func (d *Directory) finishCheck(check *domainCheck, change func(now time.Time)) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.byIssuer[check.key()] != check {
		return
	}
	change(d.options.Now())
	d.reschedule(check)
	d.applyChange(check)
	d.wake.Send()
}

func (d *Directory) forget(check *domainCheck) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.byIssuer[check.id] == check {
		d.drop(check)
		d.cache.Remove(check.id)
	}
}

// applyChange updates what depends on a check: the group that counts it, the cache and the disk.
// The caller holds mu.
func (d *Directory) applyChange(check *domainCheck) {
	d.regroup(check)
	if check.isConfirmed() {
		d.unsaved.Add(check.id)
	}
	d.cache.Remove(check.id)
	// A restart finds the checks that have lost their token among the ended sightings, but not the others.
	if attempted := check.isAttempt() && (d.options.Shared || !check.everSeen); attempted || check.attempted {
		check.attempted = attempted
		d.unsavedAttempts.Add(check.id)
	}
}

// backoff returns the wait after a failure that follows this many others.
func (d *Directory) backoff(failures int) time.Duration {
	wait := firstRetry << min(failures, 16)
	return min(wait, d.options.RecheckEvery)
}
