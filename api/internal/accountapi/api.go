// Package accountapi has the routes for people who log in.
//
// A person logs in with a link by mail (login.go) or a passkey (passkeys.go), and lets a program
// act for them (programs.go). accounts.go has sessions, the export and the deletion, and pages.go
// the pages of the log-in and the account. organisations.go, moves.go and credentials.go are about
// the organisations that share issuers. Package accounts has the rules.
package accountapi

import (
	"context"
	"log/slog"
	"time"

	"mirnode/accounts"
	"mirnode/api/internal/auth"
	"mirnode/api/internal/limit"
	"mirnode/api/internal/wire"
	"mirnode/audit"
	"mirnode/client"
	"mirnode/feed"
	"mirnode/history"
	"mirnode/hosted"
)

// Issuers creates an organisation's issuers, and moves them in and out.
type Issuers interface {
	CreateFor(ctx context.Context, organisation, name string) (issuer hosted.Issuer, secret string, err error)
	Issuer(ctx context.Context, id string) (hosted.Issuer, error)
	OrganisationOf(id string) string
	SetOrganisation(ctx context.Context, id, organisation string) error
}

// APIKeys lists and revokes an issuer's API keys.
type APIKeys interface {
	APIKeys(ctx context.Context, id string) ([]hosted.APIKey, error)
	RevokeAPIKey(ctx context.Context, id, keyID string) error
}

// Queries finds who has asked about a person.
type Queries interface {
	QueriesAbout(ctx context.Context, s *accounts.Session, cursor string, limit int) (*client.Queries, error)
	ExportAudit(ctx context.Context, s *accounts.Session, export *client.AccountExport) error
}

// API has the handlers for accounts and organisations. It is safe for concurrent use.
type API struct {
	Wire   *wire.Server
	Auth   *auth.Authenticator
	Limit  *limit.Set
	Logger *slog.Logger
	Now    func() time.Time

	Issuers Issuers // nil for a node without issuers of its own, like APIKeys
	APIKeys APIKeys
	Queries Queries
	Store   history.Counter

	// Each of these is nil for a node that lacks it.
	Accounts *accounts.Accounts
	Audit    *audit.Log
	Feed     *feed.Feed
}
