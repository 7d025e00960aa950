package assertions

import (
	"cmp"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/base/strictjson"
	"mirnode/internal/reading/position"
	"mirnode/internal/serving/services/issuers"
	"mirnode/protocol"
	"mirnode/store"
)

// This file states who vouches for the keys that signed an assertion and its revocation. Whether a
// revocation counts is decided when the store reads it (store.Options.MayEnd).

// keyringOf returns the keys that count for an assertion, and the domain's declarations about some
// signers. Only the domain that the issuer held when the assertion was logged counts, or the present one
// if it held none. The issuer and the result may be nil.
func keyringOf(issuer *issuers.State, at *piece, signers ...string) *position.Keyring {
	if issuer == nil {
		return nil
	}
	domain := cmp.Or(issuer.HeldAt(at.logged()).Domain, issuer.Domain)
	if domain == "" {
		return nil
	}
	return issuer.Keyring(domain, signers...)
}

// endingKeyring returns the keys that count for an assertion's revocation. If the issuer had moved by then,
// they are those of its later ID.
func endingKeyring(issuer *issuers.State, at *piece) *position.Keyring {
	if issuer != nil && issuer.Left() != nil && !at.disowned && at.ending.Logged.After(issuer.Left().Time) {
		for i, move := range slices.Backward(issuer.Moves()) {
			if at.ending.Logged.After(move.Time) {
				return issuer.Lineage()[i+1].Keyring(move.Domain, at.ending.Key)
			}
		}
	}
	return keyringOf(issuer, at, at.ending.Key)
}

// reportedStolen reports whether an issuer's record says that others had a key when it signed, unless the
// domain of a keyring has given that theft a later date.
func reportedStolen(issuer *issuers.State, keys *position.Keyring, s position.Signature) bool {
	key := revokedKey(issuer, []byte(s.Key))
	if key == nil {
		return false
	}
	since := position.Redate(keyAsOf(issuer, key, s.Logged).CompromisedAt, keys.StolenSince(s.Key), key.RevokedAt)
	return position.Compromised(since, s.Logged)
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
	if !v.KeyStolenSince.IsZero() {
		b = strictjson.AppendTime(append(b, `,"keyStolenSince":`...), v.KeyStolenSince)
	}
	if v.KeyStolen {
		b = append(b, `,"keyStolen":true`...)
	}
	if v.RevocationKeyStolen {
		b = append(b, `,"revocationKeyStolen":true`...)
	}
	return b
}

// setKeyFacts sets the members of an assertion that say who vouches for its keys, and what has become
// of them.
func setKeyFacts(v *client.Assertion, issuer *issuers.State, at *piece, fingerprint []byte) {
	signed := position.Signature{Key: string(fingerprint), Logged: cmp.Or(at.believedAt, at.ingestedAt)}
	keys := keyringOf(issuer, at, signed.Key)
	v.Anchor, v.EndorsedBy = keys.Anchor(signed)
	v.KeyStolen = keys.Stolen(signed) || keys.Stolen(position.Signature{Key: signed.Key, Logged: at.believed()})
	v.KeyStolenSince = asAnswered(keys.StolenSince(signed.Key))
	if ending := at.ending; ending != nil {
		keys = endingKeyring(issuer, at)
		v.RevocationKeyStolen = keys.Barred(*ending) || reportedStolen(issuer, keys, *ending)
		if !at.active {
			v.RevocationAnchor, _ = keys.Anchor(*ending)
		}
	}
	if key := revokedKey(issuer, fingerprint); key != nil {
		key = keyAsOf(issuer, key, at.ingestedAt)
		v.KeyRevokedAt, v.KeyCompromisedAt = asAnswered(key.RevokedAt), asAnswered(key.CompromisedAt)
	}
}

// believed returns when an assertion was logged, even if its home has backdated the entry.
func (at *piece) believed() time.Time {
	if at.loggedAt.After(at.ingestedAt) {
		return at.loggedAt
	}
	return at.ingestedAt
}

// endingSignature returns the signature on the revocation that counts, or else on the one that is reported,
// or nil.
func endingSignature(a *store.AssertionState) *position.Signature {
	r := cmp.Or(a.Revocation, a.Reported)
	if r == nil {
		return nil
	}
	return &position.Signature{Key: string(r.KeyFingerprint), Logged: r.BelievedAt}
}

// reportedOf returns the revocation of an active assertion that does not count, or nil.
func reportedOf(a *store.AssertionState, withoutReason bool) (*client.ReportedRevocation, error) {
	if a.Reported == nil {
		return nil, nil
	}
	r, err := protocol.ParseAnyRevocation(a.Reported.Raw)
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

// appendReported writes the revocation of an active assertion that does not count, if there is one.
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
