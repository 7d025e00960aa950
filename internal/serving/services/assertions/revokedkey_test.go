package assertions_test

import (
	"testing"
	"time"

	"mirnode/assertions/proof"
	"mirnode/protocol"
)

// TestKeyRevokedAtTheSameTime revokes a key about the time of an assertion. The assertion is proved
// if it was logged before the record with the revocation, even in the same millisecond, but not if
// it was logged long after the time of the revocation.
func TestKeyRevokedAtTheSameTime(t *testing.T) {
	for name, c := range map[string]struct {
		before time.Duration // how long the revocation was before the assertion
		good   bool
	}{
		"in the same millisecond":          {0, true},
		"as long as a write may wait":      {protocol.AssertionSlack, true},
		"longer than a write may wait ago": {protocol.AssertionSlack + time.Millisecond, false},
	} {
		t.Run(name, func(t *testing.T) {
			h := newTestHome(t)
			h.clock.advance(time.Hour)
			one := h.issuer()
			h.clock.advance(time.Hour)
			made := one.mustCreate(protocol.IssuedBy, artifact(0))
			revoked := made.State.HomeIngestedAt.Add(-c.before)
			one.draft.Keys[0].RevokedAt = revoked
			one.publish()
			v, err := proof.VerifyProof(h.get(made.State.IDHash), h.proofOptions())
			if good := err == nil; good != c.good {
				t.Fatalf("the assertion gets %v, want it accepted: %t", err, c.good)
			}
			if c.good && (!v.Key.RevokedAt.Equal(revoked) || len(v.Proved) == 0) {
				t.Errorf("it proves a key that is revoked at %v", v.Key.RevokedAt)
			}
		})
	}
}
