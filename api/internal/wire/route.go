package wire

import (
	"cmp"
	"context"
	"net/http"
	"net/netip"
	"strings"
	"time"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/limit"
	"mirnode/internal/serving/moderation/budget"
	"mirnode/internal/serving/services/audit"
)

// Handler answers a request, or returns the error to answer with.
type Handler func(c *gin.Context) error

// Route is a public route with everything that the node has to know about it. Each part lists its
// routes in its file routes.go.
type Route struct {
	// Pattern is the method and the path in gin's syntax, as in "GET /claims/:claimId".
	Pattern string
	Handle  Handler

	// Pays says who pays for what the request leaves on disk. Package auth enforces it.
	Pays budget.Billing
	// Budget is the client's budget that each request counts against; nil for none.
	Budget *limit.Budget[netip.Addr]
	// Deadline bounds the request. A route that waits for something needs one, and a route that
	// only reads the store has 0.
	Deadline time.Duration
	// Body is the largest body that the handler can read, in bytes.
	Body int64
	// Compress reports whether the answer can be large enough to be worth compressing; nil for
	// never.
	Compress func(*http.Request) bool
	// Polled marks a route that nodes ask all day, even when nothing happens. A node then gets fewer
	// of the headers for browsers, and even short answers are compressed. Anybody can claim to be
	// a node, so the route's answers must be ones that no cache may keep.
	Polled bool
	// Follower says how a process that does not lead serves the request; nil for [ByLeader].
	// A read that needs neither an API key nor a session has [Public].
	Follower func(*http.Request) Serving
	// Cache says whether caches may keep the answers.
	Cache Caching
	// Category is that of the request's row in the access log; "" for audit.API.
	Category audit.Category

	NoHead  bool // a route for GET answers HEAD too, unless this is set
	Stream  bool // the answer stays open, and mostly waits
	Signs   bool // a read whose answer the node signs, so that a copy of the node refuses it
	Routine bool // a person may send this change to an issuer without having confirmed the session

	method, path, name string // set by Mount
}

// Name returns the path as the OpenAPI document writes it, or "none" where no route matched.
func (r *Route) Name() string { return cmp.Or(r.name, "none") }

// Always is the value of [Route.Compress] for a route whose answers are all worth compressing.
func Always(*http.Request) bool { return true }

// Serving says which process of a node on a shared database serves a request, and what that process
// does first.
type Serving int

// The values of Serving.
const (
	ByLeader     Serving = iota // a follower forwards the request
	AtOnce                      // any process serves it, and needs nothing first
	AfterRefresh                // any process serves it, once it has read what the others wrote
	AsProbe                     // like AfterRefresh, but at once while the database is at fault
)

// Served is the value of [Route.Follower] for a route whose requests are all served alike.
func Served(how Serving) func(*http.Request) Serving {
	return func(*http.Request) Serving { return how }
}

// Public is the value of [Route.Follower] for a public read. Any process serves it, unless it has an
// API key, whose uses the leader writes to the access log.
func Public(r *http.Request) Serving {
	if r.Header["X-Api-Key"] != nil {
		return ByLeader
	}
	return AfterRefresh
}

// PublicClaims is [Public] for a route that finds claims. A partial node fetches some of them from
// its peers, which only the leader can do.
func (srv *Server) PublicClaims(r *http.Request) Serving {
	if srv.FetchesClaims {
		return ByLeader
	}
	return Public(r)
}

// PublicLink is [Server.PublicClaims] for a link that names a claim, and [Public] for any other.
func (srv *Server) PublicLink(r *http.Request) Serving {
	if srv.FetchesClaims && strings.Contains(strings.ToLower(r.URL.Path+r.URL.RawQuery), "claim_") {
		return ByLeader
	}
	return Public(r)
}

// Group gives routes the Pays, Budget, Deadline, Body, Follower, Cache and Category of shared where they
// have none of their own, and its NoHead.
func Group(shared Route, routes []Route) []Route {
	for i := range routes {
		r := &routes[i]
		r.Pays = cmp.Or(r.Pays, shared.Pays)
		r.Budget, r.Deadline = cmp.Or(r.Budget, shared.Budget), cmp.Or(r.Deadline, shared.Deadline)
		r.Body, r.Category = cmp.Or(r.Body, shared.Body), cmp.Or(r.Category, shared.Category)
		r.NoHead, r.Cache = r.NoHead || shared.NoHead, cmp.Or(r.Cache, shared.Cache)
		if r.Follower == nil {
			r.Follower = shared.Follower
		}
	}
	return routes
}

// Mount adds all of the node's routes to the engine. It is called once, before the first request.
func (srv *Server) Mount(engine *gin.Engine, routes []Route) {
	srv.routes = newTable(routes)
	for _, method := range methods {
		for i := range routes {
			if r := &routes[i]; r.answers(method) {
				engine.Handle(method, r.path, srv.Serve(r))
			}
		}
	}
}

// methods are those that routes can have, in the order in which the header Allow lists them.
var methods = []string{http.MethodGet, http.MethodHead, http.MethodPost, http.MethodDelete, http.MethodPatch,
	http.MethodPut}

// answers reports whether the route is for a method. net/http drops the body of an answer to HEAD.
func (r *Route) answers(method string) bool {
	return method == r.method || method == http.MethodHead && r.method == http.MethodGet && !r.NoHead
}

// Serve returns the handler that counts a request against the route's budget, sets its deadline,
// and answers with the error of the route's handler if there is one.
func (srv *Server) Serve(r *Route) gin.HandlerFunc {
	return func(c *gin.Context) {
		if r.Budget != nil {
			if err := srv.Charge(c, r.Budget, 1); err != nil {
				srv.Fail(c, err)
				return
			}
		}
		if r.Deadline > 0 {
			ctx, cancel := context.WithTimeout(c.Request.Context(), r.Deadline)
			defer cancel()
			c.Request = c.Request.WithContext(ctx)
		}
		if r.Cache == Briefly && Reads(c.Request.Method) {
			c.Writer.Header()["Cache-Control"] = undecided
		}
		if err := r.Handle(c); err != nil {
			srv.Fail(c, err)
		}
	}
}
