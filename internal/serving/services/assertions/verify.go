package assertions

import (
	"context"
	"fmt"
	"time"

	"mirnode/internal/base/refusal"
	"mirnode/internal/base/strictjson"
	"mirnode/internal/base/untrusted"
	"mirnode/internal/reading/position"
	"mirnode/protocol"
)

// maxTried bounds the keys that are tried if the request names none. Each costs up to three
// verifications.
const maxTried = 8

// Verified is the result of [Service.Verify].
type Verified struct {
	Kind       protocol.Kind    // [protocol.KindAssertion] or [protocol.KindRevocation]
	ID         [32]byte         // of the assertion, or of the one that is revoked
	Issuer     *protocol.Issuer // the record that was used, or nil if the issuer is unknown
	Key        protocol.IssuerKey
	Held       bool      // the assertion is stored here
	VerifiedAt time.Time // when the home accepted the assertion if it is held, else now
}

// Verify checks a signed payload without storing it. It uses the issuer's record that this node
// holds, whatever the issuer's home. The time that counts is when the home accepted the assertion
// if it is held here, else now. A refusal or a *[protocol.Error] is the result of the check, and
// the returned Verified then has what was found until that point. Other errors are those of the
// store and the context.
func (s *Service) Verify(ctx context.Context, in Signed) (v Verified, err error) {
	payload, err := s.readSigned(in.Payload, &v)
	if err != nil {
		return v, err
	}
	v.VerifiedAt = s.now()
	if v.Kind == protocol.KindAssertion {
		held, err := s.held(ctx, v.ID)
		if err != nil {
			return v, err
		}
		if held != nil {
			v.Held, v.VerifiedAt = true, held.HomeIngestedAt
		}
	}
	state, err := s.issuerState(ctx, payload.issuer)
	if err != nil {
		return v, err
	}
	if state == nil {
		return v, &refusal.Error{
			Kind: refusal.NotFound, Code: string(protocol.KeyNotFound),
			Message: "no issuer " + untrusted.Quote(payload.issuer) +
				" is known here", Hint: "check issuerId, or ask the issuer's home node",
		}
	}
	v.Issuer = state.Record
	if n := len(v.Issuer.Keys); in.KeyFingerprint == "" && n > maxTried {
		return v, &refusal.Error{
			Kind: refusal.Invalid,
			Message: fmt.Sprintf("the issuer has %d keys, and the request does not say which one signed",
				n),
			Hint: "send keyFingerprint; GET /issuers/" + v.Issuer.ID + " lists the keys",
		}
	}
	proven, err := in.verify(v.Issuer, v.VerifiedAt)
	if err != nil {
		return v, err
	}
	v.Key = *proven.key
	declared := state.Keyring(state.Domain, v.Key.Fingerprint).StolenSince(v.Key.Fingerprint)
	v.Key.CompromisedAt = position.Redate(v.Key.CompromisedAt, declared, v.Key.RevokedAt)
	if payload.at.Sub(v.VerifiedAt).Abs() > protocol.AssertionSkew+protocol.AssertionSlack {
		return v, &refusal.Error{Kind: refusal.Invalid, Code: string(protocol.ClaimExpired),
			Message: "the signature is valid, but the timestamp is too far from the time of " +
				"the check: " + payload.timestamp,
			Hint: "no node would accept it now, so sign again with the current time"}
	}
	return v, nil
}

// isRevocation reports whether a payload is a revocation's, which has an action.
func isRevocation(payload []byte) bool {
	root, err := strictjson.Parse(payload, strictjson.Limits{Depth: 2, Values: 64})
	if err != nil {
		return false
	}
	_, ok := root.Lookup("action")
	return ok
}

// signedPayload has the members of a payload that Verify needs.
type signedPayload struct {
	issuer, timestamp string
	at                time.Time
}

// readSigned parses a payload of either kind.
func (s *Service) readSigned(document []byte, v *Verified) (p signedPayload, err error) {
	if !isRevocation(document) {
		v.Kind = protocol.KindAssertion
		assertion, err := protocol.ParsePayload(document)
		if err != nil {
			return p, err
		}
		v.ID = assertion.IDHash()
		return signedPayload{assertion.IssuerID, assertion.Timestamp, assertion.Time}, nil
	}
	v.Kind = protocol.KindRevocation
	revocation, err := protocol.ParseRevocationPayload(document)
	if err != nil {
		return p, err
	}
	if v.ID, err = protocol.ParseAssertionID(revocation.AssertionID); err != nil {
		return p, err
	}
	return signedPayload{revocation.IssuerID, revocation.Timestamp, revocation.Time}, nil
}
