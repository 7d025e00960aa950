package wire

import (
	"cmp"

	"github.com/gin-gonic/gin"

	"mirnode/pages"
)

// The headers of pages. The slices are shared and must not be changed.
var (
	PageType  = []string{"text/html; charset=utf-8"}
	PublicCSP = []string{pages.FilePolicy}
)

// ForPeople answers a browser with a page where a handler fails.
func (srv *Server) ForPeople(h Handler) Handler {
	return func(c *gin.Context) error {
		err := h(c)
		if err == nil || !WantsPage(c) {
			return err
		}
		p := srv.ProblemOf(c.Request.Context(), RequestID(c), err)
		p.SetRetryAfter(c.Writer.Header())
		c.Writer.Header()["Content-Security-Policy"] = PublicCSP
		return WriteBuiltAs(c, p.Status, PageType, func(b []byte) ([]byte, error) {
			return pages.Append(b, pages.Refusal{Site: srv.Site(c), Message: p.Message, Hint: p.Hint})
		})
	}
}

// Site describes the node. Without a LookupURL, links lead to where the request went; no such
// answer is cached.
func (srv *Server) Site(c *gin.Context) pages.Site {
	if h := c.Writer.Header(); (srv.LookupURL == "" || srv.Domain == "") && mayCache(h) {
		h["Cache-Control"] = NoStore
	}
	here := "http://" + c.Request.Host
	if c.Request.TLS != nil {
		here = "https://" + c.Request.Host
	}
	return pages.Site{Name: cmp.Or(srv.Domain, c.Request.Host), URL: cmp.Or(srv.LookupURL, here),
		Network: cmp.Or(srv.Network, "production"), Contact: srv.Contact, Accounts: srv.HasAccounts}
}
