package directory

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"math"
	"slices"

	"mirnode/client"
	"mirnode/internal/base/refusal"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
)

// Log is a log as far as this node holds it.
type Log struct {
	store.LogStatus
	Covered client.CoveredLog // how current it is; the zero value if the node does not know
}

// LogList returns a page of the logs that the node holds, from an offset on, and the next offset or
// 0. The local log comes first, then those that count for the node's coverage, and then strangers'.
func (d *Directory) LogList(from int) (logs []Log, next int) {
	statuses, _ := d.Logs.LogStatuses(0, math.MaxInt)
	covered := d.coveredLogs()
	for _, status := range statuses {
		logs = append(logs, Log{status, covered[status.Origin]})
	}
	rank := func(l *Log) int {
		switch {
		case l.Own:
			return 0
		case l.Covered.Counts:
			return 1
		}
		return 2
	}
	slices.SortFunc(logs, func(a, b Log) int { return cmp.Or(rank(&a)-rank(&b), cmp.Compare(a.Origin, b.Origin)) })
	return pageOf(logs, from)
}

// coveredLogs returns how current the logs are, by their origins.
func (d *Directory) coveredLogs() map[string]client.CoveredLog {
	covered := make(map[string]client.CoveredLog)
	if details := d.Coverage.Now().Details(d.Now()); details != nil {
		for _, log := range details.Logs {
			covered[log.Origin] = log
		}
	}
	return covered
}

// Log returns the log whose origin has a hash.
func (d *Directory) Log(hash [32]byte) (Log, error) {
	status, held := d.Logs.LogStatusByHash(hash)
	if !held {
		return Log{}, refusal.New(refusal.NotFound, "the list at /logs has the logs that it holds",
			"this node does not hold that log")
	}
	return Log{status, d.coveredLogs()[status.Origin]}, nil
}

// Entry is an entry of a log with its index.
type Entry struct {
	protocol.Entry
	Index uint64
}

// Entries returns a page of the entries before an index, the newest first.
func (d *Directory) Entries(ctx context.Context, log *Log, before uint64) ([]Entry, error) {
	end := min(before, log.Size)
	start := end - min(end, PageSize)
	read, err := d.Logs.Entries(ctx, log.Origin, start, end)
	var entries []Entry
	for i, entry := range slices.Backward(read) {
		entries = append(entries, Entry{entry, start + uint64(i)})
	}
	return entries, err
}

// Content is an entry with the record that it names. Where Record is nil, the other fields say why.
// If they are empty too, the entry has no public record, or the node lacks it.
type Content struct {
	Entry
	Record   protocol.Record
	Erased   *store.ErasedError
	Withheld *client.Withheld
	Blocks   []client.Block
	// MayBeDropped means that the node is a partial one, and the entry is a claim's.
	MayBeDropped bool
}

// Entry returns one entry of a log, with its record if the node may hand that out.
func (d *Directory) Entry(ctx context.Context, log *Log, index uint64) (*Content, error) {
	if index >= log.Size {
		return nil, refusal.New(refusal.NotFound, "the log's own node may already have it",
			"this node does not hold entry %d of that log", index)
	}
	read, err := d.Logs.Entries(ctx, log.Origin, index, index+1)
	if err != nil || len(read) == 0 {
		return nil, cmp.Or(err, store.ErrNotFound)
	}
	found := &Content{Entry: Entry{read[0], index}}
	if !found.Kind.Known() { // such as a private event, or a root
		return found, nil
	}
	var body store.Body
	err = d.Records.Bodies(ctx, [][32]byte{read[0].Record}, func(_ int, b store.Body) bool {
		body = b
		body.Raw = bytes.Clone(b.Raw)
		return false
	})
	switch {
	case err != nil:
	case body.Raw == nil || body.Kind != found.Kind: // a log can call a record anything
		found.Erased, found.MayBeDropped = body.Erased, found.Kind == protocol.KindClaim && d.Partial.Describe() != nil
		found.Blocks, err = d.Blocks.About(ctx, read[0].Record)
	default:
		if found.Withheld = d.Withheld.Record(body.Kind, body.Raw); found.Withheld == nil {
			found.Record, err = protocol.ParseRecord(body.Kind, body.Raw)
		}
	}
	return found, err
}

var errNotLogged = refusal.New(refusal.NotFound, "try again later, or ask another node",
	"this node holds no log entry for that record")

// AssertionPosition returns where the log of its issuer's home has the assertion with an ID.
func (d *Directory) AssertionPosition(ctx context.Context, id [32]byte) (store.LogPosition, error) {
	state, err := d.Records.Assertion(ctx, id)
	switch {
	case errors.Is(err, store.ErrNotFound), err == nil && len(state.Positions) == 0:
		return store.LogPosition{}, d.Blocks.Explain(ctx, id, errNotLogged)
	case err != nil:
		return store.LogPosition{}, err
	}
	return state.Positions[0], nil
}

// RecordPosition returns where a log has the record with a hash. The position has no time.
func (d *Directory) RecordPosition(ctx context.Context, hash [32]byte) (store.LogPosition, error) {
	receipt, err := d.Records.LogReceipt(ctx, hash)
	if errors.Is(err, store.ErrNotFound) {
		err = d.Blocks.Explain(ctx, hash, errNotLogged)
	}
	if err != nil {
		return store.LogPosition{}, err
	}
	origin, err := translog.NoteOrigin(receipt.Checkpoint)
	return store.LogPosition{Origin: origin, Index: receipt.Index}, err
}
