// Package transport has the HTTP transport with which the commands and the Go libraries reach a node.
//
// HTTP/2 sends all requests over one connection, and a request that times out leaves it open. When the
// network changes, that connection dies silently, and the kernel takes a quarter of an hour to notice.
// This transport pings a silent connection, and gives it up after half a minute.
package transport

import (
	"net/http"
	"sync"
	"time"
)

// pingAfter is the silence after which a connection is pinged, and pingTimeout the wait for the reply.
const pingAfter, pingTimeout = 15 * time.Second, 15 * time.Second

// WithPings returns a copy of a transport that notices dead connections. The caller may change it.
func WithPings(base *http.Transport) *http.Transport {
	pinging := base.Clone()
	if pinging.HTTP2 == nil {
		pinging.HTTP2 = new(http.HTTP2Config)
	}
	pinging.HTTP2.SendPingTimeout = pingAfter
	pinging.HTTP2.PingTimeout = pingTimeout
	return pinging
}

// Shared is [http.DefaultTransport] with pings. All its values use the same connections, and are safe
// for concurrent use. If a program has replaced the default with another type, Shared uses that unchanged.
type Shared struct{}

// RoundTrip implements [http.RoundTripper].
func (Shared) RoundTrip(request *http.Request) (*http.Response, error) {
	return current().RoundTrip(request)
}

var shared struct {
	sync.Mutex
	base, pinging *http.Transport
}

func current() http.RoundTripper {
	base, ok := http.DefaultTransport.(*http.Transport)
	if !ok {
		return http.DefaultTransport
	}
	shared.Lock()
	defer shared.Unlock()
	if shared.base != base {
		shared.base = base
		shared.pinging = WithPings(base)
	}
	return shared.pinging
}
