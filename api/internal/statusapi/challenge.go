package statusapi

import (
	"errors"
	"net/http"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/wire"
	"mirnode/internal/serving/logs/sole"
)

// answerChallenge is GET /node/challenge, by which a copy of this node finds out that it is one.
func (a *API) answerChallenge(c *gin.Context) error {
	if a.Guard == nil {
		return wire.Refuse(http.StatusNotFound, "ask a node with a domain", "this node has no key of its own")
	}
	answer, err := a.Guard.Answer(c.Query("nonce"), c.Query("report"))
	if errors.Is(err, sole.ErrNonce) {
		return wire.BadRequest("send a random value as ?nonce=", "%v", err)
	}
	if err != nil {
		return err
	}
	return wire.WriteValue(c, http.StatusOK, answer)
}
