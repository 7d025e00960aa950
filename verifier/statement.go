package verifier

import (
	"context"
	"time"

	"mirnode/protocol"
)

// VerifyStatement verifies a node's statement: the signer's domain publishes the key that the
// statement names, the key was valid at the time of issue, that time is not in the future, and the
// signature verifies over the canonical form. The caller must check the network and the age of the
// statement. The rejection codes and the error are those of VerifyClaim.
func (v *Verifier) VerifyStatement(ctx context.Context, s protocol.Statement) (Verdict, error) {
	domain, fingerprint := s.Signer()
	if verdict, revoked := v.revokedVerdict(domain, fingerprint); revoked {
		return verdict, nil
	}
	found, key, err := v.find(ctx, domain, fingerprint)
	if err != nil {
		return rejectedBy(err)
	}
	verdict, issued, now := Verdict{Key: &found}, s.IssuedAt(), v.now()
	issue := stamp{what: "the time of the statement", text: issued.UTC().Format(time.RFC3339), at: issued}
	if refusal := (Policy{}).checkTimes(issue, &found.Key, now); refusal != nil {
		return v.refusedForTime(verdict, refusal, issued)
	}
	if !key.verify(s.Canonical(), s.Signature()) {
		return verdict.rejected(&protocol.Error{
			Code:    protocol.InvalidSignature,
			Message: "the signature of the statement does not verify with the key of " + domain + " that it names",
			Hint:    "The statement was changed after signing, or signed by somebody else.",
		}), nil
	}
	verdict.Form = FormText
	verdict.Flags = append(timeFlags(issued, &found.Key, now), channelFlags(&found)...)
	return verdict, nil
}
