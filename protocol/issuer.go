package protocol

import (
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"
	"time"

	"mirnode/internal/base/untrusted"

	"mirnode/internal/base/strictjson"
)

// Bounds of an issuer's record.
const (
	// MaxIssuerBytes bounds the record, without the white space around it.
	MaxIssuerBytes = 16 << 10
	// MaxIssuerKeys bounds the keys of an issuer, revoked ones included, which stay in the record.
	MaxIssuerKeys = 32
	// MaxIssuerName bounds an issuer's name, in characters.
	MaxIssuerName = 200

	// maxIssuerValues exceeds what a record can have: 32 keys of seven values, 16 members, the
	// object, the list.
	maxIssuerValues = 256
	// maxIssuerDepth counts the record, the list and a key.
	maxIssuerDepth = 3
)

// IssuerStatus is an issuer's badge, set by its home. The home also decides what each badge allows.
type IssuerStatus string

// The badges.
const (
	IssuerVerified   IssuerStatus = "VERIFIED"
	IssuerUnverified IssuerStatus = "UNVERIFIED"
	IssuerRestricted IssuerStatus = "RESTRICTED" // under review
	IssuerSuspended  IssuerStatus = "SUSPENDED"
)

// How an issuer was verified.
const (
	ByDomain   = "domain"   // it proved control of a domain
	ByActivity = "activity" // it has a long record of undisputed assertions; only its home attests that
)

// Issuer is an issuer's record: its identity, its keys and its status, signed by its home node.
// Each change is a new record with a higher Sequence that passes [Issuer.Follows]. It must not be
// changed.
type Issuer struct {
	Home  string // the domain of the node that the issuer belongs to, in lower case
	ID    string // [IssuerID] of Home and Nonce
	Nonce string // 32 lower-case hex digits
	// 1 to MaxIssuerName characters without control characters, invisible ones and ones that change
	// the direction of text
	Name   string
	Status IssuerStatus
	// VerifiedBy is "", [ByDomain] or [ByActivity]: never "" for IssuerVerified, always "" for
	// IssuerUnverified. The other badges keep the earlier value.
	VerifiedBy string
	VerifiedAt time.Time // zero if VerifiedBy is ""
	// Domain is the domain that the issuer proved to control, in lower case, and DomainNonce the 32
	// lower-case hex digits of its [DomainToken]. Both are set exactly if VerifiedBy is ByDomain.
	Domain, DomainNonce string
	// at most MaxIssuerKeys with different fingerprints, in the order in which they were added
	Keys     []IssuerKey
	Sequence uint64    // from 1 to 2^53-1
	Issued   time.Time // UTC, in whole milliseconds; the signing key must be valid at this time

	statement
}

var issuerShape = shape{
	what: "an issuer's record", version: "mirIssuer",
	required: []string{
		"mirIssuer", "id", "home", "network", "nonce", "name", "status", "keys", "sequence", "issuedAt",
		"keyFingerprint", "sig",
	},
	optional: []string{"verifiedBy", "verifiedAt", "domain", "domainNonce"},
	bytes:    MaxIssuerBytes, depth: maxIssuerDepth, values: maxIssuerValues,
}

// ParseIssuer parses an issuer's record. It does not verify the signature. The error is an [*Error]
// with [InvalidSchema].
func ParseIssuer(data []byte) (*Issuer, error) {
	r, err := readStatement(data, &issuerShape)
	if err != nil {
		return nil, err
	}
	i := &Issuer{
		Home: r.domain("home"), ID: r.text("id"), Nonce: r.nonce("nonce"), Name: r.text("name"),
		Status: IssuerStatus(r.text("status")), VerifiedBy: r.optionalText("verifiedBy"),
		VerifiedAt: r.optionalMoment("verifiedAt"), Keys: r.issuerKeys("keys"), Sequence: r.count("sequence"),
		Issued: r.moment("issuedAt"), statement: r.signed(),
	}
	if r.has("domain") || r.has("domainNonce") {
		i.Domain, i.DomainNonce = r.domain("domain"), r.nonce("domainNonce")
	}
	i.check(r)
	if err := r.err(); err != nil {
		return nil, err
	}
	if err := i.seal(i, r.root.Literal()); err != nil {
		return nil, err
	}
	return i, nil
}

