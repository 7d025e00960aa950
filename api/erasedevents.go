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

// checkErased returns a *store.ErasedError if a claim states an event that was erased.
func (a *API) checkErased(ctx context.Context, claim *protocol.Claim) error {
	erasures, err := a.eventClaims().Erasures(ctx, claim)
	if err == nil && erasures[0] != nil {
		return erasures[0]
	}
	return err
}

// findErased answers the claims that state erased events before they count against the plan. In a list
// that is sent every night they would otherwise take the last of the quota from the new events.
func (b *batch) findErased(ctx context.Context) {
	if b.plan == nil {
		return
	}
	indexes := b.waiting()
	claims := make([]*protocol.Claim, len(indexes))
	for n, i := range indexes {
		claims[n] = b.items[i].claim
	}
	erasures, err := b.api.eventClaims().Erasures(ctx, claims...)
	for n, i := range indexes {
		if err != nil {
			b.items[i].fail(err)
		} else if erasures[n] != nil {
			b.items[i].fail(erasures[n])
		}
	}
}
