package assertions

import (
	"bytes"

	"mirnode/internal/base/strictjson"
	"mirnode/internal/reading/position"
	"mirnode/internal/serving/services/issuers"
	"mirnode/protocol"
	"mirnode/store"
)

// guidanceCompromised warns of a key that was reported as stolen: a valid signature proves little then.
const guidanceCompromised = "A domain, an issuer or its home node reports that a key had been stolen " +
	"when it signed one of these assertions. See keyCompromisedAt and keyStolen: somebody else may have made " +
	"that assertion."

// appendGuidance writes the text for a reader.
func appendGuidance(b []byte, s *summary, keyCompromised bool) []byte {
	if !keyCompromised {
		return append(b, s.guidance()...)
	}
	b = append(b, guidanceCompromised...)
	if s.Conflicts() {
		b = append(append(b, ' '), s.guidance()...)
	}
	return b
}

// revokedKey returns the issuer's key with this fingerprint if it is revoked, which every reported
// key is, else nil.
func revokedKey(issuer *issuers.State, fingerprint []byte) *protocol.IssuerKey {
	if issuer == nil || issuer.Record == nil {
		return nil
	}
	keys := issuer.Record.Keys
	for i := range keys {
		if !keys[i].RevokedAt.IsZero() && keys[i].Fingerprint == string(fingerprint) {
			return &keys[i]
		}
	}
	return nil
}

// Compromised reports whether others may have had the key at the time, according to the issuer's
// record that was used.
func (v *Verified) Compromised() bool { return position.Compromised(v.Key.CompromisedAt, v.VerifiedAt) }

// reasonMember is in the record of a revocation that has a reason. The payload is a string there,
// so its quotes are escaped.
var reasonMember = []byte(`\"reason\"`)

// reasonOf returns the reason of a revocation, or "". Revocations without one are not parsed.
func reasonOf(a *store.AssertionState) (string, error) {
	if a.Revocation == nil || !bytes.Contains(a.Revocation.Raw, reasonMember) {
		return "", nil
	}
	r, err := protocol.ParseAnyRevocation(a.Revocation.Raw)
	if err != nil {
		return "", err
	}
	return r.Reason, nil
}

// appendReason writes the reason of a revocation, if there is one.
func appendReason(b []byte, a *store.AssertionState) ([]byte, error) {
	reason, err := reasonOf(a)
	if err != nil || reason == "" {
		return b, err
	}
	return strictjson.AppendString(append(b, `,"revocationReason":`...), reason), nil
}
