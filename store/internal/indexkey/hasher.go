package indexkey

import (
	"crypto/sha256"
	"encoding/binary"
)

// Hasher makes index keys, the first word of a key: eight bytes of SHA-256 over the store's
// secret identity, the kind and the texts. Eight bytes keep index pages few. The identity keeps
// others from choosing texts that collide. A look-up compares the record itself, so a collision
// costs a little time, and never gives a wrong answer.
type Hasher struct{ salt [16]byte }

// NewHasher returns the hasher of the store with this secret identity.
func NewHasher(identity [16]byte) Hasher { return Hasher{salt: identity} }

// The kinds of index keys.
const (
	bySubject       = 's'
	byDomain        = 'd'
	byType          = 't'
	byDomainAndType = 'b'
	byObserver      = 'w' // an observer's observations of a domain's keys, or of one of these keys
	byArtifact      = 'a'
	byPrefix        = 'p' // the beginning of an artifact's hash
	byIssuer        = 'i' // an issuer's assertions, apart from its denials
	byDenier        = 'x' // an issuer's denials
	byAmended       = 'm' // an issuer's revocations and successors of one of its assertions
	byEdited        = 'e' // and the edits of its metadata
	byIssuerRecord  = 'n'
	byCoded         = 'c' // an issuer's content codes for an artifact
	byFurtherCoded  = 'f' // and its further codes
)

func (h Hasher) indexKey(kind byte, texts ...string) uint64 {
	var buffer [512]byte
	b := append(append(buffer[:0], h.salt[:]...), kind)
	for _, text := range texts {
		b = append(append(b, text...), 0)
	}
	sum := sha256.Sum256(b)
	return binary.BigEndian.Uint64(sum[:])
}

// hashed returns the index key of a hash, and a text if there is one. It allocates nothing.
func (h Hasher) hashed(kind byte, hash *[32]byte, text []byte) uint64 {
	var buffer [256]byte
	b := append(append(buffer[:0], h.salt[:]...), kind)
	b = append(append(b, hash[:]...), text...)
	sum := sha256.Sum256(b)
	return binary.BigEndian.Uint64(sum[:])
}

// Subject returns the index key of the claims about a subject.
func (h Hasher) Subject(subject string) uint64 { return h.indexKey(bySubject, subject) }

// Domain returns the index key of the claims of a domain, which is in lower case.
func (h Hasher) Domain(domain string) uint64 { return h.indexKey(byDomain, domain) }

// DomainAndType returns the index key of a domain's claims of one type.
func (h Hasher) DomainAndType(domain, typ string) uint64 {
	return h.indexKey(byDomainAndType, domain, typ)
}

// ObservedBy returns the index key of one observer's observations of a domain's keys, or of that
// one key. There is none for all observers together: one that logs without end would bury the
// others.
func (h Hasher) ObservedBy(observer, domain string, fingerprint ...string) uint64 {
	return h.indexKey(byObserver, append([]string{observer, domain}, fingerprint...)...)
}

// Issuer returns the index key of an issuer's assertions, apart from its denials.
func (h Hasher) Issuer(id string) uint64 { return h.indexKey(byIssuer, id) }

// Denials returns the index key of an issuer's assertions of the type NOT_ISSUED_BY. They have a key
// of their own, so that they are found at once among any number of other assertions.
func (h Hasher) Denials(id string) uint64 { return h.indexKey(byDenier, id) }

// IssuerRecord returns the index key of the records that describe an issuer.
func (h Hasher) IssuerRecord(id string) uint64 { return h.indexKey(byIssuerRecord, id) }

// Artifact returns the index key of the assertions about an artifact.
func (h Hasher) Artifact(hash *[32]byte) uint64 { return h.hashed(byArtifact, hash, nil) }

// PrefixBytes is how many bytes of an artifact's hash ArtifactPrefix uses.
const PrefixBytes = 16

// ArtifactPrefix returns the index key of the assertions about all artifacts whose hashes begin alike.
func (h Hasher) ArtifactPrefix(hash *[32]byte) uint64 {
	var prefix [32]byte
	copy(prefix[:], hash[:PrefixBytes])
	return h.hashed(byPrefix, &prefix, nil)
}

// AmendedBy returns the index key of an issuer's revocations and successors of an assertion.
func (h Hasher) AmendedBy(id *[32]byte, issuer []byte) uint64 {
	return h.hashed(byAmended, id, issuer)
}

// EditedBy returns the index key of an issuer's edits of an assertion.
func (h Hasher) EditedBy(id *[32]byte, issuer []byte) uint64 {
	return h.hashed(byEdited, id, issuer)
}
