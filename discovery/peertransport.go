package discovery

import (
	"context"
	"errors"
	"net/http"

	lru "github.com/hashicorp/golang-lru/v2"

	"mirnode/internal/base/recent"
)

// maxPeerHosts bounds the hosts to which connections are kept open.
const maxPeerHosts = 512

// peerTransport applies the rules for URLs to each request, and gives each host its own pool of
// connections. It drops a pool after a failure, so that the next request resolves the name again.
// A peer that has moved may have left a proxy behind, which would answer 502 on them for ever.
type peerTransport struct {
	template *http.Transport
	pools    recent.Cache[string, *http.Transport] // by host and port
}

func newPeerTransport(template *http.Transport) *peerTransport {
	// This also closes the busy connections, once their requests have ended.
	drop := func(_ string, pool *http.Transport) { pool.CloseIdleConnections() }
	pools, _ := lru.NewWithEvict(maxPeerHosts, drop) // it fails only for a size below 1
	return &peerTransport{template: template, pools: pools}
}

// RoundTrip implements http.RoundTripper.
func (t *peerTransport) RoundTrip(request *http.Request) (*http.Response, error) {
	if err := checkPeerURL(request.URL); err != nil {
		return nil, err
	}
	host := request.URL.Host
	pool := t.poolOf(host)
	answer, err := pool.RoundTrip(request)
	switch current, _ := t.pools.Peek(host); {
	case current != pool: // it was dropped meanwhile, and this request may have reopened it
		pool.CloseIdleConnections()
	case hostFailed(request, answer, err):
		t.pools.Remove(host)
	}
	return answer, err
}

func (t *peerTransport) poolOf(host string) *http.Transport {
	if pool, found := t.pools.Get(host); found {
		return pool
	}
	pool := t.template.Clone()
	if earlier, found, _ := t.pools.PeekOrAdd(host, pool); found {
		return earlier
	}
	return pool
}

// hostFailed reports whether the result of a request may mean that the host's address has changed.
func hostFailed(request *http.Request, answer *http.Response, err error) bool {
	if err != nil {
		return !errors.Is(request.Context().Err(), context.Canceled)
	}
	return answer.StatusCode >= http.StatusInternalServerError || answer.StatusCode == http.StatusMisdirectedRequest
}
