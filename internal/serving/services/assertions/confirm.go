package assertions

import (
	"context"
	"slices"

	"mirnode/protocol"
	"mirnode/store"
)

// confirms reports whether a revocation repeats a direct one whose key has ended. Proofs, and nodes that do
// not trust the first one's log, may be unable to date it, so each anchored key of the issuer may sign it again.
func (s *Service) confirms(ctx context.Context, state *store.AssertionState, again *protocol.Revocation) (bool, error) {
	first := state.Revocation
	if first == nil || !first.Direct || first.Action != protocol.ActionRevoke {
		return false, nil
	}
	issuer, err := s.issuerState(ctx, again.IssuerID)
	if issuer == nil || issuer.Anchored(string(first.KeyFingerprint)) || !issuer.Anchored(again.KeyFingerprint) {
		return false, err
	}
	held, err := s.store.Declarations(ctx, protocol.KindDirectRevocation, again.AssertionID, 0, protocol.MaxIssuerKeys)
	sameKey := slices.ContainsFunc(held, func(d store.LoggedDeclaration) bool {
		direct, ok := d.Declaration.(*protocol.DirectRevocation)
		return ok && direct.KeyFingerprint == again.KeyFingerprint
	})
	return !sameKey && len(held) < protocol.MaxIssuerKeys, err
}
