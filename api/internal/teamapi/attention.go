package teamapi

import (
	"github.com/gin-gonic/gin"

	"mirnode/api/internal/auth"
	"mirnode/api/internal/wire"
	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/rules/organisation"
)

// attention is GET /issuers/{issuerId}/attention.
func (a *API) attention(c *gin.Context, actor *organisation.Actor) (any, error) {
	return a.Organisations.Attention(c.Request.Context(), actor)
}

// dismiss is POST /issuers/{issuerId}/attention/dismiss.
func (a *API) dismiss(c *gin.Context, actor *organisation.Actor) (any, error) {
	var id, asOf string
	err := a.Wire.ReadMembers(c, `{"id":"conflict-…","asOf":"1234"}`, wire.Shape{
		{Name: "id", Required: true, Take: wire.TakeText(&id)},
		{Name: "asOf", Required: true, Take: wire.TakeText(&asOf)},
	})
	if err != nil {
		return nil, err
	}
	auth.AddsNoData(c) // it only marks what is stored already
	return a.Organisations.Dismiss(c.Request.Context(), actor, id, asOf)
}

// conflicts is GET /issuers/{issuerId}/conflicts.
func (a *API) conflicts(c *gin.Context, actor *organisation.Actor) (any, error) {
	values, err := wire.Parameters(c, "item", "cursor", "limit")
	if err != nil {
		return nil, err
	}
	limit, err := wire.PageSize(values)
	if err != nil {
		return nil, err
	}
	if a.Organisations.Feed == nil {
		return nil, refusal.ErrNoHome
	}
	return a.Organisations.Feed.Conflicts(actor.Issuer, values.Get("item"), values.Get("cursor"), limit)
}
