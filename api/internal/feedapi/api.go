// Package feedapi has the routes by which issuers hear of what concerns them: the feed, as a stream
// or in pages, and webhooks. Package feed has the events and delivers them.
package feedapi

import (
	"context"

	"mirnode/api/internal/auth"
	"mirnode/api/internal/limit"
	"mirnode/api/internal/wire"
	"mirnode/internal/serving/services/feed"
)

// Domains returns the domain that an issuer has verified, or refuses an issuer without one.
type Domains interface {
	Domain(ctx context.Context, issuer string) (string, error)
}

// API has the handlers for feeds and webhooks. It is safe for concurrent use.
type API struct {
	Wire  *wire.Server
	Auth  *auth.Authenticator
	Limit *limit.Set

	Feed    *feed.Feed // nil for a node without a domain
	Domains Domains
}
