package issuers

import (
	"slices"
	"time"

	"mirnode/internal/reading/position"
	"mirnode/internal/serving/trust/anchors"
	"mirnode/protocol"
)

// Anchor says who vouches for a signing key: By is "domain", "endorsement" or "home", Domain is the
// domain that vouches, and EndorsedBy is the fingerprint of the endorsing key.
type Anchor = anchors.Anchor

// Anchored reports whether the issuer's verified domain vouches for a key that is not revoked. It
// does so by publishing the key, or a key that has endorsed it, and this node has seen that itself.
func (s *State) Anchored(fingerprint string) bool {
	if !s.KeyAnchor(fingerprint).Anchored() {
		return false
	}
	key, listed := s.Record.Key(fingerprint)
	return listed && key.RevokedAt.IsZero()
}

// KeyAnchor returns who vouches for a key now, whether or not it is revoked.
func (s *State) KeyAnchor(fingerprint string) Anchor {
	return s.AnchorAt(fingerprint, anchors.FromNowOn)
}

// AnchorAt returns how the issuer's verified domain vouches for a signature that was logged at a time.
func (s *State) AnchorAt(fingerprint string, logged time.Time) Anchor {
	return s.AnchorIn(s.Domain, fingerprint, logged)
}

// AnchorIn is AnchorAt for any domain, such as one that the issuer held earlier.
func (s *State) AnchorIn(domain, fingerprint string, logged time.Time) Anchor {
	return s.anchors.Anchor(domain, anchors.Signature{Key: fingerprint, Logged: logged})
}

// Keyring returns the issuer's keys that a domain vouches for, with the domain's revocations and
// compromise notices about them and about the signers. The result may be nil, which is valid.
func (s *State) Keyring(domain string, signers ...string) *position.Keyring {
	return s.registry.Keyring(s.anchors, domain, signers...)
}

// VouchedFor reports whether a domain vouched for a key at a time, even if the home has revoked the
// key or dropped the domain.
func (s *State) VouchedFor(fingerprint, domain string, at time.Time) bool {
	return s.anchors.Vouched(domain, fingerprint, at)
}

// HasAnchoredKey reports whether this node has ever seen a domain of the issuer publish one of its keys.
func (s *State) HasAnchoredKey() bool { return s.anchors != nil }

// AnchorDomains returns the domains that this node has seen publish one of the issuer's keys, oldest
// first. It includes those that the issuer no longer holds.
func (s *State) AnchorDomains() []string { return s.anchors.Domains() }

// warnedLooks is how many times more often a node looks for a key while readers are warned about it.
const warnedLooks = 16

// awaitKey returns when to look again for a key that the domain could publish and does not. People
// often publish a key shortly after they have added it or verified the domain, so the wait starts
// short and grows with the age of the record. It grows more slowly if the issuer has had anchors and
// this key has none, because the key's statements do not count as the domain's until it is found.
func (d *Directory) awaitKey(
	record *protocol.Issuer, published []string, now time.Time,
) (wait time.Duration, awaited bool) {
	known := d.options.Anchors.Of(record.ID)
	age := now.Sub(record.Issued)
	for _, k := range record.Keys {
		if k.Algorithm != protocol.Ed25519 || !k.RevokedAt.IsZero() || slices.Contains(published, k.Fingerprint) {
			continue
		}
		if known != nil && !known.Vouched(record.Domain, k.Fingerprint, anchors.FromNowOn) {
			return max(firstRetry, age/warnedLooks), true
		}
		awaited = true
	}
	return max(firstRetry, age), awaited
}

// Anchors returns all that this node knows about the domains that vouch for the issuer's keys. The
// result may be nil, which is valid.
func (s *State) Anchors() *anchors.Set { return s.anchors }
