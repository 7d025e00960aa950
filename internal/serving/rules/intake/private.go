package intake

import (
	"context"

	"mirnode/store"
)

// PrivateStore keeps private claims: a *store.Store.
type PrivateStore interface {
	AppendPrivate(ctx context.Context, issuer string, run *store.RunRequest, claims []store.ClaimToAppend) (
		[]store.PrivateResult, error)
}

// appendPrivate is the append for an issuer whose events are private.
func (r *request) appendPrivate(ctx context.Context, items []*Item, claims []store.ClaimToAppend) (stored int) {
	results, err := r.Private.AppendPrivate(ctx, r.from.EventsOf, r.from.Run, claims)
	for i, item := range items {
		if item.Err = err; err == nil {
			result := &results[i]
			item.Err, item.Duplicate = result.Err, result.Duplicate
			item.Record, item.Salt = result.Record, result.Salt
			item.Receipt, item.List = result.Receipt, result.List
		}
		if item.Err == nil && !item.Duplicate {
			stored++
		}
	}
	return stored
}
