package proof_test

import (
	"testing"

	"mirnode/assertions/proof"
	"mirnode/protocol"
)

func TestAnUnsignedTimeIsAnInstant(t *testing.T) {
	for createdAt, isValid := range map[string]bool{
		"2026-11-22T10:00:00Z": true, "2026-11-22T10:00:00.000+00:00": true, "2026-11-22T11:00:00.000000+01:00": true,
		"2026-11-22T10:00:00.0001Z": false, "2026-11-22T10:00:00+01:00": false, "2026-11-22T10:00:00": false, "": false,
	} {
		m := newTestAnswer(protocol.Production, 1).build(t)
		m.answer["assertion"].(map[string]any)["createdAt"] = createdAt
		if _, err := m.verify(t, proof.Options{}); (err == nil) != isValid {
			t.Errorf("VerifyProof(createdAt %q) = %v, want it to be valid: %v", createdAt, err, isValid)
		}
	}
}

func TestASignedTimeIsText(t *testing.T) {
	m := newTestAnswer(protocol.Production, 1).build(t)
	m.answer["assertion"].(map[string]any)["signed"] = map[string]any{"timestamp": "2026-11-22T10:00:00.000Z"}
	if _, err := m.verify(t, proof.Options{}); err == nil {
		t.Error("VerifyProof accepted another spelling of the signed time, want a rejection")
	}
}
