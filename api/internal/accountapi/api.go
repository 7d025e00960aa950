// Package accountapi has the routes for people who log in.
//
// A person logs in with a link by mail (login.go) or a passkey (passkeys.go), and lets a program
// act for them (programs.go). accounts.go has sessions, the export and the deletion, and pages.go
// the pages of the log-in and the account. organisations.go is about organisations and their
// members, and issuers.go about the issuers that they share. Packages accounts, personal and
// organisation have the rules.
package accountapi

import (
	"mirnode/api/internal/auth"
	"mirnode/api/internal/limit"
	"mirnode/api/internal/wire"
	"mirnode/internal/serving/rules/organisation"
	"mirnode/internal/serving/rules/personal"
	"mirnode/internal/serving/rules/sharing"
	"mirnode/internal/serving/rules/solddomain"
	"mirnode/internal/serving/services/accounts"
)

// API has the handlers for accounts and organisations. It is safe for concurrent use.
type API struct {
	Wire  *wire.Server
	Auth  *auth.Authenticator
	Limit *limit.Set

	Accounts      *accounts.Accounts // nil for a node without accounts
	People        *personal.Data
	Sharing       *sharing.Exchange
	Organisations *organisation.Rules
	SoldDomains   *solddomain.Rules
}
