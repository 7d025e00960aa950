package auth

import (
	"net/http"
	"strings"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/wire"
	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/services/accounts"
)

// PersonHandler answers a request of a person who is logged in: with a value for JSON, or a
// redirection.
type PersonHandler func(c *gin.Context, s *accounts.Session) (any, error)

// Redirection leads a browser that sent a form to a page.
type Redirection string

// WithAccounts refuses the request on a node without accounts. No other origin may read the
// answers: they are about the person whose cookies the browser sends.
func (a *Authenticator) WithAccounts(h wire.Handler) wire.Handler {
	return func(c *gin.Context) error {
		if a.AccountsSealed {
			return refusal.ErrAccountsSealed
		}
		if a.Accounts == nil {
			return wire.Refuse(http.StatusNotFound,
				"the node's operator can turn accounts on with `mir setup --accounts`, which sets accounts.url",
				"this node does not offer accounts")
		}
		c.Writer.Header().Del("Access-Control-Allow-Origin")
		RowOf(c) // changes are logged, and so are attempts
		return h(c)
	}
}

// OfPerson makes the handler of a request that needs a session. Programs may send it if they have
// the scope "account" and programs is set.
func (a *Authenticator) OfPerson(h PersonHandler, programs bool) wire.Handler {
	return func(c *gin.Context) error {
		if _, err := wire.Parameters(c); err != nil {
			return err
		}
		s, err := a.Person(c, programs)
		if err != nil {
			return err
		}
		answer, err := h(c, s)
		if id := c.Param("orgId"); id != "" { // strangers write nothing into an organisation's log
			if role, _ := a.Accounts.RoleIn(s, id); role != "" || err == nil {
				RowOf(c).Organisation = id
			}
		}
		if err != nil {
			return err
		}
		if page, ok := answer.(Redirection); ok {
			c.Redirect(http.StatusSeeOther, string(page))
			return nil
		}
		return wire.WriteValue(c, http.StatusOK, answer)
	}
}

// Person is [Authenticator.Session], but refuses programs unless they are allowed.
func (a *Authenticator) Person(c *gin.Context, programs bool) (*accounts.Session, error) {
	s, err := a.Session(c)
	if err == nil && s.Scopes != nil && !programs {
		err = errProgram
	}
	return s, err
}

var errProgram = wire.Refuse(http.StatusForbidden, "do it in a browser, at /account or /portal",
	"programs are not allowed to do this")

// Session returns the session of a request: of the token that a program sends, or of a browser's
// cookie. Requests that other sites have a browser send are refused. The person pays for the request,
// unless it is a browser's read, which leaves nothing on disk.
func (a *Authenticator) Session(c *gin.Context) (*accounts.Session, error) {
	s, err := a.findSession(c)
	if err != nil || (s.Scopes == nil && wire.Reads(c.Request.Method)) {
		return s, err
	}
	if err := a.admit(c); err != nil {
		return nil, err
	}
	return s, nil
}

// browserSession returns the session of a person who acts for an issuer, and refuses programs. The
// issuer pays for such a request, so the caller has to admit it.
func (a *Authenticator) browserSession(c *gin.Context) (*accounts.Session, error) {
	s, err := a.findSession(c)
	if err == nil && s.Scopes != nil {
		err = errProgram
	}
	return s, err
}

func (a *Authenticator) findSession(c *gin.Context) (*accounts.Session, error) {
	if scheme, token, ok := strings.Cut(c.GetHeader("Authorization"), " "); ok && strings.EqualFold(scheme, "Bearer") {
		s, err := a.openSession(c, token)
		if RowOf(c).Keyed = true; err == nil {
			RowOf(c).setSession(s)
		}
		if err == nil && s.Scopes == nil {
			return nil, wire.Refuse(http.StatusUnauthorized, "run `mir login` to get a token",
				"this is not a program's token")
		}
		return s, err
	}
	if err := a.CrossOrigin.Check(c.Request); err != nil {
		return nil, wire.Refuse(http.StatusForbidden, "open /account on this node", "another site sent this request")
	}
	s, err := a.openSession(c, ReadCookie(c, SessionCookie))
	if err != nil {
		return nil, err
	}
	if s.Scopes != nil {
		return nil, wire.Refuse(http.StatusUnauthorized, "log in", "this is a program's token")
	}
	a.KeepSession(c, s)
	if s.Limited() && !openToCodes[c.FullPath()] {
		return nil, accounts.ErrLimited
	}
	return s, nil
}

// HasSession reports whether a browser's session is all that a request has to say who sends it.
func (a *Authenticator) HasSession(c *gin.Context) bool {
	return a.Accounts != nil && c.GetHeader(APIKeyHeader)+c.GetHeader("Authorization") == "" &&
		ReadCookie(c, SessionCookie) != ""
}
