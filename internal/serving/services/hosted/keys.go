package hosted

import (
	"context"
	"crypto/subtle"
	"slices"
	"time"

	"mirnode/internal/base/refusal"
	"mirnode/internal/base/untrusted"
	"mirnode/protocol"
)

// challengeLife is how long a challenge is valid.
const challengeLife = 10 * time.Minute

// challenge is a text that a new key must sign. It is kept in memory only, so after a restart the
// issuer asks for another.
type challenge struct {
	text    string
	expires time.Time
}

// Challenge returns 64 random hex digits. A new key has to sign them within ten minutes, in the
// form of protocol.PossessionText. Each is valid for one key. The error is a refusal: that of
// [Issuers.May] for ActionAddKey.
func (h *Issuers) Challenge(ctx context.Context, id string) (text string, expires time.Time, err error) {
	if err := h.May(id, ActionAddKey); err != nil {
		return "", time.Time{}, err
	}
	issuer, err := h.issuer(ctx, id)
	if err != nil {
		return "", time.Time{}, err
	}
	now := h.options.Now()
	c := challenge{text: randomHex(32), expires: now.Add(challengeLife).UTC().Truncate(time.Millisecond)}
	issuer.mu.Lock()
	defer issuer.mu.Unlock()
	issuer.challenges = slices.DeleteFunc(issuer.challenges, func(c challenge) bool { return !now.Before(c.expires) })
	if len(issuer.challenges) >= MaxChallenges {
		issuer.challenges = slices.Delete(issuer.challenges, 0, 1)
	}
	issuer.challenges = append(issuer.challenges, c)
	return c.text, c.expires, nil
}

// useChallenge removes a challenge, so that it cannot be used again, and reports whether it was
// valid.
func (issuer *hostedIssuer) useChallenge(text string, now time.Time) bool {
	issuer.mu.Lock()
	defer issuer.mu.Unlock()
	for i, c := range issuer.challenges {
		if subtle.ConstantTimeCompare([]byte(c.text), []byte(text)) == 1 {
			issuer.challenges = slices.Delete(issuer.challenges, i, i+1)
			return now.Before(c.expires)
		}
	}
	return false
}

// AddKey adds a public key, in any form that protocol.ParseIssuerKey reads, to the issuer's record.
// algorithm may be "". The signature, in any form that protocol.ParseSignature reads, is the new
// key's signature of the challenge, which proves possession of the private key. A challenge is used
// up once a signature was checked against it. A revoked key cannot be added again. Errors are a
// refusal and those of the store.
func (h *Issuers) AddKey(
	ctx context.Context, id, algorithm, publicKey, challenge, signature string,
) (protocol.IssuerKey, error) {
	if err := h.May(id, ActionAddKey); err != nil {
		return protocol.IssuerKey{}, err
	}
	key, err := protocol.ParseIssuerKey(algorithm, publicKey)
	if err != nil {
		return protocol.IssuerKey{}, asRefusal(err)
	}
	sig, err := protocol.ParseSignature(key.Algorithm, signature)
	if err != nil {
		return protocol.IssuerKey{}, asRefusal(err)
	}
	issuer, err := h.issuer(ctx, id)
	if err != nil {
		return protocol.IssuerKey{}, err
	}
	if err := h.options.Store.Ready(); err != nil { // the challenge stays valid, so the request can be repeated
		return protocol.IssuerKey{}, err
	}
	if !issuer.useChallenge(challenge, h.options.Now()) {
		return protocol.IssuerKey{}, refusal.New(refusal.Invalid,
			"a challenge is valid for ten minutes and for one key; "+
				"POST /issuers/"+id+"/keys/challenge returns a new one",
			"the challenge belongs to another issuer, was already used, or has expired")
	}
	if text := protocol.PossessionText(id, challenge); !key.Verify(text, sig) {
		return protocol.IssuerKey{}, refusal.New(refusal.Invalid,
			"ask for a new challenge, then sign exactly these bytes with the private key, "+
				"without a newline: "+string(text),
			"the signature of the challenge does not verify with this key")
	}
	return h.AdmitKey(ctx, id, key)
}

