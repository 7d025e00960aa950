package verifier

import (
	"time"

	"mirnode/protocol"
)

// Assertion verifies an assertion, and returns nil if it is valid: the record is that of the
// assertion's issuer and lists the key, the key was valid when the home received the assertion, the
// payload's timestamp is within [protocol.AssertionSkew] plus [protocol.AssertionSlack] of that
// time, and the signature verifies. The caller must have verified the issuer's record, and that
// ingestedAt is the time in the home's log.
func Assertion(a *protocol.Assertion, issuer *protocol.Issuer, ingestedAt time.Time) *protocol.Error {
	return signedByIssuer(&signedPart{
		what: "the assertion", issuerID: a.Payload.IssuerID, fingerprint: a.KeyFingerprint, timestamp: a.Payload.Time,
		message: a.Signed, signature: a.Signature(),
	}, issuer, ingestedAt)
}

// Revocation verifies a revocation as [Assertion] does. The caller must check that the assertion is
// by the same issuer.
func Revocation(r *protocol.Revocation, issuer *protocol.Issuer, ingestedAt time.Time) *protocol.Error {
	return signedByIssuer(&signedPart{
		what: "the revocation", issuerID: r.IssuerID, fingerprint: r.KeyFingerprint, timestamp: r.Time,
		message: r.Signed, signature: r.Signature(),
	}, issuer, ingestedAt)
}

// ContentCode verifies a content code as [Assertion] does. That says nothing about whether it is the file's.
func ContentCode(c *protocol.ContentCode, issuer *protocol.Issuer, ingestedAt time.Time) *protocol.Error {
	return signedByIssuer(&signedPart{
		what: "the content code", issuerID: c.IssuerID, fingerprint: c.KeyFingerprint, timestamp: c.Time,
		message: c.Signed, signature: c.Signature(),
	}, issuer, ingestedAt)
}

// DetailCode verifies a detail code as [Assertion] does. The caller must check that the assertion is
// by the same issuer.
func DetailCode(d *protocol.DetailCode, issuer *protocol.Issuer, ingestedAt time.Time) *protocol.Error {
	return signedByIssuer(&signedPart{
		what: "the detail code", issuerID: d.IssuerID, fingerprint: d.KeyFingerprint, timestamp: d.Time,
		message: d.Signed, signature: d.Signature(),
	}, issuer, ingestedAt)
}

// Attachment verifies an attachment as [Assertion] does. The caller must check that the assertion is
// by the same issuer, and has the stated type.
func Attachment(a *protocol.Attachment, issuer *protocol.Issuer, ingestedAt time.Time) *protocol.Error {
	return signedByIssuer(&signedPart{
		what: "the attachment", issuerID: a.IssuerID, fingerprint: a.KeyFingerprint, timestamp: a.Time,
		message: a.Signed, signature: a.Signature(),
	}, issuer, ingestedAt)
}

// signedPart holds what the records of issuers have in common.
type signedPart struct {
	what, issuerID, fingerprint string
	timestamp                   time.Time
	message, signature          []byte
}

func signedByIssuer(s *signedPart, issuer *protocol.Issuer, ingestedAt time.Time) *protocol.Error {
	if s.issuerID != issuer.ID {
		return &protocol.Error{
			Code: protocol.KeyNotFound, Message: s.what + " is by a different issuer from the one whose " +
				"record was found",
		}
	}
	key, ok := issuer.Key(s.fingerprint)
	if !ok {
		return &protocol.Error{
			Code: protocol.KeyNotFound, Message: s.what + " names a key that its issuer's record does not list",
			Hint: "Add the key to the issuer first, or sign with one that is listed.",
		}
	}
	if !key.ValidAt(ingestedAt) {
		return &protocol.Error{
			Code: protocol.KeyExpired, Message: s.what + " names a key that was not valid when the home received it",
			Hint: "Sign with a key that is not revoked.",
		}
	}
	if apart := s.timestamp.Sub(ingestedAt).Abs(); apart > protocol.AssertionSkew+protocol.AssertionSlack {
		return &protocol.Error{
			Code: protocol.ClaimExpired, Message: "the timestamp of " + s.what +
				" is too far from the time at which the home received it",
			Hint: "Correct the clock, and sign again with the current time.",
		}
	}
	if validByTable(key, s.message, s.signature) {
		return nil
	}
	if !key.Verify(s.message, s.signature) {
		return &protocol.Error{
			Code: protocol.InvalidSignature, Message: "the signature of " + s.what +
				" does not verify with the key that it names",
			Hint: "Sign exactly the bytes that are sent as the payload, or its canonical form.",
		}
	}
	return nil
}
