package historyapi

import (
	"slices"

	"mirnode/api/internal/auth"
	"mirnode/api/internal/wire"
	"mirnode/internal/serving/moderation/budget"
	"mirnode/internal/serving/rules/sharing"
	"mirnode/internal/serving/services/audit"
	"mirnode/internal/serving/services/history"
)

// Routes returns the routes for histories, for links, and for who asked what.
func (a *API) Routes() []wire.Route {
	read, logIn, deadline := a.Limit.Read, a.Limit.LogIn, a.Limit.Work.Deadline
	with := a.Auth.WithAccounts
	person := func(h auth.PersonHandler) wire.Handler { return with(a.Auth.OfPerson(h, false)) }
	return slices.Concat([]wire.Route{
		{Pattern: "GET /history", Pays: budget.RowOnly, Handle: a.showHistory, Budget: read},
		{Pattern: "POST /resolve", Pays: budget.RowOnly, Handle: a.showHistory, Budget: read, Deadline: deadline,
			Body: wire.MaxIssuerBody},
		{Pattern: "GET /v1/resolve", Pays: budget.RowOnly, Handle: a.resolveUser, Budget: read},
		{Pattern: "POST /v1/resolve", Pays: budget.RowOnly, Handle: a.showHistory, Budget: read, Deadline: deadline,
			Body: wire.MaxIssuerBody},
		{Pattern: "GET /audit/queries", Pays: budget.RowOnly, Handle: with(a.listQueries), Budget: logIn,
			Deadline: deadline},
		{Pattern: "POST " + history.PeerPath, Pays: budget.RowOnly, Handle: a.peerQueries, Budget: read,
			Deadline: deadline, Body: history.MaxRequestBytes},
		{Pattern: "POST " + sharing.Path, Pays: budget.BySender, Handle: with(a.peerLinks), Budget: read,
			Deadline: deadline, Body: history.MaxRequestBytes},
		{Pattern: "GET /links", Pays: budget.RowOnly, Handle: person(a.listLinks), Budget: logIn, Deadline: deadline,
			NoHead: true},
		{Pattern: "GET /links/:linkId/events", Pays: budget.RowOnly, Handle: with(a.listLinkedEvents), Budget: logIn,
			Deadline: deadline, NoHead: true},
		{Pattern: "GET /links/:linkId/events/:claimId", Pays: budget.RowOnly, Handle: person(a.showLinkedEvent),
			Budget: logIn, Deadline: deadline, NoHead: true},
		{Pattern: "GET /links/status", Pays: budget.Protected, Handle: with(a.showLinkStatus), Budget: read},
		{Pattern: "GET /partners/links", Pays: budget.Protected, Handle: with(a.listPartnerLinks), Budget: read,
			Deadline: deadline},
		{Pattern: "GET /partners/link/status", Pays: budget.Protected, Handle: with(a.showLinkStatus), Budget: read},
	}, wire.Group(wire.Route{
		Budget: a.Limit.Submit, Deadline: deadline, Body: wire.MaxIssuerBody, Category: audit.Configuration,
	}, []wire.Route{
		{Pattern: "POST /links", Pays: budget.BySender, Handle: with(a.invite)},
		{Pattern: "POST /partners/link/invite", Pays: budget.BySender, Handle: with(a.invite)},
		{Pattern: "POST /partners/link/code", Pays: budget.BySender, Handle: with(a.invite)},
	}), wire.Group(wire.Route{
		Budget: logIn, Deadline: deadline, Body: wire.MaxAccountBody, Category: audit.Configuration,
	}, []wire.Route{
		{Pattern: "POST /links/show", Pays: budget.RowOnly, Handle: person(a.showOffer)},
		{Pattern: "POST /links/accept", Pays: budget.BySender, Handle: person(a.acceptLink)},
		{Pattern: "PATCH /links/:linkId", Pays: budget.Protected, Handle: person(a.shareLink)},
		{Pattern: "DELETE /links/:linkId", Pays: budget.Protected, Handle: with(a.endLink)},
	}))
}
