package accountapi

import (
	"slices"

	"mirnode/api/internal/auth"
	"mirnode/api/internal/wire"
	"mirnode/audit"
)

// Routes returns the routes for people who log in, and for their organisations.
func (a *API) Routes() []wire.Route {
	logIn, deadline := a.Limit.LogIn, a.Limit.Work.Deadline
	anybody := a.Auth.WithAccounts
	// A browser's session may send both kinds, and a program's token only the second.
	browser := func(h auth.PersonHandler) wire.Handler { return anybody(a.Auth.OfPerson(h, false)) }
	orProgram := func(h auth.PersonHandler) wire.Handler { return anybody(a.Auth.OfPerson(h, true)) }

	pages := wire.Group(wire.Route{Budget: logIn, Deadline: deadline}, []wire.Route{
		{Pattern: "GET /login", Handle: a.Wire.ForPeople(anybody(a.logInPage))},
		{Pattern: "GET /account", Handle: a.Wire.ForPeople(anybody(a.accountPage))},
		{Pattern: "GET /account/queries", Handle: anybody(a.queriesPage)},
		{Pattern: "GET /link", Handle: a.Wire.ForPeople(anybody(a.linkingPage))},
	})
	account := wire.Group(wire.Route{
		Budget: logIn, Deadline: deadline, Body: wire.MaxAccountBody, Category: audit.Authentication,
	}, []wire.Route{
		// Each page needs several of these files, so they are not counted as requests to log in.
		{Pattern: "GET /auth/ui/:file", Handle: anybody(a.accountFile), Budget: a.Limit.Read, NoHead: true},
		{Pattern: "GET /auth/link", Handle: anybody(a.linkPage)},
		{Pattern: "POST /auth/magic-link", Handle: anybody(a.requestLink)},
		{Pattern: "POST /auth/magic-link/consume", Handle: anybody(a.useLink)},
		{Pattern: "POST /auth/code", Handle: anybody(a.useCode)},
		{Pattern: "POST /auth/passkey/options", Handle: anybody(a.beginPasskey)},
		{Pattern: "POST /auth/passkey", Handle: anybody(a.usePasskey)},
		{Pattern: "POST /auth/device", Handle: anybody(a.askAsClient)},
		{Pattern: "POST /auth/token", Handle: anybody(a.clientToken)},
		{Pattern: "GET /auth/session", Handle: orProgram(a.showSession)},
		{Pattern: "POST /auth/logout", Handle: orProgram(a.logOut)},
		{Pattern: "GET /auth/sessions", Handle: browser(a.listSessions)},
		{Pattern: "DELETE /auth/sessions", Handle: browser(a.endSessions)},
		{Pattern: "DELETE /auth/sessions/:sessionId", Handle: browser(a.endSession)},
		{Pattern: "POST /auth/confirm", Handle: browser(a.requestConfirmation)},
		{Pattern: "GET /auth/passkeys", Handle: browser(a.listPasskeys)},
		{Pattern: "POST /auth/passkeys/options", Handle: browser(a.beginNewPasskey)},
		{Pattern: "POST /auth/passkeys", Handle: browser(a.addPasskey)},
		{Pattern: "DELETE /auth/passkeys/:passkeyId", Handle: browser(a.removePasskey)},
		{Pattern: "GET /auth/events", Handle: browser(a.listEvents)},
		{Pattern: "POST /auth/export", Handle: browser(a.exportAccount)},
		{Pattern: "DELETE /auth/account", Handle: browser(a.deleteAccount)},
		{Pattern: "POST /auth/device/show", Handle: browser(a.showClient)},
		{Pattern: "POST /auth/device/decide", Handle: browser(a.decideClient)},
	})
	organisations := wire.Group(wire.Route{Budget: logIn, Deadline: deadline, NoHead: true}, []wire.Route{
		{Pattern: "GET /orgs", Handle: orProgram(a.listOrganisations)},
		{Pattern: "GET /orgs/:orgId", Handle: orProgram(a.showOrganisation)},
		{Pattern: "GET /orgs/:orgId/members/:account/credentials", Handle: browser(a.listCredentials)},
	})
	changes := wire.Group(wire.Route{
		Budget: logIn, Deadline: deadline, Body: wire.MaxAccountBody, Category: audit.Configuration,
	}, []wire.Route{
		{Pattern: "POST /orgs", Handle: browser(a.newOrganisation)},
		{Pattern: "PATCH /orgs/:orgId", Handle: browser(a.renameOrganisation)},
		{Pattern: "DELETE /orgs/:orgId", Handle: browser(a.deleteOrganisation)},
		{Pattern: "POST /orgs/:orgId/invitations", Handle: browser(a.inviteMember)},
		{Pattern: "POST /orgs/:orgId/invitations/withdraw", Handle: browser(a.uninviteMember)},
		{Pattern: "POST /orgs/:orgId/invitations/answer", Handle: browser(a.answerInvitation)},
		{Pattern: "PATCH /orgs/:orgId/members/:account", Handle: browser(a.setRole)},
		{Pattern: "DELETE /orgs/:orgId/members/:account", Handle: browser(a.removeMember)},
		{Pattern: "DELETE /orgs/:orgId/members/:account/credentials", Handle: browser(a.revokeCredentials)},
		{Pattern: "POST /orgs/:orgId/issuers", Handle: browser(a.adoptIssuer)},
		{Pattern: "DELETE /orgs/:orgId/issuers/:issuerId", Handle: browser(a.releaseIssuer)},
	})
	return slices.Concat(pages, account, organisations, changes, []wire.Route{
		{Pattern: "POST /issuers", Handle: a.newIssuer, Budget: a.Limit.Submit, Body: wire.MaxAccountBody,
			Category: audit.Configuration},
	})
}
