package auth

import (
	"net/http"
	"time"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/wire"
)

// sessionStream ends the stream of a session, which is checked only when the client connects again.
const sessionStream = time.Minute

// OpenStream is OpenStream for the public API. The request is logged now, and not when it ends.
func (a *Authenticator) OpenStream(c *gin.Context, payer, contentType string) (*wire.Stream, error) {
	s, err := a.Wire.OpenStream(c.Writer, c.Request, payer, contentType)
	if err != nil {
		return nil, err
	}
	key, began := c.GetHeader(APIKeyHeader), time.Now()
	s.Allowed = func() bool {
		if key == "" {
			return time.Since(began) < sessionStream
		}
		caller, err := a.Callers.Authenticate(key)
		return err == nil && caller.Payer == payer
	}
	if a.Audit != nil {
		a.Audit.Add(a.FinishRow(c, http.StatusOK))
	}
	return s, nil
}
