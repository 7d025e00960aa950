package node

import (
	"net/http"
	"slices"

	"mirnode/api"
	"mirnode/client"
	"mirnode/node/internal/server"
)

// serveProbe answers /readyz. A takeover pauses the claims of all processes at once, so a process
// that still answers readers stays ready meanwhile. Otherwise a load balancer would drop them all.
func (p *process) serveProbe(w http.ResponseWriter, r *http.Request) {
	if r.URL.Query().Get("for") != "" {
		p.serveTrafficProbe(w, r)
		return
	}
	if !p.servesDuringTakeover() {
		answer := &probeWriter{ResponseWriter: w, process: p}
		if err := p.tryServe(answer, r, (*api.API).Handler, p.prepareProbe); err != nil {
			writeNotReady(answer, err, "send the same request again")
		}
		if !answer.discarded {
			return
		}
	}
	server.WriteJSON(w, http.StatusOK, client.Readiness{Ready: true, Checks: []client.Check{{
		Name: "leader", OK: true, Detail: "a new leader is taking over: reads work, and writes have to wait a moment",
	}}})
}

// serveTrafficProbe leaves /readyz?for=traffic to the first role that can read the database. During a
// takeover, that is the retired one.
func (p *process) serveTrafficProbe(w http.ResponseWriter, r *http.Request) {
	for _, reader := range p.readers() {
		if reader != nil && !p.db.Silent() && reader.serveIfReadable(w, r) {
			return
		}
	}
	writeNotReady(w, errUnreadable, "its log says why")
}

// writeNotReady answers a probe for which no role can run the checks.
func writeNotReady(w http.ResponseWriter, why error, hint string) {
	w.Header().Set("Retry-After", "1")
	server.WriteJSON(w, http.StatusServiceUnavailable, client.Readiness{
		Error: why.Error(), Hint: hint,
		Checks: []client.Check{{Name: "store", Detail: why.Error()}},
	})
}

// serveIfReadable returns false, and has written nothing, if the role cannot read the database.
func (r *role) serveIfReadable(w http.ResponseWriter, request *http.Request) bool {
	if !r.requests.TryRLock() {
		return false
	}
	defer r.requests.RUnlock()
	if r.refresh() != nil {
		return false
	}
	r.parts.api.Handler().ServeHTTP(w, request)
	return true
}

// servesDuringTakeover reports whether a takeover is under way, and the process can answer readers.
func (p *process) servesDuringTakeover() bool {
	roles := p.readers()
	return p.lease.TakingOver() && p.usable() && slices.ContainsFunc(roles[:], (*role).answersReaders)
}

// answersReaders reports whether a role, which may be nil, could answer a reader now.
func (r *role) answersReaders() bool {
	if r == nil || !r.requests.TryRLock() {
		return false
	}
	defer r.requests.RUnlock()
	return r.prepareRead() == nil
}

// usable reports whether the database answers and can commit safely, as far as the process knows.
func (p *process) usable() bool { return !p.db.Silent() && p.db.Unsafe() == nil }

// prepareProbe fails for a leader that has been replaced, because the database refuses its claims. It
// does not wait for a database that is known to be at fault, so that the probe can report the fault.
func (p *process) prepareProbe(r *role) error {
	switch {
	case !p.usable(), r.parts.writesStalled():
		return nil
	case r.parts.sharing.follows():
		return r.refresh()
	default:
		return r.confirmLead()
	}
}

// probeWriter discards a refusal if a takeover began while the probe's checks were running.
type probeWriter struct {
	http.ResponseWriter
	process   *process
	discarded bool
}

// WriteHeader implements [http.ResponseWriter].
func (w *probeWriter) WriteHeader(status int) {
	if status != http.StatusServiceUnavailable || !w.process.servesDuringTakeover() {
		w.ResponseWriter.WriteHeader(status)
		return
	}
	w.discarded = true
	w.Header().Del("Retry-After")
	w.Header().Del("Content-Length")
}

// Write implements [http.ResponseWriter].
func (w *probeWriter) Write(data []byte) (int, error) {
	if w.discarded {
		return len(data), nil
	}
	return w.ResponseWriter.Write(data)
}

// Unwrap lets [http.ResponseController] reach the underlying writer.
func (w *probeWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }
