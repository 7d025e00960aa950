package assertionapi

import (
	"context"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/limit"
)

// writeCovered answers a look-up with the object that build appends, and adds the member "coverage".
func (a *API) writeCovered(
	c *gin.Context, share *limit.Share, build func(ctx context.Context, b []byte) ([]byte, error),
) error {
	covered := a.Coverage.Now()
	return a.Wire.WriteFound(c, share, func(ctx context.Context, b []byte) ([]byte, error) {
		b, err := build(ctx, b)
		if err != nil {
			return b, err
		}
		return covered.AddToAssertions(b), nil
	})
}
