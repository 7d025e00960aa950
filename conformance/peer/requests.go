package peer

import (
	"net"
	"net/http"
	"slices"
	"strings"
)

// maxCounted bounds the paths, and the pairs of a path and a client, that a peer keeps track of.
const maxCounted = 1024

// call is a client's request for a path.
type call struct{ address, path string }

// Change runs a function that changes the peer in several steps. Requests wait until it has returned,
// and [Peer.Callers] counts from then on.
func (p *Peer) Change(change func() error) error {
	p.changing.Lock()
	defer p.changing.Unlock()
	p.mu.Lock()
	clear(p.callers)
	p.revealed = nil
	p.mu.Unlock()
	return change()
}

// Requests returns the number of requests for a path, such as "/log/entries" or "/records/fetch".
func (p *Peer) Requests(path string) int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.requests[path]
}

// Callers returns the number of addresses that have asked for a path since the last [Peer.Change].
// The empty path stands for all routes by which a node can learn the checkpoint of the peer's log.
func (p *Peer) Callers(path string) int {
	p.mu.Lock()
	defer p.mu.Unlock()
	addresses := make(map[string]bool)
	for c := range p.callers {
		if c.path == path || path == "" && showsCheckpoint(c.path) {
			addresses[c.address] = true
		}
	}
	return len(addresses)
}

func showsCheckpoint(path string) bool {
	return path == "/log/checkpoint" || path == headsPath || path == "/log/tail"
}

// addCaller counts a request for [Peer.Callers]. The caller holds mu.
func (p *Peer) addCaller(r *http.Request) {
	if address, _, _ := net.SplitHostPort(r.RemoteAddr); len(p.callers) < maxCounted {
		p.callers[call{address, r.URL.Path}] = true
	}
}

// viewOf returns what a client gets, and counts the request.
func (p *Peer) viewOf(r *http.Request) (shown *log, told *misbehaviour, descriptor []byte) {
	caller, _, _ := net.SplitHostPort(r.RemoteAddr)
	p.changing.RLock()
	defer p.changing.RUnlock()
	p.mu.Lock()
	defer p.mu.Unlock()
	if _, known := p.requests[r.URL.Path]; known || len(p.requests) < maxCounted {
		p.requests[r.URL.Path]++
	}
	if p.misbehaviour == nil || p.misbehaviour.countedLate != r.URL.Path {
		p.addCaller(r)
	}
	shown = p.log
	if p.revealed != nil && showsCheckpoint(r.URL.Path) && slices.Contains(p.hiddenFrom, caller) {
		shown = p.revealed
	}
	if p.other != nil {
		if p.first == "" && strings.HasPrefix(r.URL.Path, "/log/") {
			p.first = caller
		}
		if p.first != caller {
			shown = p.other
		}
	}
	return shown, p.misbehaviour, p.descriptor
}
