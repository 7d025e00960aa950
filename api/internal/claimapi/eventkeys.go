package claimapi

import (
	"strings"

	"github.com/gin-gonic/gin"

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
	chosen, err := wire.DecodeBody(a.Wire, c, decodeVisibility)
	if err != nil {
		return nil, err
	}
	return a.Events.Begin(c.Request.Context(), a.Wire.ClientKey(c), id, chosen)
}

func decodeVisibility(document []byte) (_ events.Visibility, err error) {
	var chosen string
	if len(document) > 0 {
		err = wire.ReadShape(document, wire.IssuerLimits, `send {"visibility":"private"} or {"visibility":"public"}`,
			wire.Shape{{Name: "visibility", Take: wire.TakeText(&chosen)}})
	}
	return events.Visibility(chosen), err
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
	if err := a.Wire.NoBody(c); err != nil {
		return nil, err
	}
	c.Writer.Header()["Cache-Control"] = wire.NoStore
	return a.Events.ExportKeys(c.Request.Context(), id)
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

// importSubjectSecret is POST /issuers/{issuerId}/events/subject-secret/import.
func (a *API) importSubjectSecret(c *gin.Context, id string) (any, error) {
	secret, err := wire.DecodeBody(a.Wire, c, decodeSubjectSecret)
	if err != nil {
		return nil, err
	}
	return a.Events.ImportSecret(c.Request.Context(), id, secret)
}

func decodeSubjectSecret(document []byte) (secret string, err error) {
	err = wire.ReadShape(document, wire.IssuerLimits, `send {"secret":"…"}`,
		wire.Shape{{Name: "secret", Required: true, Take: wire.TakeText(&secret)}})
	return secret, err
}

// exportSubjectSecret is POST /issuers/{issuerId}/events/subject-secret/export.
func (a *API) exportSubjectSecret(c *gin.Context, id string) (any, error) {
	domain, err := wire.DecodeBody(a.Wire, c, decodeFormerDomain)
	if err != nil {
		return nil, err
	}
	c.Writer.Header()["Cache-Control"] = wire.NoStore
	return a.Events.ExportSecret(c.Request.Context(), id, domain)
}

func decodeFormerDomain(document []byte) (domain string, err error) {
	if len(document) > 0 {
		err = wire.ReadShape(document, wire.IssuerLimits, `send an empty body, or {"domain":"…"} for a former domain`,
			wire.Shape{{Name: "domain", Take: wire.TakeText(&domain)}})
	}
	return strings.ToLower(domain), err
}
