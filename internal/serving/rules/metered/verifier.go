package metered

import (
	"context"
	"net/netip"

	"mirnode/protocol"
	"mirnode/verifier"
)

// Algorithm returns verdicts: a *verifier.Verifier.
type Algorithm interface {
	VerifyClaim(ctx context.Context, c *protocol.Claim, p verifier.Policy) (verifier.Verdict, error)
	VerifyBatch(ctx context.Context, claims []*protocol.Claim, p verifier.Policy) []verifier.Outcome
	VerifyStatement(ctx context.Context, s protocol.Statement) (verifier.Verdict, error)
}

// Verifier verifies for clients. All fields must be set. It is safe for concurrent use.
//
// Its methods return an error only where there is no verdict: the client's budget is used up, the
// node is busy, the domain does not answer, or the context has ended.
type Verifier struct {
	Algorithm Algorithm
	Keys      *Keys
	Slots     Slots // for work that needs no network
	// Count is told the result of each verification: ACCEPT, a code of the protocol, or "none".
	Count func(result string)
}

// Parse parses a claim. It takes a slot, because some documents take as long to parse as a
// signature takes to verify. An invalid document is a *protocol.Error.
func (v *Verifier) Parse(ctx context.Context, document []byte) (*protocol.Claim, error) {
	if err := v.Slots.Acquire(ctx); err != nil {
		return nil, err
	}
	defer v.Slots.Release()
	return protocol.ParseClaim(document)
}

// VerifyClaim verifies one claim.
func (v *Verifier) VerifyClaim(
	ctx context.Context, client netip.Addr, claim *protocol.Claim, policy verifier.Policy,
) (verifier.Verdict, error) {
	slots, err := v.enter(ctx, client, claim.Host(), claim.KeyFingerprint)
	if err != nil {
		return verifier.Verdict{}, err
	}
	defer slots.Release()
	verdict, err := v.Algorithm.VerifyClaim(ctx, claim, policy)
	v.count(verdict, err)
	return verdict, err
}

// VerifyStatement verifies a node's statement.
func (v *Verifier) VerifyStatement(
	ctx context.Context, client netip.Addr, statement protocol.Statement,
) (verifier.Verdict, error) {
	domain, fingerprint := statement.Signer()
	slots, err := v.enter(ctx, client, domain, fingerprint)
	if err != nil {
		return verifier.Verdict{}, err
	}
	defer slots.Release()
	verdict, err := v.Algorithm.VerifyStatement(ctx, statement)
	v.count(verdict, err)
	return verdict, err
}

// VerifyBatch verifies claims in parallel, and returns their outcomes in the same order. A key
// costs one look-up however many claims name it. A batch takes no slots: the caller bounds how many
// batches are under way.
func (v *Verifier) VerifyBatch(ctx context.Context, client netip.Addr, claims []*protocol.Claim) []verifier.Outcome {
	type key struct{ domain, fingerprint string }
	charged := make(map[key]error)
	outcomes := make([]verifier.Outcome, len(claims))
	paid := make([]*protocol.Claim, 0, len(claims))
	for i, claim := range claims {
		k := key{claim.Host(), claim.KeyFingerprint}
		err, seen := charged[k]
		if !seen {
			_, err = v.Keys.charge(client, k.domain, k.fingerprint)
			charged[k] = err
		}
		outcomes[i].Err = err
		if err == nil {
			paid = append(paid, claim)
		}
	}
	verified := v.Algorithm.VerifyBatch(ctx, paid, verifier.Policy{})
	for i := range outcomes {
		if outcomes[i].Err == nil {
			outcomes[i], verified = verified[0], verified[1:]
			v.count(outcomes[i].Verdict, outcomes[i].Err)
		}
	}
	return outcomes
}

// enter takes the slot for a verification with this key, which the caller releases.
func (v *Verifier) enter(ctx context.Context, client netip.Addr, domain, fingerprint string) (Slots, error) {
	cached, err := v.Keys.charge(client, domain, fingerprint)
	if err != nil {
		return nil, err
	}
	slots := v.Keys.Slots
	if cached {
		slots = v.Slots
	}
	return slots, slots.Acquire(ctx)
}

func (v *Verifier) count(verdict verifier.Verdict, err error) {
	switch {
	case err != nil:
		v.Count("none")
	case verdict.Accepted():
		v.Count(verdict.Result())
	default:
		v.Count(string(verdict.Code))
	}
}
