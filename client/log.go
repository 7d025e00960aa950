package client

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"time"

	"mirnode/protocol"
	"mirnode/translog"
)

// Log is a log that a node serves: its own, or its mirror of another node's. It is a
// translog.LogSource, so that translog.Audit can verify all of it. It is safe for concurrent use.
type Log struct {
	client *Client
	path   string // before the resources of C2SP tlog-tiles, with a slash at its end
}

var _ translog.LogSource = (*Log)(nil)

// Log returns the log that the node signs itself.
func (c *Client) Log() *Log { return &Log{c, "/log/"} }

// Mirror returns the node's copy of the log with this origin.
func (c *Client) Mirror(origin string) *Log {
	hash := sha256.Sum256([]byte(origin))
	return &Log{c, "/mirror/" + hex.EncodeToString(hash[:]) + "/"}
}

// Checkpoint returns the newest checkpoint, a signed note that translog.ParseCheckpoint verifies.
func (l *Log) Checkpoint(ctx context.Context) ([]byte, error) {
	return l.read(ctx, "checkpoint", nil, translog.MaxNoteBytes)
}

// CosignedCheckpoint returns the newest checkpoint that other nodes have cosigned.
func (l *Log) CosignedCheckpoint(ctx context.Context) ([]byte, error) {
	return l.read(ctx, "checkpoint", query("cosigned", "true"), translog.MaxNoteBytes)
}

// WitnessedCheckpoint returns the newest checkpoint that independent witnesses have cosigned. Check
// it with a [translog.Policy]. The status of the error is 404 if there is none. A node that
// does not support witnesses may answer 400 instead.
func (l *Log) WitnessedCheckpoint(ctx context.Context) ([]byte, error) {
	return l.read(ctx, "checkpoint", query("witnessed", "true"), translog.MaxNoteBytes)
}

// ReadTile returns the hashes of a tile.
func (l *Log) ReadTile(ctx context.Context, t translog.Tile) ([]byte, error) {
	data, err := l.readGrown(ctx, t, translog.Tile.Path, translog.TileWidth*translog.HashSize)
	return data[:min(len(data), t.Width*translog.HashSize)], err
}

// ReadEntries returns a bundle of entries.
func (l *Log) ReadEntries(ctx context.Context, t translog.Tile) ([]byte, error) {
	data, err := l.readGrown(ctx, t, translog.Tile.EntriesPath, translog.MaxBundleBytes)
	return firstEntries(data, t.Width), err
}

// readGrown reads a tile or a bundle. A partial one may be gone since the log has grown: then it is
// the beginning of the full one (C2SP tlog-tiles, "Partial Tiles").
func (l *Log) readGrown(
	ctx context.Context, t translog.Tile, pathOf func(translog.Tile) string, limit int,
) ([]byte, error) {
	data, err := l.read(ctx, pathOf(t), nil, limit)
	if isNotFound(err) && t.Width < translog.TileWidth {
		t.Width = translog.TileWidth
		if full, err := l.read(ctx, pathOf(t), nil, limit); err == nil {
			return full, nil
		}
	}
	return data, err
}

// isNotFound reports whether a node, or a web server that has a copy of its tiles, has answered 404.
func isNotFound(err error) bool {
	if foreign, ok := errors.AsType[*ForeignError](err); ok {
		return foreign.Status == http.StatusNotFound
	}
	refusal, ok := errors.AsType[*Error](err)
	return ok && refusal.Status == http.StatusNotFound
}

// firstEntries cuts a bundle behind its first n entries, each of which has its length before it.
// The reader finds out what is wrong with a bundle.
func firstEntries(bundle []byte, n int) []byte {
	end := 0
	for range n {
		if len(bundle)-end < 2 {
			return bundle
		}
		end = min(len(bundle), end+2+int(binary.BigEndian.Uint16(bundle[end:])))
	}
	return bundle[:end]
}

func (l *Log) read(ctx context.Context, resource string, query url.Values, limit int) ([]byte, error) {
	return l.client.read(ctx, Request{Path: l.path + resource, Query: query, MaxBytes: int64(limit)})
}

