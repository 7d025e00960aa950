package assertions_test

import (
	"context"
	"testing"
	"time"

	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/services/assertions"
	"mirnode/protocol"
)

func TestVerify(t *testing.T) {
	h := newTestHome(t)
	one, away := h.issuer(), h.issuerOf(other)
	unknown := &issuer{home: h, id: protocol.IssuerID(other, "ffffffffffffffffffffffffffffffff"), signer: one.signer}
	ctx := context.Background()
	signed := func(i *issuer) assertions.Signed {
		in := i.submission(i.payload(protocol.IssuedBy, artifact(0)))
		return assertions.Signed{Payload: in.Payload, Signature: in.Signature}
	}
	for _, i := range []*issuer{one, away} {
		j, err := h.service.Verify(ctx, signed(i))
		must(t, err)
		if j.Kind != protocol.KindAssertion || j.Held || j.Issuer.ID != i.id ||
			j.Key.Fingerprint != i.signer.key.Fingerprint {
			t.Errorf("the verdict is %+v, want an assertion that is not held, with its issuer and key", j)
		}
	}
	if n := len(h.lookup(artifact(0)).Assertions); n != 0 {
		t.Fatalf("%d were kept", n)
	}
	kept := signed(one)
	id := one.mustCreate(protocol.IssuedBy, artifact(0)).State.IDHash
	revocation := one.revocation(id, protocol.ActionRevoke)
	h.clock.advance(time.Hour)
	j, err := h.service.Verify(ctx, kept)
	must(t, err) // the timestamp was current when it was accepted
	if !j.Held || !j.VerifiedAt.Equal(noon) || j.ID != id {
		t.Errorf("the verdict is %+v, want the held assertion, verified at noon", j)
	}
	_, err = h.service.Verify(ctx, revocation)
	wantRefusal(t, err, refusal.Invalid, "CLAIM_EXPIRED")
	j, err = h.service.Verify(ctx, one.revocation(id, protocol.ActionRevoke))
	must(t, err)
	if j.Kind != protocol.KindRevocation || j.ID != id {
		t.Errorf("the verdict is %+v, want the revocation of that assertion", j)
	}
	_, err = h.service.Verify(ctx, signed(unknown))
	wantRefusal(t, err, refusal.NotFound, "KEY_NOT_FOUND", unknown.id)
	forged := signed(one)
	forged.Signature = signed(away).Signature
	_, err = h.service.Verify(ctx, forged)
	wantRefusal(t, err, refusal.Invalid, "INVALID_SIGNATURE")
}
