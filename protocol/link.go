package protocol

import (
	"crypto"
	"crypto/ed25519"
	"strings"
	"time"
)

// MaxLinkLife bounds the time from a link's issue to its end.
const MaxLinkLife = 366 * 24 * time.Hour

// Link is a domain's statement that a node may ask other nodes who looked up one of the domain's
// subjects, for the person behind that subject. It is in no log. It must not be changed.
type Link struct {
	Domain  string // that signed, in lower case
	Subject string // 64 lower-case hex digits
	Node    string // the domain of the person's home node, in lower case
	// UTC, in whole milliseconds, at most MaxLinkLife apart; the signing key must be valid at Issued
	Issued, Expires time.Time

	statement
}

var linkShape = shape{
	what: "a link", version: "mirLink",
	required: []string{"mirLink", "domain", "subject", "node", "network", "issued", "expires", "keyFingerprint", "sig"},
}

// ParseLink parses a link. It does not verify the signature. The error is an [*Error] with
// [InvalidSchema].
func ParseLink(data []byte) (*Link, error) {
	r, err := readStatement(data, &linkShape)
	if err != nil {
		return nil, err
	}
	l := &Link{
		Domain: r.domain("domain"), Subject: r.hash("subject"), Node: r.domain("node"),
		Issued: r.moment("issued"), Expires: r.moment("expires"), statement: r.signed(),
	}
	if life := l.Expires.Sub(l.Issued); life <= 0 || life > MaxLinkLife {
		r.fail("", "expires is not within 366 days after issued")
	}
	if err := r.err(); err != nil {
		return nil, err
	}
	if err := l.seal(l, r.root.Literal()); err != nil {
		return nil, err
	}
	return l, nil
}

func (l *Link) write(w *memberWriter) {
	w.text("domain", l.Domain)
	w.time("expires", l.Expires)
	w.time("issued", l.Issued)
	w.text("keyFingerprint", l.keyFingerprint)
	w.number("mirLink", 1)
	w.text("network", string(l.network))
	w.text("node", l.Node)
	w.signature()
	w.text("subject", l.Subject)
}

// Kind returns [KindLink].
func (l *Link) Kind() Kind { return KindLink }

// Signer returns the domain and the fingerprint of its key.
func (l *Link) Signer() (domain, fingerprint string) { return l.Domain, l.keyFingerprint }

// IssuedAt returns Issued.
func (l *Link) IssuedAt() time.Time { return l.Issued }

// LinkDraft is an unsigned link.
type LinkDraft struct {
	Domain, Subject, Node string
	Network               Network
	Issued, Expires       time.Time // truncated to milliseconds
}

// Sign signs the link with a key of its domain. The error is an [*Error], for a draft that breaks the
// bounds of [Link] or an invalid key.
func (d LinkDraft) Sign(key ed25519.PrivateKey) (*Link, error) {
	return d.SignWith(key)
}

// SignWith is [LinkDraft.Sign] for a key that may be kept elsewhere; see [Draft.SignWith].
func (d LinkDraft) SignWith(key crypto.Signer) (*Link, error) {
	fingerprint, err := signingFingerprint(key)
	if err != nil {
		return nil, err
	}
	return signStatementWith(&Link{
		Domain: strings.ToLower(d.Domain), Subject: strings.ToLower(d.Subject), Node: strings.ToLower(d.Node),
		Issued: d.Issued, Expires: d.Expires, statement: statement{network: d.Network, keyFingerprint: fingerprint},
	}, key, ParseLink)
}
