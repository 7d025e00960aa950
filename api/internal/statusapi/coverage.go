package statusapi

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/wire"
	"mirnode/client"
)

// showCoverage is GET /coverage.
func (a *API) showCoverage(c *gin.Context) error {
	if _, err := wire.Parameters(c); err != nil {
		return err
	}
	details := a.Coverage.Now().Details(a.Now())
	if details == nil {
		return wire.Refuse(http.StatusNotFound, "ask a node that is part of a federation",
			"this node has no domain, so it follows no logs")
	}
	c.Writer.Header()["Cache-Control"] = wire.NoStore // peers compute ages from its time
	return wire.WriteValue(c, http.StatusOK, details)
}

// coverageCheck warns that answers may be incomplete. It never fails, because a load balancer would
// otherwise take every node out of service when one of their peers is down.
// The exception is a mirror that has never been ready.
func coverageCheck(c *client.Coverage) client.Check {
	if slices.Contains(c.Reasons, client.ReasonCatchingUp) {
		return client.Check{Name: "coverage", Detail: "the mirror is still catching up"}
	}
	detail := fmt.Sprintf("answers may be incomplete, because the node lacks all or part of %d of its logs (%s)",
		c.Missing, strings.Join(c.Reasons, ", "))
	if c.Missing == 0 && slices.Contains(c.Reasons, client.ReasonDamaged) {
		detail = "answers may be incomplete, because some of the node's data is damaged"
	}
	if c.State != client.CoveragePartial {
		detail = "answers may be incomplete, because the node has been out of date since " +
			c.CurrentAsOf.Format(time.RFC3339)
	}
	return client.Check{Name: "coverage", OK: true, Detail: detail}
}
