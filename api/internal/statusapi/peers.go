package statusapi

import (
	"cmp"
	"encoding/json"
	"net/http"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/wire"
	"mirnode/internal/serving/peers"
)

type peersAnswer struct {
	Domain  *string        `json:"domain"`
	Origin  *string        `json:"origin"`
	Network string         `json:"network"`
	Stopped string         `json:"stopped,omitzero"` // why the node's local log takes nothing
	Peers   []peers.Status `json:"peers"`
}

// listPeers is GET /peers.
func (a *API) listPeers(c *gin.Context) error {
	if _, err := wire.Parameters(c); err != nil {
		return err
	}
	answer := peersAnswer{Network: cmp.Or(a.Network, "production"), Peers: []peers.Status{}}
	if a.Domain != "" {
		answer.Domain = &a.Domain
	}
	if a.LogOrigin != "" {
		answer.Origin = &a.LogOrigin
	}
	answer.Stopped = a.Stopped()
	answer.Peers = append(answer.Peers, a.Peers.List()...)
	body, err := json.Marshal(answer) // peers.Status has tags for encoding/json
	if err != nil {
		return err
	}
	wire.WriteJSON(c, http.StatusOK, body)
	return nil
}
