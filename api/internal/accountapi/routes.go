package accountapi

import (
	"slices"

	"mirnode/api/internal/auth"
	"mirnode/api/internal/wire"
	"mirnode/internal/serving/moderation/budget"
	"mirnode/internal/serving/services/audit"
)

// Routes returns the routes for people who log in, and for their organisations.
func (a *API) Routes() []wire.Route {
	logIn, deadline := a.Limit.LogIn, a.Limit.Work.Deadline
	anybody := a.Auth.WithAccounts
	// A browser's session may send both kinds, and a program's token only the second.
	browser := func(h auth.PersonHandler) wire.Handler { return anybody(a.Auth.OfPerson(h, false)) }
	orProgram := func(h auth.PersonHandler) wire.Handler { return anybody(a.Auth.OfPerson(h, true)) }

	pages := wire.Group(wire.Route{Pays: budget.RowOnly, Budget: logIn, Deadline: deadline}, []wire.Route{
		{Pattern: "GET /login", Handle: a.Wire.ForPeople(anybody(a.logInPage))},
		{Pattern: "GET /account", Handle: a.Wire.ForPeople(anybody(a.accountPage))},
		{Pattern: "GET /account/queries", Handle: anybody(a.queriesPage)},
		{Pattern: "GET /account/domain", Handle: anybody(a.soldDomainPage)},
		{Pattern: "GET /link", Handle: a.Wire.ForPeople(anybody(a.linkingPage))},
	})
	account := wire.Group(wire.Route{
		Budget: logIn, Deadline: deadline, Body: wire.MaxAccountBody, Category: audit.Authentication,
	}, []wire.Route{
		// Each page needs several of these files, so they are not counted as requests to log in.
		{Pattern: "GET /auth/ui/:file", Pays: budget.RowOnly, Handle: anybody(a.accountFile), Budget: a.Limit.Read,
			NoHead: true},
		{Pattern: "GET /auth/link", Pays: budget.RowOnly, Handle: anybody(a.linkPage)},
		{Pattern: "POST /auth/magic-link", Pays: budget.LogIn, Handle: anybody(a.requestLink)},
		{Pattern: "POST /auth/magic-link/consume", Pays: budget.LogIn, Handle: anybody(a.useLink)},
		{Pattern: "POST /auth/code", Pays: budget.LogIn, Handle: anybody(a.useCode)},
		{Pattern: "POST /auth/passkey/options", Pays: budget.LogIn, Handle: anybody(a.beginPasskey)},
		{Pattern: "POST /auth/passkey", Pays: budget.LogIn, Handle: anybody(a.usePasskey)},
		{Pattern: "POST /auth/passkey/object", Pays: budget.Protected, Handle: anybody(a.object)},
		{Pattern: "POST /auth/device", Pays: budget.RowOnly, Handle: anybody(a.askAsClient)},
		{Pattern: "POST /auth/token", Pays: budget.RowOnly, Handle: anybody(a.clientToken)},
		{Pattern: "GET /auth/session", Pays: budget.RowOnly, Handle: orProgram(a.showSession)},
		{Pattern: "POST /auth/logout", Pays: budget.Protected, Handle: orProgram(a.logOut)},
		{Pattern: "GET /auth/sessions", Pays: budget.RowOnly, Handle: browser(a.listSessions)},
		{Pattern: "DELETE /auth/sessions", Pays: budget.Protected, Handle: browser(a.endSessions)},
		{Pattern: "DELETE /auth/sessions/:sessionId", Pays: budget.Protected, Handle: browser(a.endSession)},
		{Pattern: "POST /auth/confirm", Pays: budget.LogIn, Handle: browser(a.requestConfirmation)},
		{Pattern: "POST /auth/domain-back", Pays: budget.LogIn, Handle: browser(a.confirmDomain)},
		{Pattern: "GET /auth/passkeys", Pays: budget.RowOnly, Handle: browser(a.listPasskeys)},
		{Pattern: "POST /auth/passkeys/options", Pays: budget.RowOnly, Handle: browser(a.beginNewPasskey)},
		{Pattern: "POST /auth/passkeys", Pays: budget.BySender, Handle: browser(a.addPasskey)},
		{Pattern: "POST /auth/passkeys/restore", Pays: budget.LogIn, Handle: browser(a.cancelReport)},
		{Pattern: "POST /auth/passkeys/decline", Pays: budget.LogIn, Handle: browser(a.declinePasskey)},
		{Pattern: "DELETE /auth/passkeys/:passkeyId", Pays: budget.Protected, Handle: browser(a.removePasskey)},
		{Pattern: "GET /auth/events", Pays: budget.RowOnly, Handle: browser(a.listEvents)},
		{Pattern: "POST /auth/export", Pays: budget.BySender, Handle: browser(a.exportAccount)},
		{Pattern: "DELETE /auth/account", Pays: budget.Protected, Handle: browser(a.deleteAccount)},
		{Pattern: "POST /auth/device/show", Pays: budget.RowOnly, Handle: browser(a.showClient)},
		{Pattern: "POST /auth/device/decide", Pays: budget.BySender, Handle: browser(a.decideClient)},
	})
	organisations := wire.Group(wire.Route{Pays: budget.RowOnly, Budget: logIn, Deadline: deadline, NoHead: true}, []wire.Route{
		{Pattern: "GET /orgs", Handle: orProgram(a.listOrganisations)},
		{Pattern: "GET /orgs/:orgId", Handle: orProgram(a.showOrganisation)},
		{Pattern: "GET /orgs/:orgId/members/:account/credentials", Handle: browser(a.listCredentials)},
	})
	changes := wire.Group(wire.Route{
		Budget: logIn, Deadline: deadline, Body: wire.MaxAccountBody, Category: audit.Configuration,
	}, []wire.Route{
		{Pattern: "POST /orgs", Pays: budget.BySender, Handle: browser(a.newOrganisation)},
		{Pattern: "PATCH /orgs/:orgId", Pays: budget.BySender, Handle: browser(a.renameOrganisation)},
		{Pattern: "DELETE /orgs/:orgId", Pays: budget.Protected, Handle: browser(a.deleteOrganisation)},
		{Pattern: "POST /orgs/:orgId/invitations", Pays: budget.BySender, Handle: browser(a.inviteMember)},
		{Pattern: "POST /orgs/:orgId/invitations/withdraw", Pays: budget.Protected, Handle: browser(a.uninviteMember)},
		{Pattern: "POST /orgs/:orgId/invitations/answer", Pays: budget.BySender, Handle: browser(a.answerInvitation)},
		{Pattern: "PATCH /orgs/:orgId/members/:account", Pays: budget.Protected, Handle: browser(a.setRole)},
		{Pattern: "DELETE /orgs/:orgId/members/:account", Pays: budget.Protected, Handle: browser(a.removeMember)},
		{Pattern: "DELETE /orgs/:orgId/members/:account/credentials", Pays: budget.Protected,
			Handle: browser(a.revokeCredentials)},
		{Pattern: "POST /orgs/:orgId/issuers", Pays: budget.BySender, Handle: browser(a.adoptIssuer)},
		{Pattern: "DELETE /orgs/:orgId/issuers/:issuerId", Pays: budget.Protected, Handle: browser(a.releaseIssuer)},
	})
	return slices.Concat(pages, account, organisations, changes, []wire.Route{
		{Pattern: "POST /issuers", Pays: budget.BySender, Handle: a.newIssuer, Budget: a.Limit.Submit,
			Body: wire.MaxAccountBody, Category: audit.Configuration},
	})
}
