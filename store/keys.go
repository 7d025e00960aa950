package store

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"time"

	"mirnode/protocol"
)

// key is the key of an index entry: what it is found by, then the time, newest first, then the
// record, newest first. It is three words and not 24 bytes, because comparing keys is most of a
// B-tree's work. The big-endian bytes of the words are the key on disk.
type key struct {
	indexKey uint64  // see indexKeyHasher
	at       sortKey // time and sequence
}

// sortKey orders the entries with one index key: 40 bits of seconds, the first of which is
// inactiveBit, 30 bits of nanoseconds (in 32), and 56 bits of sequence. All are inverted, so that
// ascending order is newest first, and time bounds are ranges. A cursor has the sortKey of the last
// record.
type sortKey struct{ high, low uint64 }

const (
	keyBytes     = 24
	maxSequence  = 1<<56 - 1
	maxSeconds   = 1<<39 - 1                 // some 17,000 years
	inactiveBit  = 1 << 63                   // of a sortKey's first word
	secondsShift = 62_167_219_200 + 2*86_400 // two days before the year 0, so that every RFC 3339 time is positive
)

func compareKeys(a, b key) int {
	if c := cmp.Compare(a.indexKey, b.indexKey); c != 0 {
		return c
	}
	return a.at.compare(b.at)
}

func (p sortKey) compare(q sortKey) int {
	if c := cmp.Compare(p.high, q.high); c != 0 {
		return c
	}
	return cmp.Compare(p.low, q.low)
}

// sortKeyOf packs a time and a sequence. It clips times outside of RFC 3339's years.
func sortKeyOf(t time.Time, seq uint64) sortKey {
	seconds, nanos := t.Unix()+secondsShift, uint64(t.Nanosecond())
	switch {
	case seconds < 0:
		seconds, nanos = 0, 0
	case seconds > maxSeconds:
		seconds, nanos = maxSeconds, 999_999_999
	}
	return sortKey{
		high: ^(uint64(seconds)<<24 | nanos>>8),
		low:  ^(nanos&0xff<<56 | seq&maxSequence),
	}
}

// activeKey returns the sort key of an active assertion's entry. It comes before those of all
// inactive ones, whatever their times. The highest bit of the seconds is zero in every time.
func (p sortKey) activeKey() sortKey { return sortKey{high: p.high &^ inactiveBit, low: p.low} }

// inactiveKey returns that of an inactive assertion's entry.
func (p sortKey) inactiveKey() sortKey { return sortKey{high: p.high | inactiveBit, low: p.low} }

func (p sortKey) isInactive() bool { return p.high&inactiveBit != 0 }

func (p sortKey) time() time.Time {
	high, low := ^p.high, ^p.low
	return time.Unix(int64(high>>24)-secondsShift, int64(high&0xff_ffff<<8|low>>56)).UTC()
}

func (p sortKey) seq() uint64 { return ^p.low & maxSequence }

func (k key) appendTo(b []byte) []byte {
	b = binary.BigEndian.AppendUint64(b, k.indexKey)
	b = binary.BigEndian.AppendUint64(b, k.at.high)
	return binary.BigEndian.AppendUint64(b, k.at.low)
}

// parseKey reads a key of keyBytes bytes.
func parseKey(b []byte) key {
	return key{
		indexKey: binary.BigEndian.Uint64(b),
		at:       sortKey{high: binary.BigEndian.Uint64(b[8:]), low: binary.BigEndian.Uint64(b[16:])},
	}
}

// indexKeyHasher makes index keys, the first word of a key: eight bytes of SHA-256 over the store's
// secret identity, the kind and the texts. Eight bytes keep index pages few. The identity keeps
// others from choosing texts that collide. A look-up compares the record itself, so a collision
// costs a little time, and never gives a wrong answer.
type indexKeyHasher struct{ salt [16]byte }

