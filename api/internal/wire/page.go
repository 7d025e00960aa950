package wire

import (
	"cmp"
	"net/http"

	"github.com/gin-gonic/gin"

	"mirnode/api/pages"
	"mirnode/internal/format/language"
	"mirnode/internal/reading/words"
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
		p.noteCause(c)
		if p.Status == http.StatusTooManyRequests {
			srv.NoteLimited(c.Request)
		}
		p.SetRetryAfter(c.Writer.Header())
		c.Writer.Header()["Content-Security-Policy"] = PublicCSP
		return WriteBuiltAs(c, p.Status, PageType, func(b []byte) ([]byte, error) {
			choice := PageLanguage(c)
			if _, translated := choice.Language.Refusal(p.Message); !translated {
				choice.Language = nil
			}
			return InLanguage(c, choice, func(choice language.Choice) ([]byte, error) {
				page := pages.Refusal{Site: srv.SiteIn(c, choice)}
				page.LacksRecord = p.Status == http.StatusNotFound && pages.FindID(c.Request.URL.Path) != ""
				page.Message, _ = choice.Shown().Refusal(p.Message)
				page.Hint, _ = choice.Shown().Refusal(p.Hint)
				return pages.Append(b, page)
			})
		})
	}
}

// Site describes the node. A mirror's links lead to a public node. Otherwise, without a LookupURL, they
// lead to where the request went; no such answer is cached.
func (srv *Server) Site(c *gin.Context) pages.Site {
	if h := c.Writer.Header(); (srv.LookupURL == "" || srv.Domain == "") && mayCache(h) {
		h["Cache-Control"] = NoStore
	}
	here := "http://" + c.Request.Host
	if c.Request.TLS != nil {
		here = "https://" + c.Request.Host
	}
	mirrored := srv.Coverage.Now().MirrorOf()
	shared := cmp.Or(mirrored, srv.LookupURL, here)
	return pages.Site{Name: cmp.Or(srv.Domain, c.Request.Host), URL: shared,
		Network: cmp.Or(srv.Network, "production"), Contact: srv.Contact, TipLine: srv.TipLine,
		Accounts: srv.HasAccounts, IsMirror: mirrored != ""}
}

// SiteIn is [Server.Site] for a page that is translated.
func (srv *Server) SiteIn(c *gin.Context, choice language.Choice) pages.Site {
	site := srv.Site(c)
	site.Lang = choice
	site.OutOfDate = words.In(choice.Language).OutOfDate(srv.Coverage.Now().Summary())
	return site
}
