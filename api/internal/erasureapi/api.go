// Package erasureapi has the routes at which a hosted issuer requests an erasure, and at which
// anybody can see what has become of a request. A domain that signs its own request submits it as a
// declaration. Packages erasure and partner have the rules.
package erasureapi

import (
	"net/http"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/auth"
	"mirnode/api/internal/limit"
	"mirnode/api/internal/wire"
	"mirnode/client"
	"mirnode/internal/serving/moderation/budget"
	"mirnode/internal/serving/rules/partner"
	"mirnode/internal/serving/services/audit"
	"mirnode/internal/serving/services/hosted"
	"mirnode/protocol"
)

// API has the handlers for erasure requests. It is safe for concurrent use.
type API struct {
	Wire     *wire.Server
	Auth     *auth.Authenticator
	Limit    *limit.Set
	Erasures *partner.Erasures
}

// Routes returns the routes for erasure requests. An issuer of any status may erase its claims.
func (a *API) Routes() []wire.Route {
	return []wire.Route{
		{Pattern: "GET /erasures/:erasureId", Pays: budget.Protected, Handle: a.show, Budget: a.Limit.Read,
			Deadline: a.Limit.Work.Deadline},
		{Pattern: "POST /issuers/:issuerId/events/erase", Pays: budget.Protected, Budget: a.Limit.Submit,
			Deadline: a.Limit.Work.Deadline, Body: wire.MaxClaimBody, Category: audit.Configuration,
			Handle: a.Auth.OwnWith(hosted.ScopeErase, http.StatusCreated, hosted.ActionErase, a.Auth.ChargeErasure,
				a.request)},
	}
}

// show is GET /erasures/{erasureId}.
func (a *API) show(c *gin.Context) error {
	reporter := a.Erasures.Reporter
	if reporter == nil {
		return wire.Refuse(http.StatusNotFound, "try another node", "this node does not accept erasure requests")
	}
	values, err := wire.Parameters(c, "peers")
	if err != nil {
		return err
	}
	peers := values.Get("peers")
	if peers != "" && peers != "true" && peers != "false" {
		return wire.BadRequest("send peers=true, or leave it out", "peers must be true or false")
	}
	status, err := reporter.Status(c.Request.Context(), c.Param("erasureId"), peers == "true")
	if err != nil {
		return err
	}
	c.Writer.Header()["Cache-Control"] = wire.NoStore
	return wire.WriteValue(c, http.StatusOK, status)
}

// request is POST /issuers/{issuerId}/events/erase.
func (a *API) request(c *gin.Context, issuer string) (any, error) {
	order, err := wire.DecodeBody(a.Wire, c, decodeOrder)
	if err != nil {
		return nil, err
	}
	return a.Erasures.Request(c.Request.Context(), a.Wire.ClientKey(c), issuer, order)
}

func decodeOrder(document []byte) (order client.ErasureOrder, err error) {
	limits := wire.IssuerLimits
	limits.Values += protocol.MaxErasureClaims
	err = wire.ReadShape(document, limits, partner.ErasureHint, wire.Shape{
		{Name: "userExternalId", Take: wire.TakeText(&order.User)},
		{Name: "subject", Take: wire.TakeText(&order.Subject)},
		{Name: "claimIds", Take: wire.TakeTexts(&order.Claims, protocol.MaxErasureClaims)},
	})
	return order, err
}
