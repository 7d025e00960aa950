package hosted

import (
	"cmp"
	"context"
	"encoding/hex"
	"slices"
	"strings"

	"mirnode/internal/base/refusal"
	"mirnode/internal/base/untrusted"
	"mirnode/protocol"
)

// organisationPrefix begins an organisation's ID; 32 hex digits follow.
const organisationPrefix = "org_"

func isOrganisation(id string) bool {
	digits, ok := strings.CutPrefix(id, organisationPrefix)
	_, err := hex.DecodeString(digits)
	return ok && len(digits) == 32 && err == nil && strings.ToLower(digits) == digits
}

func checkOrganisation(id string) error {
	if !isOrganisation(id) {
		return refusal.New(refusal.Invalid, "an organisation's ID is org_ and 32 hex digits",
			"%s is not an organisation's ID",
			untrusted.Quote(id))
	}
	return nil
}

// CreateFor is Create for an organisation, which may have at most Policy.PerOrganisation issuers.
// The account of the context's caller may create five times as many in all its organisations.
// Further errors are a refusal for the organisation's ID (Invalid) and for one issuer too many
// (Forbidden).
func (h *Issuers) CreateFor(ctx context.Context, organisation, name string, withAPIKey bool) (Issuer, string, error) {
	if err := checkOrganisation(organisation); err != nil {
		return Issuer{}, "", err
	}
	return h.create(ctx, organisation, name, withAPIKey)
}

// checkRoom refuses one issuer too many, of this node or of an organisation.
func (h *Issuers) checkRoom(organisation string) error {
	h.mu.RLock()
	defer h.mu.RUnlock()
	if len(h.byID) >= h.options.Policy.MaxIssuers {
		return h.full()
	}
	if n := len(h.organisations[organisation]); organisation != "" && n >= h.options.Policy.PerOrganisation {
		return refusal.New(refusal.Forbidden, "use one of them, or ask the operator of "+h.options.Home+" for more",
			"the organisation has %d issuers, which is the limit", n)
	}
	return nil
}

// SetOrganisation gives an issuer to an organisation, or releases it for "". An issuer of another
// organisation has to be released first. PerOrganisation does not apply. The issuer's API keys
// keep working, but for the issuer alone (see [Caller]). Errors are a refusal (Invalid, NotFound,
// Forbidden) and those of the store.
func (h *Issuers) SetOrganisation(ctx context.Context, id, organisation string) error {
	if organisation != "" {
		if err := checkOrganisation(organisation); err != nil {
			return err
		}
	}
	issuer, err := h.lockIssuer(ctx, id)
	if err != nil {
		return err
	}
	defer issuer.release()
	before := issuer.document.Load().Organisation
	switch {
	case before == organisation:
		return nil
	case before != "" && organisation != "":
		return refusal.New(refusal.Invalid, "its organisation has to release it first",
			"the issuer %s belongs to another "+
				"organisation", id)
	}
	err = h.rewrite(ctx, issuer, func(d *document) { d.Organisation, d.Moves = organisation, d.Moves+1 })
	if err != nil {
		return err
	}
	h.usages.inherit(cmp.Or(organisation, id), cmp.Or(before, id), h.options.Now().UTC())
	h.mu.Lock()
	defer h.mu.Unlock()
	h.leave(before, id)
	h.join(organisation, id)
	return nil
}

// OfOrganisation returns the IDs of an organisation's issuers, sorted. It reads memory only.
func (h *Issuers) OfOrganisation(organisation string) []string {
	h.mu.RLock()
	defer h.mu.RUnlock()
	return slices.Clone(h.organisations[organisation])
}

// OrganisationOf returns the ID of the organisation that the issuer belongs to, or "" if there is
// none or the issuer is unknown. It reads memory only.
func (h *Issuers) OrganisationOf(id string) string {
	h.mu.RLock()
	defer h.mu.RUnlock()
	if issuer := h.byID[id]; issuer != nil {
		return issuer.document.Load().Organisation
	}
	return ""
}

// join adds an issuer to those of an organisation, and leave removes it. The caller holds mu.
func (h *Issuers) join(organisation, id string) {
	if organisation == "" {
		return
	}
	list := h.organisations[organisation]
	if at, there := slices.BinarySearch(list, id); !there {
		h.organisations[organisation] = slices.Insert(list, at, id)
	}
}

func (h *Issuers) leave(organisation, id string) {
	list := h.organisations[organisation]
	at, there := slices.BinarySearch(list, id)
	if !there {
		return
	}
	if list = slices.Delete(list, at, at+1); len(list) == 0 {
		delete(h.organisations, organisation)
		return
	}
	h.organisations[organisation] = list
}

// HasDomain returns nil if a VERIFIED issuer of the caller's payer has verified the domain, which is in
// lower case, or a refusal of kind Forbidden. For a caller that is IssuerOnly, no other issuer
// counts. It reads memory only.
func (h *Issuers) HasDomain(caller Caller, domain string) error {
	h.mu.RLock()
	defer h.mu.RUnlock()
	ids := []string{caller.Issuer}
	if caller.Organisation != "" && !caller.IssuerOnly {
		ids = h.organisations[caller.Organisation]
	}
	for _, id := range ids {
		issuer := h.byID[id]
		if issuer == nil {
			continue
		}
		if s := issuer.summary.Load(); s.domain == domain && s.status == protocol.IssuerVerified {
			return nil
		}
	}
	return refusal.New(refusal.Forbidden,
		"prove that it is yours: POST /issuers/"+caller.Issuer+"/domain, or mir issuer verify-domain "+domain,
		"the API key's issuer has not verified the domain %s", domain)
}