// check applies the rules that involve several members, and those of the name and the status.
func (i *Issuer) check(r *memberReader) {
	if i.ID != IssuerID(i.Home, i.Nonce) {
		r.fail("", "id does not match home and nonce")
	}
	if !validLine(i.Name, MaxIssuerName) || strings.TrimSpace(i.Name) != i.Name || !untrusted.IsName(i.Name) {
		r.fail("", "name must be 1 to %d characters long, without leading or trailing spaces, control or invisible "+
			"characters, or characters that change the direction of text", MaxIssuerName)
	}
	switch i.Status {
	case IssuerVerified, IssuerUnverified, IssuerRestricted, IssuerSuspended:
	default:
		r.fail("a status is VERIFIED, UNVERIFIED, RESTRICTED or SUSPENDED", "status %s is not known",
			quote(string(i.Status)))
	}
	if i.VerifiedBy != "" && i.VerifiedBy != ByDomain && i.VerifiedBy != ByActivity {
		r.fail("", "verifiedBy is neither domain nor activity")
	}
	verified := i.VerifiedBy != ""
	if i.Status == IssuerVerified && !verified || i.Status == IssuerUnverified && verified ||
		verified == i.VerifiedAt.IsZero() {
		r.fail("", "status, verifiedBy and verifiedAt contradict each other")
	}
	if (i.VerifiedBy == ByDomain) != (i.Domain != "") {
		r.fail("", "domain is required if verifiedBy is domain, and not allowed otherwise")
	}
}

func (r *memberReader) nonce(name string) string {
	s := r.text(name)
	if !validHex(s, nonceDigits) {
		r.fail("", "%s is not %d lower-case hex digits", name, nonceDigits)
	}
	return s
}

func (r *memberReader) issuerKeys(name string) []IssuerKey {
	list, _ := r.root.Lookup(name)
	if list.Kind() != strictjson.Array || list.Len() > MaxIssuerKeys {
		r.fail("", "%s is not a list of at most %d keys", name, MaxIssuerKeys)
		return nil
	}
	keys := make([]IssuerKey, 0, list.Len())
	for i := range list.Len() {
		entry := r.inside(list.Element(i), &issuerKeyShape)
		if entry == nil {
			return nil
		}
		key := entry.issuerKey()
		if slices.ContainsFunc(keys, func(k IssuerKey) bool { return k.Fingerprint == key.Fingerprint }) {
			r.fail("", "%s has the same key twice", name)
		}
		keys = append(keys, key)
	}
	return keys
}

func (i *Issuer) write(w *memberWriter) {
	w.optionalText("domain", i.Domain)
	w.optionalText("domainNonce", i.DomainNonce)
	w.text("home", i.Home)
	w.text("id", i.ID)
	w.time("issuedAt", i.Issued)
	w.text("keyFingerprint", i.keyFingerprint)
	w.name("keys")
	w.out = append(w.out, '[')
	for n := range i.Keys {
		if n > 0 {
			w.out = append(w.out, ',')
		}
		w.element(&i.Keys[n])
	}
	w.out = append(w.out, ']')
	w.number("mirIssuer", 1)
	w.text("name", i.Name)
	w.text("network", string(i.network))
	w.text("nonce", i.Nonce)
	w.number("sequence", i.Sequence)
	w.signature()
	w.text("status", string(i.Status))
	w.optionalTime("verifiedAt", i.VerifiedAt)
	w.optionalText("verifiedBy", i.VerifiedBy)
}

// Kind returns [KindIssuer].
func (i *Issuer) Kind() Kind { return KindIssuer }

// Signer returns the home and the fingerprint of its key.
func (i *Issuer) Signer() (domain, fingerprint string) { return i.Home, i.keyFingerprint }

// IssuedAt returns Issued.
func (i *Issuer) IssuedAt() time.Time { return i.Issued }

// Key returns the issuer's key with a fingerprint, revoked ones included.
func (i *Issuer) Key(fingerprint string) (*IssuerKey, bool) {
	for n := range i.Keys {
		if i.Keys[n].Fingerprint == fingerprint {
			return &i.Keys[n], true
		}
	}
	return nil, false
}

const (
	issuerIDPrefix = "issuer_"
	nonceDigits    = 32 // hex digits of a nonce, of an issuer ID after its prefix, and of a token

	// VerifyLabel precedes a domain in the name of the TXT record that proves control of it.
	VerifyLabel = "_mir-verify."
	// VerifyPrefix starts the value of that record; the token's 32 hex digits follow.
	VerifyPrefix = "mir-verify="
)

// IssuerID returns the ID of an issuer: "issuer_" and the first 32 hex digits of SHA-256(home,
// newline, nonce), the home in lower case. The ID is bound to the home: no other node can issue a
// record with it.
func IssuerID(home, nonce string) string { return issuerIDPrefix + shortHash(home+"\n"+nonce) }

// IsIssuerID reports whether s has the form of an issuer's ID.
func IsIssuerID(s string) bool {
	digits, ok := strings.CutPrefix(s, issuerIDPrefix)
	return ok && validHex(digits, nonceDigits)
}

