// Package historyapi has the routes about a subject's history: partners ask how much a subject did
// (history.go), people link a partner's subject to their account (links.go), and people see who has
// asked about them, also at other nodes.
package historyapi

import (
	"time"

	"github.com/gin-gonic/gin"

	"mirnode/accounts"
	"mirnode/api/internal/auth"
	"mirnode/api/internal/claimapi"
	"mirnode/api/internal/limit"
	"mirnode/api/internal/wire"
	"mirnode/audit"
	"mirnode/events"
	"mirnode/history"
	"mirnode/hosted"
	"mirnode/protocol"
)

// Partners says what a hosted issuer's status allows.
type Partners interface {
	May(id string, action hosted.Action) error
}

// Signers returns what signs for an issuer's domain.
type Signers interface {
	EventSigner(c *gin.Context, issuer, domain string) (*claimapi.EventSigner, error)
}

// API has the handlers for histories and links. It is safe for concurrent use.
type API struct {
	Wire  *wire.Server
	Auth  *auth.Authenticator
	Limit *limit.Set
	Now   func() time.Time

	Store    history.Counter
	Partners Partners // nil for a node without issuers of its own
	Signers  Signers

	// Each of these is nil for a node that lacks it.
	Accounts *accounts.Accounts
	Audit    *audit.Log
	Events   *events.Service
	Queries  *history.Queries

	AccountsSealed bool            // there are accounts, and their master key is missing
	Domain         string          // the node's own
	Origin         protocol.Origin // of the local log
}
