package statusapi

import (
	"net/http"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/wire"
)

// awaitPublication is GET /log/publication.
func (a *API) awaitPublication(c *gin.Context) error {
	if _, err := wire.Parameters(c); err != nil {
		return err
	}
	if a.Publication == nil {
		return wire.Refuse(http.StatusNotFound, "the node has no domain; GET /node describes it",
			"this node has no log that others could mirror")
	}
	return wire.WriteValue(c, http.StatusOK, a.Publication(c.Request.Context()))
}
