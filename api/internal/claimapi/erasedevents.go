package claimapi

import (
	"context"

	"mirnode/protocol"
)

// checkErased returns a *store.ErasedError if a claim states an event that was erased.
func (a *API) checkErased(ctx context.Context, claim *protocol.Claim) error {
	erasures, err := a.EventClaims.Erasures(ctx, claim)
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
	erasures, err := b.api.EventClaims.Erasures(ctx, claims...)
	for n, i := range indexes {
		if err != nil {
			b.items[i].fail(err)
		} else if erasures[n] != nil {
			b.items[i].fail(erasures[n])
		}
	}
}
