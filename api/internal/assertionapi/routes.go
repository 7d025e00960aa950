package assertionapi

import (
	"slices"

	"mirnode/api/internal/wire"
	"mirnode/internal/serving/moderation/budget"
)

// Routes returns the routes for assertions. A look-up of many files counts against its API key's
// budget alone. Writes count against the client's budget too, since the body is read before the key
// is checked.
func (a *API) Routes() []wire.Route {
	read, deadline := a.Limit.Read, a.Limit.Work.Deadline
	return slices.Concat(wire.Group(wire.Route{
		Pays: budget.RowOnly, Budget: read, Follower: wire.Public, Cache: wire.Briefly,
	}, []wire.Route{
		{Pattern: "GET /assertions", Handle: a.lookUpOrShare, Follower: a.Wire.PublicLink},
		{Pattern: "GET /assertions/lookup", Handle: a.lookUp, Compress: wire.Always},
		{Pattern: "GET /assertions/:assertionId", Handle: a.getAssertion},
		{Pattern: "GET /issuers/:issuerId/assertions", Handle: a.listAssertions, Deadline: deadline,
			Compress: wire.Always},
		{Pattern: "GET /assertions/changes", Handle: a.listChanges, Deadline: deadline,
			Cache: wire.Briefly, Compress: wire.Always},
	}), []wire.Route{
		{Pattern: "POST /assertions/lookup", Pays: budget.RowOnly, Handle: a.lookUpMany, Deadline: deadline,
			Body: MaxLookupBody, Compress: wire.Always},
		{Pattern: "POST /assertions/similar", Pays: budget.RowOnly, Handle: a.lookUpAlike, Budget: read,
			Deadline: deadline, Body: MaxAlikeBody, Compress: wire.Always, Follower: wire.Public},
		{Pattern: "POST /assertions/check", Pays: budget.RowOnly, Handle: a.checkFiles, Budget: read,
			Deadline: deadline, Body: maxBatchBody},
		// A batch may contain revocations. Each of its other writes is paid for by itself.
		{Pattern: "POST /assertions/batch", Pays: budget.Protected, Handle: a.writeBatch, Budget: a.Limit.Submit,
			Deadline: a.Limit.Work.BatchDeadline, Body: maxBatchBody},
	}, wire.Group(wire.Route{Budget: a.Limit.Submit, Deadline: deadline, Body: maxAssertionBody}, []wire.Route{
		{Pattern: "POST /assertions", Pays: budget.BySender, Handle: a.writing(a.createAssertion)},
		{Pattern: "POST /assertions/:assertionId/revoke", Pays: budget.Protected, Handle: a.writing(a.revokeAssertion)},
		{Pattern: "POST /assertions/:assertionId/supersede", Pays: budget.BySender,
			Handle: a.writing(a.supersedeAssertion)},
		{Pattern: "POST /assertions/:assertionId/content-code", Pays: budget.BySender,
			Handle: a.writing(a.addContentCode)},
		{Pattern: "PATCH /assertions/:assertionId", Pays: budget.BySender, Handle: a.writing(a.editAssertion)},
	}))
}