// AdmitKey is [Issuers.AddKey] for a caller that has checked the possession of the key itself.
func (h *Issuers) AdmitKey(ctx context.Context, id string, key protocol.IssuerKey) (protocol.IssuerKey, error) {
	issuer, err := h.lockIssuer(ctx, id)
	if err != nil {
		return protocol.IssuerKey{}, err
	}
	defer issuer.release()
	_, err = h.change(ctx, issuer, func(d *protocol.IssuerDraft, now time.Time) error {
		if err := h.may(issuer, d.Status, ActionAddKey); err != nil {
			return err
		}
		return addKey(d, &key, now)
	})
	if err != nil {
		return protocol.IssuerKey{}, err
	}
	h.options.Logger.Info("a key was added", "issuer", id, "fingerprint", key.Fingerprint, "algorithm", key.Algorithm)
	return key, nil
}

func addKey(d *protocol.IssuerDraft, key *protocol.IssuerKey, now time.Time) error {
	at := indexKey(d.Keys, key.Fingerprint)
	switch {
	case at >= 0 && d.Keys[at].RevokedAt.IsZero():
		return refusal.New(refusal.Invalid, "", "the issuer already has the key %s", key.Fingerprint)
	case at >= 0:
		return refusal.New(refusal.Invalid, "create a new key pair",
			"the key %s was revoked, and cannot be added again",
			key.Fingerprint)
	case len(d.Keys) >= protocol.MaxIssuerKeys:
		return refusal.New(refusal.Invalid,
			"revoked keys count, since their signatures must stay verifiable; "+
				"create another issuer at this node, and take your statements along with `mir issuer migrate`",
			"the issuer has had %d keys, the maximum", len(d.Keys))
	}
	key.Created = now
	d.Keys = append(d.Keys, *key)
	return nil
}

func indexKey(keys []protocol.IssuerKey, fingerprint string) int {
	return slices.IndexFunc(keys, func(k protocol.IssuerKey) bool { return k.Fingerprint == fingerprint })
}

// RevokeKey revokes a key: this node accepts nothing more that it signs. compromisedAt is the time
// since when others may have had the private key, or zero. A key that is already revoked is
// returned unchanged. Errors are a refusal (NotFound, or Invalid for a time in the future) and
// those of the store.
func (h *Issuers) RevokeKey(
	ctx context.Context, id, fingerprint string, compromisedAt time.Time,
) (protocol.IssuerKey, error) {
	issuer, err := h.lockIssuer(ctx, id)
	if err != nil {
		return protocol.IssuerKey{}, err
	}
	defer issuer.release()
	record, err := h.change(ctx, issuer, func(d *protocol.IssuerDraft, now time.Time) error {
		at := indexKey(d.Keys, fingerprint)
		switch {
		case at < 0:
			return refusal.New(refusal.NotFound,
				"a fingerprint is the SHA-256 of the public key's bytes; GET /issuers/"+id+" lists them",
				"the issuer has no key %s", untrusted.Quote(fingerprint))
		case !d.Keys[at].RevokedAt.IsZero():
			return errUnchanged
		case compromisedAt.Truncate(time.Millisecond).After(now): // now has only whole milliseconds
			return refusal.New(refusal.Invalid, "leave it out if nobody else had the key",
				"compromisedAt %s is in the future", compromisedAt.UTC().Format(time.RFC3339))
		}
		d.Keys[at].RevokedAt, d.Keys[at].CompromisedAt = now, compromisedAt.UTC().Truncate(time.Millisecond)
		return nil
	})
	if err != nil {
		return protocol.IssuerKey{}, err
	}
	h.options.Logger.Info("a key was revoked", "issuer", id, "fingerprint", fingerprint)
	key, _ := record.Key(fingerprint)
	return *key, nil
}
