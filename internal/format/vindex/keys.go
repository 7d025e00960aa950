package vindex

import (
	"crypto/sha256"
	"math/bits"
	"slices"

	"mirnode/internal/base/strictjson"
	"mirnode/protocol"
)

// Space says what kind of thing a key stands for.
type Space string

// The spaces.
const (
	Artifact  Space = "artifact"  // by its SHA-256 in hex: the assertions about it
	Assertion Space = "assertion" // by its ID: its revocations and successors, but not itself
	Issuer    Space = "issuer"    // by its ID: its records, key revocations and moves
)

// spaces is in the order of the keys' first bytes, which begin with 1.
var spaces = []Space{Artifact, Assertion, Issuer}

// Known reports whether this version of the index has the space.
func (s Space) Known() bool { return slices.Contains(spaces, s) }

// Key is the place of a name in the tree. Its first byte is the number of the space, so that the
// few issuers and revocations of a log have short paths however many artifacts it has.
type Key [sha256.Size]byte

const keyBits = 8 * len(Key{})

// KeyOf returns the key of a name in a space. The case of ASCII letters does not matter.
func KeyOf(space Space, name string) Key {
	var buffer [128]byte
	b := append(append(append(buffer[:0], "mir-index-key/v1\n"...), space...), '\n')
	for _, c := range []byte(name) {
		if 'A' <= c && c <= 'Z' {
			c += 'a' - 'A'
		}
		b = append(b, c)
	}
	sum := sha256.Sum256(b)
	key := Key{byte(slices.Index(spaces, space) + 1)}
	copy(key[1:], sum[:])
	return key
}

// bit returns a bit of the key. Bit 0 is the highest of the first byte.
func (k *Key) bit(n uint8) uint8 { return k[n/8] >> (7 - n%8) & 1 }

// firstDifference returns the first bit in which two keys differ, or keyBits if they are equal.
func firstDifference(a, b *Key) int {
	for i := range a {
		if x := a[i] ^ b[i]; x != 0 {
			return 8*i + bits.LeadingZeros8(x)
		}
	}
	return keyBits
}

// Name is what a record is filed under.
type Name struct {
	Space Space
	Text  string // as the record spells it
}

// Key returns the name's key.
func (n Name) Key() Key { return KeyOf(n.Space, n.Text) }

// MaxKeys is the number of keys that one record can have.
const MaxKeys = 2

// filing says which members of a kind's records are names.
type filing struct {
	kind    protocol.Kind
	payload bool // the members are in the JSON text of the member "payload"
	members []member
}

type member struct {
	name  string
	space Space
}

// filings is fixed for version 1 of the index: any change would change the roots of existing logs.
var filings = []filing{
	{protocol.KindAssertion, true, []member{{"artifactHash", Artifact}, {"supersedes", Assertion}}},
	{protocol.KindRevocation, true, []member{{"assertionId", Assertion}}},
	{protocol.KindDirectRevocation, true, []member{{"assertionId", Assertion}}},
	{protocol.KindIssuer, false, []member{{"id", Issuer}}},
	{protocol.KindIssuerKeyRevocation, true, []member{{"issuerId", Issuer}}},
	{protocol.KindMove, true, []member{{"issuerId", Issuer}, {"to", Issuer}}},
}

// The bounds of a document that has names. They too are fixed for version 1.
const maxDocumentBytes = 16 << 10

var documentLimits = strictjson.Limits{Depth: 8, Values: 1024}

// Covers reports whether entries of a kind are indexed.
func Covers(kind protocol.Kind) bool { return filingOf(kind) >= 0 }

func filingOf(kind protocol.Kind) int {
	return slices.IndexFunc(filings, func(f filing) bool { return f.kind == kind })
}

// NamesOf returns the names under which a record is filed. The body is the bytes that hash to the
// record hash in its entry. It reads only the members that it needs, and not with the record's
// parser, so that versions which disagree on what is valid still agree on the index.
func NamesOf(kind protocol.Kind, body []byte) []Name {
	at := filingOf(kind)
	if at < 0 {
		return nil
	}
	document := parse(body)
	if filings[at].payload {
		document = parse([]byte(text(document, "payload")))
	}
	var names []Name
	for _, m := range filings[at].members {
		if name := text(document, m.name); name != "" {
			names = append(names, Name{m.space, name})
		}
	}
	return names
}

// KeysOf returns the distinct keys of [NamesOf], of which there are at most [MaxKeys].
func KeysOf(kind protocol.Kind, body []byte) []Key {
	var keys []Key
	for _, name := range NamesOf(kind, body) {
		keys = append(keys, name.Key())
	}
	return slices.Compact(keys)
}

// parse returns the zero value, which has no members, for anything but strict JSON within bounds.
func parse(data []byte) strictjson.Value {
	if len(data) > maxDocumentBytes {
		return strictjson.Value{}
	}
	v, err := strictjson.Parse(data, documentLimits)
	if err != nil {
		return strictjson.Value{}
	}
	return v
}

// text returns a member if it is a string of valid Unicode, and "" otherwise.
func text(document strictjson.Value, name string) string {
	if v, _ := document.Lookup(name); !v.Bad() {
		return v.Text()
	}
	return ""
}
