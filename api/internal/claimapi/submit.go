package claimapi

import (
	"encoding/hex"
	"net/http"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/wire"
	"mirnode/internal/serving/rules/intake"
	"mirnode/internal/serving/services/hosted"
)

// submitClaim is POST /claims.
func (a *API) submitClaim(c *gin.Context) error {
	receipts, err := wantsReceipts(c)
	if err != nil {
		return err
	}
	from, err := a.sender(c)
	if err != nil {
		return err
	}
	document, err := a.Wire.ReadBody(c)
	if err != nil {
		return err
	}
	claim, err := a.Parser.Parse(c.Request.Context(), document)
	if err != nil {
		return err
	}
	from.NoReceipts = !receipts
	item, err := a.Intake.Accept(c.Request.Context(), from, claim)
	if err != nil {
		return err
	}
	return a.writeSubmitted(c, item, receipts)
}

// wantsReceipts returns whether the answer to a submission has receipts.
func wantsReceipts(c *gin.Context) (bool, error) {
	values, err := wire.Parameters(c, "receipts")
	if err != nil {
		return false, err
	}
	return wire.BoolParameter(values, "receipts", true)
}

// sender returns who submits claims. That is anybody, unless the node takes claims from partners
// only.
func (a *API) sender(c *gin.Context) (intake.Sender, error) {
	from := intake.Sender{Client: a.Wire.ClientKey(c)}
	if !a.PartnersOnly {
		return from, nil
	}
	caller, err := a.Auth.CallerWhoMay(c, hosted.ScopeClaims, hosted.ActionSubmitClaims)
	if err != nil {
		return from, err
	}
	from.Owns = func(domain string) error { return a.Domains.HasDomain(caller, domain) }
	from.Plan = a.Limit.NewPlan(c.Writer.Header(), &caller, hosted.UseClaims)
	return from, nil
}

// writeSubmitted answers a request with one claim or one event, and names what was ignored of it.
func (a *API) writeSubmitted(c *gin.Context, item *intake.Item, receipts bool, ignored ...string) error {
	location := "/claims/claim_"
	if item.Salt != nil {
		location = "/events/claim_"
	}
	c.Writer.Header()["Location"] = []string{location + hex.EncodeToString(item.Record.IDHash[:])}
	return wire.WriteBuilt(c, a.countSubmitted(item), func(b []byte) ([]byte, error) {
		b = appendSubmitted(append(b, '{'), item, "index", receipts)
		return append(wire.AppendIgnored(b, ignored), '}'), nil
	})
}

// countSubmitted counts a claim that was accepted, and returns its status.
func (a *API) countSubmitted(item *intake.Item) (status int) {
	status = http.StatusCreated
	if item.Duplicate {
		status = http.StatusOK
	}
	a.Metrics.Submitted(status)
	return status
}