// Entries returns the entries from start on, before end (0: all there are), but no more than the
// node gives in one answer.
func (l *Log) Entries(ctx context.Context, start, end uint64) ([]protocol.Entry, error) {
	body, err := l.read(ctx, "entries", query("start", number(start), "end", number(end)), 0)
	if err != nil {
		return nil, err
	}
	var entries []protocol.Entry
	for line := range bytes.Lines(body) {
		entry, err := protocol.ParseEntry(bytes.TrimSuffix(line, []byte{'\n'}))
		if err != nil {
			return nil, fmt.Errorf("%w: %w", ErrAnswer, err)
		}
		entries = append(entries, entry)
	}
	return entries, nil
}

// LogReceipt proves that a record is in a node's log.
type LogReceipt struct {
	Origin  string          `json:"origin"`
	Index   uint64          `json:"index"`
	Entry   json.RawMessage `json:"entry"`                     // as in the receipt: protocol.ParseEntry
	Receipt string          `json:"receipt" answer:"required"` // translog.ParseReceipt
}

// Receipt returns the receipt of a record in the node's own log. id is that of a claim or an
// assertion, or a record's hash in hex.
func (c *Client) Receipt(ctx context.Context, id string) (*LogReceipt, error) {
	return get[LogReceipt](ctx, c, "/log/proof", query("id", id))
}

// LogStatus is what a node holds of a log.
type LogStatus struct {
	Origin     string `json:"origin"`
	Size       uint64 `json:"size"`
	Root       string `json:"root"`
	Checkpoint string `json:"checkpoint"` // the signed note
	Frozen     bool   `json:"frozen"`     // the log showed two histories
}

// LogStatuses are logs that a node holds.
type LogStatuses struct {
	Logs []LogStatus `json:"heads" answer:"required"`
	Next string      `json:"next"` // asks for what changes from now on
}

// Logs returns the logs that a node holds, its own one included: all, or those that have changed
// since the answer whose Next is given.
func (c *Client) Logs(ctx context.Context, since string) (*LogStatuses, error) {
	return get[LogStatuses](ctx, c, "/log/heads", query("since", since))
}

// Fork is a proof that a log showed two histories.
type Fork struct {
	Origin  string        `json:"origin"`
	FoundAt time.Time     `json:"foundAt"`
	FoundBy string        `json:"foundBy"` // the domain of a node
	Proof   translog.Fork `json:"proof"`   // its method Verify checks it
}

// Forks returns the proofs that a node has.
func (c *Client) Forks(ctx context.Context) ([]Fork, error) {
	answer, err := get[struct {
		Forks []Fork `json:"forks" answer:"required"`
	}](ctx, c, "/log/forks", nil)
	if err != nil {
		return nil, err
	}
	return answer.Forks, nil
}

// Record is the body of a record, which log entries commit to by its hash.
type Record struct {
	Hash    string        `json:"record"`
	Kind    protocol.Kind `json:"kind"`
	Body    string        `json:"body"` // protocol.ParseRecord; "" where one of the following is set
	Erased  *Erasure      `json:"erased"`
	Missing bool          `json:"missing"` // the node does not have it, or withholds it

	Withheld *Withheld `json:"withheld,omitzero"` // set together with Missing
}

// Erasure is the reason and the time of an erasure.
type Erasure struct {
	Reason string    `json:"reason"`
	At     time.Time `json:"at"`
}

// MaxRecords is the number of records that one request can ask for.
const MaxRecords = 1000

// Records returns records by their hashes in lower-case hex, at most MaxRecords, in that order.
// Large answers end early: ask again for the rest.
func (c *Client) Records(ctx context.Context, hashes []string) ([]Record, error) {
	body, err := json.Marshal(map[string][]string{"records": hashes})
	if err != nil {
		return nil, err
	}
	answer, err := c.read(ctx, Request{Method: http.MethodPost, Path: "/records/fetch", Body: body})
	if err != nil {
		return nil, err
	}
	var records []Record
	for line := range bytes.Lines(answer) {
		var r Record
		if err := json.Unmarshal(line, &r); err != nil {
			return nil, fmt.Errorf("%w: %w", ErrAnswer, err)
		}
		if len(records) == len(hashes) || r.Hash != hashes[len(records)] {
			return nil, fmt.Errorf("%w: record %q was not asked for", ErrAnswer, r.Hash)
		}
		records = append(records, r)
	}
	if len(records) == 0 && len(hashes) > 0 {
		return nil, fmt.Errorf("%w: it has no record", ErrAnswer)
	}
	return records, nil
}
