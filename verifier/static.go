package verifier

import (
	"context"
	"fmt"
	"time"

	"mirnode/protocol"
)

// StaticKeys returns a source with the given keys, which it returns for any domain, without I/O.
// For several entries with the same fingerprint, the earliest Created and the latest Expires count.
// Its only error is KEY_NOT_FOUND. It is safe for concurrent use.
func StaticKeys(keys ...protocol.DomainKey) KeySource {
	source := make(staticKeys, len(keys))
	for _, key := range keys {
		if first, ok := source[key.Fingerprint]; ok {
			key.Created, key.Expires = widest(first, key)
		}
		source[key.Fingerprint] = key
	}
	return source
}

// staticKeys maps fingerprints to keys. It is immutable.
type staticKeys map[string]protocol.DomainKey

func (s staticKeys) FindKey(_ context.Context, domain, fingerprint string) (protocol.FoundKey, error) {
	key, ok := s[fingerprint]
	if !ok {
		return protocol.FoundKey{}, &protocol.Error{
			Code:    protocol.KeyNotFound,
			Message: fmt.Sprintf("no given key has the fingerprint %s that the claim names", fingerprint),
			Hint: "Give the key that signed the claim, or verify without a key file to look it up where the " +
				"domain publishes it. A fingerprint is the SHA-256 of the public key's 32 raw bytes.",
		}
	}
	return protocol.FoundKey{Domain: domain, Key: key, Cached: true}, nil
}

// widest returns the earliest Created and the latest Expires of two entries for one key. A missing
// time means no limit.
func widest(a, b protocol.DomainKey) (created, expires time.Time) {
	created, expires = a.Created, a.Expires
	if b.Created.IsZero() || !created.IsZero() && b.Created.Before(created) {
		created = b.Created
	}
	if b.Expires.IsZero() || !expires.IsZero() && b.Expires.After(expires) {
		expires = b.Expires
	}
	return created, expires
}
