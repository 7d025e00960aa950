package events

import (
	"cmp"
	"context"
	"errors"
	"slices"
)

// ErrNotPublished means that a domain publishes none of the keys that could sign its events.
var ErrNotPublished = errors.New("the domain does not publish the key that signs its events")

// Publishes reports whether a domain publishes the key with a fingerprint. The error is set if that
// cannot be found out now.
type Publishes func(ctx context.Context, domain, fingerprint string) (bool, error)

// Choose returns what signs for a domain of an issuer, and the place in its Keys of the key to sign
// with: the newest one that the domain publishes. The first successful call makes the subject
// secret final. Errors are those of [Service.Signer] and [Service.Use], [ErrNotPublished] if the domain
// publishes none of the keys, and that of publishes if one of them cannot be looked up and no other is
// found.
func (s *Service) Choose(
	ctx context.Context, issuer, domain string, publishes Publishes,
) (signer *Signer, key int, err error) {
	if signer, err = s.Signer(issuer, domain); err != nil {
		return nil, 0, err
	}
	if signer.Used && len(signer.Keys) == 1 && !signer.Keys[0].Seen.IsZero() {
		return signer, 0, nil // verifying the claim will show whether the key is still published
	}
	published := make(map[string]bool)
	var silence error
	for _, candidate := range slices.Backward(signer.Keys) {
		found, err := publishes(ctx, domain, candidate.Fingerprint)
		if err != nil {
			silence = err
			continue // the other key may be in the cache
		}
		published[candidate.Fingerprint] = found
		if found {
			return s.adopt(ctx, place{issuer, domain}, candidate, !signer.Used, published)
		}
	}
	if silence != nil {
		return nil, 0, silence
	}
	return nil, 0, cmp.Or(s.Noted(ctx, issuer, domain, published), ErrNotPublished)
}

// adopt records that a key is published and about to sign, and returns the signer as it is then.
func (s *Service) adopt(
	ctx context.Context, at place, chosen Key, firstUse bool, published map[string]bool,
) (signer *Signer, key int, err error) {
	if chosen.Seen.IsZero() {
		if err := s.Noted(ctx, at.issuer, at.domain, published); err != nil {
			return nil, 0, err
		}
	}
	if firstUse {
		if err := s.Use(ctx, at.issuer, at.domain); err != nil {
			return nil, 0, err
		}
	}
	if signer, err = s.Signer(at.issuer, at.domain); err != nil {
		return nil, 0, err
	}
	key = slices.IndexFunc(signer.Keys, func(k Key) bool { return k.Fingerprint == chosen.Fingerprint })
	if key < 0 { // another request has replaced the key meanwhile
		return nil, 0, ErrNotPublished
	}
	return signer, key, nil
}

// Check asks the domain about each of its keys, and records the answers with [Service.Noted]. It
// returns them by fingerprint. Keys that could not be looked up are left out, and set silent.
func (s *Service) Check(
	ctx context.Context, issuer, domain string, publishes Publishes,
) (published map[string]bool, silent bool, err error) {
	published = make(map[string]bool)
	for _, key := range s.Keys(issuer, domain) {
		if found, err := publishes(ctx, domain, key.Fingerprint); err != nil {
			silent = true
		} else {
			published[key.Fingerprint] = found
		}
	}
	return published, silent, s.Noted(ctx, issuer, domain, published)
}

// VanishedKey returns the newest key of a domain that has been published and is now missing, as far as
// the node has noticed. It finds none while another key can sign instead.
func (s *Service) VanishedKey(issuer, domain string) (vanished Key, found bool) {
	for _, key := range s.Keys(issuer, domain) {
		if !key.Seen.IsZero() {
			return Key{}, false
		}
		if !key.Vanished.IsZero() {
			vanished, found = key, true
		}
	}
	return vanished, found
}
