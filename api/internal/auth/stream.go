package auth

import (
	"net/http"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/wire"
	"mirnode/internal/serving/services/accounts"
)

// OpenStream begins an answer that the public API sends piece by piece. The request is logged now, and
// not when it ends.
//
// Before each piece, the handler must ask again who the reader is, by the calls that admitted the request.
// From now on, those calls leave no trace: they neither use the session nor count against a budget.
func (a *Authenticator) OpenStream(c *gin.Context, payer, contentType string) (*wire.Stream, error) {
	s, err := a.Wire.OpenStream(c.Writer, c.Request, payer, contentType)
	if err != nil {
		return nil, err
	}
	RowOf(c).streaming = true
	if a.Audit != nil {
		a.Audit.Add(a.FinishRow(c, http.StatusOK))
	}
	return s, nil
}

func isStreaming(c *gin.Context) bool {
	row := accessOf(c)
	return row != nil && row.streaming
}

// openSession returns the session of a token that a request has sent. Only the request itself counts
// as a use of the session, and the repeated checks of its stream do not.
func (a *Authenticator) openSession(c *gin.Context, token string) (*accounts.Session, error) {
	if !isStreaming(c) {
		return a.Accounts.Session(token)
	}
	if replaced := RowOf(c).newToken; replaced != "" {
		token = replaced
	}
	return a.Accounts.PeekSession(token)
}
