package directory

import (
	"context"
	"errors"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/base/refusal"
	"mirnode/internal/format/lookalike"
	"mirnode/internal/serving/moderation/withholding"
	"mirnode/internal/serving/services/issuers"
	"mirnode/internal/serving/trust/anchors"
	"mirnode/protocol"
	"mirnode/store"
)

// Profile says who an issuer is.
type Profile struct {
	client.Issuer
	Keys   []client.IssuerKey // the newest first, without their public parts
	Record [32]byte           // the hash of its latest record
}

// Tenure is a time in which this node saw a domain confirm an issuer, and which has ended.
type Tenure struct {
	IssuerID, Domain    string
	FirstSeen, LastSeen time.Time
}

// Issuer is an issuer with its past and its assertions.
type Issuer struct {
	Profile
	Statements
	Past  []Tenure            // the latest first
	Names []client.FormerName // all that the node knows, the latest first; Profile has only a few
}

// Issuer returns what the node knows about the issuer that has, or had, an ID.
func (d *Directory) Issuer(ctx context.Context, id string, view View) (*Issuer, error) {
	if !d.keepsAssertions() {
		return nil, refusal.ErrNoAssertions
	}
	covered := d.Coverage.Now()
	state, err := d.present(ctx, id)
	switch {
	case err != nil:
		return nil, err
	case state == nil:
		return nil, d.unknownIssuer(id)
	case state.Withheld.Whole():
		return nil, &withholding.Error{Notice: state.Withheld}
	}
	found := &Issuer{Profile: profileOf(state), Past: pastOf(state), Names: state.FormerNames()}
	found.Statements, err = d.statements(ctx, state.Record.ID, []*issuers.State{state}, view, covered)
	return found, err
}

// unknownIssuer explains why the node has no record of an issuer.
func (d *Directory) unknownIssuer(id string) error {
	if d.Blocks.Blocked(id, "") != "" {
		return refusal.New(refusal.NotFound, "ask another node: each operator decides for their own node",
			"this issuer is not kept here, because %s", d.Blocks.WhyIssuerBlocked(id))
	}
	return refusal.UnknownIssuer(id)
}

// present returns the state of an issuer under its present ID, or nil if it has no readable record.
func (d *Directory) present(ctx context.Context, id string) (*issuers.State, error) {
	state, err := d.Issuers.Issuer(ctx, id)
	if errors.Is(err, store.ErrNotFound) || store.RecordDamaged(err) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	return state.Present(), nil
}

// heldNow returns the domain whose DNS confirms an issuer, whatever its home says, and since when.
func heldNow(state *issuers.State) (domain string, since time.Time) {
	if state.Dropped.Confirmed {
		return state.Dropped.Domain, state.Dropped.Since
	}
	return state.Domain, state.Since
}

func profileOf(state *issuers.State) Profile {
	p := Profile{Issuer: state.Describe(), Record: state.Record.RecordHash()}
	domain, since := heldNow(state)
	if domain != state.Domain {
		p.Verification = &client.Verification{By: protocol.ByDomain, Domain: domain, Since: since}
	}
	for _, key := range slices.Backward(state.Record.Keys) {
		described := client.IssuerKey{
			Algorithm: key.Algorithm, Fingerprint: key.Fingerprint, Created: key.Created, RevokedAt: key.RevokedAt,
			CompromisedAt: key.CompromisedAt,
			Anchor:        state.AnchorIn(domain, key.Fingerprint, anchors.FromNowOn).By,
		}
		state.Keyring(domain, key.Fingerprint).Describe(&described)
		p.Keys = append(p.Keys, described)
	}
	return p
}

// pastOf returns an issuer's tenures of domains that it no longer holds, the latest first.
func pastOf(state *issuers.State) (past []Tenure) {
	for _, id := range state.Lineage() {
		for _, seen := range id.Past {
			if seen.Domain != state.Domain {
				past = append(past, Tenure{state.Record.ID, seen.Domain, seen.FirstSeen, seen.LastSeen})
			}
		}
	}
	slices.SortFunc(past, latestFirst)
	return past
}

func latestFirst(a, b Tenure) int { return b.LastSeen.Compare(a.LastSeen) }

// Namesake is an issuer that uses a name, or has used it.
type Namesake struct {
	client.Issuer
	Names []client.FormerName // its earlier names that look like the one that was searched for
}

// Namesakes is a page of the issuers that use a name.
type Namesakes struct {
	Issuers  []Namesake
	Next     int // where the next page starts; 0 after the last
	Coverage *client.Coverage
}

// Named returns a page of the issuers that use a name or a look-alike of it, from an offset on. It
// has only those that have verified a domain, since a name alone is free.
func (d *Directory) Named(ctx context.Context, name string, from int) (*Namesakes, error) {
	if !d.keepsAssertions() {
		return nil, refusal.ErrNoAssertions
	}
	found := &Namesakes{Coverage: d.Coverage.Now().Summary()}
	var ids []string
	ids, found.Next = pageOf(d.Issuers.Named(name), from)
	differs := func(former client.FormerName) bool { return !lookalike.SameName(former.Name, name) }
	for _, id := range ids {
		state, err := d.present(ctx, id)
		if err != nil {
			return nil, err
		}
		if state == nil || state.Domain == "" || state.Withheld != nil {
			continue
		}
		if !slices.ContainsFunc(found.Issuers, func(n Namesake) bool { return n.ID == state.Record.ID }) {
			alike := slices.DeleteFunc(slices.Clone(state.FormerNames()), differs)
			found.Issuers = append(found.Issuers, Namesake{state.Describe(), alike})
		}
	}
	return found, nil
}

// pageOf returns the page of a list that starts at an offset, and the next offset or 0.
func pageOf[T any](all []T, from int) (page []T, next int) {
	page = all[min(from, len(all)):]
	if len(page) > PageSize {
		return page[:PageSize], from + PageSize
	}
	return page, 0
}
