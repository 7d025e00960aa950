package intake

import (
	"context"

	"mirnode/protocol"
	"mirnode/store"
)

// PrivateStore keeps private claims: a *store.Store.
type PrivateStore interface {
	FindPrivate(ctx context.Context, claims []*protocol.Claim) ([]store.PrivateResult, error)
	AppendPrivate(ctx context.Context, issuer string, claims []store.ClaimToAppend) ([]store.PrivateResult, error)
}

// findPrivate answers the events that were once sent as private ones. It runs whatever the issuer has
// chosen since, so that sending an old export again never publishes them. A submitted claim skips
// this step: its sender has no API key, and must learn nothing about private events.
func (r *request) findPrivate(ctx context.Context) {
	items := r.waiting()
	if r.from.EventsOf == "" || r.Private == nil || len(items) == 0 {
		return
	}
	results, err := r.Private.FindPrivate(ctx, claimsOf(items))
	for i, item := range items {
		if item.Err = err; err == nil {
			item.answerPrivately(&results[i])
		}
		if item.Duplicate && item.Err == nil {
			facts, err := r.KeyHistory.Claim(ctx, &item.Record)
			item.Key, item.Err = facts.Key, err
		}
	}
	if !r.batch && len(r.waiting()) == 0 && r.from.Plan != nil {
		_, _ = r.from.Plan.Charge(0) // as in findKnown
	}
}

// appendPrivate is the append for an issuer whose events are private.
func (r *request) appendPrivate(ctx context.Context, items []*Item, claims []store.ClaimToAppend) (stored int) {
	results, err := r.Private.AppendPrivate(ctx, r.from.EventsOf, claims)
	for i, item := range items {
		if item.Err = err; err == nil {
			item.answerPrivately(&results[i])
		}
		if item.Err == nil && !item.Duplicate {
			stored++
		}
	}
	return stored
}

func (item *Item) answerPrivately(result *store.PrivateResult) {
	item.Err, item.Duplicate = result.Err, result.Duplicate
	item.Record, item.Salt, item.Receipt = result.Record, result.Salt, result.Receipt
}
