package web

import (
	"mirnode/api/internal/assertionapi"
	"mirnode/api/internal/wire"
	"mirnode/internal/serving/moderation/budget"
)

// Routes returns the pages that need no account, and what they load.
func (a *API) Routes() []wire.Route {
	page := a.Wire.ForPeople
	public := wire.Route{
		Pays: budget.RowOnly, Budget: a.Limit.Read, Deadline: a.Limit.Work.Deadline, Follower: a.Wire.PublicLink,
		Cache: wire.Briefly,
	}
	return wire.Group(public, []wire.Route{
		{Pattern: "GET /", Handle: page(a.lookupPage), Compress: wire.Always},
		{Pattern: "GET /a/:id", Handle: page(a.SharePage), Compress: wire.Always},
		{Pattern: "POST /a/:id", Handle: page(a.alikePage), Body: assertionapi.MaxAlikeBody, Compress: wire.Always},
		{Pattern: "GET /a/:id/answer", Handle: a.exactAnswer, Compress: wire.Always},
		{Pattern: "POST /a/:id/answer", Handle: a.alikeAnswer, Body: assertionapi.MaxAlikeBody, Compress: wire.Always},
		{Pattern: "GET /a/:id/qr.svg", Handle: page(a.qrCode), Compress: wire.Always},
		{Pattern: "GET /a/:id/preview.png", Handle: page(a.preview)},
		{Pattern: "GET /proof/:id", Handle: page(a.savedProof), Compress: wire.Always},
		{Pattern: "GET /badge", Handle: page(a.badgePage), Compress: wire.Always},
		{Pattern: "GET /status", Handle: page(a.statusPage), Compress: wire.Always},
		{Pattern: "GET /manual", Handle: page(a.manualPage), Compress: wire.Always},
		{Pattern: "GET /manual/:section", Handle: page(a.manualPage), Compress: wire.Always},
		{Pattern: "GET /manual/:section/:page", Handle: page(a.manualPage), Compress: wire.Always},
		{Pattern: "POST /shared", Handle: page(unreceived)},
		{Pattern: "GET /js/:file", Handle: page(pageFile)},
		{Pattern: "GET /static/:file", Handle: page(a.staticFile)},
		{Pattern: "GET /.well-known/security.txt", Handle: page(a.securityText)},
		{Pattern: "POST /assertions/states", Handle: a.states, Body: assertionapi.MaxLookupBody, Compress: wire.Always},
	})
}
