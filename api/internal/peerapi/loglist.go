package peerapi

import (
	"context"
	"net/http"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/wire"
)

// LogLister signs a list of the logs that the node holds. The list is nil if the node keeps none.
type LogLister interface {
	LogList(ctx context.Context) ([]byte, error)
}

// logList is GET /log/list.
func (a *API) logList(c *gin.Context) error {
	_, err := wire.Parameters(c)
	var list []byte
	if a.Lister != nil && err == nil {
		list, err = a.Lister.LogList(c.Request.Context())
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
