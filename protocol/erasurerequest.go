package protocol

import (
	"bytes"
	"crypto"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"
	"time"

	"mirnode/internal/base/strictjson"
)

// KindErasureRequest is the kind of an [ErasureRequest].
const KindErasureRequest Kind = "erasure-request"

const (
	// MaxErasureClaims bounds the claims that one erasure request lists.
	MaxErasureClaims = 100

	erasureIDPrefix = "erasure_"
)

// ErasureRequest is a domain's request that all nodes erase some of its claims: those that it lists,
// and those about a subject that are dated up to the request. It stays in the logs permanently, so
// it has no free text and names the subject only by a tag. It is a [Statement], and must not be
// changed.
type ErasureRequest struct {
	Domain string     // in lower case
	Claims [][32]byte // the SigHash of each listed claim, sorted
	Tag    [32]byte   // the [ErasureTag] of the subject; zero if the request only lists claims
	Issued time.Time  // UTC, in whole milliseconds; the signing key must be valid at this time

	statement
}

// ErasureTag returns the name of a subject in a domain's erasure requests. Somebody who already
// knows the subject can recognise its tag, but the tag does not give the subject away.
func ErasureTag(domain, subject string) [32]byte {
	return sha256.Sum256([]byte("mir erasure 1\n" + strings.ToLower(domain) + "\n" + strings.ToLower(subject)))
}

var erasureRequestShape = shape{
	what: "an erasure request", version: "mirErasureRequest",
	required: []string{"mirErasureRequest", "domain", "network", "issuedAt", "keyFingerprint", "sig"},
	optional: []string{"claims", "subjectTag"},
	values:   maxStatementValues + MaxErasureClaims,
}

// ParseErasureRequest parses an erasure request. It does not verify the signature. The error is an
// [*Error] with [InvalidSchema].
func ParseErasureRequest(data []byte) (*ErasureRequest, error) {
	r, err := readStatement(data, &erasureRequestShape)
	if err != nil {
		return nil, err
	}
	e := &ErasureRequest{Domain: r.domain("domain"), Issued: r.moment("issuedAt"), statement: r.signed()}
	if r.has("claims") {
		e.Claims = r.claimIDs("claims")
	}
	if r.has("subjectTag") {
		var ok bool
		if e.Tag, ok = hashFromHex(r.hash("subjectTag")); !ok {
			r.fail("", "subjectTag is not 64 lower-case hex digits")
		}
	}
	if len(e.Claims) == 0 && !e.HasSubject() {
		r.fail("name claims, a subject or both", "the request names nothing to erase")
	}
	if err := r.err(); err != nil {
		return nil, err
	}
	if err := e.seal(e, r.root.Literal()); err != nil {
		return nil, err
	}
	return e, nil
}

// claimIDs reads a sorted list of 1 to MaxErasureClaims different claim IDs.
func (r *memberReader) claimIDs(name string) [][32]byte {
	v, _ := r.root.Lookup(name)
	if v.Kind() != strictjson.Array || v.Len() == 0 || v.Len() > MaxErasureClaims {
		r.fail("", "%s is not a list of 1 to %d claim IDs", name, MaxErasureClaims)
		return nil
	}
	list := make([][32]byte, v.Len())
	for i := range list {
		var err error
		if list[i], err = ParseClaimID(v.Element(i).Text()); err != nil || i > 0 && byHash(list[i-1], list[i]) >= 0 {
			r.fail("", "%s is not a sorted list of different claim IDs", name)
		}
	}
	return list
}

func byHash(a, b [32]byte) int { return bytes.Compare(a[:], b[:]) }

func hashFromHex(text string) (hash [32]byte, ok bool) {
	ok = decodeHash(text, &hash)
	return hash, ok
}

func (e *ErasureRequest) write(w *memberWriter) {
	if len(e.Claims) > 0 {
		w.texts("claims", e.ClaimIDs())
	}
	w.text("domain", e.Domain)
	w.time("issuedAt", e.Issued)
	w.text("keyFingerprint", e.keyFingerprint)
	w.number("mirErasureRequest", 1)
	w.text("network", string(e.network))
	w.signature()
	if e.HasSubject() {
		w.text("subjectTag", hex.EncodeToString(e.Tag[:]))
	}
}

// Kind returns [KindErasureRequest].
func (e *ErasureRequest) Kind() Kind { return KindErasureRequest }

