package api

import (
	"context"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/gin-gonic/gin"
	"github.com/klauspost/compress/gzhttp"

	"mirnode/hosted"
)

// minCompressed is the smallest answer that is compressed, in bytes.
const minCompressed = 2048

// routes builds the public handler.
func (a *API) routes() (http.Handler, error) {
	gin.SetMode(gin.ReleaseMode)
	engine := gin.New()
	engine.RedirectTrailingSlash = false
	engine.HandleMethodNotAllowed = true
	// %2F is not a slash (RFC 3986 section 2.2), so that a proxy and this node agree on the route
	engine.UseRawPath = true
	a.allowSafariOnLocalhost(engine)
	engine.Use(a.middleware)
	engine.NoRoute(a.handle(a.forPeople(a.noRoute)))
	engine.NoMethod(a.handle(a.noMethod))

	a.get(engine, "/claims/:claimId", a.readBudget, a.getClaim)
	a.get(engine, "/claims", a.readBudget, a.findClaims)
	a.get(engine, "/domains/:domain/keys", a.readBudget, a.domainKeys, within(a.work.Deadline))
	a.get(engine, "/.well-known/mir.json", a.readBudget, a.publishedKeys)
	a.get(engine, "/node", a.readBudget, a.describeNode)
	a.get(engine, "/openapi.json", a.readBudget, a.openAPI)
	a.get(engine, "/docs", a.readBudget, a.docsPage)
	a.get(engine, "/docs/:file", a.readBudget, a.docsFile)
	a.get(engine, "/healthz", nil, a.healthz)
	a.get(engine, "/readyz", nil, a.readyz, within(a.work.Deadline))
	a.write(engine, http.MethodPost, "/claims", a.submitClaim)
	engine.POST("/claims/batch", a.limited(a.submitBudget), within(a.work.BatchDeadline+a.work.BatchBodyTime),
		a.handle(a.submitBatch))
	engine.POST("/verify", a.limited(a.verifyBudget), within(a.work.Deadline), a.handle(a.verifyDocument))
	a.eventRoutes(engine)
	a.assertionRoutes(engine)
	a.issuerRoutes(engine)
	a.federationRoutes(engine)
	a.accountRoutes(engine)
	a.organisationRoutes(engine)
	a.auditRoutes(engine)
	a.linkRoutes(engine)
	a.feedRoutes(engine)
	a.pageRoutes(engine)

	a.engine, a.routeNames = engine, routeNames(engine)
	compress, err := gzhttp.NewWrapper(gzhttp.MinSize(minCompressed),
		gzhttp.ContentTypes([]string{"application/json", "application/x-ndjson", "application/octet-stream",
			"text/html", "image/svg+xml"}))
	if err != nil {
		return nil, err
	}
	return compressSome(engine, compress(engine)), nil
}

// eventRoutes adds the routes for events of domains whose issuers have no key of their own.
func (a *API) eventRoutes(engine *gin.Engine) {
	for _, path := range []string{"/events", "/v1/events"} {
		engine.POST(path, a.limited(a.submitBudget), within(a.work.BatchDeadline+a.work.BodyTime), a.handle(a.sendEvents))
	}
	a.get(engine, "/events", a.readBudget, a.findEvents)
	a.get(engine, "/issuers/:issuerId/events/key", a.readBudget,
		a.own(http.StatusOK, hosted.ActionManageKeys, a.showWrite, a.showEventKeys), within(a.work.Deadline))
	for path, h := range map[string]handlerFunc{
		"/key":                   a.own(http.StatusOK, hosted.ActionAddKey, a.chargeWrite, a.beginEvents),
		"/key/rotate":            a.own(http.StatusOK, hosted.ActionAddKey, a.chargeWrite, a.rotateEventKey),
		"/key/export":            a.own(http.StatusOK, hosted.ActionManageKeys, a.chargeWrite, a.exportEventKeys),
		"/subject-secret/import": a.own(http.StatusOK, hosted.ActionAddKey, a.chargeWrite, a.importSubjectSecret),
		"/subject-secret/export": a.own(http.StatusOK, hosted.ActionManageKeys, a.chargeWrite, a.exportSubjectSecret),
	} {
		a.write(engine, http.MethodPost, "/issuers/:issuerId/events"+path, h)
	}
	a.write(engine, http.MethodDelete, "/issuers/:issuerId/events/key",
		a.own(http.StatusOK, hosted.ActionRevokeKey, a.chargeRevocation, a.withdrawEventKeys))
}

