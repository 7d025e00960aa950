package api

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"path"
	"strings"
	"sync"
	"time"

	"github.com/gin-gonic/gin"

	"mirnode/pages"
)

var (
	pageType  = []string{"text/html; charset=utf-8"}
	publicCSP = []string{pages.Policy}
	byAccept  = []string{"Accept"}
)

// pageRoutes adds the pages that need no account.
func (a *API) pageRoutes(engine *gin.Engine) {
	for route, h := range map[string]handlerFunc{
		"/": a.lookupPage, "/a/:id": a.sharePage, "/a/:id/qr.svg": a.qrCode, "/a/:id/preview.png": a.preview,
		"/proof/:id": a.savedProof, "/badge": a.badgePage, "/status": a.statusPage,
		"/manual": a.manualPage, "/manual/:page": a.manualPage,
		"/js/:file": pageFile, "/static/:file": pageFile, "/.well-known/security.txt": a.securityText,
	} {
		a.get(engine, route, a.readBudget, a.forPeople(h), within(a.work.Deadline))
	}
	engine.POST("/assertions/states", a.limited(a.readBudget), within(a.work.Deadline), a.handle(a.states))
}

// wantsPage reports whether a browser asks for a page to show. They name text/html first. So does Java's
// HttpURLConnection, whose callers want JSON.
func wantsPage(c *gin.Context) bool {
	accept := c.Request.Header.Get("Accept")
	return strings.HasPrefix(accept, "text/html") && !strings.HasPrefix(accept, "text/html, image/gif") &&
		!strings.Contains(accept, "application/json")
}

// forPeople answers a browser with a page where a handler fails.
func (a *API) forPeople(h handlerFunc) handlerFunc {
	return func(c *gin.Context) error {
		err := h(c)
		if err == nil || !wantsPage(c) {
			return err
		}
		p := a.problemOf(c.Request.Context(), requestID(c), err)
		p.setRetryAfter(c.Writer.Header())
		c.Writer.Header()["Content-Security-Policy"] = publicCSP
		return writeBuiltAs(c, p.status, pageType, func(b []byte) ([]byte, error) {
			return pages.Append(b, pages.Refusal{Site: a.site(c), Message: p.message, Hint: p.hint})
		})
	}
}

// site describes the node. Without a LookupURL, links lead to where the request went; no such answer is cached.
func (a *API) site(c *gin.Context) pages.Site {
	here := "http://" + c.Request.Host
	if c.Request.TLS != nil {
		here = "https://" + c.Request.Host
	}
	return pages.Site{Name: cmp.Or(a.Domain, c.Request.Host), URL: cmp.Or(a.LookupURL, here),
		Network: cmp.Or(a.Network, "production"), Contact: a.Contact, Accounts: a.Accounts != nil}
}

func (a *API) show(c *gin.Context, p pages.Page) error {
	c.Writer.Header()["Content-Security-Policy"] = publicCSP
	return a.writePage(c, pageType, foundReserve, func(_ context.Context, b []byte) ([]byte, error) {
		return pages.Append(b, p)
	})
}

// lookupPage is GET /.
func (a *API) lookupPage(c *gin.Context) error {
	c.Writer.Header().Add("Vary", "Accept")
	switch id := pages.FindID(c.Query("q")); {
	case id != "":
		c.Redirect(http.StatusFound, "/a/"+id)
	case !wantsPage(c):
		c.Redirect(http.StatusFound, "/docs")
	default:
		return a.show(c, pages.Lookup{Site: a.site(c), Wrong: c.Query("q")})
	}
	return nil
}

// badgePage is GET /badge.
func (a *API) badgePage(c *gin.Context) error {
	page := pages.NewBadge(a.site(c), c.Request.URL.Query())
	if page.Hash == "" && c.Query("hash") != "" {
		return errNoFingerprint
	}
	return a.show(c, page)
}

// manualPage is GET /manual and GET /manual/{page}.
func (a *API) manualPage(c *gin.Context) error {
	page, ok := pages.NewManual(a.site(c), c.Param("page"))
	if !ok {
		return refuse(http.StatusNotFound, "see the list at /manual", "the manual has no such page")
	}
	return a.show(c, page)
}

// statusPage is GET /status. It shows nothing but what /node, /peers and /log/heads do.
func (a *API) statusPage(c *gin.Context) error {
	page := pages.Status{
		Site: a.site(c), Version: a.software[0], Started: a.started, Origin: a.origin, LogKey: a.LogKey,
		Claims: a.Store.Stats().Claims, Peers: a.peerList.now(),
	}
	if status, ok := a.localLog(); ok {
		page.Entries, page.Stopped = status.Size, logCheck(a.logState(status), a.Store.Ready()).Detail
	}
	if page.Stopped == "" && a.Store.Ready() != nil {
		page.Stopped = "the store is read-only"
	}
	logs, _ := a.Store.LogStatuses(0, 16*maxLogs)
	for i := range logs {
		if logs[i].Frozen {
			page.Forks = append(page.Forks, logs[i].Origin)
		}
	}
	return a.show(c, page)
}

var publicFiles = sync.OnceValue(func() map[string]asset {
	files := map[string]asset{}
	for name, body := range pages.Files() {
		file := newAsset(body, contentTypes[path.Ext(name)])
		file.gzipped, _ = compressed(body) // a buffer takes everything
		files[name] = file
	}
	return files
})

// pageFile is GET /js/{file} and GET /static/{file}.
func pageFile(c *gin.Context) error {
	file, ok := publicFiles()[c.Request.URL.Path]
	if !ok {
		return refuse(http.StatusNotFound, "see /manual/pages for the scripts", "there is no such file")
	}
	c.Writer.Header()["Content-Security-Policy"] = publicCSP // a worker has the policy of its script
	c.Header("Cross-Origin-Resource-Policy", "cross-origin")
	file.serve(c, documentCaching)
	return nil
}

// securityText is GET /.well-known/security.txt (RFC 9116).
func (a *API) securityText(c *gin.Context) error {
	if a.Contact == "" {
		return refuse(http.StatusNotFound, "the setting is contact", "the operator of this node names no contact")
	}
	expires := a.Now().UTC().Truncate(24*time.Hour).AddDate(0, 0, 30).Format(time.RFC3339)
	writeBody(c, http.StatusOK, []string{"text/plain; charset=utf-8"},
		fmt.Appendf(nil, "Contact: %s\nExpires: %s\n", a.Contact, expires))
	return nil
}
