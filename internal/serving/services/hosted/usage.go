package hosted

import (
	"context"
	"encoding/json"
	"fmt"
	"sync"
	"time"

	"mirnode/internal/base/refusal"

	"golang.org/x/sync/errgroup"
)

const (
	// usageSpace is the space of the store's state that has what payers used, by their IDs.
	usageSpace = "usage"
	// saveUsageEvery is the time after which uses are on disk; a crash can forget as much.
	saveUsageEvery = time.Minute
	// maxSaves bounds the writes that wait for the disk at a time. They share its syncs.
	maxSaves = 64
)

// usage is what a payer used in this day and month.
type usage struct {
	Version int         `json:"version"`
	Day     string      `json:"day"`   // 2026-12-31, UTC
	Month   string      `json:"month"` // 2026-12
	InDay   map[Use]int `json:"inDay"`
	InMonth map[Use]int `json:"inMonth"`
}

// in returns the counts of a period, which can be changed.
func (u *usage) in(per Period) map[Use]int {
	if per == Day {
		return u.InDay
	}
	return u.InMonth
}

// usages has the usage of all payers. It is safe for concurrent use.
type usages struct {
	mu      sync.Mutex
	byPayer map[string]*usage
	changed map[string]bool // since it was saved

	saving sync.Mutex // held while changes are written, so that none overtakes another
}

// of returns a payer's usage, with counts that are over set to 0. The caller holds mu.
func (s *usages) of(payer string, now time.Time) *usage {
	u := s.byPayer[payer]
	if u == nil {
		u = &usage{Version: documentVersion}
		s.byPayer[payer] = u
	}
	if day := now.Format(time.DateOnly); u.Day != day {
		u.Day, u.InDay = day, make(map[Use]int)
	}
	if month := now.Format("2006-01"); u.Month != month {
		u.Month, u.InMonth = month, make(map[Use]int)
	}
	return u
}

// inherit has a payer begin where another one is, unless it used more itself. Else an issuer that
// changes its organisation would have its quotas anew.
func (s *usages) inherit(to, from string, now time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	heir, before := s.of(to, now), s.of(from, now)
	for _, per := range quotas {
		for use, n := range before.in(per) {
			heir.in(per)[use] = max(heir.in(per)[use], n)
		}
	}
	s.changed[to] = true
}

// next returns when a quota begins anew.
func (p Period) next(now time.Time) time.Time {
	year, month, day := now.Date()
	if p == Day {
		return time.Date(year, month, day+1, 0, 0, 0, 0, time.UTC)
	}
	return time.Date(year, month+1, 1, 0, 0, 0, 0, time.UTC)
}

func (h *Issuers) loadUsage() error {
	all, err := h.options.Store.State(usageSpace)
	if err != nil {
		return err
	}
	month := h.options.Now().UTC().Format("2006-01")
	for payer, value := range all {
		u := new(usage)
		if err := json.Unmarshal(value, u); err != nil {
			return fmt.Errorf("the usage of %s: %w", payer, err)
		}
		if u.Month != month || u.InDay == nil || u.InMonth == nil {
			h.usages.changed[payer] = true // it will be removed
			continue
		}
		h.usages.byPayer[payer] = u
	}
	return nil
}

// Charge counts n uses against the quotas of the caller's payer, or as many as are left, and returns
// how many it counted. If that is not all, the error is a refusal of kind TooMany, which says when the
// quota begins anew. It reads memory only; the counts are on disk within a minute.
func (h *Issuers) Charge(caller Caller, use Use, n int) (counted int, err error) {
	now := h.options.Now().UTC()
	tier := h.options.Policy.Tiers[caller.Tier]
	h.usages.mu.Lock()
	defer h.usages.mu.Unlock()
	u := h.usages.of(caller.Payer, now)
	for _, per := range quotas { // the longest last: if both are used up, it is the one to wait for
		quota := tier.quota(use, per)
		left := max(0, quota-u.in(per)[use])
		if quota == 0 || left > n || left == n && err == nil {
			continue
		}
		again := per.next(now)
		n, err = left, &refusal.Error{
			Kind: refusal.TooMany, RetryAfter: again.Sub(now),
			Message: fmt.Sprintf("the plan's quota of %d %s per %s is used up", quota, use, per),
			Hint: fmt.Sprintf("the quota resets at %s; the operator of %s can give you a larger plan",
				again.Format(time.RFC3339), h.options.Home),
		}
	}
	if n == 0 {
		return 0, err
	}
	for _, per := range quotas {
		u.in(per)[use] += n
	}
	h.usages.changed[caller.Payer] = true
	return n, err
}

