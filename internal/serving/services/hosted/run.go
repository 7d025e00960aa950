package hosted

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/view"
	"mirnode/protocol"
	"mirnode/store"
)

const (
	// tick is the time between Run's searches for due work.
	tick = 10 * time.Minute
	// firstClosedRetry is the first wait after the log was not open for the result of a check.
	firstClosedRetry = 500 * time.Millisecond
	// perTick bounds the issuers that one tick checks, and those whose last use of API keys it
	// saves.
	perTick = 5_000
	// maxRechecks bounds the domains that are checked at a time. One that does not answer takes
	// checkTimeout.
	maxRechecks = 4
	// maxDoubted bounds the issuers that wait after RecheckSoon. Others get their daily check.
	maxDoubted = 1_024
	// saveUsesEvery bounds how old the stored last use of a key may be.
	saveUsesEvery = time.Hour
)

// Run does the periodic work until the context ends, and then returns nil. It checks domains and
// activity, and saves the last use of API keys, at most once an hour. First it restores issuers
// without a document, and appends every issuer's record to the current log. It must be called once.
func (h *Issuers) Run(ctx context.Context) error {
	// Each kind of work is a job of its own, so that domains that do not answer delay nothing else.
	view.Run(ctx, h.options.Logger,
		view.Job{Step: h.recheckStep()},
		view.Job{Step: view.Once(view.Infallible(h.recheckDoubted))},
		view.Job{Step: view.Every(tick, view.Infallible(h.checkActivities))},
		view.Job{Step: view.Every(tick, view.Infallible(h.saveUses))},
		view.Job{Step: view.Once(view.Infallible(h.syncWithLogs))},
		view.Job{
			Failure: "cannot save the issuers' usage, so a crash would lose it",
			Step:    view.Every(saveUsageEvery, h.SaveUsage), Delay: saveUsageEvery,
		},
	)
	return nil
}

// due returns issuers for which the test holds, at most perTick. The rest follow at later ticks,
// when these are no longer due.
func (h *Issuers) due(test func(issuer *hostedIssuer, b *summary) bool) []*hostedIssuer {
	h.mu.RLock()
	defer h.mu.RUnlock()
	var list []*hostedIssuer
	for _, issuer := range h.byID {
		if test(issuer, issuer.summary.Load()) {
			if list = append(list, issuer); len(list) == perTick {
				break
			}
		}
	}
	return list
}

// recheckStep returns the step that checks the domains that are due. Just after a start the log may
// not take a result yet, and the step then tries again soon.
func (h *Issuers) recheckStep() view.Step {
	pause := firstClosedRetry
	return func(ctx context.Context) (time.Duration, error) {
		if logClosed := h.recheckDue(ctx); !logClosed {
			return tick, nil
		}
		wait := pause
		pause = min(2*pause, tick)
		return wait, nil
	}
}

// recheckDue checks the domains that are due, and reports whether a result has to wait for the log.
func (h *Issuers) recheckDue(ctx context.Context) (logClosed bool) {
	now := h.options.Now()
	list := h.due(func(issuer *hostedIssuer, b *summary) bool {
		if b.verifiedBy != protocol.ByDomain {
			return issuer.lookIsDue(now) || issuer.mayHaveForgottenGap()
		}
		return !now.Before(h.nextCheck(issuer.document.Load(), b.verifiedAt))
	})
	slots := make(chan struct{}, maxRechecks)
	var running sync.WaitGroup
	defer running.Wait()
	var closed atomic.Bool
	for _, issuer := range list {
		select {
		case slots <- struct{}{}:
		case <-ctx.Done():
			return false
		}
		running.Go(func() {
			defer func() { <-slots }()
			_, err := h.recheck(ctx, issuer.id, true)
			if errors.Is(err, store.ErrNotConfirmed) {
				closed.Store(true)
			} else if err != nil && ctx.Err() == nil {
				h.warn("cannot check an issuer's domain", issuer, err)
			}
		})
	}
	running.Wait()
	return closed.Load()
}

// RecheckSoon has Run check an issuer's domain at once, as [Issuers.RecheckDomain] does. It is for
// a caller that has already missed the token, and it does not wait.
func (h *Issuers) RecheckSoon(id string) {
	select {
	case h.doubted <- id:
	default:
	}
}

// recheckDoubted serves RecheckSoon until the context ends.
func (h *Issuers) recheckDoubted(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case id := <-h.doubted:
			_, err := h.RecheckDomain(ctx, id)
			if _, refused := errors.AsType[*refusal.Error](err); err != nil && !refused && ctx.Err() == nil {
				h.options.Logger.Warn("cannot check an issuer's domain", "issuer", id, "error", err)
			}
		}
	}
}

func (h *Issuers) warn(what string, issuer *hostedIssuer, err error) {
	var verdict *refusal.Error
	if !errors.As(err, &verdict) {
		h.options.Logger.Warn(what, "issuer", issuer.id, "error", err)
	}
}

// saveUses saves when API keys were last used, where the stored time is old.
func (h *Issuers) saveUses(ctx context.Context) {
	list := h.due(func(issuer *hostedIssuer, _ *summary) bool {
		d := issuer.document.Load()
		for i := range d.APIKeys {
			k := &d.APIKeys[i]
			active := h.keys[k.Hash] // due holds mu
			if active == nil || active.lastUse.Load() == 0 {
				continue
			}
			if time.Unix(active.lastUse.Load(), 0).Sub(k.LastUsed) >= saveUsesEvery {
				return true
			}
		}
		return false
	})
	for _, issuer := range list {
		if issuer.acquire(ctx) != nil {
			return
		}
		err := h.rewrite(ctx, issuer, func(*document) {})
		issuer.release()
		if err != nil {
			h.warn("cannot save the last use of API keys", issuer, err)
			return // the disk is full, or closed
		}
	}
}
