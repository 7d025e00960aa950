package peercall

import (
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"time"

	"mirnode/internal/base/strictjson"
	"mirnode/protocol"
)

// ErrNotSigned means that a statement is not one that its node has signed just now.
var ErrNotSigned = errors.New("the statement is not signed by its node, or is too old")

// Statement is a node's short-lived signed word, which another node passes on. It is checked
// against the keys that the signer's domain publishes, so its reader need not be the signer's peer.
type Statement struct {
	Text      string `json:"statement"` // the JSON of a [Content]
	Signature []byte `json:"signature"` // over a prefix and Text
}

// Source has the members that every statement has. [Channel.Sign] fills it in.
type Source struct {
	Home        string           `json:"home"` // the node that signs
	Fingerprint string           `json:"keyFingerprint"`
	Network     protocol.Network `json:"network"`
	Time        time.Time        `json:"time"`
}

func (s *Source) source() *Source { return s }

// Content is a pointer to a struct that embeds a [Source].
type Content interface{ source() *Source }

// Sign returns this node's statement. The prefix names the kind of the content.
func (c Channel) Sign(prefix string, content Content) (Statement, error) {
	*content.source() = Source{
		Home: c.Node, Fingerprint: protocol.Fingerprint(c.Key.Public().(ed25519.PublicKey)), Network: c.Network,
		Time: c.Now().UTC(),
	}
	text, err := json.Marshal(content)
	return Statement{string(text), ed25519.Sign(c.Key, append([]byte(prefix), text...))}, err
}

// Decode reads the content without verifying it. Check that its Home is the node that you expect
// before you call [Channel.Verify], which looks that domain up.
func (s Statement) Decode(content Content) error {
	return strictjson.UnmarshalKnown([]byte(s.Text), content)
}

// Verify checks a statement whose content has been decoded. The error is [ErrNotSigned], or means
// that the signer's keys cannot be looked up now.
func (c Channel) Verify(ctx context.Context, prefix string, s Statement, content Content) error {
	source := content.source()
	if source.Network != c.Network || !c.recent(source.Time) || len(s.Signature) != ed25519.SignatureSize {
		return ErrNotSigned
	}
	verdict, err := c.Verifier.VerifyStatement(ctx, verifiable{source, []byte(prefix + s.Text), s.Signature})
	if err == nil && !verdict.Accepted() {
		return ErrNotSigned
	}
	return err
}

// verifiable presents a statement to the verifier. Like a link, it is in no log.
type verifiable struct {
	source            *Source
	signed, signature []byte
}

func (verifiable) Kind() protocol.Kind         { return protocol.KindLink }
func (v verifiable) Raw() []byte               { return v.signed }
func (v verifiable) RecordHash() [32]byte      { return sha256.Sum256(v.signed) }
func (v verifiable) Signer() (string, string)  { return v.source.Home, v.source.Fingerprint }
func (v verifiable) Canonical() []byte         { return v.signed }
func (v verifiable) Signature() []byte         { return v.signature }
func (v verifiable) Network() protocol.Network { return v.source.Network }
func (v verifiable) IssuedAt() time.Time       { return v.source.Time }

// GrantPrefix is the prefix of a [Grant].
const GrantPrefix = "mir grant 1\n"

// Grant is a home's statement that the person behind a link has their account at another node. That
// node may then ask its peers who has looked the subject up.
type Grant struct {
	Source
	Node    string `json:"node"`
	Domain  string `json:"domain"`
	Subject string `json:"subject"`
}
