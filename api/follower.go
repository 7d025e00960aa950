package api

import (
	"net/http"

	"mirnode/api/internal/wire"
)

// Serving says which process of a node on a shared database serves a request, and what that process
// does first.
type Serving = wire.Serving

// The values of Serving.
const (
	// ByLeader is for what needs the API keys, sessions, quotas or peers, which only the leader
	// has.
	ByLeader = wire.ByLeader
	// AtOnce lets any process serve the request as it is.
	AtOnce = wire.AtOnce
	// AfterRefresh lets any process serve the request once it has read what the others wrote.
	AfterRefresh = wire.AfterRefresh
	// AsProbe is AfterRefresh, but AtOnce while the database is at fault, which the answer reports.
	AsProbe = wire.AsProbe
)

// FollowerServes says how a process that does not lead serves a request for [API.Handler]. A
// request without a route is [ByLeader]. Like the other methods in this file it reads only the
// tables of routes, so it also works after the store has been closed.
func (a *API) FollowerServes(r *http.Request) Serving {
	if route := a.wire.Find(r); route.Follower != nil {
		return route.Follower(r)
	}
	return ByLeader
}

// FollowerServesOperator reports whether a request for [API.Operator] is about the process that
// gets it, such as its metrics. The leader serves all others.
func (a *API) FollowerServesOperator(r *http.Request) bool { return a.operator.FollowerServes(r) }

// StaysOpen reports whether the answer to a request for either handler stays open until the client
// leaves or [API.EndStreams] is called.
func (a *API) StaysOpen(r *http.Request) bool {
	return a.wire.Find(r).Stream || r.URL.Query().Has("follow")
}
