package runapi

import (
	"slices"

	"mirnode/api/internal/wire"
	"mirnode/internal/serving/moderation/budget"
	"mirnode/internal/serving/services/audit"
)

// Routes returns the routes for runs and saved rules. None counts against the issuer's budget or quota for
// writes, and a run can be found and undone whenever an assertion can be revoked.
func (a *API) Routes() []wire.Route {
	read, submit, work := a.Limit.Read, a.Limit.Submit, a.Limit.Work
	return slices.Concat(wire.Group(wire.Route{
		Pays: budget.Protected, Budget: read, Deadline: work.Deadline,
	}, []wire.Route{
		{Pattern: "GET /issuers/:issuerId/runs", Handle: a.listRuns, Compress: wire.Always},
		{Pattern: "GET /issuers/:issuerId/runs/:runId", Handle: a.showRun, Compress: wire.Always},
		{Pattern: "GET /issuers/:issuerId/events/runs", Handle: a.listEventRuns},
	}), wire.Group(wire.Route{
		Pays: budget.Protected, Budget: submit, Deadline: work.BatchDeadline, Body: wire.MaxIssuerBody,
		Category: audit.Configuration,
	}, []wire.Route{
		{Pattern: "POST /issuers/:issuerId/runs/:runId/undo", Handle: a.undoRun},
		{Pattern: "POST /issuers/:issuerId/events/runs/:runId/undo", Handle: a.undoEventRun},
	}), []wire.Route{
		{Pattern: "GET /issuers/:issuerId/sources", Pays: budget.RowOnly, Handle: a.listSources, Budget: read,
			Deadline: work.Deadline, Compress: wire.Always},
		{Pattern: "PUT /issuers/:issuerId/sources", Pays: budget.BySender, Handle: a.saveSources, Budget: submit,
			Deadline: work.BatchDeadline, Body: maxSourcesBody},
	})
}
