package api

import (
	"cmp"
	"context"
	"net/http"
	"regexp"
	"strings"
	"time"

	"github.com/gin-gonic/gin"

	"mirnode/audit"
	"mirnode/hosted"
)

// This file writes the access log. The middleware and the handlers fill a request's row, and the
// middleware logs it at the end, unless the handler had to do so before its answer.

// access is a request's row while it is made.
type access struct {
	audit.Row
	keyed  bool // it has an API key or a program's token, right or wrong
	logged bool
}

type accessKey struct{}

// accessOf returns the row of a request, or nil: most have none.
func accessOf(c *gin.Context) *access {
	row, _ := c.Get(accessKey{})
	found, _ := row.(*access)
	return found
}

// rowOf returns the row of a request, to be filled.
func rowOf(c *gin.Context) *access {
	row := accessOf(c)
	if row == nil {
		row = new(access)
		c.Set(accessKey{}, row)
	}
	return row
}

func (r *access) setCaller(caller *hosted.Caller) {
	r.Organisation, r.Issuer, r.Name, r.Domain = caller.Organisation, caller.Issuer, caller.Name, caller.Domain
}

// noteKey notes whose API key a request has, also on routes that need none. It comes first, since the
// request may be refused before its key is looked at, or may revoke that key.
func (a *API) noteKey(c *gin.Context) {
	keys := c.Request.Header[apiKeyHeader]
	if a.Audit == nil || len(keys) == 0 || keys[0] == "" {
		return
	}
	row := rowOf(c)
	if row.keyed = true; a.Hosted == nil || len(keys[0]) > maxAPIKey {
		return
	}
	if caller, err := a.Hosted.Authenticate(keys[0]); err == nil {
		row.setCaller(&caller)
		row.Key = caller.KeyID
	}
}

// The kinds of answers about a subject.
const (
	answerRefused, answerNothing, answerClaims = "refused", "nothing", "claims"
	answerHistory, answerLinked                = "history", "linked-history"
)

// noteSubject notes what a partner learns about a subject, for the person behind it.
func noteSubject(c *gin.Context, subject, answer string) {
	if row := accessOf(c); row != nil && row.Issuer != "" && subject != "" {
		row.Subject, row.Answer = subject, answer
	}
}

func reads(method string) bool {
	return method == http.MethodGet || method == http.MethodHead || method == http.MethodOptions
}

func categoryOf(method, route string) audit.Category {
	first, _, _ := strings.Cut(strings.TrimPrefix(route, "/"), "/")
	switch {
	case first == "auth":
		return audit.Authentication
	case reads(method):
	case first == "orgs", first == "issuers", first == "links", first == "partners", first == "webhooks",
		first == "feed":
		return audit.Configuration
	}
	return audit.API
}

var (
	ginParameter = regexp.MustCompile(`[:*](\w+)`)
	// loggedID matches the IDs that a row may name. Those of links would join an account to a subject.
	loggedID = regexp.MustCompile(`^((issuer|key|org|acc|claim|assertion|hook)_[0-9A-Za-z]{1,64}|[0-9a-f]{64})$`)
)

// routeNames returns the patterns of gin's routes as the OpenAPI document writes them.
func routeNames(engine *gin.Engine) map[string]string {
	names := map[string]string{"": "none"}
	for _, route := range engine.Routes() {
		names[route.Path] = ginParameter.ReplaceAllString(route.Path, "{$1}")
	}
	return names
}

// finishRow returns the row of a request that is answered with a status.
func (a *API) finishRow(c *gin.Context, status int) audit.Row {
	row := rowOf(c)
	row.logged, row.Status, row.Request, row.Client = true, status, requestID(c), a.clientKey(c)
	row.Method, row.Route = methodLabel(c.Request.Method), a.routeNames[c.FullPath()]
	row.Category = categoryOf(row.Method, row.Route)
	// What a refused request has in its path may be anything, such as a secret.
	if n := len(c.Params); n > 0 && status < http.StatusBadRequest && loggedID.MatchString(c.Params[n-1].Value) {
		row.Target = cmp.Or(row.Target, c.Params[n-1].Value)
	}
	return row.Row
}

// logAccess logs a request with a key, for an issuer or an organisation's log, or of a peer; and one by
// which a person changes something, or tries to.
func (a *API) logAccess(c *gin.Context) {
	r := accessOf(c)
	if a.Audit == nil || r == nil || r.logged || !r.keyed && r.Issuer == "" && reads(c.Request.Method) {
		return
	}
	row := a.finishRow(c, c.Writer.Status())
	if row.Category == audit.API || row.Status >= http.StatusBadRequest || row.Issuer+row.Account == "" {
		a.Audit.Add(row)
		return
	}
	a.writeRow(c.Request.Context(), row)
}

// writeRow holds the answer to a change back until its row is on disk. If the disk fails, the change stands
// all the same, as the revocation of a key must, and the row waits in memory.
func (a *API) writeRow(ctx context.Context, row audit.Row) {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	_ = a.Audit.Write(ctx, row)
}

// logOperator logs a request of the operator. Those about an issuer are in its organisation's log.
func (a *API) logOperator(r *http.Request, status int) {
	method, route, known := strings.Cut(r.Pattern, " ")
	if a.Audit == nil || !known || route == "/admin/status" { // monitors ask for that all day
		return
	}
	row := audit.Row{Category: audit.Configuration, Method: method, Route: route, Status: status, Operator: true}
	if status < http.StatusBadRequest {
		row.Target = r.PathValue("domain")
		if id := cmp.Or(r.PathValue("keyId"), r.PathValue("claimId"),
			r.PathValue("account")); loggedID.MatchString(id) {
			row.Target = id
		}
		if row.Issuer = r.PathValue("issuerId"); row.Issuer != "" {
			row.Organisation = a.Hosted.OrganisationOf(row.Issuer)
		}
	}
	a.writeRow(r.Context(), row)
}
