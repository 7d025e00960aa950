package node

import (
	"net/http"
	"slices"
	"strings"
	"sync"

	"mirnode/node/internal/settings"
	"mirnode/protocol"
)

// addedPeers are the peers that the operator has added through a process since it read its settings.
// Only the leader talks to peers, so the process keeps them for the time when it takes the lead. They
// are not stored: after a restart, the settings alone decide. The zero value has none. It is safe for
// concurrent use.
type addedPeers struct {
	mu      sync.Mutex
	domains []string
}

// watch returns an operator's handler that also notes each peer which the leader has agreed to add.
func (a *addedPeers) watch(next http.HandlerFunc) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		domain, adds := peerToAdd(r)
		if !adds {
			next(w, r)
			return
		}
		answer := &statusWriter{ResponseWriter: w, status: http.StatusOK}
		next(answer, r)
		a.mu.Lock()
		defer a.mu.Unlock()
		if answer.status == http.StatusOK && !slices.Contains(a.domains, domain) {
			a.domains = append(a.domains, domain)
		}
	})
}

// peerToAdd returns the domain in POST /admin/peers/{domain}/add, or false for any other request.
func peerToAdd(r *http.Request) (string, bool) {
	rest, aboutPeer := strings.CutPrefix(r.URL.Path, "/admin/peers/")
	name, adds := strings.CutSuffix(rest, "/add")
	if !aboutPeer || !adds || r.Method != http.MethodPost {
		return "", false
	}
	domain, err := protocol.ParseDomain(name)
	return domain, err == nil
}

// extend returns a copy of the settings that also names the added peers.
func (a *addedPeers) extend(config settings.Effective) settings.Effective {
	a.mu.Lock()
	defer a.mu.Unlock()
	extended := *config.Config
	for _, domain := range a.domains {
		if !slices.Contains(extended.Peers.Domains, domain) {
			extended.Peers.Domains = append(slices.Clip(extended.Peers.Domains), domain)
		}
	}
	return settings.Effective{Config: &extended}
}

// statusWriter remembers the status of an answer.
type statusWriter struct {
	http.ResponseWriter
	status int
}

// WriteHeader implements [http.ResponseWriter].
func (w *statusWriter) WriteHeader(status int) {
	w.status = status
	w.ResponseWriter.WriteHeader(status)
}

// Unwrap is for [http.ResponseController].
func (w *statusWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }
