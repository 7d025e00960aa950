package client

import (
	"context"
	"encoding/json"
	"net/http"
	"time"

	"mirnode/protocol"
)

// Verdict is a node's answer about a document that it was asked to verify.
type Verdict struct {
	Result  string        `json:"result" answer:"required"` // ACCEPT or REJECT
	Code    protocol.Code `json:"code,omitzero"`
	Error   string        `json:"error,omitzero"`
	Hint    string        `json:"hint,omitzero"`
	ClaimID string        `json:"claimId,omitzero"`
	Key     *FoundKey     `json:"key,omitzero"`
	Form    string        `json:"form,omitzero"`
	Flags   []string      `json:"flags,omitzero"`
	Kind    string        `json:"kind,omitzero"`   // of what is no claim: "receipt", or a statement's kind
	Record  string        `json:"record,omitzero"` // its hash, or that of the record that the receipt is about
	Receipt *ReceiptFacts `json:"receipt,omitzero"`

	// KeyRevoked reports that the signing key is revoked. A claim or a statement is then rejected with
	// KEY_NOT_FOUND. A receipt is still accepted, but it may have been forged with the key.
	KeyRevoked bool `json:"keyRevoked,omitzero"`
	// KeyStatus is what [StoredClaim.Key] says about a claim. It is set if the claim is accepted, and if
	// the node holds a claim that is rejected because its key has ended.
	KeyStatus *ClaimKey `json:"keyStatus,omitzero"`
	// Warning accompanies ACCEPT if the signing key has ended, or is reported as stolen.
	Warning string `json:"warning,omitzero"`

	// Of what an issuer signed.
	AssertionID    string          `json:"assertionId,omitzero"`
	KeyFingerprint string          `json:"keyFingerprint,omitzero"`
	Issuer         json.RawMessage `json:"issuer,omitzero"` // an Issuer
	Checked        []string        `json:"checked,omitzero"`
}

// FoundKey is the key that a document was verified with, and how it was found.
type FoundKey struct {
	Domain      string             `json:"domain"`
	Fingerprint string             `json:"fingerprint"`
	Channels    []protocol.Channel `json:"channels"`
	FetchedAt   time.Time          `json:"fetchedAt,omitzero"`
	Cached      bool               `json:"cached"`
	DNSSEC      bool               `json:"dnssec"`
}

// ReceiptFacts are the contents of a receipt.
type ReceiptFacts struct {
	Origin  string          `json:"origin"`
	Index   uint64          `json:"index"`
	Size    uint64          `json:"size"`
	Root    string          `json:"root"`
	Entry   json.RawMessage `json:"entry"` // a protocol.Entry
	Checked []string        `json:"checked"`
}

// VerifyOptions narrow what is accepted. They are for claims alone.
type VerifyOptions struct {
	MaxAge        time.Duration // claims that are older are CLAIM_EXPIRED; 0: any age
	ExpectDomain  string        // claims of other domains are DOMAIN_MISMATCH; "": any domain
	NoExpiredKeys bool          // keys that have expired by now are KEY_EXPIRED, whenever they signed
}

// Verify has the node verify a document and keep nothing: a claim, an assertion, a revocation, a
// receipt, or a node's statement. A rejection is a verdict, not an error. To verify without
// believing a node, use package verifier.
func (c *Client) Verify(ctx context.Context, document []byte, o VerifyOptions) (*Verdict, error) {
	age := ""
	if o.MaxAge != 0 {
		age = o.MaxAge.String()
	}
	return send[Verdict](ctx, c, Request{
		Method: http.MethodPost, Path: "/verify", Body: document,
		Query: query("maxAge", age, "expectDomain", o.ExpectDomain, "noExpiredKeys", truth(o.NoExpiredKeys)),
	})
}
