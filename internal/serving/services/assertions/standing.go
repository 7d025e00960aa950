package assertions

import (
	"context"
	"slices"
	"time"

	"mirnode/internal/format/lookalike"
	"mirnode/internal/serving/services/issuers"
	"mirnode/store"
)

// This file finds out who stands behind each assertion about an artifact.

// domain is a domain that this node saw vouch for an issuer. The zero value means none.
type domain struct {
	name    string
	zone    string // its registrable domain, which is the part that costs money
	since   time.Time
	movedTo string // see [client.LoggedDomain]
}

// share names the allowance that the domain uses: a registrable domain has its own, and its
// subdomains share one. It is "" for no domain.
func (d domain) share() string {
	if d.name == d.zone {
		return d.zone
	}
	return "a subdomain of " + d.zone
}

// answersTo reports whether a reader who asks about a domain means this one.
func (d domain) answersTo(asked string) bool {
	meant := lookalike.Meant(asked)
	return slices.Contains(meant, d.name) || slices.Contains(meant, d.movedTo)
}

// presentDomain returns the domain that an issuer holds now. The issuer may be nil.
func presentDomain(issuer *issuers.State) domain {
	if issuer == nil || issuer.Domain == "" {
		return domain{}
	}
	return domain{name: issuer.Domain, zone: lookalike.Zone(issuer.Domain), since: issuer.Since}
}

// heldDomain returns the domain that an issuer held when an assertion was logged, unless only its home
// says so. The issuer may be nil.
func heldDomain(issuer *issuers.State, h *store.Heading) domain {
	if issuer == nil {
		return domain{}
	}
	logged := issuers.Logged{Seq: h.Seq, At: h.LoggedAt, SeenAt: h.SeenAt, Position: h.Position}
	if h.NotBefore.After(logged.At) {
		logged.At = h.NotBefore
	}
	held := issuer.HeldAt(logged)
	if !held.Confirmed {
		return domain{}
	}
	return domain{held.Domain, held.Zone, held.Since, issuer.MovedTo(logged, h.Key)}
}

// partyOf returns a text that is the same for all IDs of one issuer. The issuer may be nil.
func partyOf(issuer *issuers.State, id string) string {
	if issuer == nil {
		return id
	}
	return issuer.Party()
}

// knownIssuer is issuerState for answers, in which a damaged issuer record counts as unknown.
func (s *Service) knownIssuer(ctx context.Context, id string) (*issuers.State, error) {
	issuer, err := s.issuerState(ctx, id)
	if store.RecordDamaged(err) {
		return nil, nil
	}
	return issuer, err
}

// survey reads each issuer once, so that one answer has one view of it.
type survey struct {
	service  *Service
	issuers  map[string]*issuers.State
	withheld map[uint64]bool // by Seq; nil until markWithheld needs it
}

func (s *Service) newSurvey() *survey {
	return &survey{service: s, issuers: map[string]*issuers.State{}}
}

func (v *survey) issuer(ctx context.Context, id string) (_ *issuers.State, err error) {
	if _, known := v.issuers[id]; !known {
		v.issuers[id], err = v.service.knownIssuer(ctx, id)
	}
	return v.issuers[id], err
}

// candidatesOf returns all assertions about an artifact.
func (v *survey) candidatesOf(ctx context.Context, artifact [32]byte) ([]*candidate, error) {
	outline, err := v.service.store.OutlineArtifact(ctx, artifact)
	if err != nil {
		return nil, err
	}
	all := make([]*candidate, len(outline))
	for i, h := range outline {
		issuer, err := v.issuer(ctx, h.Issuer)
		if err != nil {
			return nil, err
		}
		all[i] = newCandidate(h, issuer)
	}
	if err := v.markDisowned(ctx, all); err != nil {
		return nil, err
	}
	if err := v.markWithheld(ctx, all); err != nil {
		return nil, err
	}
	return all, v.reviveOverruled(ctx, all)
}

// reviveOverruled marks as active the assertions whose revocations do not count. The index does not
// know that, and it can only happen to an issuer that has a domain, or has had one.
func (v *survey) reviveOverruled(ctx context.Context, all []*candidate) error {
	var seqs []uint64
	bySeq := map[uint64]*candidate{}
	for _, c := range all {
		if c.Revoked && (c.domain.name != "" || c.issuer != nil && c.issuer.HasAnchoredKey()) {
			seqs, bySeq[c.Seq] = append(seqs, c.Seq), c
		}
	}
	if len(seqs) == 0 {
		return nil
	}
	return v.service.store.VisitHeadings(ctx, seqs,
		func(a *store.AssertionState) { bySeq[a.Seq].Revoked = a.Revocation != nil },
		func(seq uint64) { bySeq[seq].Damaged = true })
}
