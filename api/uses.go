package api

import (
	"fmt"
	"math"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/gin-gonic/gin"

	"mirnode/hosted"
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
func tierBudgets(a *API) map[string]map[hosted.Use]*budget[string] {
	tiers := make(map[string]map[hosted.Use]*budget[string])
	for name, tier := range a.Policy.Tiers {
		tiers[name] = make(map[hosted.Use]*budget[string])
		for _, l := range tier {
			if l.Per.Steady() == 0 {
				continue
			}
			about := budgetOfUse[l.Use]
			b := newBudget[string](a, about.name, about.does,
				Rate{PerSecond: float64(l.Count) / l.Per.Steady().Seconds(), Burst: l.Count})
			b.listed = "GET /issuers/{issuerId}/usage"
			tiers[name][l.Use] = b
		}
	}
	return tiers
}

// budgetFor returns the budget of a use that applies to a caller: that of its tier, or else the one for
// all issuers. nil is no limit.
func (a *API) budgetFor(caller *hosted.Caller, use hosted.Use) *budget[string] {
	if b := a.tiers[caller.Tier][use]; b != nil {
		return b
	}
	switch use {
	case hosted.UseLookups:
		return a.assertionLookup
	case hosted.UseWrites:
		return a.assertionWrite
	}
	return nil
}

// plan counts the claims that a request makes against the plan of the partner who sent it. nil counts
// nothing.
type plan struct {
	api     *API
	c       *gin.Context
	caller  *hosted.Caller
	use     hosted.Use
	counted int
}

// charge counts n claims, or as many as the plan's budget and quotas still allow, and shows both in the
// answer's headers. It returns how many it counted, and why not all. It comes when the claims are known
// to be good and new.
func (p *plan) charge(n int) (allowed int, err error) {
	if p == nil {
		return n, nil
	}
	allowed, err = p.api.Hosted.Charge(*p.caller, p.use, n)
	if b := p.api.budgetFor(p.caller, p.use); b != nil {
		if taken := b.takeUpTo(p.caller.Payer, allowed); taken < allowed {
			p.api.Hosted.GiveBack(*p.caller, p.use, allowed-taken)
			err = b.exhausted(p.caller.Payer, allowed-taken)
			allowed = taken
		}
		b.show(p.c, p.caller.Payer, 0)
	}
	p.counted = allowed
	p.api.showQuotas(p.c, p.caller, p.use)
	return allowed, err
}

// settle returns what was counted for claims that came to nothing: all but the stored ones.
func (p *plan) settle(stored int) {
	if p != nil {
		p.api.giveBack(p.c, p.caller, p.use, p.counted-stored)
	}
}

// chargeQuota counts one use against the quotas of the caller's payer, and shows them in the answer's
// headers. One that comes to nothing is returned with giveBack.
func (a *API) chargeQuota(c *gin.Context, caller *hosted.Caller, use hosted.Use) error {
	_, err := a.Hosted.Charge(*caller, use, 1)
	a.showQuotas(c, caller, use)
	return err
}

// giveBack returns uses that were charged and came to nothing, and corrects the answer's headers.
func (a *API) giveBack(c *gin.Context, caller *hosted.Caller, use hosted.Use, n int) {
	if n > 0 {
		a.Hosted.GiveBack(*caller, use, n)
		a.showQuotas(c, caller, use)
	}
}

// showQuotas states the quotas of a use in the RateLimit headers, behind the budget.
func (a *API) showQuotas(c *gin.Context, caller *hosted.Caller, use hosted.Use) {
	if caller.Tier == "" {
		return
	}
	var policy, state []string
	for _, q := range a.Hosted.Quotas(*caller, use) {
		if q.Limit == 0 {
			continue
		}
		window := 24 * time.Hour
		if q.Per == hosted.Month {
			window = q.Resets.Sub(q.Resets.AddDate(0, -1, 0))
		}
		policy = append(policy, fmt.Sprintf("%q;q=%d;w=%.0f", quotaName(use, q.Per), q.Limit, window.Seconds()))
		state = append(state, fmt.Sprintf("%q;r=%d;t=%.0f", quotaName(use, q.Per), max(0, q.Limit-q.Used),
			math.Ceil(q.Resets.Sub(a.Now()).Seconds())))
	}
	setItems(c.Writer.Header(), "Ratelimit-Policy", use, policy)
	setItems(c.Writer.Header(), "Ratelimit", use, state)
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

// showUsage is GET /issuers/{issuerId}/usage.
func (a *API) showUsage(c *gin.Context, id string) (any, error) {
	return a.Hosted.Usage(c.Request.Context(), id)
}

// partner returns whose API key a submission of claims has. It is nil at a node that takes claims of
// anybody, where no key is needed.
func (a *API) partner(c *gin.Context) (*hosted.Caller, error) {
	if !a.PartnersOnly {
		return nil, nil
	}
	caller, err := a.callerFor(c, hosted.ScopeClaims)
	if err == nil {
		err = a.Hosted.May(caller.Issuer, hosted.ActionSubmitClaims)
	}
	return &caller, err
}
