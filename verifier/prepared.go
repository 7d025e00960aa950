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
	// promoteAfter is the number of uses after which a key gets a table: a large one if there is
	// room, and otherwise a small one. A large table costs about five plain verifications. Keys that
	// are used only once create no tables and evict none.
	promoteAfter = 12
	// displaceAfter is the number of uses after which a key takes the place of another large table.
	// It is high, so that many equally active keys spend little time on displacing each other.
	displaceAfter = 192
	// seenPerExpanded is the number of keys whose uses are counted, for each large table. Each takes
	// about 200 bytes, and 1.3 KB more once it has a small table.
	seenPerExpanded = 16
)

type publicKey = [ed25519.PublicKeySize]byte

// preparedKeys caches checks of public keys, and tables of those that are used often. The cached
// values depend only on the key, so they never become stale. Whether a domain still publishes a key
// is decided by the source for every claim or batch.
type preparedKeys struct {
	promoteAfter uint32                           // less than displaceAfter
	size         int                              // of hot
	hot          recent.Cache[publicKey, *hotKey] // the keys with large tables
	seen         recent.Cache[publicKey, *seenKey]
}

// seenKey is a checked public key.
type seenKey struct {
	fingerprint string
	refusal     error                  // of protocol.CheckPublicKey; nil for a valid key
	uses        atomic.Uint32          // counts up to displaceAfter
	small       atomic.Pointer[hotKey] // nil unless the key has a small table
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
	return &preparedKeys{promoteAfter: promoteAfter, size: size, hot: hot, seen: seen}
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
	return p.use(public, seen), nil
}

// use counts a use of a valid key that has no large table, and makes the table that the key has earned.
func (p *preparedKeys) use(public ed25519.PublicKey, seen *seenKey) signatureKey {
	uses := seen.uses.Add(1)
	isPromoted := uses == p.promoteAfter
	switch {
	case uses == displaceAfter, isPromoted && p.hot.Len() < p.size:
		if table, err := hotkey.New(public); err == nil {
			hot := &hotKey{table: table, fingerprint: seen.fingerprint}
			p.hot.Add(publicKey(public), hot)
			seen.uses.Store(0) // the count restarts if the table is evicted
			return hot
		}
	case isPromoted && seen.small.Load() == nil:
		if table, err := hotkey.NewSmall(public); err == nil {
			seen.small.Store(&hotKey{table: table, fingerprint: seen.fingerprint})
		}
	}
	if small := seen.small.Load(); small != nil {
		return small
	}
	return plainKey(public)
}

func noKey(format string, args ...any) error {
	return &protocol.Error{
		Code:    protocol.KeyNotFound,
		Message: "the key that was found cannot be used: " + fmt.Sprintf(format, args...),
		Hint:    "Publish a key that was created with `mir key new`.",
	}
}
