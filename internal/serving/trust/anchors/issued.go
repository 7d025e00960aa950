package anchors

import (
	"context"
	"fmt"
	"time"

	"mirnode/internal/reading/keyend"
	"mirnode/internal/serving/trust/timeline"
	"mirnode/protocol"
	"mirnode/store"
)

// This file tells package timeline how a domain's keys are related within its issuers. An intruder can list
// the owner's key in an issuer and vouch for it there, but cannot make that key sign for the issuer.

const (
	// maxPagesSearched bounds the search for a key's assertion, in pages of store.MaxLimit.
	maxPagesSearched = 20
	// maxSearches bounds the results of such searches that are remembered.
	maxSearches = 10_000
	// searchAgainAfter is how long the result of a search holds if it took more than one page.
	searchAgainAfter = time.Hour
)

// search asks whether a key signed an assertion for an ID before a time, in Unix milliseconds.
type search struct {
	issuer, key string
	before      int64
}

type searchResult struct {
	found bool
	at    time.Time
}

// Issued returns what the issuers of a domain have signed about its keys. A nil Registry knows no issuers.
// The error is the store's.
func (r *Registry) Issued(ctx context.Context, domain string) (issued timeline.Issued, _ error) {
	if r == nil {
		return issued, nil
	}
	parties := map[string][]string{}
	for _, id := range r.issuersOf(domain) {
		present := id
		for _, move := range r.movesFrom(id) {
			present = move.To
		}
		parties[present] = append(parties[present], id)
	}
	issued.Renounced = map[string]time.Time{}
	for _, party := range parties {
		for _, id := range party {
			if err := r.addIssued(ctx, &issued, domain, r.Of(id), party); err != nil {
				return issued, err
			}
		}
	}
	return issued, nil
}

// addIssued adds the facts of one ID. party has all the IDs of its issuer.
func (r *Registry) addIssued(ctx context.Context, to *timeline.Issued, domain string, s *Set, party []string) error {
	for _, e := range s.facts.Endorsements {
		to.Endorsed = append(to.Endorsed, timeline.Handover{From: e.By, To: e.Key})
	}
	keys := s.AsOf(time.Time{}).ownKeyring(domain) // without thefts, which depend on the result
	for _, p := range s.facts.Predecessors {
		vouching := Signature{Key: p.By, Logged: time.UnixMilli(p.Logged)}
		if !keys.Vouched(vouching) || s.Renounced(vouching) {
			continue
		}
		signed, err := r.hasSigned(ctx, party, p.Key, p.Logged)
		if err != nil {
			return err
		}
		if signed {
			to.Vouched = append(to.Vouched, timeline.Handover{From: p.Key, To: p.By})
		}
	}
	for key, revoked := range s.facts.Revoked {
		if revoked.Signed == 0 {
			continue
		}
		signed, err := r.hasSigned(ctx, party, key, revoked.Signed)
		if err != nil {
			return err
		}
		if signed {
			to.Renounced[key] = keyend.Earliest(to.Renounced[key], time.UnixMilli(revoked.Signed))
		}
	}
	return nil
}

// hasSigned reports whether a key has signed a move or a declaration for one of some IDs, or an assertion
// before a time in Unix milliseconds.
func (r *Registry) hasSigned(ctx context.Context, ids []string, key string, before int64) (bool, error) {
	for _, id := range ids {
		if move := r.o.Left([]byte(id)); move != nil && move.KeyFingerprint == key {
			return true, nil
		}
		for _, kind := range Kinds() {
			held, err := r.o.Store.Declarations(ctx, kind, protocol.EndorserTerm(id, key), 0, 1)
			if err != nil || len(held) > 0 {
				return len(held) > 0, err
			}
		}
		if found, err := r.hasAsserted(ctx, search{id, key, before}); found || err != nil {
			return found, err
		}
	}
	return false, nil
}

// hasAsserted searches backwards in time, so it usually finds a replaced key at once.
func (r *Registry) hasAsserted(ctx context.Context, s search) (found bool, err error) {
	if known, ok := r.searched.Get(s); ok && (known.found || r.o.Now().Sub(known.at) < searchAgainAfter) {
		return known.found, nil
	}
	query := store.IssuersQuery{
		Name: s.issuer, Limit: store.MaxLimit,
		Issuers: []store.ListedIssuer{{ID: s.issuer, Before: time.UnixMilli(s.before).Add(protocol.ClockSkew)}},
	}
	pages := 0
	for more := true; more && !found && pages < maxPagesSearched; pages++ {
		query.Cursor, err = r.o.Store.VisitIssuers(ctx, query, func(a *store.AssertionState) {
			found = found || string(a.KeyFingerprint) == s.key
		})
		if err != nil {
			return false, fmt.Errorf("searching for the assertions of a key: %w", err)
		}
		more = query.Cursor != ""
	}
	if found || pages > 1 {
		r.searched.Add(s, searchResult{found: found, at: r.o.Now()})
	}
	return found, nil
}
