// Package auditapi has the route by which an organisation or an issuer reads its rows of the access
// log: in pages of JSON, or as a stream of NDJSON or CSV. The operator's listener and the portal
// read rows with the same filters (filter.go). Package auth writes the rows.
package auditapi

import (
	"log/slog"

	"mirnode/api/internal/auth"
	"mirnode/api/internal/limit"
	"mirnode/api/internal/wire"
	"mirnode/internal/serving/rules/organisation"
	"mirnode/internal/serving/services/audit"
)

// API has the handlers for the access log. It is safe for concurrent use.
type API struct {
	Wire   *wire.Server
	Auth   *auth.Authenticator
	Limit  *limit.Set
	Logger *slog.Logger

	Audit         *audit.Log // nil for a node without an access log
	Organisations *organisation.Rules
}
