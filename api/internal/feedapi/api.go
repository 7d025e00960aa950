// Package feedapi has the routes by which issuers hear of what concerns them: the feed, as a stream
// or in pages, and webhooks. Package feed has the events and delivers them.
package feedapi

import (
	"time"

	"mirnode/api/internal/auth"
	"mirnode/api/internal/limit"
	"mirnode/api/internal/wire"
	"mirnode/feed"
)

// API has the handlers for feeds and webhooks. It is safe for concurrent use.
type API struct {
	Wire  *wire.Server
	Auth  *auth.Authenticator
	Limit *limit.Set
	Now   func() time.Time

	Feed *feed.Feed // nil for a node without a domain
}
