// Package webportal serves the portal, where the people of an organisation manage its issuers.
// portal.go finds the person and the issuer, and tabs.go reads what each tab shows. The pages only
// read: their scripts make changes through the routes of the other parts.
package webportal

import (
	"context"
	"time"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/auth"
	"mirnode/api/internal/limit"
	"mirnode/api/internal/wire"
	"mirnode/api/pages/portal"
	"mirnode/client"
	"mirnode/internal/serving/rules/directory"
	"mirnode/internal/serving/rules/metered"
	"mirnode/internal/serving/rules/organisation"
	"mirnode/internal/serving/rules/partner"
	"mirnode/internal/serving/rules/runs"
	"mirnode/internal/serving/services/accounts"
	"mirnode/internal/serving/services/assertions"
	"mirnode/internal/serving/services/audit"
	"mirnode/internal/serving/services/feed"
	"mirnode/internal/serving/services/hosted"
	"mirnode/internal/serving/services/issuers"
	"mirnode/internal/serving/trust/keystatus"
	"mirnode/store"
)

// People describes the person who is logged in, and writes that person's pages.
type People interface {
	DescribePerson(s *accounts.Session) (portal.Person, error)
	LogInFirst(c *gin.Context, err error) error
	WritePage(c *gin.Context, status int, name string, data any) error
}

// Hosted has the issuers whose home the node is.
type Hosted interface {
	Issuer(ctx context.Context, id string) (hosted.Issuer, error)
	Usage(ctx context.Context, id string) (hosted.Usage, error)
}

// Issuers returns what the node knows of an issuer.
type Issuers interface {
	IssuerState(ctx context.Context, id string) (*issuers.State, error)
}

// Assertions reads an issuer's assertions.
type Assertions interface {
	Lookup(ctx context.Context, artifact [32]byte, f client.Filter, cursor string) (*client.Lookup, error)
	Get(ctx context.Context, id [32]byte, caller *hosted.Caller) (*assertions.Proven, error)
	List(ctx context.Context, issuerID string, limit int, cursor string,
		caller *hosted.Caller) (*client.AssertionPage, error)
}

// Claims finds stored claims.
type Claims interface {
	Visit(ctx context.Context, q store.Query, visit func(*store.Record)) (cursor string, err error)
}

// API has the handlers for the portal. It is safe for concurrent use.
type API struct {
	Wire  *wire.Server
	Auth  *auth.Authenticator
	Limit *limit.Set
	Now   func() time.Time

	People     People
	Hosted     Hosted // nil for a node without issuers of its own
	Issuers    Issuers
	Assertions Assertions // nil for a node that keeps no assertions
	Lists      Lists      // nil for a node that keeps no assertions
	Claims     Claims
	Keys       *metered.Keys
	KeyStatus  *keystatus.Index // may be nil
	Directory  *directory.Directory

	Organisations *organisation.Rules
	Runs          *runs.Rules
	Events        *partner.Events // nil for a node that signs no events

	// Each of these is nil for a node that lacks it.
	Accounts *accounts.Accounts
	Audit    *audit.Log
	Feed     *feed.Feed
}
