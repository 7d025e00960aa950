package web

import (
	"context"
	"fmt"
	"net/http"
	"path"
	"strings"
	"sync"
	"time"
	"unicode/utf8"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/peerapi"
	"mirnode/api/internal/wire"
	"mirnode/api/pages"
	"mirnode/internal/format/language"
	"mirnode/internal/reading/words"
)

func (a *API) show(c *gin.Context, p pages.Page) error {
	c.Writer.Header()["Content-Security-Policy"] = wire.PublicCSP
	return a.Wire.WritePage(c, wire.PageType, wire.FoundReserve, func(_ context.Context, b []byte) ([]byte, error) {
		return wire.InLanguage(c, language.Choice{}, func(language.Choice) ([]byte, error) { return pages.Append(b, p) })
	})
}

// badgePage is GET /badge.
func (a *API) badgePage(c *gin.Context) error {
	page := pages.NewBadge(a.Wire.Site(c), c.Request.URL.Query())
	if page.Hash == "" && c.Query("hash") != "" {
		return errNoFingerprint()
	}
	return a.show(c, page)
}

const (
	maxManualQuery   = 200 // characters
	manualSearchCost = 100 // reads, because a search reads the whole manual
)

// manualPage is GET /manual, GET /manual/{section} and GET /manual/{section}/{page}.
func (a *API) manualPage(c *gin.Context) error {
	page, ok := pages.NewManual(a.Wire.Site(c), path.Join(c.Param("section"), c.Param("page")))
	if !ok {
		return wire.Refuse(http.StatusNotFound, words.Text("refused.manual.hint"), "%s", words.Text("refused.manual"))
	}
	if page.MovedTo != "" {
		c.Redirect(http.StatusMovedPermanently, page.MovedTo)
		return nil
	}
	if page.Chapter.Name == "" {
		page.Query = strings.TrimSpace(c.Query("q"))
	}
	if page.Query == "" {
		return a.show(c, page)
	}
	if utf8.RuneCountInString(page.Query) > maxManualQuery {
		return wire.BadRequest(words.Text("refused.manual.query.hint"), "%s", words.Text("refused.manual.query"))
	}
	if err := a.Wire.Charge(c, a.Limit.Read, manualSearchCost-1); err != nil {
		return err
	}
	return a.show(c, page)
}

// statusPage is GET /status. It shows nothing but what /node, /peers, /coverage, /log/heads and
// /log/publication do.
func (a *API) statusPage(c *gin.Context) error {
	page := pages.Status{
		Site: a.Wire.Site(c), Version: a.Software, Started: a.Started, Origin: a.LogOrigin, LogKey: a.LogKey,
		Claims: a.Store.Stats().Claims, Peers: a.Peers.List(), Incomplete: a.Coverage.Now().OutOfDate(),
	}
	if details := a.Coverage.Now().Details(time.Time{}); details != nil {
		page.Logs = details.Logs
	}
	if status, ok := a.LocalLog.LogStatus(); ok {
		page.Entries, page.Stopped = status.Size, a.LocalLog.Stopped()
	}
	if a.Machine != nil {
		if p := a.Machine().Publication; p != nil {
			page.Unpublished = p.Reasons
		}
	}
	if page.Stopped == "" && a.Store.Ready() != nil {
		page.Stopped = words.Text("status.readonly")
	}
	logs, _ := a.Store.LogStatuses(0, 16*peerapi.MaxLogs)
	for i := range logs {
		if logs[i].Frozen {
			page.Forks = append(page.Forks, logs[i].Origin)
		}
	}
	return a.show(c, page)
}

var publicFiles = sync.OnceValue(func() map[string]wire.Asset {
	files := map[string]wire.Asset{}
	for name, body := range pages.Files() {
		file := wire.NewAsset(body, wire.ContentTypes[path.Ext(name)])
		file.Gzipped, _ = wire.Compressed(body) // a buffer takes everything
		files[name] = file
	}
	return files
})

// pageFile is GET /js/{file} and GET /static/{file}.
func pageFile(c *gin.Context) error {
	file, ok := publicFiles()[c.Request.URL.Path]
	if !ok {
		return wire.Refuse(http.StatusNotFound, "see /manual/guides/look-up-a-file for the scripts",
			"there is no such file")
	}
	c.Writer.Header()["Content-Security-Policy"] = wire.PublicCSP // a worker has the policy of its script
	c.Header("Cross-Origin-Resource-Policy", "cross-origin")
	if c.Param("file") == "receiver.js" {
		c.Header("Service-Worker-Allowed", "/shared")
	}
	file.Serve(c, wire.DocumentCaching)
	return nil
}

// unreceived is POST /shared, where a phone shares files to the look-up page. The page's service worker
// answers that request on the device, so it gets here only if the browser has lost the worker. The body
// is never read.
func unreceived(c *gin.Context) error {
	c.Header("Connection", "close")
	return wire.BadRequest(words.Text("refused.shared.hint"), "%s", words.Text("refused.shared"))
}

// securityText is GET /.well-known/security.txt (RFC 9116).
func (a *API) securityText(c *gin.Context) error {
	if a.Contact == "" {
		return wire.Refuse(http.StatusNotFound, "the operator can add one with the setting contact",
			"the operator of this node has not given a contact")
	}
	expires := a.Now().UTC().Truncate(24*time.Hour).AddDate(0, 0, 30).Format(time.RFC3339)
	wire.WriteBody(c, http.StatusOK, []string{"text/plain; charset=utf-8"},
		fmt.Appendf(nil, "Contact: %s\nExpires: %s\n", a.Contact, expires))
	return nil
}
