package events

import (
	"context"
	"errors"
	"slices"

	"mirnode/internal/base/refusal"
	"mirnode/protocol"
)

// Publishes reports whether a domain publishes the key with a fingerprint. The error is set if that
// cannot be found out now.
type Publishes func(ctx context.Context, domain, fingerprint string) (bool, error)

// Choose returns what signs for a domain of an issuer, and the place in its Keys of the key to sign
// with: the newest one that the domain publishes. The first successful call makes the subject
// secret final. Errors are those of [Service.Signer] and [Service.Use], a refusal with the code
// KEY_NOT_FOUND if the domain publishes none of the keys, and that of publishes if none of them can be
// looked up.
func (s *Service) Choose(
	ctx context.Context, issuer, domain string, publishes Publishes,
) (signer *Signer, key int, err error) {
	if signer, err = s.Signer(issuer, domain); err != nil {
		return nil, 0, err
	}
	if signer.Used && len(signer.Keys) == 1 {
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
	if len(published) == 0 && silence != nil {
		return nil, 0, silence
	}
	return nil, 0, signer.notPublished(len(signer.Keys) - 1)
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
		return nil, 0, signer.notPublished(len(signer.Keys) - 1)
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

// Explain rewords the rejection of a claim that was signed with the key at that place in Keys, for a
// partner who sent an event and never saw the claim. It returns other errors, and nil, unchanged.
func (s *Signer) Explain(err error, key int) error {
	rejection, rejected := errors.AsType[*protocol.Error](err)
	switch {
	case rejected && rejection.Code == protocol.KeyNotFound:
		return s.notPublished(key)
	case rejected && rejection.Code == protocol.ClaimExpired:
		return &protocol.Error{
			Code: rejection.Code, Message: "occurredAt is in the future",
			Hint: "Z stands for UTC: write a local time with its own offset, as in 2026-12-18T16:30:00+01:00. " +
				"If the offset is right, check the clock of your server",
		}
	}
	return err
}

func (s *Signer) notPublished(key int) error {
	return &refusal.Error{
		Kind: refusal.Forbidden, Code: string(protocol.KeyNotFound),
		Message: "nothing was signed: " + s.Domain + " does not publish the key that signs its events",
		Hint: "publish the TXT record " + s.Keys[key].Name + " with the value " + s.Keys[key].Value +
			"; a new record can take a few minutes to appear",
	}
}
