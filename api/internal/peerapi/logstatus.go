package peerapi

import (
	"context"
	"encoding/hex"
	"errors"
	"net/http"
	"strconv"
	"strings"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/wire"
	"mirnode/client"
	"mirnode/internal/base/strictjson"
	"mirnode/internal/serving/peers"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
)

const (
	// MaxLogs is the number of logs in one answer.
	MaxLogs = 256
	// maxLogBytes ends an answer early, in bytes. A checkpoint has up to 16 KiB with its
	// cosignatures.
	maxLogBytes = 1 << 20
	// maxForks and maxForkBytes bound the proofs in one answer. It has one for each log.
	maxForks     = 64
	maxForkBytes = 3 << 20
)

// listLogs is GET /log/heads. A cursor is a version of the store. The store recognises those of
// earlier runs and returns everything.
func (a *API) listLogs(c *gin.Context) error {
	values, err := wire.Parameters(c, "since")
	if err != nil {
		return err
	}
	since, err := strconv.ParseUint(values.Get("since"), 10, 64)
	if err != nil {
		since = 0 // no cursor, or another node's: everything
	}
	c.Writer.Header()[peers.SoftwareHeader] = a.Software // peers ask here often, and show it
	logs, next := a.Logs.LogStatuses(since, MaxLogs)
	return wire.WriteBuilt(c, http.StatusOK, func(b []byte) ([]byte, error) {
		b = append(b, `{"heads":[`...)
		first := len(b)
		for i := range logs {
			if len(logs[i].Checkpoint.Note) == 0 {
				continue // an empty mirror
			}
			if len(b) > first {
				b = append(b, ',')
			}
			if b = appendLogStatus(b, &logs[i]); len(b) >= maxLogBytes {
				next = logs[i].Version // they are sorted by version
				break
			}
		}
		b = append(b, `],"next":"`...)
		return append(strconv.AppendUint(b, next, 10), `"}`...), nil
	})
}

func appendLogStatus(b []byte, h *store.LogStatus) []byte {
	b = strictjson.AppendString(append(b, `{"origin":`...), h.Origin)
	b = strconv.AppendUint(append(b, `,"size":`...), h.Checkpoint.Size, 10)
	b = hex.AppendEncode(append(b, `,"root":"`...), h.Checkpoint.Root[:])
	b = wire.AppendDocument(append(b, `","checkpoint":`...), newestNote(h))
	b = strconv.AppendBool(append(b, `,"frozen":`...), h.Frozen)
	return append(b, '}')
}

// proof is GET /log/proof.
func (a *API) proof(c *gin.Context) error {
	values, err := wire.Parameters(c, "id")
	if err != nil {
		return err
	}
	record, err := a.recordOf(c, values.Get("id"))
	if err != nil {
		return err
	}
	receipt, err := a.receipt(c.Request.Context(), record)
	if errors.Is(err, store.ErrNotFound) {
		return wire.Refuse(http.StatusNotFound,
			`GET /claims/{id} returns the logs that have a claim ("places"), GET /assertions/{id} has an `+
				"assertion's receipt; or ask the record's own node", "this record is not in this node's local log")
	}
	if err != nil {
		return err
	}
	return wire.WriteValue(c, http.StatusOK, client.LogReceipt{
		Origin: wire.OriginOf(&receipt), Index: receipt.Index, Entry: receipt.Entry, Receipt: string(receipt.Marshal()),
	})
}

// recordOf returns the hash of the record that ?id= names: by its hash, or by the ID of a claim or
// an assertion.
func (a *API) recordOf(c *gin.Context, id string) ([32]byte, error) {
	if record, ok := wire.ParseHash(strings.ToLower(id)); ok {
		return record, nil
	}
	if assertion, err := protocol.ParseAssertionID(id); err == nil {
		held, err := a.Records.Assertion(c.Request.Context(), assertion)
		return held.RecordHash, err
	}
	sigHash, err := protocol.ParseClaimID(id)
	if err != nil {
		return sigHash, wire.BadRequest("?id= is the ID of a claim or an assertion, or a record's hash in hex",
			"this is neither an ID nor a hash")
	}
	record, err := a.Records.Claim(c.Request.Context(), sigHash)
	return record.RecordHash, err
}

// forks is GET /log/forks.
func (a *API) forks(c *gin.Context) error {
	if _, err := wire.Parameters(c); err != nil {
		return err
	}
	return a.Wire.WritePage(c, wire.JSONType, maxForkBytes, func(ctx context.Context, b []byte) ([]byte, error) {
		if err := a.Limit.PeerReads.Acquire(ctx); err != nil {
			return b, err
		}
		defer a.Limit.PeerReads.Release()
		saved, err := a.Logs.Forks(ctx)
		if err != nil {
			return b, err
		}
		return appendForks(b, saved)
	})
}

// appendForks appends a proof for each log, as many as one answer can have.
func appendForks(b []byte, saved []store.SavedFork) ([]byte, error) {
	b = append(b, `{"forks":[`...)
	shown := make(map[string]bool)
	for _, f := range saved {
		if shown[f.Proof.Origin] || len(shown) == maxForks {
			continue
		}
		item, err := strictjson.MarshalAnswer(client.Fork{
			Origin: f.Proof.Origin, FoundAt: f.FoundAt, FoundBy: f.FoundBy, Proof: f.Proof,
		})
		if err != nil {
			return b, err
		}
		if len(b)+len(item) > maxForkBytes {
			break
		}
		if len(shown) > 0 {
			b = append(b, ',')
		}
		b, shown[f.Proof.Origin] = append(b, item...), true
	}
	return append(b, `]}`...), nil
}

// receipt returns the receipt of a record in the local log, or store.ErrNotFound.
func (a *API) receipt(ctx context.Context, record [32]byte) (translog.Receipt, error) {
	if a.LogOrigin == "" {
		return translog.Receipt{}, store.ErrNotFound
	}
	return a.Records.Receipt(ctx, record)
}
