package verifyapi

import (
	"mirnode/api/internal/wire"
	"mirnode/internal/serving/moderation/budget"
)

// Routes returns the routes for verification and for keys.
func (a *API) Routes() []wire.Route {
	deadline := a.Limit.Work.Deadline
	return wire.Group(wire.Route{Pays: budget.RowOnly, Follower: wire.Public}, []wire.Route{
		{Pattern: "POST /verify", Handle: a.verifyDocument, Budget: a.Limit.Verify, Deadline: deadline,
			Body: maxVerifyBody},
		{Pattern: "GET /domains/:domain/keys", Handle: a.domainKeys, Budget: a.Limit.Read, Deadline: deadline},
		{Pattern: "GET /.well-known/mir.json", Handle: a.publishedKeys, Budget: a.Limit.Read,
			Follower: wire.Served(wire.AtOnce)}, // it comes from files, so it also works without the database
	})
}
