package feedapi

import (
	"net/http"
	"slices"

	"mirnode/api/internal/wire"
	"mirnode/internal/serving/moderation/budget"
	"mirnode/internal/serving/services/audit"
	"mirnode/internal/serving/services/hosted"
)

// Routes returns the routes for feeds and webhooks. No status of an issuer and no end of a plan
// closes them: an issuer under attack needs them most.
func (a *API) Routes() []wire.Route {
	const ok, read, manage = http.StatusOK, hosted.ScopeAudit, hosted.ScopeManage
	return slices.Concat(wire.Group(wire.Route{Pays: budget.RowOnly, Budget: a.Limit.Read}, []wire.Route{
		{Pattern: "GET /feed", Handle: a.streamFeed, Stream: true, NoHead: true},
		{Pattern: "GET /feed/events", Handle: a.pageFeed},
		{Pattern: "GET /issuers/:issuerId/alerts", Handle: a.pageAlerts},
		{Pattern: "GET /feed/keys", Handle: a.ofFeed(ok, read, a.watchedKeys)},
		{Pattern: "GET /webhooks", Pays: budget.Protected, Handle: a.ofFeed(ok, manage, a.listWebhooks)},
	}), wire.Group(wire.Route{
		Budget: a.Limit.Submit, Deadline: a.Limit.Work.Deadline, Category: audit.Configuration,
	}, []wire.Route{
		{Pattern: "POST /feed/test", Pays: budget.BySender, Handle: a.ofFeed(ok, read, a.testFeed),
			Body: wire.MaxIssuerBody},
		{Pattern: "POST /feed/acknowledge", Pays: budget.BySender, Handle: a.ofFeed(ok, manage, a.acknowledge),
			Body: wire.MaxAccountBody},
		{Pattern: "POST /webhooks", Pays: budget.BySender, Handle: a.ofFeed(http.StatusCreated, manage, a.addWebhook),
			Body: wire.MaxAccountBody},
		{Pattern: "POST /webhooks/:webhookId/enable", Pays: budget.BySender,
			Handle: a.ofFeed(ok, manage, a.enableWebhook), Body: wire.MaxIssuerBody},
		{Pattern: "DELETE /webhooks/:webhookId", Pays: budget.Protected, Handle: a.ofFeed(ok, manage, a.removeWebhook)},
	}))
}
