package keyhistory

import (
	"context"
	"errors"
	"strings"

	"mirnode/protocol"
	"mirnode/store"
)

// Verified returns the facts about a claim that the node may or may not hold. Its LoggedAt is zero if the
// node does not, and may be zero if its key has not ended. accepted says that the claim's signature was just
// found good. Without that, the result is nil unless the node holds the claim, since anybody can name any
// key. The error is the store's.
func (h *History) Verified(ctx context.Context, claim *protocol.Claim, accepted bool) (*Claim, error) {
	var facts *Claim
	if accepted {
		k, err := h.loadKey(ctx, keyName{strings.ToLower(claim.Domain), strings.ToLower(claim.KeyFingerprint)})
		if err != nil {
			return nil, err
		}
		facts = &Claim{Key: k.facts}
		facts.Key.PredatesKey = k.beganAfter(claim.Time())
		if k.ends.First().IsZero() { // the time of logging does not matter
			return facts, nil
		}
	}
	record, err := h.Store.Record(ctx, claim.RecordHash())
	if _, erased := errors.AsType[*store.ErasedError](err); erased || errors.Is(err, store.ErrNotFound) {
		return facts, nil
	}
	if err != nil {
		return nil, err
	}
	held, err := h.Claim(ctx, &record)
	if err != nil {
		return nil, err
	}
	return &held, nil
}
