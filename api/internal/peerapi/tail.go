package peerapi

import (
	"context"
	"errors"
	"net/http"
	"strconv"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/limit"
	"mirnode/api/internal/wire"
	"mirnode/gossip/mirror"
	"mirnode/protocol"
	"mirnode/store"
)

// tail is GET /mirror/{origin}/tail: all that a mirror needs that is a little behind.
func (a *API) tail(c *gin.Context) error {
	values, err := wire.Parameters(c, "start")
	if err != nil {
		return err
	}
	start, err := indexParameter(values, "start", 0)
	if err != nil {
		return err
	}
	status, err := a.logOf(c)
	// A log that is not held has no checkpoint. 404 would say that the node lacks this route.
	if p, refused := errors.AsType[*wire.Problem](err); refused && p.Status != http.StatusNotFound {
		return err
	}
	return a.Wire.WritePage(c, wire.JSONType, limit.PageReserve, func(ctx context.Context, b []byte) ([]byte, error) {
		b = wire.AppendDocument(append(b, `{"checkpoint":`...), newestNote(&status))
		if !status.Own && status.Processed < status.Checkpoint.Size {
			b = strconv.AppendUint(append(b, `,"pendingFrom":`...), status.Processed, 10)
		}
		if end := status.Checkpoint.Size; start >= end || end-start > mirror.TailEntries {
			return append(b, `,"entries":[],"records":[]}`...), nil
		}
		return a.appendTail(ctx, b, &status, start)
	})
}

// appendTail appends the entries from start up to the checkpoint, and the first of their records.
func (a *API) appendTail(ctx context.Context, b []byte, log *store.LogStatus, start uint64) ([]byte, error) {
	if err := a.Limit.PeerReads.Acquire(ctx); err != nil {
		return b, err
	}
	defer a.Limit.PeerReads.Release()
	entries, err := a.Contents.Entries(ctx, log.Origin, start, log.Checkpoint.Size)
	if err != nil {
		return b, err
	}
	b = append(b, `,"entries":[`...)
	hashes := make([][32]byte, len(entries))
	for i, e := range entries {
		if hashes[i] = e.Record; i > 0 {
			b = append(b, ',')
		}
		var buffer [protocol.MaxEntryBytes]byte
		b = wire.AppendDocument(b, e.AppendCanonical(buffer[:0]))
	}
	b = append(b, `],"records":[`...)
	err = a.Contents.Bodies(ctx, hashes, func(i int, body store.Body) bool {
		if i > 0 {
			b = append(b, ',')
		}
		b = a.appendBody(b, hashes[i], &body)
		return len(b) < mirror.TailBytes
	})
	a.Metrics.Served.Add(float64(len(b)))
	return append(b, "]}"...), err
}