// assertionRoutes adds the routes for assertions. A look-up of many files counts against its API
// key's budget alone. Writes count against the client's budget too, since the body is read before
// the key is checked.
func (a *API) assertionRoutes(engine *gin.Engine) {
	a.get(engine, "/assertions", a.readBudget, a.lookUpOrShare)
	a.get(engine, "/assertions/lookup", a.readBudget, a.lookUp)
	a.get(engine, "/assertions/:assertionId", a.readBudget, a.getAssertion)
	engine.POST("/assertions/lookup", within(a.work.Deadline), a.handle(a.lookUpMany))
	a.write(engine, http.MethodPost, "/assertions", a.writing(a.createAssertion))
	a.write(engine, http.MethodPost, "/assertions/:assertionId/revoke", a.writing(a.revokeAssertion))
	a.write(engine, http.MethodPost, "/assertions/:assertionId/supersede", a.writing(a.supersedeAssertion))
	a.write(engine, http.MethodPost, "/assertions/:assertionId/content-code", a.writing(a.addContentCode))
	a.write(engine, http.MethodPatch, "/assertions/:assertionId", a.writing(a.editAssertion))
}

// issuerRoutes adds the routes for issuers.
func (a *API) issuerRoutes(engine *gin.Engine) {
	engine.POST("/issuers", a.limited(a.submitBudget), a.handle(a.newIssuer))
	a.get(engine, "/issuers/:issuerId", a.readBudget, a.getIssuer)
	a.get(engine, "/issuers/:issuerId/assertions", a.readBudget, a.listAssertions, within(a.work.Deadline))
	a.get(engine, "/issuers/:issuerId/api-keys", a.readBudget,
		a.own(http.StatusOK, hosted.ActionManageKeys, a.showWrite, a.listAPIKeys))
	a.get(engine, "/issuers/:issuerId/usage", a.readBudget,
		a.own(http.StatusOK, hosted.ActionManageKeys, a.showWrite, a.showUsage))
	for path, h := range map[string]handlerFunc{
		"/keys/challenge": a.own(http.StatusOK, hosted.ActionAddKey, a.chargeWrite, a.challengeKey),
		"/keys":           a.own(http.StatusCreated, hosted.ActionAddKey, a.chargeWrite, a.addKey),
		"/keys/:fingerprint/revoke": namesKey(
			a.own(http.StatusOK, hosted.ActionRevokeKey, a.chargeRevocation, a.revokeKey)),
		"/domain":                 a.own(http.StatusOK, hosted.ActionVerifyDomain, a.chargeWrite, a.startDomain),
		"/domain/check":           a.own(http.StatusOK, hosted.ActionVerifyDomain, a.chargeWrite, a.checkDomain),
		"/api-keys":               a.own(http.StatusCreated, hosted.ActionNewAPIKey, a.chargeWrite, a.createAPIKey),
		"/api-keys/:keyId/rotate": a.own(http.StatusCreated, hosted.ActionManageKeys, a.chargeWrite, a.rotateAPIKey),
	} {
		a.write(engine, http.MethodPost, "/issuers/:issuerId"+path, h)
	}
	a.write(engine, http.MethodDelete, "/issuers/:issuerId/api-keys/:keyId",
		a.own(http.StatusOK, hosted.ActionManageKeys, a.chargeRevocation, a.revokeAPIKey))
}

// write registers a route that appends records, one request at a time.
func (a *API) write(engine *gin.Engine, method, path string, h handlerFunc) {
	engine.Handle(method, path, a.limited(a.submitBudget), within(a.work.Deadline), a.handle(h))
}

