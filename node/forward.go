package node

import (
	"cmp"
	"context"
	"errors"
	"net/http"

	"mirnode/api"
	"mirnode/node/internal/server"
	"mirnode/store"
	"mirnode/store/kv"
	"mirnode/store/kv/postgres"
)

// Each process accepts claims and answers readers by itself. It forwards all other requests to the
// leader, so that API keys, sessions, quotas and the access log are in one memory, and a revocation
// counts from the next request on.

// handlerOf picks one of the handlers of a role's API.
type handlerOf func(*api.API) http.Handler

// Handler serves a public request where its route says.
func (p *process) Handler() http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch p.routes().FollowerServes(r) {
		case api.AtOnce:
			p.serveAtOnce(w, r, (*api.API).Handler)
		case api.AfterRefresh:
			if !p.serveReader(w, r) {
				p.serveAtLeader(w, r, (*api.API).Handler, server.PublicListener)
			}
		case api.AsProbe:
			p.serveProbe(w, r)
		default:
			p.serveAtLeader(w, r, (*api.API).Handler, server.PublicListener)
		}
	})
}

// serveAtOnce serves a request that needs nothing from the database first. While no role is open, a
// retired one can answer it if it only reads.
func (p *process) serveAtOnce(w http.ResponseWriter, r *http.Request, handler handlerOf) {
	roles := p.readers()
	newest := cmp.Or(roles[1], roles[0])
	if newest != nil && r.Method != http.MethodPost && newest.requests.TryRLock() {
		defer newest.requests.RUnlock()
		handler(newest.parts.api).ServeHTTP(w, r)
		return
	}
	p.serve(w, r, handler, nil)
}

// serveReader answers a public read. It returns false, and has written nothing, if no role of this
// process can give the leader's answer now.
func (p *process) serveReader(w http.ResponseWriter, r *http.Request) bool {
	for _, reader := range p.readers() {
		if reader != nil && p.serveReaderBy(reader, w, r) {
			return true
		}
	}
	return false
}

func (p *process) serveReaderBy(reader *role, w http.ResponseWriter, r *http.Request) bool {
	if !reader.requests.TryRLock() {
		return false
	}
	defer reader.requests.RUnlock()
	err := reader.prepareRead()
	switch {
	case err == nil:
		if reader.epoch != 0 {
			w = &sharingWriter{ResponseWriter: w, parts: reader.parts, within: shareBeforeRead}
		}
		reader.parts.api.Handler().ServeHTTP(w, r)
	case !errors.Is(err, kv.ErrUnavailable), errors.Is(err, store.ErrStale), errors.Is(err, postgres.ErrDeposed):
		return false // only this role is at fault
	default:
		server.TryAgain(w, p.refusal().Error())
	}
	return true
}

// Operator serves the requests that are about this process, such as its metrics, and leaves all
// others to the leader.
func (p *process) Operator() http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case p.routes().FollowerServesOperator(r):
			p.serveAtOnce(w, r, (*api.API).Operator)
		case asksForStatus(r):
			p.serveStatus(w, r)
		default:
			p.serveAtLeader(w, r, (*api.API).Operator, server.OperatorListener)
		}
	})
}

// Metrics serves the metrics of this process.
func (p *process) Metrics(token string) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		p.serveAtOnce(w, r, func(a *api.API) http.Handler { return a.Metrics(token) })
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
	operator := func(w http.ResponseWriter, r *http.Request) {
		if asksForStatus(r) && p.lease.Epoch() != 0 {
			p.serveLeaderStatus(w, r)
		} else {
			p.serveAsLeader(w, r, (*api.API).Operator)
		}
	}
	public := func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == contactPath && server.IsVisit(r) {
			p.answerCall(w, r)
			return
		}
		// While this process opens the leader's role, it can already answer readers.
		if s, _ := p.current(); s == leading || p.routes().FollowerServes(r) != api.AfterRefresh || !p.serveReader(w, r) {
			p.serveAsLeader(w, r, (*api.API).Handler)
		}
	}
	return server.Receiver{
		Address: p.config.Store.Listen, Connections: p.config.Limits.Connections,
		Public: http.HandlerFunc(public), Operator: http.HandlerFunc(operator),
	}
}

// serveAtLeader serves a request here if this process holds the lease, and otherwise forwards it.
func (p *process) serveAtLeader(w http.ResponseWriter, r *http.Request, handler handlerOf, from server.Listener) {
	if p.lease.Epoch() != 0 {
		p.serveAsLeader(w, r, handler)
	} else {
		p.forward(w, r, from)
	}
}

// serveAsLeader serves a request that only the leader may answer.
func (p *process) serveAsLeader(w http.ResponseWriter, r *http.Request, handler handlerOf) {
	answer := &sharingWriter{ResponseWriter: w, within: shareBeforeWrite}
	p.serve(answer, r, handler, func(open *role) error {
		err := open.confirmLead()
		if err == nil {
			answer.parts = open.parts
		}
		return err
	})
}

// serve answers a request with a handler of the open role, or with 503. If first is not nil, it must
// succeed before the handler runs.
func (p *process) serve(w http.ResponseWriter, r *http.Request, handler handlerOf, first func(*role) error) {
	if err := p.tryServe(w, r, handler, first); err != nil {
		server.TryAgain(w, err.Error())
	}
}

// tryServe is serve, but leaves a refusal to its caller. Its error is meant for the client, and means
// that nothing has been written.
func (p *process) tryServe(w http.ResponseWriter, r *http.Request, handler handlerOf, first func(*role) error) error {
	s, open := p.current()
	if s == failed {
		return errors.New("this process cannot open the node's data; its log says why")
	}
	if s == opening || !open.requests.TryRLock() {
		return errors.New("this process of the node is changing its role")
	}
	defer open.requests.RUnlock()
	if first != nil && first(open) != nil {
		return p.refusal()
	}
	handler(open.parts.api).ServeHTTP(w, r)
	return nil
}

// refusal tells a client why a role could not catch up with the database.
func (p *process) refusal() error {
	if err := p.db.Unsafe(); err != nil && !p.db.Silent() {
		return err
	}
	return errors.New("the node cannot use its database, or another process has taken the lead; its log says which")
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
