package auditapi

import (
	"mirnode/api/internal/wire"
	"mirnode/internal/serving/moderation/budget"
)

// Routes returns the route for the access log. It has no deadline, because an export takes as long
// as the client reads.
func (a *API) Routes() []wire.Route {
	return []wire.Route{
		{Pattern: "GET /audit/events", Pays: budget.RowOnly, Handle: a.auditEvents, Budget: a.Limit.Read, NoHead: true},
	}
}
