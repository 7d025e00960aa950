package node

import (
	"context"
	"net/http"

	"mirnode/api"
	"mirnode/node/internal/server"
)

// Each process accepts and finds claims by itself. It forwards all other requests to the leader, so
// that API keys, sessions, quotas and the access log are in one memory, and a revocation counts from
// the next request on.

// handlerOf picks one of the handlers of a role's API.
type handlerOf func(*api.API) http.Handler

// Handler serves a public request where its route says.
func (p *process) Handler() http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch p.routes().FollowerServes(r) {
		case api.AtOnce:
			p.serve(w, r, (*api.API).Handler, nil)
		case api.AfterRefresh:
			p.serve(w, r, (*api.API).Handler, (*role).refresh)
		case api.AsProbe:
			p.serve(w, r, (*api.API).Handler, p.refreshIfUsable)
		default:
			p.serveAtLeader(w, r, (*api.API).Handler, server.PublicListener)
		}
	})
}

// refreshIfUsable does not wait for a database that is known to be at fault, so that a probe can
// report the fault.
func (p *process) refreshIfUsable(r *role) error {
	if usable := !p.db.Silent() && p.db.Unsafe() == nil; usable {
		return r.refresh()
	}
	return nil
}

// Operator serves the requests that are about this process, such as its metrics, and leaves all
// others to the leader.
func (p *process) Operator() http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if p.routes().FollowerServesOperator(r) {
			p.serve(w, r, (*api.API).Operator, nil)
		} else {
			p.serveAtLeader(w, r, (*api.API).Operator, server.OperatorListener)
		}
	})
}

// Metrics serves the metrics of this process.
func (p *process) Metrics(token string) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		p.serve(w, r, func(a *api.API) http.Handler { return a.Metrics(token) }, nil)
	})
}

// EndStreams ends the feeds that this process serves or forwards.
func (p *process) EndStreams() {
	p.endStreams()
	if _, r := p.current(); r != nil {
		r.parts.api.EndStreams()
	}
}

// receiver serves the requests that other processes forward to this one. It never forwards them again.
func (p *process) receiver() server.Receiver {
	asLeader := func(handler handlerOf) http.HandlerFunc {
		return func(w http.ResponseWriter, r *http.Request) { p.serve(w, r, handler, (*role).confirmLead) }
	}
	return server.Receiver{
		Address: p.config.Store.Listen, Connections: p.config.Limits.Connections,
		Public: asLeader((*api.API).Handler), Operator: asLeader((*api.API).Operator),
	}
}

// serveAtLeader serves a request here if this process holds the lease, and otherwise forwards it.
func (p *process) serveAtLeader(w http.ResponseWriter, r *http.Request, handler handlerOf, from server.Listener) {
	if p.lease.Epoch() != 0 {
		p.serve(w, r, handler, (*role).confirmLead)
	} else {
		p.forward(w, r, from)
	}
}

// serve answers a request with a handler of the open role. If first is not nil, it must succeed
// before the handler runs.
func (p *process) serve(w http.ResponseWriter, r *http.Request, handler handlerOf, first func(*role) error) {
	s, open := p.current()
	if s == failed {
		server.TryAgain(w, "this process cannot open the node's data; its log says why")
		return
	}
	if s == opening || !open.requests.TryRLock() {
		server.TryAgain(w, "this process of the node is changing its role")
		return
	}
	defer open.requests.RUnlock()
	if first != nil && first(open) != nil {
		why := "the node cannot use its database, or another process has taken the lead; its log says which"
		if err := p.db.Unsafe(); err != nil && !p.db.Silent() {
			why = err.Error()
		}
		server.TryAgain(w, why)
		return
	}
	handler(open.parts.api).ServeHTTP(w, r)
}

// forward passes a request to the leader, and gives up when the leader's term ends.
func (p *process) forward(w http.ResponseWriter, r *http.Request, from server.Listener) {
	leader := p.lease.Leader()
	ctx, cancel := context.WithCancel(r.Context())
	defer cancel()
	defer context.AfterFunc(leader.Term, cancel)()
	if p.routes().StaysOpen(r) {
		defer context.AfterFunc(p.streams, cancel)()
	}
	p.relay.Forward(w, r.WithContext(ctx), from, leader.Address)
}
