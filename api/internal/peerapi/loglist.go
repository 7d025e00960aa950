package peerapi

import (
	"net/http"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/wire"
)

// logList is GET /log/list.
func (a *API) logList(c *gin.Context) error {
	_, err := wire.Parameters(c)
	var list []byte
	if a.Federation != nil && err == nil {
		list, err = a.Federation.LogList(c.Request.Context())
	}
	switch {
	case err != nil:
		return err
	case list == nil:
		return wire.Refuse(http.StatusNotFound, "the node has no domain; GET /node describes it",
			"this node has no log list")
	}
	wire.WriteBody(c, http.StatusOK, wire.PlainText, list)
	return nil
}
