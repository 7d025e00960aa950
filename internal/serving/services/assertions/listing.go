package assertions

import (
	"context"
	"errors"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/serving/services/issuers"
	"mirnode/protocol"
	"mirnode/store"
)

// Listing asks for a page of what some issuers have said, under all the IDs that they have had.
type Listing struct {
	// Name is any text that identifies the list. A cursor works only with the same name.
	Name string
	// Issuers must be different parties. Of more than store.MaxListedIssuers IDs, the earlier IDs of
	// issuers that have moved are left out first.
	Issuers []*issuers.State
	// Denials selects the assertions of the type NOT_ISSUED_BY. Otherwise all others are listed.
	Denials bool
	Limit   int    // 1 to MaxListed
	Cursor  string // from the previous page; empty for the first
	// Before leaves out what the issuers' homes logged at this time or later, unless it is zero.
	Before time.Time
}

// listed returns the IDs whose assertions the listing has, each with the time at which it ends.
func (l *Listing) listed() []store.ListedIssuer {
	ids := listedIDs(l.Issuers)
	for i := range ids {
		if id := &ids[i]; !l.Before.IsZero() && (id.Before.IsZero() || l.Before.Before(id.Before)) {
			id.Before = l.Before
		}
	}
	return ids
}

// Listed returns a page of assertions, newest first, and the cursor of the next page, which is
// empty after the last. Its time does not depend on how many assertions the issuers have made.
//
// It leaves out what an old home logged after the issuer had moved away, which does not speak for the
// issuer. It also leaves out assertions that are withheld as a whole, because the list that has one
// would reveal its type: see [Service.WithheldOf]. A page may therefore be short although it has a
// cursor. A cursor of another list is a refusal.
func (s *Service) Listed(ctx context.Context, l Listing) (_ []client.Assertion, next string, err error) {
	p := s.openTypedPage()
	defer s.closePage(p)
	p.withArtifact = true
	p.prepare([32]byte{})
	p.begin(0, l.Limit*maxEntryBytes)
	next, err = s.store.VisitIssuers(ctx, store.IssuersQuery{
		Name: l.Name, Issuers: l.listed(), SkipDenials: !l.Denials, SkipOthers: l.Denials,
		Limit: l.Limit, Cursor: l.Cursor,
	}, p.visit)
	if errors.Is(err, store.ErrCursor) {
		return nil, "", invalid("start again at the first page", "this link does not lead to a page of this list")
	}
	if err != nil {
		return nil, "", err
	}
	found, err := s.valuesOf(ctx, p, p.entry())
	return slices.DeleteFunc(found, func(a client.Assertion) bool {
		return a.Issuer.AfterMove || a.Withheld.Whole()
	}), next, err
}

// CountListed returns how many assertions a listing has on all its pages, up to most. Withheld ones
// count too, so the number is for the issuer and not for the public. The error is the store's.
func (s *Service) CountListed(ctx context.Context, l Listing, most int) (int, error) {
	q := store.IssuersQuery{Issuers: l.listed(), SkipDenials: !l.Denials, SkipOthers: l.Denials}
	return s.store.CountIssuers(ctx, q, most)
}

// listedIDs returns the present IDs of issuers, and then their earlier ones. An earlier ID ends with
// its move, so that the old home cannot bury the issuer's assertions under newer ones.
func listedIDs(parties []*issuers.State) []store.ListedIssuer {
	var present, earlier []store.ListedIssuer
	for _, party := range parties {
		for _, state := range slices.Backward(party.Lineage()) {
			id := store.ListedIssuer{ID: state.Record.ID}
			if move := state.Left(); move != nil {
				id.Before = move.Time.Add(protocol.ClockSkew)
				earlier = append(earlier, id)
			} else {
				present = append(present, id)
			}
		}
	}
	all := slices.Concat(present, earlier)
	return all[:min(len(all), store.MaxListedIssuers)]
}

// WithheldOf returns the notices about those assertions of some issuers that are withheld as a
// whole, newest first. The error is the store's.
func (s *Service) WithheldOf(ctx context.Context, parties []*issuers.State) (found []client.Withheld, _ error) {
	ids := listedIDs(parties)
	for _, notice := range slices.Backward(s.withheld.All()) {
		if !notice.Whole() || protocol.IsIssuerID(notice.ID) {
			continue
		}
		author, err := s.authorOf(ctx, notice.ID)
		if err != nil {
			return nil, err
		}
		if slices.ContainsFunc(ids, func(listed store.ListedIssuer) bool { return listed.ID == author }) {
			found = append(found, notice)
		}
	}
	return found, nil
}

// authorOf returns the ID of the issuer of a withheld assertion, or "" if the assertion is not held.
func (s *Service) authorOf(ctx context.Context, id string) (string, error) {
	if known, ok := s.withheldAuthors.Load(id); ok {
		return known.(string), nil
	}
	hash, err := protocol.ParseAssertionID(id)
	if err != nil {
		return "", err
	}
	state, err := s.store.Assertion(ctx, hash)
	if errors.Is(err, store.ErrNotFound) || store.RecordDamaged(err) {
		return "", nil
	}
	if err == nil {
		s.withheldAuthors.Store(id, string(state.Issuer))
	}
	return string(state.Issuer), err
}
