package assertions_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"mirnode/protocol"
)

// An answer warns of a key if it signed at or after the time from which its owner thinks that
// others had it. For earlier signatures it only has the times.
func TestCompromisedKey(t *testing.T) {
	h := newTestHome(t)
	one := h.issuer()
	before := one.mustCreate(protocol.IssuedBy, artifact(0))
	h.clock.advance(time.Minute)
	stolen := h.clock.Now()
	thiefs := one.mustCreate(protocol.IssuedBy, artifact(1))
	h.clock.advance(time.Minute)
	key := &one.draft.Keys[0]
	key.RevokedAt, key.CompromisedAt = h.clock.Now(), stolen
	one.publish()

	for n, want := range []bool{false, true} {
		a := h.lookup(artifact(n))
		shown := a.Assertions[0]
		if shown.KeyRevokedAt != "2026-11-22T12:02:00.000Z" || shown.KeyCompromisedAt != "2026-11-22T12:01:00.000Z" ||
			strings.Contains(a.Guidance, "keyCompromisedAt") != want {
			t.Errorf("assertion %d: the answer has %+v, %s, want both of the key's times, and guidance about the theft: %t",
				n, shown, a.Guidance, want)
		}
	}
	for _, made := range []struct {
		id   [32]byte
		want bool
	}{{before.State.IDHash, false}, {thiefs.State.IDHash, true}} {
		state, err := h.store.Assertion(context.Background(), made.id)
		must(t, err)
		parsed, err := protocol.ParseAssertion(state.Raw)
		must(t, err)
		result, err := h.service.Verify(context.Background(), one.sealed(parsed.Payload.Encode()))
		must(t, err)
		if result.Compromised() != made.want {
			t.Errorf("%x is verified as %+v", made.id, result)
		}
	}

	another := h.issuer()
	another.mustCreate(protocol.NotIssuedBy, artifact(1))
	if a := h.lookup(artifact(1)); !a.Conflicts || !strings.Contains(a.Guidance, "keyCompromisedAt") ||
		!strings.Contains(a.Guidance, "Issuers disagree") {
		t.Errorf("beside a conflict: %s", a.Guidance)
	}
	if a := h.lookup(artifact(2)); a.Guidance != guidanceNone {
		t.Error(a.Guidance)
	}
}

func TestRevocationReason(t *testing.T) {
	h := newTestHome(t)
	one := h.issuer()
	for n, reason := range []string{"a \"thief\" signed it", ""} {
		made := one.mustCreate(protocol.IssuedBy, artifact(n))
		p := protocol.RevocationPayload{
			Action: protocol.ActionRevoke, AssertionID: protocol.AssertionID(made.State.IDHash), IssuerID: one.id,
			Timestamp: millis(h.clock.Now()), Reason: reason,
		}
		_, err := h.service.Revoke(context.Background(), one.caller(), made.State.IDHash, one.sealed(p.Encode()))
		must(t, err)
		if got := h.lookup(artifact(n)).Assertions[0].RevocationReason; got != reason {
			t.Errorf("%q is told, want %q", got, reason)
		}
	}
}
