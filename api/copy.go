package api

import (
	"github.com/gin-gonic/gin"

	"mirnode/api/internal/wire"
)

// admitAtCopy refuses what a copy of a node does not serve: writes, and reads whose answers it would sign.
func (a *API) admitAtCopy(c *gin.Context) error {
	if a.Guard == nil {
		return nil
	}
	held := a.Guard.Held()
	if held == nil {
		return nil
	}
	route := a.wire.RouteOf(c)
	if route.Signs || (!wire.Reads(c.Request.Method) && !readsWithBody(route, c.Request)) {
		return held
	}
	return nil
}
