package operator

import (
	"net/http"
	"net/http/pprof"

	"mirnode/api/internal/wire"
)

// route is a route of the operator's listener.
type route struct {
	pattern string // of an http.ServeMux
	handle  http.HandlerFunc
	local   bool // it is about the process that gets the request, so a follower serves it too
	quiet   bool // it gets no row in the access log
}

// table lists the routes.
func (a *API) table() []route {
	order, peer := a.operatorHandle, a.peerOrder
	issuer := func(h issuerOrder) http.HandlerFunc { return order(a.withIssuers(h)) }
	account := func(h orderHandler) http.HandlerFunc { return order(a.withAccounts(h)) }
	routes := []route{
		{pattern: "GET /metrics", handle: a.metricsHandler().ServeHTTP, local: true},
		{pattern: "GET /debug/pprof/", handle: pprof.Index, local: true},
		{pattern: "GET /debug/pprof/cmdline", handle: commandLine, local: true},
		{pattern: "GET /debug/pprof/profile", handle: pprof.Profile, local: true},
		{pattern: "GET /debug/pprof/symbol", handle: pprof.Symbol, local: true},
		{pattern: "GET /debug/pprof/trace", handle: pprof.Trace, local: true},
		{pattern: "GET /admin/status", handle: order(a.status), quiet: true}, // monitors ask for it all day
		{pattern: "POST /admin/claims/{claimId}/erase", handle: order(a.erase)},
		{pattern: "POST /admin/domains/{domain}/forget", handle: order(a.forget)},
		{pattern: "POST /admin/peers/{domain}/retry", handle: order(peer("asked", a.retryPeer))},
		{pattern: "POST /admin/peers/{domain}/block", handle: order(peer("blocked", a.blockPeer))},
		{pattern: "POST /admin/peers/{domain}/unblock", handle: order(peer("unblocked", a.unblockPeer))},
		{pattern: "GET /admin/audit/events", handle: a.adminAuditEvents},
		{pattern: "POST /admin/audit/root", handle: order(a.adminAuditRoot)},

		{pattern: "GET /admin/issuers", handle: issuer(a.adminList)},
		{pattern: "POST /admin/issuers", handle: issuer(a.adminCreate)},
		{pattern: "GET /admin/issuers/{issuerId}", handle: issuer(a.adminGet)},
		{pattern: "POST /admin/issuers/{issuerId}/status", handle: issuer(a.adminStatus)},
		{pattern: "POST /admin/issuers/{issuerId}/plan", handle: issuer(a.adminPlan)},
		{pattern: "POST /admin/issuers/{issuerId}/api-keys", handle: issuer(a.adminAPIKey)},
		{pattern: "DELETE /admin/issuers/{issuerId}/api-keys/{keyId}", handle: issuer(a.adminRevokeAPIKey)},
		{pattern: "POST /admin/issuers/{issuerId}/domain/recheck", handle: issuer(a.adminRecheck)},

		{pattern: "GET /admin/accounts", handle: account(a.adminAccounts)},
		{pattern: "POST /admin/accounts/invite", handle: account(a.adminInvite)},
		{pattern: "GET /admin/accounts/invitations", handle: account(a.adminInvitations)},
		{pattern: "POST /admin/accounts/uninvite", handle: account(a.adminUninvite)},
		{pattern: "GET /admin/accounts/{account}", handle: account(a.adminAccount)},
		{pattern: "DELETE /admin/accounts/{account}", handle: account(a.adminRemoveAccount)},
		{pattern: "POST /admin/accounts/{account}/logout", handle: account(a.adminLogOut)},
		{pattern: "POST /admin/accounts/{account}/reset", handle: account(a.adminReset)},
		{pattern: "POST /admin/accounts/{account}/suspend", handle: account(a.adminSuspend)},
		{pattern: "POST /admin/mail/test", handle: account(a.adminTestMail)},

		{pattern: "/", handle: order(noRoute), quiet: true},
	}
	routes = append(routes, a.withholdingRoutes()...)
	if a.BackupSecrets != nil {
		routes = append(routes, route{pattern: "GET /admin/backup/secrets", handle: a.adminBackupSecrets, local: true})
	}
	if a.Backup != nil {
		routes = append(routes, route{pattern: "GET /admin/backup", handle: a.adminBackup, local: true})
	}
	routes = append(routes, a.blockRoutes()...)
	if a.AcknowledgeRestore != nil {
		routes = append(routes, route{pattern: "POST /admin/restore/acknowledge", handle: order(a.acknowledgeRestore)})
	}
	if a.Guard != nil {
		routes = append(routes, route{pattern: "POST /admin/restore/take-over", handle: order(a.takeOver)})
	}
	if a.AddPeer != nil {
		routes = append(routes, route{pattern: "POST /admin/peers/{domain}/add", handle: order(peer("added", a.addPeer))})
	}
	if a.RemovePeer != nil {
		routes = append(routes,
			route{pattern: "POST /admin/peers/{domain}/remove", handle: order(peer("removed", a.removePeer))})
	}
	if a.RetryCertificate != nil {
		routes = append(routes, route{pattern: "POST /admin/certificate/retry", handle: order(a.retryCertificate)})
	}
	return routes
}

func noRoute(*http.Request) (any, error) {
	return nil, wire.Refuse(http.StatusNotFound, "GET /metrics, /debug/pprof/, /admin/status, /admin/backup; POST "+
		"/admin/claims/{id}/erase, /admin/domains/{domain}/forget, /admin/peers/{domain}/retry, …/add, "+
		"…/remove, …/block, …/unblock; GET /admin/blocks, POST /admin/blocks/{target}, …/lift; "+
		"GET and POST /admin/issuers, GET /admin/issuers/{id}, POST …/status, …/plan, …/api-keys, "+
		"…/domain/recheck, DELETE …/api-keys/{keyId}; GET "+
		"/admin/accounts, /admin/accounts/{account}, POST /admin/accounts/invite, …/logout, …/reset, "+
		"…/suspend, DELETE "+
		"/admin/accounts/{account}; GET /admin/audit/events, POST /admin/audit/root, /admin/mail/test, "+
		"/admin/restore/acknowledge, …/take-over, /admin/certificate/retry; "+
		"GET /admin/withheld, POST /admin/withheld/{id}, …/lift",
		"there is no such operator route")
}

// Mount adds the routes and registers the gauges. It is called once, before the first request.
func (a *API) Mount() {
	a.mux, a.routes = http.NewServeMux(), map[string]route{}
	for _, r := range a.table() {
		a.mux.HandleFunc(r.pattern, r.handle)
		a.routes[r.pattern] = r
	}
	a.registerGauges()
}

// FollowerServes reports whether a process that does not lead serves a request itself.
func (a *API) FollowerServes(r *http.Request) bool {
	_, pattern := a.mux.Handler(r)
	return a.routes[pattern].local
}
