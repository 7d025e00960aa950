package client

import (
	"context"
	"time"

	"mirnode/protocol"
)

// The states of a [TeamKey].
const (
	TeamKeyWaiting = "waiting" // a member has asked for the key to be registered
	TeamKeyActive  = "active"
	TeamKeyRevoked = "revoked"
)

// TeamKey is a signing key as the issuer's own team sees it. Its label, owner and device are known
// only to the home node, and never enter a log.
type TeamKey struct {
	Issuer      string             `json:"issuerId"`
	Fingerprint string             `json:"fingerprint" answer:"required"`
	Algorithm   protocol.Algorithm `json:"algorithm"`
	Public      string             `json:"pub"` // raw, in base64url
	State       string             `json:"state"`
	Created     time.Time          `json:"created"` // when it was registered, or requested while it waits

	Label string `json:"label,omitzero"`
	Owner string `json:"owner,omitzero"` // the ID of an account; "" if the owner is not known
	// OwnerEmail and Device are shown to people who are logged in, and never to API keys.
	OwnerEmail string `json:"ownerEmail,omitzero"`
	Device     string `json:"device,omitzero"`    // where the owner added it, as in "Firefox on Windows"
	Session    string `json:"sessionId,omitzero"` // the session that added it; shown only to the owner

	// LastUsed is when the home last logged an assertion or a revocation by the key, to the minute.
	LastUsed      time.Time `json:"lastUsed,omitzero"`
	RevokedAt     time.Time `json:"revokedAt,omitzero"`
	CompromisedAt time.Time `json:"compromisedAt,omitzero"`
	Anchor        string    `json:"anchor,omitzero"` // see [Assertion]; "" while the key waits
	// Record is the TXT record with which the issuer's domain would anchor the key. It is nil if the
	// key is anchored or revoked, if it is not an Ed25519 key, or if the issuer has no domain.
	Record *TXTRecord `json:"dnsRecord,omitzero"`
	// ReportedSince is a date of loss that was too early to be recorded on the word of an emailed link. It is
	// zero once the domain has declared the theft, or an admin has rejected the date.
	ReportedSince time.Time `json:"reportedSince,omitzero"`
}

// TXTRecord is a DNS record to publish.
type TXTRecord struct {
	Name  string `json:"name"`
	Value string `json:"value"`
}

// TeamKeys lists an issuer's keys in the order of its record, followed by those that are waiting.
type TeamKeys struct {
	Keys []TeamKey `json:"keys" answer:"required"`
}

// KeyNote is what a node holds about a signing key that a person owns, as an export shows it.
type KeyNote struct {
	Organisation string    `json:"organisation"`
	Issuer       string    `json:"issuerId"`
	Fingerprint  string    `json:"fingerprint"`
	Label        string    `json:"label,omitzero"`
	Device       string    `json:"device,omitzero"`
	Session      string    `json:"sessionId,omitzero"`
	Requested    time.Time `json:"requested,omitzero"` // set until the request is decided
}

// LostDevice is the answer of POST /auth/lost-device.
type LostDevice struct {
	Sessions []string  `json:"endedSessions"` // their IDs
	Keys     []TeamKey `json:"revokedKeys"`
	// Passkeys are those that the request has reported. They can only object to the report.
	Passkeys []Passkey `json:"reportedPasskeys,omitempty"`
	// Assertions are those that the keys have signed since the loss and that are still active, and
	// Revoked has the IDs of those for which the keys have signed a revocation since then.
	Assertions []SuspectAssertion `json:"assertions"`
	Revoked    []string           `json:"revokedAssertions"`
	// More reports that the lists may be incomplete. The issuer's list of assertions has the rest.
	More bool `json:"more"`
	// Since is the date that was recorded for the keys which this request has revoked. It is later than the
	// given date if only an emailed link has confirmed the report, although the account has a passkey.
	Since time.Time `json:"since,omitzero"`
}

// SuspectAssertion is an assertion that a key signed after it was lost.
type SuspectAssertion struct {
	ID          string                 `json:"id"`
	Issuer      string                 `json:"issuerId"`
	Artifact    string                 `json:"artifactHash"`
	Type        protocol.AssertionType `json:"type"`
	Fingerprint string                 `json:"keyFingerprint"`
	CreatedAt   time.Time              `json:"createdAt"` // when the home logged it
}

// TeamKeys returns an issuer's keys with their labels, owners and last uses. It needs an API key with
// the scope "manage".
func (c *Client) TeamKeys(ctx context.Context, issuer string) (*TeamKeys, error) {
	return get[TeamKeys](ctx, c, path("issuers", issuer, "signing-keys"), nil)
}

// ApproveKey registers a key that a member has asked for. It needs an API key with the scope "manage".
func (c *Client) ApproveKey(ctx context.Context, issuer, fingerprint string) (*TeamKey, error) {
	return post[TeamKey](ctx, c, path("issuers", issuer, "key-requests", fingerprint, "approve"), nil)
}
