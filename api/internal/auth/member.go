package auth

import (
	"github.com/gin-gonic/gin"

	"mirnode/internal/serving/services/hosted"
)

// memberCaller returns the caller for a request about an issuer that a member of its organisation
// sends from a browser. member is false where the request has an API key, or no session. What is
// sensitive needs a confirmation.
func (a *Authenticator) memberCaller(
	c *gin.Context, issuer string, sensitive bool,
) (caller hosted.Caller, member bool, err error) {
	if a.Accounts == nil || len(c.Request.Header[APIKeyHeader]) > 0 || ReadCookie(c, SessionCookie) == "" {
		return caller, false, nil
	}
	s, err := a.browserSession(c)
	if err != nil {
		return caller, true, err
	}
	if caller, err = a.Organisations.ActFor(c.Request.Context(), s, issuer); err != nil {
		return caller, true, err
	}
	RowOf(c).setCaller(&caller)
	if err := a.admit(c); err != nil {
		return caller, true, err
	}
	if sensitive {
		err = a.Accounts.Confirmed(s)
	}
	return caller, true, err
}
