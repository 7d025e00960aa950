package verifier

import (
	"context"
	"sync"
	"sync/atomic"

	"mirnode/protocol"
	"mirnode/verifier/internal/hotkey"
)

// Outcome is the result for one claim of a batch: a verdict, or the reason why there is none.
type Outcome struct {
	Verdict Verdict
	Err     error
}

// VerifyBatch verifies the claims concurrently. It returns for each, in the same order, exactly
// what VerifyClaim would return. If the context ends, the claims that are not started get its
// error.
func (v *Verifier) VerifyBatch(ctx context.Context, claims []*protocol.Claim, p Policy) []Outcome {
	outcomes := make([]Outcome, len(claims))
	var next atomic.Int64
	var workers sync.WaitGroup
	for range min(v.parallel, len(claims)) {
		workers.Go(func() {
			// A worker takes one claim at a time, so that a slow look-up holds up no other claim.
			w := batchWorker{verifier: v}
			for i := next.Add(1) - 1; i < int64(len(claims)); i = next.Add(1) - 1 {
				w.begin(ctx, claims[i], p, &outcomes[i])
			}
			w.finish()
		})
	}
	workers.Wait()
	return outcomes
}

// batchWorker verifies some claims of a batch. The signatures by keys with tables share an inversion,
// so their outcomes are complete only after finish.
type batchWorker struct {
	verifier   *Verifier
	signatures hotkey.Batch
	pending    []pendingClaim // one for each of the signatures
}

// pendingClaim is a claim that has passed all steps but the last.
type pendingClaim struct {
	claim   *protocol.Claim
	key     *hotKey
	outcome *Outcome
}

// begin verifies a claim, or leaves the end of its verification to finish.
func (w *batchWorker) begin(ctx context.Context, c *protocol.Claim, p Policy, o *Outcome) {
	if o.Err = ctx.Err(); o.Err != nil {
		return
	}
	var key signatureKey
	o.Verdict, key, o.Err = w.verifier.beforeSignature(ctx, c, p)
	switch key := key.(type) {
	case nil: // an earlier step has decided
	case *hotKey:
		w.signatures.Add(key.table, c.Canonical(), c.Signature())
		w.pending = append(w.pending, pendingClaim{c, key, o})
	default:
		o.Verdict, o.Err = w.verifier.bySignature(o.Verdict, c, key)
	}
	o.Verdict.Claim = c
	if len(w.pending) == hotkey.BatchSize {
		w.finish()
	}
}

// finish completes the pending outcomes. A signature that fails is checked again as a single one,
// which also tries the SDK's form and words the rejection.
func (w *batchWorker) finish() {
	valid := w.signatures.Verify()
	for i, p := range w.pending {
		o := p.outcome
		if valid[i] {
			o.Verdict = w.verifier.accept(o.Verdict, p.claim, FormText)
		} else {
			o.Verdict, o.Err = w.verifier.bySignature(o.Verdict, p.claim, p.key)
		}
		o.Verdict.Claim = p.claim
	}
	w.pending = w.pending[:0]
}
