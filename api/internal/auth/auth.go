// Package auth finds out who sent a request, and notes it in the access log.
//
// A program of an issuer sends an API key (apikey.go). A person's browser sends the cookie of a
// session, and a person's program a token (session.go, cookies.go). A person acts for an issuer as
// a member of its organisation (member.go). issuer.go admits requests that manage an issuer,
// access.go decides which requests get a row in the access log, and payer.go has their senders pay.
// run.go finds the run to which a request belongs.
package auth

import (
	"context"
	"net/http"

	"mirnode/api/internal/limit"
	"mirnode/api/internal/wire"
	"mirnode/internal/serving/moderation/block"
	"mirnode/internal/serving/moderation/budget"
	"mirnode/internal/serving/peers"
	"mirnode/internal/serving/rules/organisation"
	"mirnode/internal/serving/rules/runs"
	"mirnode/internal/serving/services/accounts"
	"mirnode/internal/serving/services/audit"
	"mirnode/internal/serving/services/hosted"
	"mirnode/internal/serving/services/issuers"
)

// Callers finds the hosted issuer behind a request, and says what its status allows.
type Callers interface {
	Authenticate(key string) (hosted.Caller, error)
	ReportEndedKey(key string) (owner hosted.Caller, due bool)
	May(id string, action hosted.Action) error
}

// Issuers returns what the node knows of any issuer, or store.ErrNotFound.
type Issuers interface {
	Issuer(ctx context.Context, id string) (*issuers.State, error)
}

// Peers lists the node's peers.
type Peers interface {
	List() []peers.Status
}

// Authenticator identifies the senders of one node's requests. It is safe for concurrent use.
type Authenticator struct {
	Wire  *wire.Server
	Limit *limit.Set

	Callers Callers // nil for a node without issuers of its own
	Issuers Issuers // nil for a node that keeps no assertions
	Peers   Peers

	Organisations *organisation.Rules
	Runs          *runs.Rules

	Accounts       *accounts.Accounts // nil for a node without accounts
	AccountsSealed bool               // there are accounts, and their master key is missing
	Audit          *audit.Log         // nil for a node without an access log
	Domain         string             // the node's own

	Storage *budget.Ledger // nil for no storage budgets
	Blocks  *block.List    // nil if nothing is blocked

	// CrossOrigin checks the requests that a cookie authenticates. Its zero value is ready for use.
	CrossOrigin http.CrossOriginProtection
}
