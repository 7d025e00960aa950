package moves

import (
	"context"
	"slices"
	"time"

	"mirnode/internal/serving/trust/anchors"
	"mirnode/protocol"
	"mirnode/store"
)

// This file derives what the direct revocation of an assertion counts for. Nothing of that is stored, so
// the answer follows the evidence about its key, in whatever order that arrives.

// withdrawal says who has signed a direct revocation. Its JSON is a stored format.
type withdrawal struct {
	Issuer string `json:"issuer"`
	Key    string `json:"key"`
}

func withdrawalOf(r *protocol.DirectRevocation) withdrawal {
	return withdrawal{r.IssuerID, r.KeyFingerprint}
}

// voided reports whether a withdrawal that was logged at a time followed the end of its key. It leaves out
// the thefts that were declared after asOf.
func (s *Service) voided(a *store.AssertionState, w withdrawal, logged, asOf time.Time) bool {
	assertion := anchors.Signature{Key: string(a.KeyFingerprint), Logged: a.HomeIngestedAt}
	return s.o.Anchors.At(w.Issuer, logged).AsOf(asOf).Voids(assertion, anchors.Signature{Key: w.Key, Logged: logged})
}

// Judge implements [store.DirectJudge].
func (s *Service) Judge(
	a *store.AssertionState, r *protocol.DirectRevocation, positions []store.LogPosition, arrived time.Time,
) store.DirectVerdict {
	w := withdrawalOf(r)
	counts := func(logged time.Time) bool { return !s.voided(a, w, logged, anchors.FromNowOn) }
	dates := s.o.Anchors.Dates(r.IssuerID, positions, arrived)
	verdict := store.DirectVerdict{BelievedAt: dates.Believed}
	switch {
	case counts(dates.Believed):
		verdict.Counts = true
		if dates.By != "" && !counts(dates.Otherwise) {
			verdict.DatedBy = dates.By
		}
	case counts(dates.Claimed):
		verdict.Undecided = true
	default:
		// If the key was known to have ended, other nodes keep the record in quarantine, and do not show it
		// either. A proof would miss an entry of the home, though.
		atHome := func(p store.LogPosition) bool { return s.o.Anchors.AtHome(r.IssuerID, p) }
		verdict.Reported = !s.voided(a, w, dates.Believed, dates.Believed) || slices.ContainsFunc(positions, atHome)
	}
	return verdict
}

// Undecided implements [store.DirectJudge].
func (s *Service) Undecided(a *store.AssertionState) bool {
	return slices.ContainsFunc(s.undecided.about(a.IDHash), func(w waiting) bool {
		return !s.voided(a, w.withdrawal, w.Claimed, anchors.FromNowOn)
	})
}

// isVoid reports whether a record is the revocation of an assertion, and does not count. The error is the store's.
func (s *Service) isVoid(ctx context.Context, held store.LoggedDeclaration) (bool, error) {
	r, ok := held.Declaration.(*protocol.DirectRevocation)
	if !ok {
		return false, nil
	}
	assertion, err := s.o.Store.Assertion(ctx, r.AssertionHash())
	if store.RecordDamaged(err) {
		return false, nil // it must not hold up the later records
	}
	if err != nil {
		return false, ignoreNotFound(err)
	}
	return !s.Judge(&assertion, r, held.Positions, held.IngestedAt).Counts, nil
}
