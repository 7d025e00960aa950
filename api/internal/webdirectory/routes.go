package webdirectory

import (
	"mirnode/api/internal/wire"
	"mirnode/internal/serving/moderation/budget"
)

// Routes returns the pages that have no answer for programs. The parts that answer GET /claims and
// GET /issuers/{issuerId} pass browsers on to [API.ClaimsPage] and [API.IssuerPage].
func (a *API) Routes() []wire.Route {
	page := func(pattern string, handle wire.Handler) wire.Route {
		return wire.Route{
			Pattern: pattern, Handle: a.Wire.ForPeople(handle), Budget: a.Limit.Read, Deadline: a.Limit.Work.Deadline,
			Pays: budget.RowOnly, Compress: wire.Always, Follower: wire.Public, Cache: wire.Briefly,
		}
	}
	return []wire.Route{
		page("GET /issuers", a.namedPage),
		page("GET /domains/:domain", a.domainPage),
		page("GET /domains/:domain/feed.atom", a.domainFeed),
		page("GET /logs", a.logsPage),
		page("GET /logs/:log", a.logPage),
		page("GET /logs/:log/:index", a.entryPage),
	}
}
