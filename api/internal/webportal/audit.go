package webportal

import (
	"github.com/gin-gonic/gin"

	"mirnode/api/pages/portal"
	"mirnode/internal/serving/services/hosted"
	"mirnode/protocol"
)

// portalTargets reads the assertions and webhooks that the rows of the audit page are about, so
// that the page can name them. What cannot be read, such as a withheld assertion, keeps its ID.
func portalTargets(a *API, c *gin.Context, v *portal.View) error {
	read := map[string]bool{}
	for _, row := range v.Rows {
		id, err := protocol.ParseAssertionID(row.MIR.Target)
		if err != nil || read[row.MIR.Target] {
			continue
		}
		read[row.MIR.Target] = true
		if one, err := a.Assertions.Get(c.Request.Context(), id, a.callerFor(c, v, row.MIR.Issuer)); err == nil {
			v.Assertions = append(v.Assertions, one.Assertion)
		}
	}
	if a.Feed == nil {
		return nil
	}
	err := portalWebhooks(a, c, v)
	v.Webhooks = append(v.Webhooks, a.Feed.RemovedWebhooks(v.Issuer.ID)...)
	return err
}

// callerFor returns the caller that reads the file names of one of the person's issuers, or nil.
func (a *API) callerFor(c *gin.Context, v *portal.View, issuer string) *hosted.Caller {
	caller, err := a.Organisations.ActFor(c.Request.Context(), v.Session, issuer)
	if err != nil {
		return nil
	}
	return &caller
}
