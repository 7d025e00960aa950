package claimapi

import (
	"github.com/gin-gonic/gin"

	"mirnode/api/internal/auth"
	"mirnode/api/internal/wire"
	"mirnode/internal/serving/rules/partner"
	"mirnode/internal/serving/services/events"
)

// showEventKeys is GET /issuers/{issuerId}/events/key.
func (a *API) showEventKeys(c *gin.Context, id string) (any, error) {
	return a.Events.ShowKeys(c.Request.Context(), a.Wire.ClientKey(c), id)
}

// beginEvents is POST /issuers/{issuerId}/events/key.
func (a *API) beginEvents(c *gin.Context, id string) (any, error) {
	order, err := wire.DecodeBody(a.Wire, c, decodeBeginning)
	if err != nil {
		return nil, err
	}
	chosen := partner.Beginning{Visibility: events.Visibility(order.visibility), NewSecret: order.newSecret}
	return a.Setup.Begin(c.Request.Context(), a.Wire.ClientKey(c), id, order.domain, chosen)
}

// beginning is a request to begin with events. All members are optional.
type beginning struct {
	domain, visibility string
	newSecret          bool
}

func decodeBeginning(document []byte) (order beginning, err error) {
	const hint = `send {"visibility":"private"} or {"visibility":"public"}, or {"domain":"…"} for a domain ` +
		`that is being verified`
	if len(document) > 0 {
		err = wire.ReadShape(document, wire.IssuerLimits, hint, wire.Shape{
			{Name: "visibility", Take: wire.TakeText(&order.visibility)},
			{Name: "domain", Take: wire.TakeText(&order.domain)},
			{Name: "newSecret", Take: wire.TakeBool(&order.newSecret)},
		})
	}
	return order, err
}

// rotateEventKey is POST /issuers/{issuerId}/events/key/rotate.
func (a *API) rotateEventKey(c *gin.Context, id string) (any, error) {
	if err := a.Wire.NoBody(c); err != nil {
		return nil, err
	}
	return a.Events.RotateKey(c.Request.Context(), a.Wire.ClientKey(c), id)
}

// withdrawEventKeys is DELETE /issuers/{issuerId}/events/key.
func (a *API) withdrawEventKeys(c *gin.Context, id string) (any, error) {
	if err := a.Auth.AdmitEnding(c, a.Events.Service != nil && a.Events.Service.CanWithdraw(id)); err != nil {
		return nil, err
	}
	return a.Events.WithdrawKeys(c.Request.Context(), id)
}

// exportEventKeys is POST /issuers/{issuerId}/events/key/export.
func (a *API) exportEventKeys(c *gin.Context, id string) (any, error) {
	forErasure, err := wire.DecodeBody(a.Wire, c, decodeExport)
	if err != nil {
		return nil, err
	}
	c.Writer.Header()["Cache-Control"] = wire.NoStore
	export := a.Events.ExportKeys
	if forErasure {
		export = a.Events.ErasureKeys
	}
	answer, err := export(c.Request.Context(), id)
	if err == nil && len(answer.PrivateKeys)+len(answer.ErasureKeys) > 0 {
		a.Auth.AlertOfHandout(c, auth.EventKey, id)
	}
	return answer, err
}

func decodeExport(document []byte) (forErasure bool, err error) {
	if len(document) > 0 {
		err = wire.ReadShape(document, wire.IssuerLimits, `send an empty body, or {"forErasure":true}`,
			wire.Shape{{Name: "forErasure", Take: wire.TakeBool(&forErasure)}})
	}
	return forErasure, err
}

// reportWithEventKey is POST /issuers/{issuerId}/events/key/report.
func (a *API) reportWithEventKey(c *gin.Context, id string) (any, error) {
	var report partner.Report
	err := a.Wire.ReadMembers(c, `{"compromised":"FINGERPRINT"}, optionally with "since"`, wire.Shape{
		{Name: "compromised", Required: true, Take: wire.TakeText(&report.Fingerprint)},
		{Name: "since", Take: wire.TakeTime(&report.Since)},
	})
	if err != nil {
		return nil, err
	}
	return a.Events.ReportKey(c.Request.Context(), a.Wire.ClientKey(c), id, report)
}