// Terms returns the domain and the fingerprint of the signing key.
func (e *ErasureRequest) Terms() []string { return []string{e.Domain, e.keyFingerprint} }

// Signer returns the domain and the fingerprint of the key that signed the request.
func (e *ErasureRequest) Signer() (domain, fingerprint string) { return e.Domain, e.keyFingerprint }

// IssuedAt returns Issued.
func (e *ErasureRequest) IssuedAt() time.Time { return e.Issued }

// HasSubject reports whether the request is for a whole subject.
func (e *ErasureRequest) HasSubject() bool { return e.Tag != [32]byte{} }

// ClaimIDs returns the IDs of the listed claims.
func (e *ErasureRequest) ClaimIDs() []string {
	ids := make([]string, len(e.Claims))
	for i, hash := range e.Claims {
		ids[i] = claimIDPrefix + hex.EncodeToString(hash[:])
	}
	return ids
}

// Names reports whether the request asks for a claim to be erased. Whether its key may erase the
// claim is for the caller to decide. A request for a subject never names a claim about another one,
// so a signer can safely list the claims that a node has shown it.
func (e *ErasureRequest) Names(c *Claim) bool {
	if c.Host() != e.Domain {
		return false
	}
	_, listed := slices.BinarySearchFunc(e.Claims, c.SigHash(), byHash)
	if !e.HasSubject() {
		return listed
	}
	return ErasureTag(e.Domain, c.Subject) == e.Tag && (listed || !c.Time().Truncate(time.Millisecond).After(e.Issued))
}

// ID returns "erasure_" and the lower-case hex of the RecordHash. It is the same on every node.
func (e *ErasureRequest) ID() string {
	hash := e.RecordHash()
	return erasureIDPrefix + hex.EncodeToString(hash[:])
}

// ParseErasureID reads the ID of an erasure request, and returns its RecordHash. The error is an
// [*Error] with [InvalidSchema].
func ParseErasureID(s string) ([32]byte, error) {
	digits, prefixed := strings.CutPrefix(s, erasureIDPrefix)
	hash, ok := hashFromHex(digits)
	if !prefixed || !ok {
		return [32]byte{}, refuse(InvalidSchema, "an erasure request's ID is erasure_ and 64 hex digits",
			"this is not the ID of an erasure request")
	}
	return hash, nil
}

// ErasureRequestDraft is an unsigned erasure request. It needs claims, a subject or both.
type ErasureRequestDraft struct {
	Domain  string
	Network Network
	// Claims has up to MaxErasureClaims claim IDs, in any order. With a subject, list a few of its
	// claims: they save nodes a search through all claims of the domain.
	Claims  []string
	Subject string    // 64 hex digits, or ""
	Issued  time.Time // truncated to milliseconds
}

// Sign signs the request. The result depends only on the draft and the key. The error is an
// [*Error], for an invalid draft or key.
func (d ErasureRequestDraft) Sign(key ed25519.PrivateKey) (*ErasureRequest, error) {
	return d.SignWith(key)
}

// SignWith is [ErasureRequestDraft.Sign] for a key that may be kept elsewhere; see [Draft.SignWith].
func (d ErasureRequestDraft) SignWith(key crypto.Signer) (*ErasureRequest, error) {
	fingerprint, err := signingFingerprint(key)
	if err != nil {
		return nil, err
	}
	e := &ErasureRequest{
		Domain: strings.ToLower(d.Domain), Issued: d.Issued,
		statement: statement{network: d.Network, keyFingerprint: fingerprint},
	}
	for _, id := range d.Claims {
		hash, err := ParseClaimID(id)
		if err != nil {
			return nil, err
		}
		e.Claims = append(e.Claims, hash)
	}
	slices.SortFunc(e.Claims, byHash)
	if e.Claims = slices.Compact(e.Claims); len(e.Claims) > MaxErasureClaims {
		return nil, refuse(InvalidSchema, "send several requests, or erase the whole subject",
			"an erasure request can list at most %d claims", MaxErasureClaims)
	}
	if d.Subject != "" {
		if _, ok := hashFromHex(d.Subject); !ok {
			return nil, refuse(InvalidSchema, "`mir subject` derives it", "the subject is not 64 hex digits")
		}
		e.Tag = ErasureTag(d.Domain, d.Subject)
	}
	return signStatementWith(e, key, ParseErasureRequest)
}
