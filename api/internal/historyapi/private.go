package historyapi

import (
	"net/http"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/wire"
	"mirnode/internal/serving/services/accounts"
	"mirnode/protocol"
)

// listLinkedEvents is GET /links/{linkId}/events.
func (a *API) listLinkedEvents(c *gin.Context) error {
	values, err := wire.Parameters(c, "limit", "cursor")
	if err != nil {
		return err
	}
	limit, err := wire.PageSize(values)
	if err != nil {
		return err
	}
	s, err := a.Auth.Person(c, false)
	if err != nil {
		return err
	}
	page, err := a.People.PrivateEvents(c.Request.Context(), s, c.Param("linkId"), values.Get("cursor"), limit)
	if err != nil {
		return err
	}
	c.Writer.Header()["Cache-Control"] = wire.NoStore
	return wire.WriteValue(c, http.StatusOK, page)
}

// showLinkedEvent is GET /links/{linkId}/events/{claimId}.
func (a *API) showLinkedEvent(c *gin.Context, s *accounts.Session) (any, error) {
	sigHash, err := protocol.ParseClaimID(c.Param("claimId"))
	if err != nil {
		return nil, wire.BadRequest("a claim ID is claim_ and 64 hex digits", "this is not a claim ID")
	}
	c.Writer.Header()["Cache-Control"] = wire.NoStore
	return a.People.PrivateEvent(c.Request.Context(), s, c.Param("linkId"), sigHash)
}
