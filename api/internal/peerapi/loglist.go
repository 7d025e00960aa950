package peerapi

import (
	"context"
	"net/http"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/wire"
)

// logLister is a Federation that signs a list of its logs: a *gossip.Federation.
type logLister interface {
	LogList(ctx context.Context) ([]byte, error)
}

// logList is GET /log/list.
func (a *API) logList(c *gin.Context) error {
	_, err := wire.Parameters(c)
	var list []byte
	if lister, ok := a.Federation.(logLister); ok && err == nil {
		list, err = lister.LogList(c.Request.Context())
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
