package limit

import (
	"fmt"
	"math"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"mirnode/internal/format/lookalike"
	"mirnode/internal/serving/services/hosted"
)

// budgetOfUse names the budget of each use, in headers and metrics, and says what it is for.
var budgetOfUse = map[hosted.Use]struct{ name, does string }{
	hosted.UseLookups: {"assertion-lookup", "look-ups of many files with the issuer's API keys"},
	hosted.UseWrites:  {"assertion-write", "writing with the issuer's API keys"},
	hosted.UseEvents:  {"events", "events with the issuer's API keys"},
	hosted.UseClaims:  {"claims", "claims with the issuer's API keys"},
	hosted.UseHistory: {"history", "histories with the issuer's API keys"},
}

// tierBudgets returns the budgets of the tiers' limits that refill steadily.
func tierBudgets(s *Set) map[string]map[hosted.Use]*Budget[string] {
	tiers := make(map[string]map[hosted.Use]*Budget[string])
	for name, tier := range s.Policy.Tiers {
		tiers[name] = make(map[hosted.Use]*Budget[string])
		for _, l := range tier {
			if l.Per.Steady() == 0 {
				continue
			}
			about := budgetOfUse[l.Use]
			b := newBudget[string](s, about.name, about.does,
				Rate{PerSecond: float64(l.Count) / l.Per.Steady().Seconds(), Burst: l.Count})
			b.listed = "GET /issuers/{issuerId}/usage"
			tiers[name][l.Use] = b
		}
	}
	return tiers
}

// BudgetFor returns the budget of a use that applies to a caller: that of its tier, or else the one
// for all issuers. nil is no limit.
func (s *Set) BudgetFor(caller *hosted.Caller, use hosted.Use) *Budget[string] {
	if b := s.tiers[caller.Tier][use]; b != nil {
		return b
	}
	switch use {
	case hosted.UseLookups:
		return s.assertionLookup
	case hosted.UseWrites:
		return s.assertionWrite
	}
	return nil
}

// ImportOf returns the budget for a verified domain's requests about many files, and its key there.
// Subdomains cost nothing, so they share one bucket. The budget is nil if the caller has no verified
// domain, or if its tier limits the use: the caller's ordinary budgets apply then.
func (s *Set) ImportOf(caller *hosted.Caller, use hosted.Use) (_ *Budget[string], key string) {
	if !s.allowsBulk(caller, use) {
		return nil, ""
	}
	return s.imports, lookalike.Registrable(caller.Domain)
}

// ErasuresOf returns the budget for a caller's erasures, by payer. It is the budget for writing if the caller
// has no verified domain, or if its tier sets the rate of writes.
func (s *Set) ErasuresOf(caller *hosted.Caller) *Budget[string] {
	if !s.allowsBulk(caller, hosted.UseWrites) {
		return s.BudgetFor(caller, hosted.UseWrites)
	}
	return s.erasures
}

// allowsBulk reports whether a caller has a verified domain, and no tier that sets the rate of a use.
func (s *Set) allowsBulk(caller *hosted.Caller, use hosted.Use) bool {
	return caller.Domain != "" && s.tiers[caller.Tier][use] == nil
}

// Plan counts what one request uses against the plan of the partner who sent it, and shows what is
// left in the headers of the answer.
type Plan struct {
	set    *Set
	header http.Header // of the answer
	caller *hosted.Caller
	use    hosted.Use
}

// NewPlan returns the plan of one request. h is the header of its answer.
func (s *Set) NewPlan(h http.Header, caller *hosted.Caller, use hosted.Use) *Plan {
	return &Plan{set: s, header: h, caller: caller, use: use}
}

// Charge counts n uses, or as many as the plan's budget and quotas still allow. It returns how many
// it counted, and why not all.
func (p *Plan) Charge(n int) (allowed int, err error) {
	allowed, err = p.set.Quotas.Charge(*p.caller, p.use, n)
	if b := p.set.BudgetFor(p.caller, p.use); b != nil {
		if taken := b.TakeUpTo(p.caller.Payer, allowed); taken < allowed {
			p.set.Quotas.GiveBack(*p.caller, p.use, allowed-taken)
			err = b.Exhausted(p.caller.Payer, allowed-taken)
			allowed = taken
		}
		b.Show(p.header, p.caller.Payer, 0)
	}
	p.set.showQuotas(p.header, p.caller, p.use)
	return allowed, err
}

// Refund returns n uses that came to nothing to the quotas. The budget refills by itself.
func (p *Plan) Refund(n int) {
	p.set.Quotas.GiveBack(*p.caller, p.use, n)
	p.set.showQuotas(p.header, p.caller, p.use)
}

// WithinQuota runs do if the quotas allow one more use, which only counts if do succeeds and reports
// that it has done something. It is for requests that have been counted against the budget already.
func (p *Plan) WithinQuota(do func() (done bool, err error)) error {
	_, err := p.set.Quotas.Charge(*p.caller, p.use, 1)
	p.set.showQuotas(p.header, p.caller, p.use)
	if err != nil {
		return err
	}
	done, err := do()
	if err != nil || !done {
		p.Refund(1)
	}
	return err
}

// showQuotas states the quotas of a use in the RateLimit headers, behind the budget.
func (s *Set) showQuotas(h http.Header, caller *hosted.Caller, use hosted.Use) {
	if caller.Tier == "" {
		return
	}
	var policy, state []string
	for _, q := range s.Quotas.Quotas(*caller, use) {
		if q.Limit == 0 {
			continue
		}
		window := 24 * time.Hour
		if q.Per == hosted.Month {
			window = q.Resets.Sub(q.Resets.AddDate(0, -1, 0))
		}
		policy = append(policy, fmt.Sprintf("%q;q=%d;w=%.0f", quotaName(use, q.Per), q.Limit, window.Seconds()))
		state = append(state, fmt.Sprintf("%q;r=%d;t=%.0f", quotaName(use, q.Per), max(0, q.Limit-q.Used),
			math.Ceil(q.Resets.Sub(s.Now()).Seconds())))
	}
	setItems(h, "Ratelimit-Policy", use, policy)
	setItems(h, "Ratelimit", use, state)
}

func quotaName(use hosted.Use, per hosted.Period) string { return string(use) + "-" + string(per) }

// setItems replaces the items of a use's quotas in a header that is a list.
func setItems(h http.Header, name string, use hosted.Use, items []string) {
	var list []string
	if before := h[name]; before != nil {
		list = slices.DeleteFunc(strings.Split(before[0], ", "), func(item string) bool {
			return strings.HasPrefix(item, strconv.Quote(quotaName(use, hosted.Day))) ||
				strings.HasPrefix(item, strconv.Quote(quotaName(use, hosted.Month)))
		})
	}
	if list = append(list, items...); len(list) > 0 {
		h[name] = []string{strings.Join(list, ", ")} // the earlier slice may be shared by requests
	}
}
