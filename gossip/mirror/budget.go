package mirror

import (
	"errors"
	"slices"
	"sync"
	"time"

	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/moderation/budget"
	"mirnode/store"
)

// This file has the budgets of a mirror: entries are counted by the domain of their log, and the bytes
// of bodies by their payer.

// budgets limit the entries that the logs of each domain may send: one token bucket fills by the
// second, another by the day. A domain that sends millions of entries delays only itself, and a new
// log does not bring new tokens.
type budgets struct {
	perSecond, perDay float64

	mu      sync.Mutex
	domains map[string]*tokens // owned by mu; at most maxBudgets
}

// tokens are what is left for one domain, one for each entry.
type tokens struct {
	short, long float64
	at          time.Time
}

const (
	// maxBudgets bounds the remembered domains. It must exceed the number of peers, since a
	// forgotten domain begins with full buckets.
	maxBudgets = 16_384
	// burstSeconds is how many seconds' worth of tokens the short bucket holds.
	burstSeconds = 4
	// refusedCost is the extra cost of a refused record, which took a body and a verification.
	refusedCost = 7
)

// dailyLimit says whether entries count towards the limit per day, besides that per second.
type dailyLimit bool

const withDaily, withoutDaily dailyLimit = true, false

func (b *budgets) init(l *Limits) {
	b.perSecond, b.perDay = float64(l.EntriesPerSecond), float64(l.EntriesPerDay)
	b.domains = make(map[string]*tokens)
}

// take grants up to want entries of an origin. 0 means that its budget is used up.
func (b *budgets) take(origin string, want int, now time.Time, daily dailyLimit) int {
	b.mu.Lock()
	defer b.mu.Unlock()
	one := b.refill(origin, now)
	granted := min(want, int(one.short))
	if daily {
		granted = min(granted, int(one.long))
	}
	if granted <= 0 {
		return 0
	}
	one.short -= float64(granted)
	if daily {
		one.long -= float64(granted)
	}
	return granted
}

// refund returns n tokens that were granted and not used.
func (b *budgets) refund(origin string, n int, now time.Time, daily dailyLimit) {
	b.charge(origin, -n, now, daily)
}

// charge takes n more tokens. The debt is bounded by one full bucket each, so that it ends.
func (b *budgets) charge(origin string, n int, now time.Time, daily dailyLimit) {
	b.mu.Lock()
	defer b.mu.Unlock()
	one := b.refill(origin, now)
	one.short = max(one.short-float64(n), -burstSeconds*b.perSecond)
	if daily {
		one.long = max(one.long-float64(n), -b.perDay)
	}
}

// refill returns the budget of an origin's domain, filled up to now. The caller holds mu.
func (b *budgets) refill(origin string, now time.Time) *tokens {
	domain := domainOf(origin)
	one := b.domains[domain]
	if one == nil {
		if len(b.domains) >= maxBudgets {
			clear(b.domains)
		}
		one = &tokens{short: burstSeconds * b.perSecond, long: b.perDay, at: now}
		b.domains[domain] = one
	}
	if passed := now.Sub(one.at).Seconds(); passed > 0 {
		one.short = min(one.short+passed*b.perSecond, burstSeconds*b.perSecond)
		one.long = min(one.long+passed*b.perDay/(24*60*60), b.perDay)
		one.at = now
	}
	return one
}

// charges are the records of a batch that were counted against the storage budgets.
type charges []charged

type charged struct {
	outcome *store.Outcome
	refund  func()
}

// admit charges a verified record in the log of home to its payer, unless it is held already. If the
// record does not fit, admit returns how long it has to wait.
func (m *Mirror) admit(paid *charges, home string, o *store.Outcome, at ...store.LogPosition) (wait time.Duration) {
	if m.ledger == nil || o.State != store.Held || o.Record == nil || home == m.own.Origin.Domain {
		return 0
	}
	charge, counts := budget.OfMirrored(o.Record, home, m.loggedAt(at...))
	if !counts {
		return 0
	}
	inHistory := func(p store.LogPosition) bool { return m.ledger.History().Has(p.Origin, p.Index, p.IngestedAt) }
	if slices.ContainsFunc(at, inHistory) {
		charge = m.ledger.OfHistory(charge)
	}
	refund, err := m.ledger.Spend(charge)
	if refused, ok := errors.AsType[*refusal.Error](err); ok {
		return refused.RetryAfter
	}
	*paid = append(*paid, charged{o, refund})
	return 0
}

// admitOrPostpone is admit for a body that is not on disk. One that does not fit is dropped and fetched
// again later. Until then it counts as missing, so records that depend on it wait for it.
func (m *Mirror) admitOrPostpone(paid *charges, o *store.Outcome, at store.LogPosition) {
	if wait := m.admit(paid, domainOf(at.Origin), o, at); wait > 0 {
		// Bodies that are due at the same time are fetched in log order.
		until := m.now().Add(wait).Truncate(time.Minute)
		*o = store.Outcome{Index: o.Index, State: store.Missing, Until: until}
	}
}

// admitQuarantined is admit for records that are about to leave the quarantine, where they cost their
// payer nothing because anybody may have forged them. Those that do not fit stay there.
func (m *Mirror) admitQuarantined(waiting []store.QuarantinedRecord, outcomes []store.Outcome) (paid charges) {
	for i := range waiting {
		if m.admit(&paid, domainOf(waiting[i].Origin), &outcomes[i], waiting[i].Positions...) > 0 {
			outcomes[i].State = store.Quarantined
		}
	}
	return paid
}

// settle refunds the records that were not stored after all. failed is the error of storing them.
func (paid charges) settle(failed error) {
	for _, one := range paid {
		if failed != nil || one.outcome.State != store.Held {
			one.refund()
		}
	}
}
