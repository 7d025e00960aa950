package api

import (
	"context"
	"errors"
	"net/http"

	"github.com/gin-gonic/gin"

	"mirnode/gossip/mirror"
	"mirnode/protocol"
	"mirnode/store"
)

// tail is GET /mirror/{origin}/tail: all that a mirror needs that is a little behind.
func (a *API) tail(c *gin.Context) error {
	values, err := parameters(c, "start")
	if err != nil {
		return err
	}
	start, err := indexParameter(values, "start", 0)
	if err != nil {
		return err
	}
	status, err := a.logOf(c)
	// A log that is not held has no checkpoint. 404 would say that the node lacks this route.
	if p, refused := errors.AsType[*problem](err); refused && p.status != http.StatusNotFound {
		return err
	}
	return a.writePage(c, jsonType, pageReserve, func(ctx context.Context, b []byte) ([]byte, error) {
		b = appendDocument(append(b, `{"checkpoint":`...), newestNote(&status))
		if end := status.Checkpoint.Size; start >= end || end-start > mirror.TailEntries {
			return append(b, `,"entries":[],"records":[]}`...), nil
		}
		return a.appendTail(ctx, b, &status, start)
	})
}

// appendTail appends the entries from start up to the checkpoint, and the first of their records.
func (a *API) appendTail(ctx context.Context, b []byte, log *store.LogStatus, start uint64) ([]byte, error) {
	if err := a.peerReads.acquire(ctx); err != nil {
		return b, err
	}
	defer a.peerReads.release()
	entries, err := a.Store.Entries(ctx, log.Origin, start, log.Checkpoint.Size)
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
		b = appendDocument(b, e.AppendCanonical(buffer[:0]))
	}
	b = append(b, `],"records":[`...)
	err = a.Store.Bodies(ctx, hashes, func(i int, body store.Body) bool {
		if i > 0 {
			b = append(b, ',')
		}
		b = appendBody(b, hashes[i], &body)
		return len(b) < mirror.TailBytes
	})
	a.metrics.served.Add(float64(len(b)))
	return append(b, "]}"...), err
}