// DomainToken returns the value of the TXT record at [VerifyLabel]+domain with which an issuer
// proves control of a domain: [VerifyPrefix] and the first 32 hex digits of SHA-256("mir-verify",
// newline, ID, newline, domain, newline, nonce). It is bound to the issuer and the domain, so
// nobody else can use it. The domain is in lower case, the nonce 32 hex digits.
func DomainToken(issuerID, domain, nonce string) string {
	return VerifyPrefix + shortHash("mir-verify\n"+issuerID+"\n"+domain+"\n"+nonce)
}

func shortHash(s string) string {
	sum := sha256.Sum256([]byte(s))
	return hex.EncodeToString(sum[:])[:nonceDigits]
}

// Follows returns nil if the record may replace a previous one of the issuer: home, nonce and
// network are the same, the sequence is higher, the time of issue is not earlier, and all keys are
// still there in the same order. A key may change only by a new revocation, dated at most
// [ClockSkew] before the previous record. So a home cannot rewrite an issuer's history. The error
// is an [*Error] with [InvalidSchema].
func (i *Issuer) Follows(previous *Issuer) error {
	switch {
	case i.ID != previous.ID || i.Home != previous.Home || i.Nonce != previous.Nonce:
		return noSuccessor("it belongs to another issuer")
	case i.network != previous.network:
		return noSuccessor("it belongs to another network")
	case i.Sequence <= previous.Sequence:
		return noSuccessor("its sequence %d is not above %d", i.Sequence, previous.Sequence)
	case i.Issued.Before(previous.Issued):
		return noSuccessor("it was issued earlier")
	case len(i.Keys) < len(previous.Keys):
		return noSuccessor("a key is missing")
	}
	for n := range previous.Keys {
		was, is := &previous.Keys[n], &i.Keys[n]
		switch {
		case is.Fingerprint != was.Fingerprint || is.Algorithm != was.Algorithm:
			return noSuccessor("the key %s is missing or in another position", was.Fingerprint)
		case !is.Created.Equal(was.Created):
			return noSuccessor("the key %s has a different creation time", was.Fingerprint)
		case !was.RevokedAt.IsZero():
			if !is.RevokedAt.Equal(was.RevokedAt) || !is.CompromisedAt.Equal(was.CompromisedAt) {
				return noSuccessor("the revocation of the key %s was changed", was.Fingerprint)
			}
		case !is.RevokedAt.IsZero() && is.RevokedAt.Before(previous.Issued.Add(-ClockSkew)):
			return noSuccessor("the key %s is revoked from a time before the previous record, which lists it as valid",
				was.Fingerprint)
		}
	}
	return nil
}

func noSuccessor(format string, args ...any) *Error {
	return refuse(InvalidSchema, "", "the issuer's record cannot replace the stored one: "+format, args...)
}

// IssuerDraft is an unsigned issuer's record. Its fields are those of [Issuer].
type IssuerDraft struct {
	Home, Nonce         string
	Network             Network
	Name                string
	Status              IssuerStatus
	VerifiedBy          string
	VerifiedAt          time.Time // truncated to milliseconds, as all times are
	Domain, DomainNonce string
	Keys                []IssuerKey // fingerprints are computed
	Sequence            uint64
	Issued              time.Time
}

// Draft returns an unsigned copy of the record, to be changed and signed again.
func (i *Issuer) Draft() IssuerDraft {
	return IssuerDraft{
		Home: i.Home, Nonce: i.Nonce, Network: i.network, Name: i.Name, Status: i.Status,
		VerifiedBy: i.VerifiedBy, VerifiedAt: i.VerifiedAt, Domain: i.Domain, DomainNonce: i.DomainNonce,
		Keys: slices.Clone(i.Keys), Sequence: i.Sequence, Issued: i.Issued,
	}
}

// Sign signs the record. The result depends only on the draft and the key. The error is an
// [*Error], for a draft that breaks the bounds of [Issuer] or an invalid key.
func (d IssuerDraft) Sign(key ed25519.PrivateKey) (*Issuer, error) {
	fingerprint, err := signingFingerprint(key)
	if err != nil {
		return nil, err
	}
	home := strings.ToLower(d.Home)
	i := &Issuer{
		Home: home, ID: IssuerID(home, d.Nonce), Nonce: d.Nonce, Name: d.Name, Status: d.Status,
		VerifiedBy: d.VerifiedBy, VerifiedAt: d.VerifiedAt, Domain: strings.ToLower(d.Domain),
		DomainNonce: d.DomainNonce, Keys: slices.Clone(d.Keys), Sequence: d.Sequence, Issued: d.Issued,
		statement: statement{network: d.Network, keyFingerprint: fingerprint},
	}
	for n := range i.Keys {
		sum := sha256.Sum256(i.Keys[n].Public)
		i.Keys[n].Fingerprint = hex.EncodeToString(sum[:])
	}
	return ParseIssuer(signStatement(i, key))
}