// GiveBack returns uses that were charged and came to nothing.
func (h *Issuers) GiveBack(caller Caller, use Use, n int) {
	h.usages.mu.Lock()
	defer h.usages.mu.Unlock()
	u := h.usages.of(caller.Payer, h.options.Now().UTC())
	for _, per := range quotas {
		u.in(per)[use] = max(0, u.in(per)[use]-n) // it may be a new day
	}
	h.usages.changed[caller.Payer] = true
}

// Usage is what an issuer's payer may use, and has used.
type Usage struct {
	Payer string    `json:"payer"` // the issuer, or the organisation that it belongs to
	Plan  string    `json:"plan,omitzero"`
	Until time.Time `json:"planUntil,omitzero"`
	Tier  string    `json:"tier,omitzero"` // whose limits apply
	// Rates are the tier's limits that refill steadily.
	Rates  []Limit `json:"rates"`
	Counts []Count `json:"usage"`
}

// Count is what was used of something in this day or month.
type Count struct {
	Use    Use       `json:"use"`
	Per    Period    `json:"per"`
	Used   int       `json:"used"`
	Limit  int       `json:"limit,omitzero"` // 0: none
	Resets time.Time `json:"resetsAt"`
}

// Usage returns what the payer of an issuer used. Errors are a refusal (NotFound, Forbidden) and those
// of reading.
func (h *Issuers) Usage(ctx context.Context, id string) (Usage, error) {
	issuer, err := h.issuer(ctx, id)
	if err != nil {
		return Usage{}, err
	}
	d := issuer.document.Load()
	p, caller := h.planOf(d), h.callerOf(issuer)
	view := Usage{Payer: caller.Payer, Plan: p.Name, Until: p.Until, Tier: caller.Tier, Rates: []Limit{}}
	for _, l := range h.options.Policy.Tiers[caller.Tier] {
		if l.Per.Steady() > 0 {
			view.Rates = append(view.Rates, l)
		}
	}
	view.Counts = h.Quotas(caller, Uses()...)
	return view, nil
}

// Quotas returns what the caller's payer used of something in this day and month.
func (h *Issuers) Quotas(caller Caller, uses ...Use) []Count {
	now := h.options.Now().UTC()
	tier := h.options.Policy.Tiers[caller.Tier]
	h.usages.mu.Lock()
	defer h.usages.mu.Unlock()
	u := h.usages.of(caller.Payer, now)
	list := make([]Count, 0, len(uses)*len(quotas))
	for _, use := range uses {
		for _, per := range quotas {
			list = append(list, Count{use, per, u.in(per)[use], tier.quota(use, per), per.next(now)})
		}
	}
	return list
}

// SaveUsage writes the counts that changed since the last time. Run does it each minute; whoever stops
// the node calls it after the last request.
func (h *Issuers) SaveUsage(ctx context.Context) error {
	s := &h.usages
	s.saving.Lock()
	defer s.saving.Unlock()
	s.mu.Lock()
	values := make(map[string][]byte, len(s.changed))
	for payer := range s.changed {
		if u := s.byPayer[payer]; u != nil {
			values[payer], _ = json.Marshal(u) // it has only texts and numbers
		} else {
			values[payer] = nil
		}
	}
	clear(s.changed)
	s.mu.Unlock()
	var writes errgroup.Group
	writes.SetLimit(maxSaves)
	for payer, value := range values {
		writes.Go(func() error {
			err := h.options.Store.PutState(ctx, usageSpace, payer, value)
			if err != nil {
				s.mu.Lock()
				s.changed[payer] = true
				s.mu.Unlock()
			}
			return err
		})
	}
	if err := writes.Wait(); err != nil {
		return fmt.Errorf("saving what was used: %w", err)
	}
	return nil
}
