package node

import (
	"net/http"
	"slices"
	"strings"
	"sync"

	"mirnode/node/internal/settings"
	"mirnode/protocol"
)

// peerChanges are the peers that the operator has added or removed through a process since it read its
// settings. Only the leader talks to peers, so the process keeps them for the time when it takes the
// lead. They are not stored: after a restart, the settings alone decide. The zero value has none. It is
// safe for concurrent use.
type peerChanges struct {
	mu    sync.Mutex
	named map[string]bool // by domain: true if it was added, and false if it was removed
}

// watch returns an operator's handler that also notes each change to which the leader has agreed.
func (c *peerChanges) watch(next http.HandlerFunc) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		domain, action := peerOrder(r)
		if action != "add" && action != "remove" {
			next(w, r)
			return
		}
		answer := &statusWriter{ResponseWriter: w, status: http.StatusOK}
		next(answer, r)
		if answer.status != http.StatusOK {
			return
		}
		c.mu.Lock()
		defer c.mu.Unlock()
		if c.named == nil {
			c.named = make(map[string]bool)
		}
		c.named[domain] = action == "add"
	})
}

// peerOrder parses POST /admin/peers/{domain}/{action}. The action is "" for any other request.
func peerOrder(r *http.Request) (domain, action string) {
	rest, aboutPeer := strings.CutPrefix(r.URL.Path, "/admin/peers/")
	name, action, _ := strings.Cut(rest, "/")
	domain, err := protocol.ParseDomain(name)
	if !aboutPeer || err != nil || r.Method != http.MethodPost {
		return "", ""
	}
	return domain, action
}

// apply returns a copy of the settings with the changes.
func (c *peerChanges) apply(config settings.Effective) settings.Effective {
	c.mu.Lock()
	defer c.mu.Unlock()
	changed := *config.Config
	changed.Peers.Domains = slices.DeleteFunc(slices.Clone(changed.Peers.Domains), func(domain string) bool {
		_, overridden := c.named[domain]
		return overridden
	})
	for domain, named := range c.named {
		if named {
			changed.Peers.Domains = append(changed.Peers.Domains, domain)
		}
	}
	return settings.Effective{Config: &changed}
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
