// Package historyapi has the routes about a subject's history: partners ask how much a subject did
// (history.go), people link a partner's subject to their account (links.go), and people see who has
// asked about them, also at other nodes. Packages partner and personal have the rules.
package historyapi

import (
	"mirnode/api/internal/auth"
	"mirnode/api/internal/limit"
	"mirnode/api/internal/wire"
	"mirnode/internal/serving/logs/coverage"
	"mirnode/internal/serving/rules/partner"
	"mirnode/internal/serving/rules/personal"
	"mirnode/internal/serving/rules/sharing"
	"mirnode/internal/serving/services/accounts"
	"mirnode/internal/serving/services/history"
)

// API has the handlers for histories and links. It is safe for concurrent use.
type API struct {
	Wire  *wire.Server
	Auth  *auth.Authenticator
	Limit *limit.Set

	Histories *partner.Histories
	Links     *partner.Links
	People    *personal.Data
	Sharing   *sharing.Exchange

	// Each of these is nil for a node that lacks it.
	Accounts *accounts.Accounts
	Queries  *history.Queries

	Coverage *coverage.View // nil: answers do not say what they cover
}
