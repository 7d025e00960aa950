package assertionapi

import (
	"context"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/wire"
	"mirnode/internal/base/refusal"
)

// changesRead is how many reads a page of changes counts as, since it may pass over many records.
const changesRead = 100

// listChanges is GET /assertions/changes.
func (a *API) listChanges(c *gin.Context) error {
	if a.Lookups == nil {
		return refusal.ErrNoAssertions
	}
	values, err := wire.Parameters(c, "limit", "cursor")
	if err != nil {
		return err
	}
	limit, err := wire.PageSize(values)
	if err != nil {
		return err
	}
	if err := a.Wire.Charge(c, a.Limit.Read, changesRead-1); err != nil {
		return err
	}
	covered := a.Coverage.Now()
	return a.Wire.WritePage(c, wire.JSONType, int64(limit)*listReserve,
		func(ctx context.Context, b []byte) ([]byte, error) {
			b, err := a.Lookups.AppendChanges(ctx, b, limit, values.Get("cursor"))
			if err != nil {
				return b, err
			}
			return covered.AddToAssertions(b), nil
		})
}
