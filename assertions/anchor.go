package assertions

import (
	"cmp"
	"time"

	"mirnode/client"
	"mirnode/internal/format/strictjson"
	"mirnode/issuers"
	"mirnode/protocol"
	"mirnode/store"
)

// This file states who vouches for the keys that signed an assertion and its revocation. Whether a
// revocation counts is decided when the store reads it (store.Options.MayEnd).

// anchorOf returns the anchor of a signature on an assertion, or on its revocation. Only the domain
// that the issuer held when the assertion was logged counts, or the present one if it held none.
func anchorOf(issuer *issuers.State, at *piece, fingerprint []byte, logged time.Time) issuers.Anchor {
	if issuer == nil || !issuer.HasAnchoredKey() {
		return issuers.Anchor{By: client.AnchorHome}
	}
	held := issuer.HeldAt(at.logged())
	return issuer.AnchorIn(cmp.Or(held.Domain, issuer.Domain), string(fingerprint), logged)
}

// appendKeyFacts writes the members that setKeyFacts has set.
func appendKeyFacts(b []byte, v *client.Assertion) []byte {
	b = append(append(append(b, `,"anchor":"`...), v.Anchor...), '"')
	if v.EndorsedBy != "" {
		b = strictjson.AppendString(append(b, `,"endorsedBy":`...), v.EndorsedBy)
	}
	if v.RevocationAnchor != "" {
		b = strictjson.AppendString(append(b, `,"revocationAnchor":`...), v.RevocationAnchor)
	}
	if !v.KeyRevokedAt.IsZero() {
		b = strictjson.AppendTime(append(b, `,"keyRevokedAt":`...), v.KeyRevokedAt)
	}
	if !v.KeyCompromisedAt.IsZero() {
		b = strictjson.AppendTime(append(b, `,"keyCompromisedAt":`...), v.KeyCompromisedAt)
	}
	return b
}

// setKeyFacts sets the members of an assertion that say who vouches for its keys, and what has become
// of them.
func setKeyFacts(v *client.Assertion, issuer *issuers.State, at *piece, fingerprint []byte) {
	anchor := anchorOf(issuer, at, fingerprint, at.ingestedAt)
	v.Anchor, v.EndorsedBy = anchor.By, anchor.EndorsedBy
	if at.revoker != nil {
		v.RevocationAnchor = anchorOf(issuer, at, at.revoker.key[:], at.revoker.logged).By
	}
	if key := revokedKey(issuer, fingerprint); key != nil {
		key = keyAsOf(issuer, key, at.ingestedAt)
		v.KeyRevokedAt, v.KeyCompromisedAt = asAnswered(key.RevokedAt), asAnswered(key.CompromisedAt)
	}
}

// revoker is the signature on a revocation, copied so that it outlasts the store's visit.
type revoker struct {
	key    [64]byte // the fingerprint
	logged time.Time
}

// revokerOf returns nil for an active assertion.
func revokerOf(a *store.AssertionState) *revoker {
	if a.Revocation == nil {
		return nil
	}
	r := &revoker{logged: a.Revocation.At}
	copy(r.key[:], a.Revocation.KeyFingerprint)
	return r
}

// reportedOf returns the revocation that the home reports of an active assertion, or nil.
func reportedOf(a *store.AssertionState, withoutReason bool) (*client.ReportedRevocation, error) {
	if a.Reported == nil {
		return nil, nil
	}
	r, err := protocol.ParseRevocation(a.Reported.Raw)
	if err != nil {
		return nil, err
	}
	if withoutReason {
		r.Reason = ""
	}
	return &client.ReportedRevocation{
		At: asAnswered(a.Reported.At), Revocation: endingName(r.Action), Reason: r.Reason,
		KeyFingerprint: r.KeyFingerprint,
	}, nil
}

// appendReported writes the revocation that the home reports of an active assertion, if there is one.
func appendReported(b []byte, a *store.AssertionState, withoutReason bool) ([]byte, error) {
	r, err := reportedOf(a, withoutReason)
	if r == nil {
		return b, err
	}
	b = strictjson.AppendTime(append(b, `,"reportedRevocation":{"at":`...), r.At)
	b = strictjson.AppendString(append(b, `,"revocation":`...), r.Revocation)
	if r.Reason != "" {
		b = strictjson.AppendString(append(b, `,"reason":`...), r.Reason)
	}
	b = strictjson.AppendString(append(b, `,"keyFingerprint":`...), r.KeyFingerprint)
	return append(b, '}'), nil
}
