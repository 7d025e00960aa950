package webdirectory

import (
	"context"
	"net/http"
	"strconv"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/wire"
	"mirnode/api/pages"
	"mirnode/internal/serving/rules/directory"
	"mirnode/protocol"
	"mirnode/store"
)

// logsPage is GET /logs.
func (a *API) logsPage(c *gin.Context) error {
	if record, asked := c.GetQuery("record"); asked {
		position, err := a.positionOf(c.Request.Context(), record)
		if err == nil {
			c.Redirect(http.StatusFound, pages.EntryPath(position.Origin, position.Index))
		}
		return err
	}
	from, err := offsetOf(c)
	if err != nil {
		return err
	}
	return a.show(c, func(_ context.Context, site pages.Site) (pages.Page, error) {
		logs, next := a.Directory.LogList(from)
		return pages.Logs{Site: site, Logs: logs, Next: next}, nil
	})
}

// positionOf finds the log entry of a record that is named by its hash or by an assertion's ID.
func (a *API) positionOf(ctx context.Context, record string) (store.LogPosition, error) {
	if hash, ok := wire.ParseHash(record); ok {
		return a.Directory.RecordPosition(ctx, hash)
	}
	id, err := protocol.ParseAssertionID(record)
	if err != nil {
		return store.LogPosition{}, wire.BadRequest("send the ID of an assertion, or a record's hash",
			"this link does not name a record")
	}
	return a.Directory.AssertionPosition(ctx, id)
}

// logOf returns the log that the path names.
func (a *API) logOf(c *gin.Context) (directory.Log, error) {
	hash, ok := wire.ParseHash(c.Param("log"))
	if !ok {
		return directory.Log{}, wire.BadRequest("choose one from the list at /logs", "this link does not name a log")
	}
	return a.Directory.Log(hash)
}

// logPage is GET /logs/{log}.
func (a *API) logPage(c *gin.Context) error {
	log, err := a.logOf(c)
	if err != nil {
		return err
	}
	before := log.Size
	if cursor, asked := c.GetQuery("cursor"); asked {
		if before, err = strconv.ParseUint(cursor, 10, 64); err != nil {
			return errNoSuchPage
		}
	}
	return a.show(c, func(ctx context.Context, site pages.Site) (pages.Page, error) {
		entries, err := a.Directory.Entries(ctx, &log, before)
		return pages.Log{Site: site, Log: log, Entries: entries}, err
	})
}

// entryPage is GET /logs/{log}/{index}.
func (a *API) entryPage(c *gin.Context) error {
	log, err := a.logOf(c)
	if err != nil {
		return err
	}
	index, err := strconv.ParseUint(c.Param("index"), 10, 64)
	if err != nil {
		return wire.BadRequest("the entries of a log are numbered from 0", "this link does not name an entry")
	}
	return a.show(c, func(ctx context.Context, site pages.Site) (pages.Page, error) {
		content, err := a.Directory.Entry(ctx, &log, index)
		return pages.Entry{Site: site, Log: log, Content: content}, err
	})
}
