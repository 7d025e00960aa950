package wire

import (
	"cmp"
	"net/http"
	"strings"

	"github.com/gin-gonic/gin"

	"mirnode/internal/base/lazyregexp"
)

// table finds routes. Compression and forwarding are decided before gin sees a request, so the
// table has to match paths as gin does.
type table struct {
	byPath map[routeKey]*Route
	// patterns has the routes with parameters, by the method and the first segment of the path.
	patterns map[routeKey][]*Route
}

type routeKey struct{ method, path string }

// noRoute has the properties of a request that no route matches.
var noRoute = &Route{}

var ginParameter = lazyregexp.New(`[:*](?P<name>\w+)`)

func newTable(routes []Route) table {
	t := table{byPath: map[routeKey]*Route{}, patterns: map[routeKey][]*Route{}}
	for i := range routes {
		r := &routes[i]
		r.method, r.path, _ = strings.Cut(r.Pattern, " ")
		r.name = ginParameter.ReplaceAllString(r.path, "{${name}}")
		for _, method := range methods {
			if !r.answers(method) {
				continue
			}
			t.byPath[routeKey{method, r.path}] = r
			if first, _ := cutSegment(r.path); r.name != r.path {
				t.patterns[routeKey{method, first}] = append(t.patterns[routeKey{method, first}], r)
			}
		}
	}
	return t
}

// RouteOf returns the route that gin chose for a request. Where there is none, it returns a route
// without properties. The result must not be changed.
func (srv *Server) RouteOf(c *gin.Context) *Route {
	return cmp.Or(srv.routes.byPath[routeKey{c.Request.Method, c.FullPath()}], noRoute)
}

// Find is [Server.RouteOf] for a request that gin has not seen yet.
func (srv *Server) Find(r *http.Request) *Route {
	path := cmp.Or(r.URL.RawPath, r.URL.Path) // %2F is not a slash
	if route := srv.routes.byPath[routeKey{r.Method, path}]; route != nil {
		return route
	}
	first, _ := cutSegment(path)
	for _, route := range srv.routes.patterns[routeKey{r.Method, first}] {
		if matchesPath(route.path, path) {
			return route
		}
	}
	return noRoute
}

// matchesPath reports whether a path has a pattern's segments. ":name" stands for one segment,
// which may be empty unless it is the last, and "*name" for the rest of the path.
func matchesPath(pattern, path string) bool {
	for pattern != "" && path != "" {
		var want, got string
		want, pattern = cutSegment(pattern)
		got, path = cutSegment(path)
		switch {
		case strings.HasPrefix(want, "*"):
			return true
		case strings.HasPrefix(want, ":"):
			if got == "" && path == "" {
				return false
			}
		case want != got:
			return false
		}
	}
	return pattern == path
}

// cutSegment splits "/a/b/c" into "a" and "/b/c".
func cutSegment(path string) (first, rest string) {
	path = strings.TrimPrefix(path, "/")
	if end := strings.IndexByte(path, '/'); end >= 0 {
		return path[:end], path[end:]
	}
	return path, ""
}