// The kinds of index keys.
const (
	bySubject       = 's'
	byDomain        = 'd'
	byType          = 't'
	byDomainAndType = 'b'
	byObserver      = 'w' // an observer's observations of a domain's keys, or of one of these keys
	byArtifact      = 'a'
	byIssuer        = 'i' // an issuer's assertions
	byAmended       = 'm' // an issuer's revocations and successors of one of its assertions
	byEdited        = 'e' // and the edits of its metadata
	byIssuerRecord  = 'n'
	byCoded         = 'c' // an issuer's content codes for an artifact
)

func (h indexKeyHasher) indexKey(kind byte, texts ...string) uint64 {
	var buffer [512]byte
	b := append(append(buffer[:0], h.salt[:]...), kind)
	for _, text := range texts {
		b = append(append(b, text...), 0)
	}
	sum := sha256.Sum256(b)
	return binary.BigEndian.Uint64(sum[:])
}

// hashed returns the index key of a hash, and a text if there is one. It allocates nothing.
func (h indexKeyHasher) hashed(kind byte, hash *[32]byte, text []byte) uint64 {
	var buffer [256]byte
	b := append(append(buffer[:0], h.salt[:]...), kind)
	b = append(append(b, hash[:]...), text...)
	sum := sha256.Sum256(b)
	return binary.BigEndian.Uint64(sum[:])
}

// attribute returns the attribute of a subject's entry, which has half a word each of domain and
// type: a query by subject and domain or type need not read each record. Those of artifacts'
// entries are in amendments.go.
func (h indexKeyHasher) attribute(domain, typ string) uint64 {
	return h.indexKey(byDomain, domain)&domainAttribute | h.indexKey(byType, typ)&typeAttribute
}

// The halves of an attribute. The lowest bit stays 0: see removed.
const (
	domainAttribute = 0xffff_ffff << 32
	typeAttribute   = 0xffff_fffe
)

// recordIndexKeys are the index keys of a record: three of a claim, two of a key observation, up to
// three of an assertion (see amendments.go), one of a revocation, an edit and an issuer record,
// none of others.
type recordIndexKeys struct {
	// of a claim: subject, domain, domain and type; of an observation: see observedBy, without and
	// with the key
	indexKeys [3]uint64
	count     int
	attribute uint64 // of the first
	at        time.Time
	// active: the first is the artifact's, of an assertion that is active as far as is known.
	active bool
}

func (h indexKeyHasher) of(subject, host, typ string, at time.Time) recordIndexKeys {
	domain := h.indexKey(byDomain, host)
	return recordIndexKeys{
		indexKeys: [3]uint64{h.indexKey(bySubject, subject), domain, h.indexKey(byDomainAndType, host, typ)}, count: 3,
		attribute: domain&domainAttribute | h.indexKey(byType, typ)&typeAttribute,
		at:        at,
	}
}

func (h indexKeyHasher) ofClaim(c *protocol.Claim) recordIndexKeys {
	return h.of(c.Subject, c.Host(), c.Type, c.Time())
}

func (h indexKeyHasher) ofObservation(o *protocol.Observation) recordIndexKeys {
	one := h.observedBy(o.Observer, o.Domain, o.Key.Fingerprint)
	return recordIndexKeys{indexKeys: [3]uint64{h.observedBy(o.Observer, o.Domain), one}, count: 2, at: o.LastSeen}
}

// observedBy returns the index key of one observer's observations of a domain's keys, or of that
// one key. There is none for all observers together: one that logs without end would bury the
// others.
func (h indexKeyHasher) observedBy(observer, domain string, fingerprint ...string) uint64 {
	return h.indexKey(byObserver, append([]string{observer, domain}, fingerprint...)...)
}

// keys returns the keys of the record with this sequence; the first count of them are set.
func (t *recordIndexKeys) keys(seq uint64) [3]key {
	at := sortKeyOf(t.at, seq)
	first := at
	if t.active {
		first = at.activeKey()
	}
	return [3]key{{t.indexKeys[0], first}, {t.indexKeys[1], at}, {t.indexKeys[2], at}}
}

// entries returns the keys as entries, the first with its attribute.
func (t *recordIndexKeys) entries(seq uint64) [3]indexEntry {
	keys := t.keys(seq)
	return [3]indexEntry{{key: keys[0], attribute: t.attribute}, {key: keys[1]}, {key: keys[2]}}
}
