// Package webdirectory serves the pages of issuers, domains and subjects (parties.go), and those of
// logs and their entries (logs.go). Package directory gathers the facts, and package pages presents
// them. The handlers ignore unknown parameters, because social networks add their own to links.
package webdirectory

import (
	"context"
	"strconv"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/limit"
	"mirnode/api/internal/wire"
	"mirnode/api/pages"
	"mirnode/internal/serving/logs/partial"
	"mirnode/internal/serving/rules/directory"
	"mirnode/store"
)

// Claims reads which claims a request asks for.
type Claims interface {
	AskedClaims(c *gin.Context) (store.Query, partial.Reader, error)
}

// API has the handlers for the directory. It is safe for concurrent use.
type API struct {
	Wire      *wire.Server
	Limit     *limit.Set
	Directory *directory.Directory
	Claims    Claims
}

var errNoSuchPage = wire.BadRequest("start again at the first page", "this link does not lead to a page of this list")

// show answers with the page that build makes.
func (a *API) show(c *gin.Context, build func(context.Context, pages.Site) (pages.Page, error)) error {
	c.Writer.Header()["Content-Security-Policy"] = wire.PublicCSP
	return a.Wire.WritePage(c, wire.PageType, wire.FoundReserve, func(ctx context.Context, b []byte) ([]byte, error) {
		page, err := build(ctx, a.Wire.Site(c))
		if err != nil {
			return b, err
		}
		return pages.Append(b, page)
	})
}

// offsetOf parses the cursor of a list that the node has in memory.
func offsetOf(c *gin.Context) (int, error) {
	offset, err := strconv.ParseUint(c.DefaultQuery("cursor", "0"), 10, 31)
	if err != nil {
		return 0, errNoSuchPage
	}
	return int(offset), nil
}
