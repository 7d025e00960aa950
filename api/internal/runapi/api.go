// Package runapi has the routes by which an issuer's team lists and undoes its runs (runs.go), and keeps
// the rules for its sources (sources.go). Package runs has the rules.
package runapi

import (
	"mirnode/api/internal/auth"
	"mirnode/api/internal/limit"
	"mirnode/api/internal/wire"
	"mirnode/internal/serving/rules/runs"
)

// API has the handlers for runs and saved rules. It is safe for concurrent use.
type API struct {
	Wire  *wire.Server
	Auth  *auth.Authenticator
	Limit *limit.Set
	Runs  *runs.Rules
}
