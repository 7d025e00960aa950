package peerapi

import (
	"context"
	"errors"
	"net/http"
	"strconv"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/wire"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
)

const (
	// MaxEntries is the number of entries in one answer.
	MaxEntries = 4096
	// entriesPerToken is how many entries a token of the budget "peer" pays for.
	entriesPerToken = 1024
)

// How long answers about logs may be cached. A full tile of a named log never changes. /log/ has
// the log of the node's present epoch, so its tiles change when the next epoch begins: caches
// revalidate them with the entity tag.
var (
	lastingCaching    = []string{"public, max-age=31536000, immutable"}
	passingCaching    = []string{"public, max-age=10, must-revalidate"}
	checkpointCaching = []string{"public, no-cache, max-age=0, stale-if-error=0"}
	octets            = []string{"application/octet-stream"}
)

// logOf returns the log of a request: the one that the path names, or else the local one.
func (a *API) logOf(c *gin.Context) (store.LogStatus, error) {
	name := c.Param("origin")
	if name == "" {
		if status, ok := a.Logs.LogStatus(a.LogOrigin); ok && a.LogOrigin != "" {
			return status, nil
		}
		return store.LogStatus{}, wire.Refuse(http.StatusNotFound, "GET /log/heads names the logs that it holds",
			"this node keeps no log of its own")
	}
	hash, ok := wire.ParseHash(name)
	if !ok {
		return store.LogStatus{}, wire.BadRequest("a log is named by the hex SHA-256 of its origin, as in /mirror/{64 "+
			"hex digits}/checkpoint", "this is not a hash")
	}
	if status, ok := a.Logs.LogStatusByHash(hash); ok {
		return status, nil
	}
	return store.LogStatus{}, wire.Refuse(http.StatusNotFound, "GET /log/heads names the logs that it holds",
		"this node does not mirror that log")
}

// checkpoint is GET /log/checkpoint and GET /mirror/{origin}/checkpoint. Cosignatures take a
// moment, so that the newest checkpoint of a busy log has none yet: ?cosigned=true returns the
// newest one that has, and ?witnessed=true the newest one that independent witnesses have cosigned.
func (a *API) checkpoint(c *gin.Context) error {
	values, err := wire.Parameters(c, "cosigned", "witnessed")
	if err != nil {
		return err
	}
	cosigned, err := wire.BoolParameter(values, "cosigned", false)
	if err != nil {
		return err
	}
	witnessed, err := wire.BoolParameter(values, "witnessed", false)
	if err != nil {
		return err
	}
	status, err := a.logOf(c)
	if err != nil {
		return err
	}
	note := newestNote(&status)
	switch {
	case witnessed, cosigned && status.Witnessed.Size >= max(status.Cosigned.Size, 1):
		note = status.Witnessed.Note
	case cosigned:
		note = status.Cosigned.Note
	}
	if len(note) == 0 {
		return wire.Refuse(http.StatusNotFound, "ask again later, or ask the log's own node",
			"this node does not hold such a checkpoint of this log yet")
	}
	answer := wire.NewAsset(note, wire.PlainText[0])
	answer.Serve(c, checkpointCaching)
	return nil
}

// newestNote returns the newest checkpoint, with its cosignatures if there are any.
func newestNote(h *store.LogStatus) []byte {
	if len(h.Witnessed.Note) > 0 && h.Witnessed.Size == h.Checkpoint.Size {
		return h.Witnessed.Note // it has the peers' cosignatures too
	}
	if len(h.Cosigned.Note) > 0 && h.Cosigned.Size == h.Checkpoint.Size {
		return h.Cosigned.Note
	}
	return h.Checkpoint.Note
}

// tile is GET /log/tile/{tile} and GET /mirror/{origin}/tile/{tile}.
func (a *API) tile(c *gin.Context) error {
	if _, err := wire.Parameters(c); err != nil {
		return err
	}
	tile, entries, err := translog.ParseTilePath("tile" + c.Param("tile"))
	if err != nil {
		return wire.BadRequest("as in tile/0/x001/234, tile/0/x001/234.p/5 or tile/entries/x001/234 (C2SP tlog-tiles)",
			"this is not the path of a tile")
	}
	status, err := a.logOf(c)
	if err != nil {
		return err
	}
	ctx := c.Request.Context()
	if err := a.Limit.PeerReads.Acquire(ctx); err != nil {
		return err
	}
	var body []byte
	if entries {
		body, err = a.Contents.EntryBundle(ctx, status.Origin, tile.Index, tile.Width)
	} else {
		body, err = a.Contents.Tiles(status.Origin).ReadTile(ctx, tile)
	}
	a.Limit.PeerReads.Release()
	if errors.Is(err, store.ErrNotFound) {
		return wire.Refuse(http.StatusNotFound, "the log's checkpoint shows its size",
			"the log has not reached this tile")
	}
	if err != nil {
		return err
	}
	caching := passingCaching
	if named := c.Param("origin") != ""; named && tile.Width == translog.TileWidth && !status.Frozen {
		caching = lastingCaching
	}
	a.Metrics.Served.Add(float64(len(body)))
	answer := wire.NewAsset(body, octets[0])
	answer.Serve(c, caching)
	return nil
}

// entries is GET /log/entries and GET /mirror/{origin}/entries.
func (a *API) entries(c *gin.Context) error {
	start, end, err := entryRange(c)
	if err != nil {
		return err
	}
	status, err := a.logOf(c)
	if err != nil {
		return err
	}
	end = min(end, status.Size)
	if start >= end {
		wire.WriteBody(c, http.StatusOK, wire.NDJSONType, nil)
		return nil
	}
	count := int(end - start)
	if err := a.Wire.Charge(c, a.Limit.Peer, count/entriesPerToken); err != nil {
		return err
	}
	reserve := int64(count * (protocol.MaxEntryBytes + 1))
	return a.Wire.WritePage(c, wire.NDJSONType, reserve, func(ctx context.Context, b []byte) ([]byte, error) {
		if err := a.Limit.PeerReads.Acquire(ctx); err != nil {
			return b, err
		}
		defer a.Limit.PeerReads.Release()
		entries, err := a.Contents.Entries(ctx, status.Origin, start, end)
		for _, e := range entries {
			b = append(e.AppendCanonical(b), '\n')
		}
		a.Metrics.Served.Add(float64(len(b)))
		return b, err
	})
}

// entryRange parses start and end. Without an end it returns as many entries as one answer can
// have.
func entryRange(c *gin.Context) (start, end uint64, err error) {
	values, err := wire.Parameters(c, "start", "end")
	if err != nil {
		return 0, 0, err
	}
	if start, err = indexParameter(values, "start", 0); err != nil {
		return 0, 0, err
	}
	if end, err = indexParameter(values, "end", translog.MaxSize); err != nil {
		return 0, 0, err
	}
	if start > end {
		return 0, 0, wire.BadRequest("start is the first index, and end is one past the last", "start is after end")
	}
	return start, min(end, start+MaxEntries), nil
}

func indexParameter(values wire.ParameterValues, name string, fallback uint64) (uint64, error) {
	if !values.Has(name) {
		return fallback, nil
	}
	index, err := strconv.ParseUint(values.Get(name), 10, 64)
	if err != nil || index > translog.MaxSize {
		return 0, wire.BadRequest(name+" is the index of an entry, counted from 0", "%s is not a valid entry index",
			name)
	}
	return index, nil
}
