package api

import (
	"context"

	"mirnode/events"
	"mirnode/protocol"
	"mirnode/store"
)

// eventClaims returns the store as far as it knows which events were erased.
func (a *API) eventClaims() events.Claims {
	if claims, can := a.Store.(events.Claims); can {
		return claims
	}
	return withoutErasures{a.Store}
}

// withoutErasures adapts a Store that lacks the method Erasures, which the interface does not ask for.
// Such a store refuses an erased claim when the claim is appended.
type withoutErasures struct{ ClaimReader }

// Erasures finds none.
func (withoutErasures) Erasures(_ context.Context, claims ...*protocol.Claim) ([]*store.ErasedError, error) {
	return make([]*store.ErasedError, len(claims)), nil
}
