package peerapi

import (
	"crypto/sha256"
	"encoding/hex"
	"net/http"
	"strconv"
	"strings"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/wire"
	"mirnode/client"
	"mirnode/internal/serving/logs/logindex"
	"mirnode/protocol"
)

// keysPerToken is the number of entries whose keys a token of the budget "peer" pays for.
const keysPerToken = 8

// indexHeads is GET /log/index.
func (a *API) indexHeads(c *gin.Context) error {
	values, err := wire.Parameters(c, "logs", "since")
	if err != nil {
		return err
	}
	origins, err := wire.Origins(values, "logs")
	if err != nil {
		return err
	}
	if origins == nil {
		return wire.WriteValue(c, http.StatusOK, a.Index.Changes(c.Request.Context(), values.Get("since")))
	}
	return wire.WriteValue(c, http.StatusOK, a.Index.Heads(c.Request.Context(), origins))
}

// indexKeys is GET /log/index/keys.
func (a *API) indexKeys(c *gin.Context) error {
	values, err := wire.Parameters(c, "log", "entries")
	if err != nil {
		return err
	}
	const hint = "send ?log= with an origin, and entries= with log positions that are separated by commas"
	origins, err := wire.Origins(values, "log")
	if err != nil {
		return err
	}
	texts := strings.Split(values.Get("entries"), ",")
	if len(origins) != 1 || len(texts) > logindex.MaxEntries {
		return wire.BadRequest(hint, "name one log and 1 to %d of its entries", logindex.MaxEntries)
	}
	indexes := make([]uint64, len(texts))
	for i, text := range texts {
		if indexes[i], err = strconv.ParseUint(text, 10, 62); err != nil {
			return wire.BadRequest(hint, "%.30q is not a log position", text)
		}
	}
	if err := a.Wire.Charge(c, a.Limit.Peer, len(indexes)/keysPerToken); err != nil {
		return err
	}
	entries, err := a.Index.Keys(c.Request.Context(), origins[0], indexes)
	if err != nil {
		return err
	}
	return wire.WriteValue(c, http.StatusOK, entries)
}

// indexSelection is GET /log/index/selection.
func (a *API) indexSelection(c *gin.Context) error {
	values, err := wire.Parameters(c, "log", "hash", "issuer")
	if err != nil {
		return err
	}
	origins, err := wire.Origins(values, "log")
	if err != nil {
		return err
	}
	artifact, err := hex.DecodeString(values.Get("hash"))
	if len(origins) != 1 || err != nil || len(artifact) != sha256.Size || !protocol.IsIssuerID(values.Get("issuer")) {
		return wire.BadRequest("send ?log= with an origin, hash= with a SHA-256 in hex, and issuer= with an ID",
			"name one log, one file and one issuer")
	}
	selection, err := a.Index.Selection(c.Request.Context(), origins[0], [32]byte(artifact), values.Get("issuer"))
	if err != nil {
		return err
	}
	return wire.WriteValue(c, http.StatusOK, client.IndexSelection{Selection: selection})
}

// indexFaults is GET /log/index/faults.
func (a *API) indexFaults(c *gin.Context) error {
	if _, err := wire.Parameters(c); err != nil {
		return err
	}
	return wire.WriteValue(c, http.StatusOK, a.Index.Faults())
}
