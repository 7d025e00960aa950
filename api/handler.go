package api

import (
	"net/http"
	"net/url"
	"strings"

	"github.com/gin-gonic/gin"
	"github.com/klauspost/compress/gzhttp"

	"mirnode/api/internal/wire"
	"mirnode/internal/serving/peers"
)

// The sizes of the smallest answers that are compressed, in bytes.
const (
	minCompressed     = 2048
	minCompressedPoll = 300
)

// publicHandler builds the handler of the public routes.
func (a *API) publicHandler(routes []wire.Route) (http.Handler, error) {
	gin.SetMode(gin.ReleaseMode)
	a.engine = gin.New()
	a.engine.RedirectTrailingSlash = false
	a.engine.HandleMethodNotAllowed = true
	// %2F is not a slash (RFC 3986 section 2.2), so that a proxy and this node agree on the route
	a.engine.UseRawPath = true
	a.auth.AllowSafariOnLocalhost(a.engine)
	a.engine.Use(a.middleware, a.dropFinalSlash)
	a.engine.NoRoute(a.wire.Serve(&wire.Route{Handle: a.wire.ForPeople(a.noRoute)}))
	a.engine.NoMethod(a.wire.Serve(&wire.Route{Handle: wire.NoMethod}))
	a.wire.Mount(a.engine, routes)

	compress, err := gzhttp.NewWrapper(gzhttp.MinSize(minCompressed),
		gzhttp.ContentTypes([]string{"application/json", "application/x-ndjson", "application/octet-stream",
			"text/html", "image/svg+xml", "application/atom+xml"}))
	if err != nil {
		return nil, err
	}
	compressPolls, err := gzhttp.NewWrapper(gzhttp.MinSize(minCompressedPoll))
	if err != nil {
		return nil, err
	}
	compressing := compress(a.engine)
	compressingPolls := compressPolls(a.engine)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case !a.compresses(r):
			a.engine.ServeHTTP(w, r) // those that caches may keep have their own Vary
		case a.isPoll(r):
			compressingPolls.ServeHTTP(w, r)
		default:
			compressing.ServeHTTP(w, r) // it sets Vary
		}
	}), nil
}

// dropFinalSlash sends a browser to the page that it means, since people and chat apps add slashes to links.
func (a *API) dropFinalSlash(c *gin.Context) {
	r := c.Request
	hasFinalSlash := r.URL.Path != "/" && strings.HasSuffix(r.URL.Path, "/")
	if !hasFinalSlash || r.Method != http.MethodGet || !wire.WantsPage(c) {
		return
	}
	page := &url.URL{Path: strings.TrimRight(r.URL.Path, "/"), RawQuery: r.URL.RawQuery}
	// Only a route's path is a target, so "//other.example/" leads to no other site.
	if r.URL.RawPath == "" && a.wire.Find(&http.Request{Method: r.Method, URL: page}).Handle != nil {
		c.Redirect(http.StatusSeeOther, page.String())
		c.Abort()
	}
}

// isPoll reports whether another node asks for a route that has [wire.Route.Polled].
func (a *API) isPoll(r *http.Request) bool {
	return peers.IsNodeAgent(r.UserAgent()) && a.wire.Find(r).Polled
}

// compresses reports whether the client accepts a compressed answer, and the route's can be large.
func (a *API) compresses(r *http.Request) bool {
	if takes := r.Header.Get("Accept-Encoding"); !strings.Contains(takes, "gzip") && !strings.Contains(takes, "zstd") {
		return false
	}
	route := a.wire.Find(r)
	return route.Compress != nil && route.Compress(r)
}
