package keyhistory

import (
	"context"
	"errors"
	"strings"

	"mirnode/client"
	"mirnode/protocol"
	"mirnode/store"
)

// KeyOf returns the facts about the key of a claim that the node may or may not hold. verified says
// that the claim's signature was just found good. Without that, the result is nil unless the node holds
// the claim, since anybody can name any key. The error is the store's.
func (h *History) KeyOf(ctx context.Context, claim *protocol.Claim, verified bool) (*client.ClaimKey, error) {
	var facts *client.ClaimKey
	if verified {
		k, err := h.loadKey(ctx, keyName{strings.ToLower(claim.Domain), strings.ToLower(claim.KeyFingerprint)})
		if err != nil {
			return nil, err
		}
		facts = &k.facts
		facts.PredatesKey = k.beganAfter(claim.Time())
		if k.ended.IsZero() { // the time of logging does not matter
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
	return &held.Key, nil
}
