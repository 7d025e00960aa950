package events

import (
	"crypto/ed25519"

	"mirnode/client"
	"mirnode/internal/base/pemfile"
)

// HasSigned reports whether the node has signed an issuer's events for a domain, and still holds any key
// of that domain. It needs no master key.
func (s *Service) HasSigned(issuer, domain string) bool {
	kept := s.stored(place{issuer, domain})
	return kept != nil && kept.Used && len(kept.Keys)+len(kept.Retired) > 0
}

// ExportAll returns every private key that the node holds for a domain of an issuer, oldest first. Unlike
// [Service.Export], it includes the keys that were replaced. The error is a refusal of kind Unavailable.
func (s *Service) ExportAll(issuer, domain string) (keys []client.ErasureKey, _ error) {
	at := place{issuer, domain}
	kept := s.stored(at)
	if kept == nil {
		return nil, nil
	}
	var all []storedKey
	for _, sealed := range kept.Retired {
		all = append(all, storedKey{Sealed: sealed})
	}
	for _, key := range append(all, kept.Keys...) {
		seed, err := s.unseal(key.Sealed, at, "key")
		if err != nil {
			return nil, err
		}
		text, err := pemfile.EncodeKey(ed25519.NewKeyFromSeed(seed))
		if err != nil {
			return nil, err
		}
		keys = append(keys, client.ErasureKey{Domain: domain, PrivateKey: string(text), Published: !key.Seen.IsZero()})
	}
	return keys, nil
}
