package assertions

import (
	"context"
	"fmt"
	"math"

	"mirnode/protocol"
	"mirnode/store"
)

const (
	// MaxOfIssuer bounds an issuer's assertions about one artifact, revoked ones included: one of
	// each type, and earlier versions.
	MaxOfIssuer = 32

	// The places of a home for one artifact get dearer as they fill. Below openToAll anybody gets
	// one, and below openToNewcomers any issuer with fewer than fewOfIssuer assertions. The rest is
	// for verified domains: see checkReserved.
	fewOfIssuer     = 8
	openToAll       = store.MaxOfHome / 2
	openToNewcomers = openToAll + 100
	openToDomains   = store.MaxKeptOfHome / 2
)

// checkReferences checks the assertions that a payload refers to.
func (s *Service) checkReferences(ctx context.Context, p *protocol.AssertionPayload) error {
	if p.Disputes != "" {
		if _, err := s.reference(ctx, p, "disputes", p.Disputes); err != nil {
			return err
		}
	}
	if p.Supersedes == "" {
		return nil
	}
	former, err := s.reference(ctx, p, "supersedes", p.Supersedes)
	switch {
	case err != nil:
		return err
	case string(former.Issuer) != p.IssuerID:
		return invalid("leave supersedes out; to contradict another issuer's assertion, create a DISPUTE and "+
			"set disputes",
			"supersedes names an assertion of another issuer, %s", former.Issuer)
	case former.Revocation == nil:
		return invalid("send this payload to POST /assertions/"+p.Supersedes+"/supersede together with a signed "+
			"revocation whose action is SUPERSEDE",
			"supersedes names an assertion that is active: %s", p.Supersedes)
	case former.SupersededBy != nil:
		return invalid("leave supersedes out, or supersede the successor", "%s already has a successor: %s",
			p.Supersedes, protocol.AssertionID(*former.SupersededBy))
	}
	return nil
}

// reference returns the assertion that a member of the payload refers to.
func (s *Service) reference(
	ctx context.Context, p *protocol.AssertionPayload, member, id string,
) (*store.AssertionState, error) {
	hash, err := protocol.ParseAssertionID(id)
	if err != nil {
		return nil, err
	}
	state, err := s.held(ctx, hash)
	switch {
	case err != nil:
		return nil, err
	case state == nil:
		return nil, invalid(
			"check the ID; an assertion made at another node reaches this node within about a second",
			"%s names an assertion that is not kept here: %s", member, id)
	case state.Artifact != p.Artifact:
		return nil, invalid("name an assertion about the same artifact",
			"%s names an assertion about another artifact, %x", member, state.Artifact)
	}
	return state, nil
}

// checkActiveAndLimits checks that the issuer may add an assertion about the artifact. replaced is
// an assertion that the same write revokes, or nil.
func (s *Service) checkActiveAndLimits(ctx context.Context, p *protocol.AssertionPayload, replaced *[32]byte) error {
	if err := s.checkFormerIDs(ctx, p, replaced); err != nil {
		return err
	}
	ofIssuer := 0
	var active *[32]byte
	of := store.ArtifactQuery{
		Home: s.home, Issuer: p.IssuerID, Limit: store.MaxOfHome, PerHome: store.MaxOfHome, Scan: math.MaxInt,
	}
	_, err := s.store.VisitArtifact(ctx, p.Artifact, of, func(a *store.AssertionState) {
		ofIssuer++
		if a.Revocation == nil && string(a.Type) == string(p.Type) && (replaced == nil || a.IDHash != *replaced) {
			id := a.IDHash
			active = &id
		}
	})
	if err != nil {
		return err
	}
	ofHome, err := s.store.CountArtifact(ctx, p.Artifact, s.home, store.MaxKeptOfHome)
	switch {
	case err != nil:
		return err
	case active != nil:
		id := protocol.AssertionID(*active)
		return invalid("replace it in one step with POST /assertions/"+id+
			"/supersede, or revoke it with POST /assertions/"+id+"/revoke and send this one again",
			"the issuer already has an active %s for this artifact: %s", p.Type, id)
	case ofIssuer >= MaxOfIssuer:
		return invalid("nothing is ever deleted, so this issuer cannot add more; you can edit the metadata of "+
			"existing assertions with PATCH",
			"the issuer has %d assertions about this artifact, revoked ones included, and at most %d are kept",
			ofIssuer, MaxOfIssuer)
	case ofHome < openToAll, ofHome < openToNewcomers && ofIssuer < fewOfIssuer:
		return nil
	case ofHome >= store.MaxKeptOfHome:
		return invalid("this node accepts no more assertions about this artifact; revoking does not help, since "+
			"nothing is ever deleted",
			"the issuers of this node have %d assertions about this artifact, and at most %d are kept",
			ofHome, store.MaxKeptOfHome)
	}
	return s.checkReserved(ctx, p, ofHome, ofIssuer)
}

// checkReserved checks that the issuer may take one of the places that are reserved for verified
// domains. Each registrable domain has an allowance of its own, and all its subdomains share a second
// one, since they cost nothing. The last places are only for a first denial, so that it takes
// thousands of registrable domains to fill them.
func (s *Service) checkReserved(ctx context.Context, p *protocol.AssertionPayload, ofHome, ofIssuer int) error {
	issuer, err := s.issuerState(ctx, p.IssuerID)
	if err != nil {
		return err
	}
	own := presentDomain(issuer)
	if own.name == "" {
		room := "issuers that have verified a domain"
		if ofHome < openToNewcomers {
			room = fmt.Sprintf("issuers with fewer than %d (this one has %d), and for %s", fewOfIssuer, ofIssuer, room)
		}
		return invalid("verify a domain with POST /issuers/"+p.IssuerID+"/domain or `mir issuer verify-domain`, and "+
			"send the assertion again",
			"the issuers of this node have %d assertions about this artifact, and the remaining room is reserved for %s",
			ofHome, room)
	}
	all, err := s.newSurvey().candidatesOf(ctx, p.Artifact)
	if err != nil {
		return err
	}
	used, denied := 0, false
	for _, c := range all {
		if c.domain.share() == own.share() && c.issuer.Record.Home == s.home {
			used, denied = used+1, denied || c.Type == protocol.NotIssuedBy
		}
	}
	const hint = "nothing is ever deleted; the metadata of existing assertions can be edited with PATCH"
	switch {
	case p.Type == protocol.NotIssuedBy && !denied:
	case ofHome >= openToDomains:
		return invalid(hint, "the issuers of this node have %d assertions about this artifact, and the remaining "+
			"room is reserved for each domain's first NOT_ISSUED_BY", ofHome)
	case used >= MaxOfIssuer:
		return invalid(hint, "the issuers of this node have %d assertions about this artifact, and those that "+
			"verified %s have used their share of %d", ofHome, own.share(), MaxOfIssuer)
	}
	return nil
}
