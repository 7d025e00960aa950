package verifier

import (
	"context"
	"sync"
	"sync/atomic"

	"mirnode/internal/base/contain"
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
// error. A panic while a claim is verified, also one of the key source, becomes that claim's error.
func (v *Verifier) VerifyBatch(ctx context.Context, claims []*protocol.Claim, p Policy) []Outcome {
	outcomes := make([]Outcome, len(claims))
	var next atomic.Int64
	var workers sync.WaitGroup
	for range min(v.parallel, len(claims)) {
		workers.Go(func() {
			// A worker takes one claim at a time, so that a slow look-up holds up no other claim.
			w := batchWorker{verifier: v, keys: map[keyName]protocol.FoundKey{}}
			for i := next.Add(1) - 1; i < int64(len(claims)); i = next.Add(1) - 1 {
				w.verify(ctx, claims[i], p, &outcomes[i])
			}
			w.flush()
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
	pending    []pendingClaim                // one for each of the signatures
	keys       map[keyName]protocol.FoundKey // those that this batch has needed
}

type keyName struct{ domain, fingerprint string }

// find looks a key up once for all its claims, as if they were verified at the same moment. Each use still
// counts towards a table for the key.
func (w *batchWorker) find(ctx context.Context, domain, fingerprint string) (protocol.FoundKey, signatureKey, error) {
	name := keyName{domain, fingerprint}
	found, known := w.keys[name]
	if !known {
		var err error
		if found, err = w.verifier.source.FindKey(ctx, domain, fingerprint); err != nil {
			return found, nil, err
		}
		w.keys[name] = found
	}
	key, err := w.verifier.keys.get(found.Key.Public, fingerprint)
	return found, key, err
}

// pendingClaim is a claim that has passed all steps but the last.
type pendingClaim struct {
	claim   *protocol.Claim
	key     *hotKey
	verdict Verdict // of the earlier steps
	outcome *Outcome
}

// verify takes one claim, and finishes the pending ones when there are enough of them.
func (w *batchWorker) verify(ctx context.Context, c *protocol.Claim, p Policy, o *Outcome) {
	if bug := contain.Call(nil, func() error { w.begin(ctx, c, p, o); return nil }); bug != nil {
		*o = Outcome{Err: bug}
		w.finishSingly()
	}
	if len(w.pending) == hotkey.BatchSize {
		w.flush()
	}
}

// flush completes the pending outcomes, even if one of the claims sets off a bug.
func (w *batchWorker) flush() {
	if bug := contain.Call(nil, func() error { w.finish(); return nil }); bug != nil {
		w.finishSingly()
	}
}

// finishSingly completes the pending outcomes after a panic, when the shared work cannot be trusted.
func (w *batchWorker) finishSingly() {
	for _, p := range w.pending {
		p.outcome.Verdict, p.outcome.Err = contain.Value(nil, func() (Verdict, error) {
			return w.verifier.bySignature(p.verdict, p.claim, p.key)
		})
		p.outcome.Verdict.Claim = p.claim
	}
	*w = batchWorker{verifier: w.verifier, keys: w.keys}
}

// begin verifies a claim, or leaves the end of its verification to finish.
func (w *batchWorker) begin(ctx context.Context, c *protocol.Claim, p Policy, o *Outcome) {
	if o.Err = ctx.Err(); o.Err != nil {
		return
	}
	var key signatureKey
	o.Verdict, key, o.Err = w.verifier.beforeSignature(ctx, c, p, w.find)
	switch key := key.(type) {
	case nil: // an earlier step has decided
	case *hotKey:
		w.signatures.Add(key.table, c.Canonical(), c.Signature())
		w.pending = append(w.pending, pendingClaim{c, key, o.Verdict, o})
	default:
		o.Verdict, o.Err = w.verifier.bySignature(o.Verdict, c, key)
	}
	o.Verdict.Claim = c
}

// finish completes the pending outcomes. A signature that fails is checked again as a single one,
// which also tries the SDK's form and words the rejection.
func (w *batchWorker) finish() {
	valid := w.signatures.Verify()
	for i, p := range w.pending {
		o := p.outcome
		if valid[i] {
			o.Verdict = w.verifier.accept(p.verdict, p.claim, FormText)
		} else {
			o.Verdict, o.Err = w.verifier.bySignature(p.verdict, p.claim, p.key)
		}
		o.Verdict.Claim = p.claim
	}
	w.pending = w.pending[:0]
}
