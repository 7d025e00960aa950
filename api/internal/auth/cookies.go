package auth

import (
	"net/http"
	"strings"
	"time"

	"github.com/gin-gonic/gin"

	"mirnode/internal/base/lazyregexp"
	"mirnode/internal/serving/services/accounts"
)

// The cookies of people who log in. The prefix has browsers take them from this very host alone, over
// an encrypted connection; all but Safari treat localhost as one.
const (
	SessionCookie = "__Host-mir-session"
	// BrowserCookie has the nonce by which a browser is recognised when it uses a link.
	BrowserCookie = "__Host-mir-browser"
	// ReturnCookie has the page of the portal that sent the person to the log-in.
	ReturnCookie = "__Host-mir-return"
	// MarkCookie shows that the browser has logged in before, and so may use the reserve of links.
	MarkCookie = "__Host-mir-known"
	// LanguageCookie has the language that the person has chosen for the log-in and the pages behind it.
	LanguageCookie = "__Host-mir-language"

	hostPrefix = "__Host-"
)

// plainCookiesKey is set in the context of a request whose cookies are neither Secure nor prefixed.
const plainCookiesKey = "plainCookies"

// AllowSafariOnLocalhost lets Safari log in at a node whose accounts are at an http:// address,
// which the settings allow for localhost alone. Safari drops Secure cookies there, and the prefix
// requires Secure. The node's own setting decides, so no request can weaken the cookies of a node
// at an https:// address.
func (a *Authenticator) AllowSafariOnLocalhost(engine *gin.Engine) {
	if a.Accounts == nil || !strings.HasPrefix(a.Accounts.URL(), "http://") {
		return
	}
	engine.Use(func(c *gin.Context) {
		if Device(c).Browser == "Safari" {
			c.Set(plainCookiesKey, true)
		}
	})
}

// cookieName returns the name under which this request's browser keeps a cookie.
func cookieName(c *gin.Context, name string) string {
	if c.GetBool(plainCookiesKey) {
		return strings.TrimPrefix(name, hostPrefix)
	}
	return name
}

var portalAddress = lazyregexp.New(`^/(sign|link|portal(/[a-z-]+)?)(\?[\w=&%+.-]*)?$`)

// WantedPage returns the page that has sent a person to the log-in, or "".
func WantedPage(c *gin.Context) string { return portalAddress.FindString(ReadCookie(c, ReturnCookie)) }

// ReturnPage returns where a person goes after the log-in.
func ReturnPage(c *gin.Context) string {
	page := WantedPage(c)
	if page == "" {
		return "/account"
	}
	DropCookie(c, ReturnCookie)
	return page
}

// ReadCookie returns the value of one of the node's cookies, or "".
func ReadCookie(c *gin.Context, name string) string {
	cookie, err := c.Request.Cookie(cookieName(c, name))
	if err != nil {
		return ""
	}
	return cookie.Value
}

// SetCookie gives the browser one of the node's cookies, which no script can read.
func SetCookie(c *gin.Context, name, value string, age time.Duration) {
	http.SetCookie(c.Writer, &http.Cookie{ //nolint:gosec // Secure but for Safari on localhost
		Name: cookieName(c, name), Value: value, Path: "/", MaxAge: int(age.Seconds()),
		Secure: !c.GetBool(plainCookiesKey), HttpOnly: true,
		SameSite: http.SameSiteLaxMode, // links in mails lead to pages that know who is logged in
	})
}

// DropCookie has the browser delete a cookie.
func DropCookie(c *gin.Context, name string) { SetCookie(c, name, "", -time.Second) }

// KeepSession gives the browser the session's token and a fresh mark, if the token is new, and
// notes whose request it is.
func (a *Authenticator) KeepSession(c *gin.Context, s *accounts.Session) {
	RowOf(c).setSession(s)
	if s.Token != "" {
		RowOf(c).newToken = s.Token
		SetCookie(c, SessionCookie, s.Token, accounts.SessionLifetime)
		SetCookie(c, MarkCookie, a.Accounts.MarkBrowser(s), accounts.MarkLifetime)
	}
}

// Nonce returns the browser's nonce. Two tabs share it, so that the link of each is good.
func Nonce(c *gin.Context) string {
	known := ReadCookie(c, BrowserCookie)
	if len(known) != len(accounts.NewNonce()) {
		known = accounts.NewNonce()
	}
	SetCookie(c, BrowserCookie, known, accounts.LinkLifetime+time.Minute)
	return known
}

// Device returns the browser and the system that a request names.
func Device(c *gin.Context) accounts.Device { return accounts.DeviceOf(c.Request.UserAgent()) }
