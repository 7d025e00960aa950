package verifier

import (
	"crypto/ed25519"
	"fmt"
	"sync"
	"sync/atomic"

	lru "github.com/hashicorp/golang-lru/v2"

	"mirnode/internal/base/recent"
	"mirnode/protocol"
	"mirnode/verifier/internal/hotkey"
)

const (
	// promoteAfter is the number of uses after which a key gets a table. A table costs about six
	// plain verifications, so it pays off from about ten uses on. Keys that are used only once
	// create no tables and evict none.
	promoteAfter = 12
	// seenPerExpanded is the number of keys whose uses are counted, at about 200 bytes each, for
	// each table.
	seenPerExpanded = 16
)

type publicKey = [ed25519.PublicKeySize]byte

// preparedKeys caches checks of public keys, and tables of those that are used often. The cached
// values depend only on the key, so they never become stale. Whether a domain still publishes a key
// is decided by the source for every claim.
type preparedKeys struct {
	promoteAfter uint32
	hot          recent.Cache[publicKey, *hotKey]
	seen         recent.Cache[publicKey, *seenKey]
}

// seenKey is a checked public key.
type seenKey struct {
	fingerprint string
	refusal     error         // of protocol.CheckPublicKey; nil for a valid key
	uses        atomic.Uint32 // counts up to promoteAfter
}

// hotKey is a valid key with its table.
type hotKey struct {
	table       *hotkey.Key
	fingerprint string
}

func (k *hotKey) verify(message, sig []byte) bool { return k.table.Verify(message, sig) }

func newPreparedKeys(size int, promoteAfter uint32) *preparedKeys {
	hot, err := lru.New[publicKey, *hotKey](size)
	if err != nil {
		panic(err) // only for a size below 1, which New prevents
	}
	seen, err := lru.New[publicKey, *seenKey](size * seenPerExpanded)
	if err != nil {
		panic(err)
	}
	return &preparedKeys{promoteAfter: promoteAfter, hot: hot, seen: seen}
}

// issuerKeys has the tables of issuers' keys, for the whole process. A node that catches up with archives
// spends most of its time on their signatures. The tables take up to 11 MB, and a key gets one so late
// that making them costs little even if more keys than that take turns.
var issuerKeys = sync.OnceValue(func() *preparedKeys { return newPreparedKeys(128, 100) })

// validByTable reports whether an issuer's key has a table, and the signature is valid by it.
func validByTable(key *protocol.IssuerKey, message, sig []byte) bool {
	if key.Algorithm != protocol.Ed25519 {
		return false
	}
	prepared, _ := issuerKeys().get(key.Public, key.Fingerprint) // a key that it refuses has no table
	hot, hasTable := prepared.(*hotKey)
	return hasTable && hot.verify(message, sig)
}

// get returns the key for verification. It rejects, with KEY_NOT_FOUND, a key that is invalid or
// has another fingerprint, in case the source returns one.
func (p *preparedKeys) get(public ed25519.PublicKey, fingerprint string) (signatureKey, error) {
	if len(public) != ed25519.PublicKeySize {
		return nil, noKey("it has %d bytes, not %d", len(public), ed25519.PublicKeySize)
	}
	id := publicKey(public)
	if hot, ok := p.hot.Get(id); ok {
		if hot.fingerprint != fingerprint {
			return nil, noKey("its fingerprint is %s", hot.fingerprint)
		}
		return hot, nil
	}
	seen, ok := p.seen.Get(id)
	if !ok {
		seen = &seenKey{fingerprint: protocol.Fingerprint(public), refusal: protocol.CheckPublicKey(public)}
		p.seen.Add(id, seen)
	}
	switch {
	case seen.refusal != nil:
		return nil, noKey("%v", seen.refusal)
	case seen.fingerprint != fingerprint:
		return nil, noKey("its fingerprint is %s", seen.fingerprint)
	}
	if seen.uses.Add(1) == p.promoteAfter {
		if table, err := hotkey.New(public); err == nil {
			hot := &hotKey{table: table, fingerprint: seen.fingerprint}
			p.hot.Add(id, hot)
			p.seen.Remove(id) // the count restarts if the table is evicted
			return hot, nil
		}
	}
	return plainKey(public), nil
}

func noKey(format string, args ...any) error {
	return &protocol.Error{
		Code:    protocol.KeyNotFound,
		Message: "the key that was found cannot be used: " + fmt.Sprintf(format, args...),
		Hint:    "Publish a key that was created with `mir key new`.",
	}
}
