package protocol

import (
	"bytes"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"
	"time"

	"mirnode/internal/base/strictjson"
)

// Claim is a claim that passed steps 1 to 4 of verification (docs/spec/protocol.md): it is well-formed
// and has a canonical form. Its signature is not verified. A claim, and the slices that its methods
// return, must not be changed and are safe for concurrent use.
type Claim struct {
	Type           string // mir.category.action or HOST:category.action
	Domain         string // the issuer, as received; compare by [Claim.Host]
	Subject        string // 64 lower-case hex digits
	Timestamp      string // RFC 3339, as received
	KeyFingerprint string // 64 lower-case hex digits
	Sig            string // 86 characters of base64url

	host       string
	time       time.Time
	signature  [ed25519.SignatureSize]byte
	sigHash    [sha256.Size]byte
	recordHash [sha256.Size]byte
	raw        []byte
	text       []byte // the specification's canonical form
	sigOffset  int    // where in text the sig member belongs
	metadata   []byte // the part of text that holds the metadata; nil if there is none
	sdk        []byte // the reference SDK's form; nil if it equals text
	sdkFault   *Error // why the claim has no SDK form
}

// claimIDPrefix and the lower-case hex of sigHash make a claim's ID.
const claimIDPrefix = "claim_"

// ParseClaim parses a claim document and carries out steps 1 to 4 of verification: the JSON, the
// required members, their formats, the canonical form. The error is an [*Error] with
// [InvalidSchema] or, if only step 4 fails, [CanonicalizationError]. The claim does not retain data.
func ParseClaim(data []byte) (c *Claim, err error) {
	data = bytes.Trim(data, " \t\r\n")
	if c = parsePlainClaim(data); c == nil {
		if c, err = parseAnyClaim(data); err != nil {
			return nil, err
		}
	}
	var usual [768]byte
	c.recordHash = sha256.Sum256(c.appendWithSig(usual[:0]))
	return c, nil
}

// parseAnyClaim is the full parser. It sets all of a claim but its record hash.
func parseAnyClaim(data []byte) (*Claim, error) {
	var doc document
	if err := doc.read(data); err != nil {
		return nil, err
	}
	if err := doc.require(claimMembers); err != nil {
		return nil, err
	}
	c, err := doc.claim()
	if err != nil {
		return nil, err
	}
	if err := c.check(); err != nil {
		return nil, err
	}
	if err := c.checkSig(); err != nil {
		return nil, err
	}
	if err := c.canonicalize(doc.metadata()); err != nil {
		return nil, err
	}
	c.raw = []byte(doc.literal)
	return c, nil
}

// Kind returns [KindClaim].
func (c *Claim) Kind() Kind { return KindClaim }

// Raw returns the JSON object exactly as it was received, without the white space around it.
func (c *Claim) Raw() []byte { return c.raw }

// Metadata returns the metadata in canonical form, or nil if the claim has none.
func (c *Claim) Metadata() []byte { return c.metadata }

// Time returns the Timestamp in UTC. Its year is from -1 to 10000, beyond the range of
// [time.Time.UnixNano].
func (c *Claim) Time() time.Time { return c.time }

// Host returns the Domain in lower case, by which domains are compared and indexed.
func (c *Claim) Host() string { return c.host }

// SigHash returns the SHA-256 of the Sig string's 86 characters.
func (c *Claim) SigHash() [32]byte { return c.sigHash }

// ID returns "claim_" and the lower-case hex of the sigHash. It is the same on every node.
func (c *Claim) ID() string { return claimIDPrefix + hex.EncodeToString(c.sigHash[:]) }

// Signature returns the 64 bytes that Sig encodes.
func (c *Claim) Signature() []byte { return c.signature[:] }

// Canonical returns the claim without its top-level sig in the specification's canonical form.
// [Draft.Sign] signs these bytes, and a verifier tries them first.
func (c *Claim) Canonical() []byte { return c.text }

