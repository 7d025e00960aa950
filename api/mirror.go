package api

import (
	"net/http"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/wire"
	"mirnode/internal/base/address"
)

// admitAtMirror refuses what a mirror does not serve: writes, and requests that other websites cause.
func (a *API) admitAtMirror(c *gin.Context) error {
	r := c.Request
	if a.OnlyThisMachine && (!address.NamesLoopback(r.Host) || isFromOtherSite(r)) {
		return wire.Refuse(http.StatusForbidden, "open it as localhost, or by its loopback address",
			"this mirror answers only its own pages and the programs on its machine")
	}
	if wire.Reads(r.Method) {
		return nil
	}
	public := a.Coverage.Now().MirrorOf()
	if public == "" {
		return nil
	}
	if readsWithBody(a.wire.RouteOf(c), r) {
		return nil
	}
	return wire.Refuse(http.StatusMisdirectedRequest, "send it to a node with a domain, such as "+public,
		"this node is a mirror, so it takes no writes and has no accounts")
}

// readsWithBody reports whether a request changes nothing whatever its method: it has no route, or one
// that any process may serve from its store.
func readsWithBody(route *wire.Route, r *http.Request) bool {
	return route.Handle == nil || (route.Follower != nil && route.Follower(withoutKey(r)) == wire.AfterRefresh)
}

// withoutKey returns a request for the same URL that has no API key.
func withoutKey(r *http.Request) *http.Request { return &http.Request{Method: r.Method, URL: r.URL} }

// isFromOtherSite reports whether a page of another origin has caused a request. Following a link does not
// count, because the other page cannot read the answer.
func isFromOtherSite(r *http.Request) bool {
	switch r.Header.Get("Sec-Fetch-Site") {
	case "same-origin", "none":
		return false
	case "": // a program, or an old browser
		origin := r.Header.Get("Origin")
		return origin != "" && origin != "http://"+r.Host && origin != "https://"+r.Host
	}
	return r.Method != http.MethodGet || r.Header.Get("Sec-Fetch-Dest") != "document"
}
