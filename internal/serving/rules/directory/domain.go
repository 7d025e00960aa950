package directory

import (
	"context"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/format/lookalike"
	"mirnode/internal/reading/position"
	"mirnode/internal/serving/services/issuers"
	"mirnode/internal/serving/trust/anchors"
	"mirnode/internal/serving/trust/keyhistory"
	"mirnode/protocol"
	"mirnode/store"
)

// Bounds of what is read about one domain.
const (
	maxHolders    = 32
	maxDomainKeys = 20
	latestClaims  = 5
)

// Domain is a domain with its issuers and their assertions. Only the overview has keys and claims.
type Domain struct {
	Name string
	// Since is when the longest-standing of the present issuers verified it. It is zero if there is
	// no such issuer.
	Since       time.Time
	Holders     []Profile // those that verified it first come first
	MoreHolders bool      // Holders and Statements leave out the latest issuers
	Former      []Tenure  // of issuers that no longer hold it, the latest first
	// WithheldHolders has the notices about the issuers that are left out because they are withheld.
	WithheldHolders []client.Withheld
	NoAssertions    bool // the node knows no issuers at all
	Statements

	Keys     []keyhistory.DomainKey
	MoreKeys bool
	// Claims are the latest few, without those that a thief may have signed. HasClaims is set if
	// there are any at all, and NotKept if the node is a partial one that did not look.
	Claims             []Claim
	HasClaims, NotKept bool
}

// Parent returns the registrable domain of which this is a subdomain, or "".
func (d *Domain) Parent() string {
	if parent := lookalike.Registrable(d.Name); parent != d.Name {
		return parent
	}
	return ""
}

// Domain returns what the node knows about a domain, which is in lower case. A domain of which it
// knows nothing is no error.
func (d *Directory) Domain(ctx context.Context, name string, view View) (*Domain, error) {
	covered := d.Coverage.Now()
	found := &Domain{Name: name, NoAssertions: !d.keepsAssertions()}
	found.Coverage = covered.Summary()
	if d.keepsAssertions() {
		parties, err := d.findHolders(ctx, found)
		if err != nil {
			return nil, err
		}
		if found.Statements, err = d.statements(ctx, name, parties, view, covered); err != nil {
			return nil, err
		}
		found.leaveOutLater(&found.Denials)
		found.leaveOutLater(&found.Others)
	}
	found.addBlocks(d.Blocks.OfDomain(name))
	if !view.Overview() {
		return found, nil
	}
	var err error
	if found.Keys, found.MoreKeys, err = d.KeyHistory.Keys(ctx, name, maxDomainKeys); err != nil {
		return nil, err
	}
	return found, d.findLatestClaims(ctx, found)
}

// stillVouches reports whether a domain still publishes a key of an issuer that no longer holds it. A
// home can replace an issuer's domain, but it cannot remove the key.
func stillVouches(domain string, state *issuers.State) bool {
	return !state.Withheld.Whole() && slices.ContainsFunc(state.Record.Keys, func(key protocol.IssuerKey) bool {
		return state.VouchedFor(key.Fingerprint, domain, anchors.FromNowOn)
	})
}

// leaveOutLater removes what former issuers have said without the domain.
func (d *Domain) leaveOutLater(list *List) {
	list.Assertions = slices.DeleteFunc(list.Assertions, func(a client.Assertion) bool {
		holds := slices.ContainsFunc(d.Holders, func(p Profile) bool { return p.ID == a.Issuer.Party() })
		return !holds && position.FindingOf(&a, nil).Domain != d.Name
	})
}

// findHolders fills in the present and the former issuers of a domain. It returns the present ones, and
// the former ones for whose keys the domain still vouches.
func (d *Directory) findHolders(ctx context.Context, domain *Domain) (parties []*issuers.State, _ error) {
	seen := make(map[string]bool)
	for _, id := range d.Issuers.Holders(domain.Name) {
		if domain.MoreHolders = len(parties) == maxHolders; domain.MoreHolders {
			break
		}
		state, err := d.present(ctx, id)
		if err != nil {
			return nil, err
		}
		if state == nil || seen[state.Record.ID] {
			continue
		}
		seen[state.Record.ID] = true
		held, since := heldNow(state)
		switch {
		case held != domain.Name:
			if stillVouches(domain.Name, state) {
				parties = append(parties, state)
			}
			past := pastOf(state)
			if i := slices.IndexFunc(past, func(t Tenure) bool { return t.Domain == domain.Name }); i >= 0 {
				domain.Former = append(domain.Former, past[i])
			}
			continue
		case state.Withheld.Whole():
			domain.WithheldHolders = append(domain.WithheldHolders, *state.Withheld)
		default:
			parties, domain.Holders = append(parties, state), append(domain.Holders, profileOf(state))
		}
		if domain.Since.IsZero() || since.Before(domain.Since) {
			domain.Since = since
		}
	}
	slices.SortFunc(domain.Former, latestFirst)
	domain.Former, _ = pageOf(domain.Former, 0)
	return parties, nil
}

// findLatestClaims fills in a domain's latest claims, unless the node would have to ask a peer.
func (d *Directory) findLatestClaims(ctx context.Context, domain *Domain) error {
	if domain.NotKept = d.Partial.Describe() != nil; domain.NotKept {
		return nil
	}
	page, err := d.claims(ctx, store.Query{Domain: domain.Name, Limit: latestClaims}, nil)
	if err != nil {
		return err
	}
	domain.HasClaims = len(page.Claims) > 0
	domain.Claims = slices.DeleteFunc(page.Claims, func(c Claim) bool { return c.Key.LoggedAfterEnd })
	return nil
}