// CanonicalSDK returns the claim without its top-level sig in the form of the reference SDK, which
// a verifier tries second. For nearly all claims it equals Canonical, and is then the same slice.
// The error is an [*Error] with [CanonicalizationError] where that form cannot hold one of the
// claim's numbers.
func (c *Claim) CanonicalSDK() (form []byte, err error) {
	switch {
	case c.sdkFault != nil:
		return nil, c.sdkFault
	case c.sdk != nil:
		return c.sdk, nil
	default:
		return c.text, nil
	}
}

// RecordHash returns the SHA-256 of the claim in canonical form, sig included. It identifies the
// record: documents that differ only in their JSON encoding share it.
func (c *Claim) RecordHash() [32]byte { return c.recordHash }

// appendWithSig appends the claim in canonical form, sig included.
func (c *Claim) appendWithSig(b []byte) []byte {
	b = slices.Grow(b, len(c.text)+len(`,"sig":""`)+len(c.Sig))
	b = append(append(append(b, c.text[:c.sigOffset]...), `,"sig":"`...), c.Sig...)
	return append(append(b, '"'), c.text[c.sigOffset:]...)
}

// ParseClaimID reads "claim_" and 64 hex digits of either case, and returns the sigHash. The error
// is an [*Error] with [InvalidSchema].
func ParseClaimID(s string) ([32]byte, error) {
	const hint = "a claim ID is claim_ and 64 hex digits, the SHA-256 of the claim's sig"
	digits, ok := strings.CutPrefix(s, claimIDPrefix)
	if !ok {
		return [32]byte{}, refuse(InvalidSchema, hint, "%s does not start with %s", quote(s), claimIDPrefix)
	}
	var hash [32]byte
	if len(digits) != hex.EncodedLen(len(hash)) {
		return [32]byte{}, refuse(InvalidSchema, hint, "%s has %d characters after %s instead of 64",
			quote(s), len(digits), claimIDPrefix)
	}
	if _, err := hex.Decode(hash[:], []byte(digits)); err != nil {
		return [32]byte{}, refuse(InvalidSchema, hint, "%s has characters that are not hex digits", quote(s))
	}
	return hash, nil
}

const (
	hashDigits = 2 * sha256.Size // of a subject or fingerprint in hex
	sigChars   = 86              // of 64 bytes in base64url
)

// check is step 3 of verification for all members except sig and metadata. It also sets the time
// and the host.
func (c *Claim) check() error {
	if !validType(c.Type) {
		return refuse(InvalidSchema,
			"a type is mir.category.action or your-domain.com:category.action, with category and action in lower case",
			"type %s is not well-formed", quote(c.Type))
	}
	if !validDomain(c.Domain) {
		return refuse(InvalidSchema, hintForDomain(c.Domain), "domain %s is not a DNS host name", quote(c.Domain))
	}
	c.host = strings.ToLower(c.Domain)
	if !validHash(c.Subject) {
		return refuse(InvalidSchema,
			"a subject is the SHA-256 or HMAC-SHA256 of domain:externalUserId in lower-case hex",
			"subject is not 64 lower-case hex digits")
	}
	var ok bool
	if c.time, ok = parseTimestamp(c.Timestamp); !ok {
		return refuse(InvalidSchema, "write it like 2026-02-16T15:30:00Z or 2026-02-16T16:30:00+01:00 (RFC 3339)",
			"timestamp %s is not an RFC 3339 date-time with a time zone", quote(c.Timestamp))
	}
	if !validHash(c.KeyFingerprint) {
		return refuse(InvalidSchema,
			"a fingerprint is the SHA-256 of the 32 raw bytes of the public key in lower-case hex",
			"keyFingerprint is not 64 lower-case hex digits")
	}
	return nil
}

func validHash(s string) bool { return validHex(s, hashDigits) }

// lowerHex is a table, since a processor cannot predict whether a hash goes on with a digit or a letter.
var lowerHex = func() (is [256]bool) {
	for _, c := range "0123456789abcdef" {
		is[c] = true
	}
	return is
}()

