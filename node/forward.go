package node

import (
	"context"
	"net/http"
	"strings"

	"mirnode/api"
	"mirnode/node/internal/server"
)

// Each process accepts and finds claims by itself. It forwards all other requests to the leader, so
// that API keys, sessions, quotas and the access log are in one memory, and a revocation counts from
// the next request on.

// Handler serves claims and probes in this process, and all else at the leader.
func (p *process) Handler() http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		path := r.URL.Path
		claims := (path == "/claims" || strings.HasPrefix(path, "/claims/")) && r.Header["X-Api-Key"] == nil &&
			!r.URL.Query().Has("fresh")
		switch {
		case path == "/readyz" && (p.db.Silent() || p.db.Unsafe() != nil): // its checks say which
			p.serve(w, r, (*api.API).Handler, nil)
		case path == "/healthz", claims && r.Method == http.MethodPost && !p.config.PartnersOnly():
			p.serve(w, r, (*api.API).Handler, nil) // a commit catches up by itself
		case path == "/readyz", claims && r.Method == http.MethodGet:
			p.serve(w, r, (*api.API).Handler, (*role).refresh)
		case p.lease.Epoch() != 0:
			p.serve(w, r, (*api.API).Handler, (*role).confirmLead)
		default:
			p.forward(w, r, server.PublicListener)
		}
	})
}

// Operator serves this process's metrics and cached keys, and all else at the leader.
func (p *process) Operator() http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch path := r.URL.Path; {
		case !strings.HasPrefix(path, "/admin/"), strings.HasPrefix(path, "/admin/domains/"): // metrics, cached keys
			p.serve(w, r, (*api.API).Operator, nil)
		case p.lease.Epoch() != 0:
			p.serve(w, r, (*api.API).Operator, (*role).confirmLead)
		default:
			p.forward(w, r, server.OperatorListener)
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
	asLeader := func(handler func(*api.API) http.Handler) http.HandlerFunc {
		return func(w http.ResponseWriter, r *http.Request) { p.serve(w, r, handler, (*role).confirmLead) }
	}
	return server.Receiver{
		Address: p.config.Store.Listen, Connections: p.config.Limits.Connections,
		Public: asLeader((*api.API).Handler), Operator: asLeader((*api.API).Operator),
	}
}

// serve answers a request with a handler of the open role. If first is not nil, it must succeed
// before the handler runs.
func (p *process) serve(
	w http.ResponseWriter, r *http.Request, handler func(*api.API) http.Handler, first func(*role) error,
) {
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
	if r.URL.Path == "/feed" || r.URL.Query().Has("follow") {
		defer context.AfterFunc(p.streams, cancel)()
	}
	p.relay.Forward(w, r.WithContext(ctx), from, leader.Address)
}