// federationRoutes adds the logs, which anybody can read, and what nodes ask each other.
func (a *API) federationRoutes(engine *gin.Engine) {
	for _, prefix := range []string{"/log", "/mirror/:origin"} {
		a.get(engine, prefix+"/checkpoint", a.peerBudget, a.checkpoint)
		a.get(engine, prefix+"/tile/*tile", a.peerBudget, a.tile, within(a.work.Deadline))
		a.get(engine, prefix+"/entries", a.peerBudget, a.entries, within(a.work.Deadline))
	}
	a.get(engine, "/mirror/:origin/tail", a.peerBudget, a.tail, within(a.work.Deadline))
	a.get(engine, "/log/heads", a.peerBudget, a.listLogs)
	a.get(engine, "/log/proof", a.readBudget, a.proof, within(a.work.Deadline))
	a.get(engine, "/log/forks", a.peerBudget, a.forks, within(a.work.Deadline))
	a.get(engine, "/peers", a.readBudget, a.listPeers)
	a.get(engine, "/peers/descriptors", a.peerBudget, a.descriptors)
	a.get(engine, "/.well-known/mir-node.json", a.peerBudget, a.nodeDescriptor)
	engine.POST("/records/fetch", a.limited(a.peerBudget), within(fetchTime), a.handle(a.fetchRecords))
	engine.POST("/hint", a.limited(a.peerBudget), within(a.work.Deadline), a.handle(a.hint))
	engine.POST("/witness/add-checkpoint", a.limited(a.peerBudget), within(a.work.Deadline), a.handle(a.addCheckpoint))
}

// get registers a route for GET and HEAD; net/http drops the body of an answer to HEAD. A route
// that waits for something needs a deadline (within) in before. One that only reads the store does
// not.
func (a *API) get(engine *gin.Engine, path string, b *budget[netip.Addr], h handlerFunc, before ...gin.HandlerFunc) {
	handlers := slices.Concat([]gin.HandlerFunc{a.limited(b)}, before, []gin.HandlerFunc{a.handle(h)})
	engine.GET(path, handlers...)
	engine.HEAD(path, handlers...)
}

// handle answers with the handler's error, if there is one.
func (a *API) handle(h handlerFunc) gin.HandlerFunc {
	return func(c *gin.Context) {
		if err := h(c); err != nil {
			a.fail(c, err)
		}
	}
}

// within sets a deadline for the request.
func within(limit time.Duration) gin.HandlerFunc {
	return func(c *gin.Context) {
		ctx, cancel := context.WithTimeout(c.Request.Context(), limit)
		defer cancel()
		c.Request = c.Request.WithContext(ctx)
		c.Next()
	}
}

// limited counts requests against a budget, which may be nil.
func (a *API) limited(b *budget[netip.Addr]) gin.HandlerFunc {
	return func(c *gin.Context) {
		if err := b.charge(c, a.clientKey(c), 1); err != nil {
			a.fail(c, err)
		}
	}
}

// compressSome compresses the answers that can be large, if the client accepts it.
func compressSome(plain, compressing http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !canBeBig(r.URL.Path) {
			plain.ServeHTTP(w, r)
			return
		}
		if takes := r.Header.Get("Accept-Encoding"); strings.Contains(takes, "gzip") || strings.Contains(takes, "zstd") {
			compressing.ServeHTTP(w, r) // it sets Vary
			return
		}
		plain.ServeHTTP(w, r) // without Vary: these answers are not cached
	})
}

// canBeBig reports whether the answers of a path are worth compressing. Tiles of hashes are not:
// hashes do not compress.
func canBeBig(path string) bool {
	switch path {
	case "/claims", "/claims/batch", "/events", "/v1/events", "/assertions/lookup", "/records/fetch", "/log/entries",
		"/log/heads", "/peers", "/peers/descriptors", "/", "/badge", "/status", "/assertions/states":
		return true
	}
	if strings.HasPrefix(path, "/a/") || strings.HasPrefix(path, "/proof/") || strings.HasPrefix(path, "/manual") {
		return true
	}
	if strings.HasPrefix(path, "/issuers/") {
		return strings.HasSuffix(path, "/assertions")
	}
	rest, log := strings.CutPrefix(path, "/log/")
	if !log {
		if rest, log = strings.CutPrefix(path, "/mirror/"); !log {
			return false
		}
		_, rest, _ = strings.Cut(rest, "/")
	}
	return rest == "entries" || strings.HasPrefix(rest, "tile/entries/")
}