// validHex reports whether s is that number of lower-case hex digits.
func validHex(s string, digits int) bool {
	if len(s) != digits {
		return false
	}
	for i := range len(s) {
		if !lowerHex[s[i]] {
			return false
		}
	}
	return true
}

// checkSig is step 3 of verification for sig.
func (c *Claim) checkSig() error {
	if refusal := decodeSig(c.Sig, &c.signature); refusal != nil {
		return refusal
	}
	c.sigHash = sha256.Sum256(append(make([]byte, 0, sigChars), c.Sig...)) // on the stack
	return nil
}

// decodeSig accepts exactly one encoding of each signature, so that a claim has one sigHash. 86
// characters hold four bits more than 64 bytes, and these must be zero.
func decodeSig(sig string, into *[ed25519.SignatureSize]byte) *Error {
	const hint = "a sig is the 64 bytes of the signature in base64url (A–Z a–z 0–9 - _) without padding, 86 characters"
	if len(sig) != sigChars {
		return refuse(InvalidSchema, hint, "sig has %d characters instead of %d", len(sig), sigChars)
	}
	if n, err := base64url.Decode(into[:], []byte(sig)); err != nil || n != len(into) {
		return refuse(InvalidSchema, hint, "sig is not base64url without padding and with zero trailing bits")
	}
	return nil
}

// canonicalize is the end of step 3 (the size of the metadata) and step 4. The claim's strings have
// been checked: they are ASCII and need no escapes.
func (c *Claim) canonicalize(metadata *strictjson.Value) error {
	w := writer{out: make([]byte, 0, c.sizeEstimate(metadata))}
	w.out = c.appendPrefix(w.out)
	if metadata != nil {
		w.out = append(w.out, `,"metadata":`...)
		start := len(w.out)
		w.limit = start + MaxMetadataBytes
		w.value(*metadata)
		if len(w.out) > w.limit {
			return refuse(InvalidSchema, "keep large content elsewhere and refer to it by its hash",
				"metadata has more than %d bytes in canonical form", MaxMetadataBytes)
		}
		if w.fault != nil {
			return w.fault
		}
		c.metadata = w.out[start:len(w.out):len(w.out)]
	}
	c.text, c.sigOffset = c.appendSuffix(w.out)
	if c.metadata != nil && w.differs {
		c.canonicalizeSDK(*metadata)
	}
	return nil
}

func (c *Claim) canonicalizeSDK(metadata strictjson.Value) {
	w := writer{sdk: true, limit: len(c.text)} // no value is longer in the SDK form
	w.out = append(c.appendPrefix(nil), `,"metadata":`...)
	w.value(metadata)
	w.out, _ = c.appendSuffix(w.out)
	if c.sdkFault = w.fault; c.sdkFault == nil && string(w.out) != string(c.text) {
		c.sdk = w.out
	}
}

// sizeEstimate is the size of the canonical form, or a little more, unless numbers grow.
func (c *Claim) sizeEstimate(metadata *strictjson.Value) int {
	const frame = 320 // names, punctuation, subject, fingerprint, timestamp
	n := frame + len(c.Domain) + len(c.Type)
	if metadata != nil {
		n += min(len(metadata.Literal()), MaxMetadataBytes)
	}
	return n
}

// appendPrefix writes the members before metadata, appendSuffix those after it. Their order is the
// same in both forms.
func (c *Claim) appendPrefix(dst []byte) []byte {
	dst = append(append(dst, `{"domain":"`...), c.Domain...)
	return append(append(append(dst, `","keyFingerprint":"`...), c.KeyFingerprint...), '"')
}

func (c *Claim) appendSuffix(dst []byte) (out []byte, sigOffset int) {
	dst = append(dst, `,"mir":1`...)
	sigOffset = len(dst)
	dst = append(append(dst, `,"subject":"`...), c.Subject...)
	dst = append(append(dst, `","timestamp":"`...), c.Timestamp...)
	return append(append(append(dst, `","type":"`...), c.Type...), `"}`...), sigOffset
}
