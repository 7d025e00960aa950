package historyapi

import (
	"slices"

	"mirnode/api/internal/auth"
	"mirnode/api/internal/wire"
	"mirnode/audit"
	"mirnode/history"
	"mirnode/internal/rules/sharing"
)

// Routes returns the routes for histories, for links, and for who asked what.
func (a *API) Routes() []wire.Route {
	read, logIn, deadline := a.Limit.Read, a.Limit.LogIn, a.Limit.Work.Deadline
	with := a.Auth.WithAccounts
	person := func(h auth.PersonHandler) wire.Handler { return with(a.Auth.OfPerson(h, false)) }
	return slices.Concat([]wire.Route{
		{Pattern: "GET /history", Handle: a.showHistory, Budget: read},
		{Pattern: "POST /resolve", Handle: a.showHistory, Budget: read, Deadline: deadline, Body: wire.MaxIssuerBody},
		{Pattern: "GET /v1/resolve", Handle: a.resolveUser, Budget: read},
		{Pattern: "POST /v1/resolve", Handle: a.showHistory, Budget: read, Deadline: deadline,
			Body: wire.MaxIssuerBody},
		{Pattern: "GET /audit/queries", Handle: with(a.listQueries), Budget: logIn, Deadline: deadline},
		{Pattern: "POST " + history.PeerPath, Handle: a.peerQueries, Budget: read, Deadline: deadline,
			Body: history.MaxRequestBytes},
		{Pattern: "POST " + sharing.Path, Handle: with(a.peerLinks), Budget: read, Deadline: deadline,
			Body: history.MaxRequestBytes},
		{Pattern: "GET /links", Handle: person(a.listLinks), Budget: logIn, Deadline: deadline, NoHead: true},
		{Pattern: "GET /links/:linkId/events", Handle: with(a.listLinkedEvents), Budget: logIn, Deadline: deadline,
			NoHead: true},
		{Pattern: "GET /links/:linkId/events/:claimId", Handle: person(a.showLinkedEvent), Budget: logIn,
			Deadline: deadline, NoHead: true},
		{Pattern: "GET /links/status", Handle: with(a.showLinkStatus), Budget: read},
		{Pattern: "GET /partners/links", Handle: with(a.listPartnerLinks), Budget: read, Deadline: deadline},
		{Pattern: "GET /partners/link/status", Handle: with(a.showLinkStatus), Budget: read},
	}, wire.Group(wire.Route{
		Budget: a.Limit.Submit, Deadline: deadline, Body: wire.MaxIssuerBody, Category: audit.Configuration,
	}, []wire.Route{
		{Pattern: "POST /links", Handle: with(a.invite)},
		{Pattern: "POST /partners/link/invite", Handle: with(a.invite)},
		{Pattern: "POST /partners/link/code", Handle: with(a.invite)},
	}), wire.Group(wire.Route{
		Budget: logIn, Deadline: deadline, Body: wire.MaxAccountBody, Category: audit.Configuration,
	}, []wire.Route{
		{Pattern: "POST /links/show", Handle: person(a.showOffer)},
		{Pattern: "POST /links/accept", Handle: person(a.acceptLink)},
		{Pattern: "PATCH /links/:linkId", Handle: person(a.shareLink)},
		{Pattern: "DELETE /links/:linkId", Handle: with(a.endLink)},
	}))
}
