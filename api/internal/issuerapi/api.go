// Package issuerapi has the routes by which everybody reads an issuer's record (issuers.go), and by
// which an issuer manages its signing keys, its domain (manage.go) and its API keys (apikeys.go) at
// its home node. Package hosted has the rules.
package issuerapi

import (
	"context"
	"time"

	"mirnode/api/internal/auth"
	"mirnode/api/internal/limit"
	"mirnode/api/internal/wire"
	"mirnode/internal/serving/moderation/withholding"
	"mirnode/internal/serving/rules/organisation"
	"mirnode/internal/serving/services/hosted"
	"mirnode/internal/serving/services/issuers"
	"mirnode/protocol"
	"mirnode/translog"
)

// Issuers returns what the node knows of any issuer, or store.ErrNotFound.
type Issuers interface {
	Issuer(ctx context.Context, id string) (*issuers.State, error)
	// CheckKeys looks up which of an issuer's keys its domain publishes.
	CheckKeys(ctx context.Context, id string) error
}

// Proofs returns the receipt of a record, from the local log or a mirror.
type Proofs interface {
	LogReceipt(ctx context.Context, recordHash [32]byte) (translog.Receipt, error)
}

// SigningKeys registers and revokes the keys with which an issuer signs.
type SigningKeys interface {
	Challenge(ctx context.Context, id string) (challenge string, expires time.Time, err error)
	AddKey(ctx context.Context, id, algorithm, publicKey, challenge, signature string) (protocol.IssuerKey, error)
	RevokeKey(ctx context.Context, id, fingerprint string, compromisedAt time.Time) (protocol.IssuerKey, error)
}

// Domains verifies that a domain is an issuer's own.
type Domains interface {
	StartDomain(ctx context.Context, id, domain string) (hosted.DomainTask, error)
	CheckDomain(ctx context.Context, id string) (hosted.DomainCheck, error)
}

// APIKeys manages an issuer's API keys.
type APIKeys interface {
	APIKeys(ctx context.Context, id string) ([]hosted.APIKey, error)
	NewAPIKey(ctx context.Context, id, predecessor, label string, scopes []hosted.Scope,
		expires time.Time) (secret string, key hosted.APIKey, err error)
	RotateAPIKey(ctx context.Context, id, keyID string, overlap time.Duration) (secret string, key hosted.APIKey,
		err error)
	RevokeAPIKey(ctx context.Context, id, keyID string) error
}

// Plans reports what an issuer may use and has used.
type Plans interface {
	Usage(ctx context.Context, id string) (hosted.Usage, error)
}

// API has the handlers for issuers. It is safe for concurrent use.
type API struct {
	Wire  *wire.Server
	Auth  *auth.Authenticator
	Limit *limit.Set

	Issuers  Issuers // nil for a node that keeps no assertions
	Proofs   Proofs
	Withheld *withholding.List // nil: nothing is withheld

	// These are nil for a node without issuers of its own, where Auth admits no request that needs
	// them.
	SigningKeys SigningKeys
	Domains     Domains
	APIKeys     APIKeys
	Plans       Plans
	Names       Names

	Organisations *organisation.Rules // notes who has added or revoked a key

	Page wire.Handler // answers GET /issuers/{issuerId} for a browser
}
