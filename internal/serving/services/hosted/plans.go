package hosted

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"mirnode/internal/base/refusal"
)

// plansSpace is the space of the store's state that has the plans of organisations, by their IDs.
// Those of other issuers are in their documents.
const plansSpace = "plans"

// plan is what the operator gave a payer.
type plan struct {
	Version int       `json:"version"`
	Name    string    `json:"plan"`
	Until   time.Time `json:"until,omitzero"` // zero: without an end
}

func (p plan) active(now time.Time) bool {
	return p.Name != "" && (p.Until.IsZero() || now.Before(p.Until))
}

func (h *Issuers) loadPlans() error {
	all, err := h.options.Store.State(plansSpace)
	if err != nil {
		return err
	}
	for organisation, value := range all {
		var p plan
		if err := json.Unmarshal(value, &p); err != nil {
			return fmt.Errorf("the plan of %s: %w", organisation, err)
		}
		if p.Version != documentVersion {
			return fmt.Errorf("the plan of %s has version %d: a later version of this program wrote it", organisation,
				p.Version)
		}
		h.plans[organisation] = p
	}
	return nil
}

// planOf returns the plan that counts for an issuer: that of its organisation, or else its own.
func (h *Issuers) planOf(d *document) plan {
	if d.Organisation != "" {
		h.mu.RLock()
		p := h.plans[d.Organisation]
		h.mu.RUnlock()
		if p.Name != "" {
			return p
		}
	}
	return plan{Name: d.Plan, Until: d.PlanUntil}
}

// tierOf returns the name of the tier whose limits apply to an issuer, or "". A plan that has the name
// of no tier has no limits of its own.
func (h *Issuers) tierOf(d *document) string {
	tiers := h.options.Policy.Tiers
	if len(tiers) == 0 {
		return ""
	}
	name := DefaultTier
	if p := h.planOf(d); p.active(h.options.Now()) {
		name = p.Name
	}
	if _, known := tiers[name]; known {
		return name
	}
	return ""
}

// checkPlan refuses what needs a plan if there is none, or none any more.
func (h *Issuers) checkPlan(d *document, action Action) error {
	p, now := h.planOf(d), h.options.Now()
	if !h.options.Policy.RequirePlan || !needPlan[action] || p.active(now) {
		return nil
	}
	what := "the issuer has none"
	if p.Name != "" {
		what = fmt.Sprintf("the plan %s ended at %s", p.Name, p.Until.UTC().Format(time.RFC3339))
	}
	return refusal.New(refusal.PaymentRequired, "ask the operator of "+h.options.Home+
		" for a plan; look-ups and revocations need none", "an active plan is needed to %s, and %s", action, what)
}

// SetPlan sets the name of the issuer's plan, of at most 64 characters, or "" for none, and when it
// ends; zero is never. If the issuer belongs to an organisation, the plan is the organisation's, and
// counts for all its issuers. A plan with the name of a tier has the tier's limits.
func (h *Issuers) SetPlan(ctx context.Context, id, name string, until time.Time) error {
	switch {
	case !plain(name, maxPlan):
		return refusal.New(refusal.Invalid, "",
			"a plan's name can have at most %d characters, and no control characters", maxPlan)
	case !until.IsZero() && name == "":
		return refusal.New(refusal.Invalid, "name the plan, or leave out the expiry time",
			"an expiry time requires a plan")
	case !until.IsZero() && !until.After(h.options.Now()):
		return refusal.New(refusal.Invalid, `"" as the plan's name ends it now`, "%s is not in the future",
			until.UTC().Format(time.RFC3339))
	}
	issuer, err := h.lockIssuer(ctx, id)
	if err != nil {
		return err
	}
	defer issuer.release()
	if organisation := issuer.document.Load().Organisation; organisation != "" {
		if err := h.setOrganisationsPlan(ctx, organisation, plan{documentVersion, name, until.UTC()}); err != nil {
			return err
		}
		name, until = "", time.Time{} // the issuer's own would come back with the end of the other
	}
	return h.rewrite(ctx, issuer, func(d *document) { d.Plan, d.PlanUntil = name, until.UTC() })
}

func (h *Issuers) setOrganisationsPlan(ctx context.Context, organisation string, p plan) (err error) {
	h.planning.Lock()
	defer h.planning.Unlock()
	var value []byte // removes it
	if p.Name != "" {
		if value, err = json.Marshal(p); err != nil {
			return err
		}
	}
	if err := h.options.Store.PutState(context.WithoutCancel(ctx), plansSpace, organisation, value); err != nil {
		return fmt.Errorf("saving the organisation's plan: %w", err)
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	h.plans[organisation] = p
	return nil
}
