package publication

import (
	"bytes"
	"cmp"
	"context"
	"encoding/hex"
	"encoding/json"
	"slices"

	"mirnode/internal/serving/peers"
	"mirnode/store"
)

const (
	// maxChecked bounds the newest records that a peer is asked to return.
	maxChecked = 256
	// firstBatch is how many of them are asked for at first. Each further request asks for twice as many.
	firstBatch = 8
	// maxRecordBytes bounds one record as a line of JSON.
	maxRecordBytes = 128 << 10
)

// refusal is a record that a peer has not accepted, although it has processed the record's entry.
type refusal struct {
	index uint64
	size  uint64 // of the log that the peer was asked about; 0 if there was no refusal
}

func (w *Watcher) noteRefusal(r refusal) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.refusal = r
}

// noteReported notes that a signer was told that the log's first entries are not published. If a refusal was the
// reason, those entries no longer hold up later ones.
func (w *Watcher) noteReported(size uint64) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.reported = max(w.reported, min(size, w.refusal.size))
}

// toCheck returns the first of the entries whose records a peer must return, and the one that it most likely lacks.
func (w *Watcher) toCheck(size uint64) (start, doubted uint64) {
	w.mu.Lock()
	defer w.mu.Unlock()
	start = max(w.published, size-min(size, maxChecked))
	if w.reported < size {
		start = max(start, w.reported)
	}
	start = min(start, size-1)
	if w.refusal.size > 0 && start <= w.refusal.index && w.refusal.index < size {
		return start, w.refusal.index
	}
	return start, size - 1 // a mirror stores records in log order
}

// lackingAt returns the index of an unconfirmed record that a peer lacks, unless the peer has them all. It asks
// for one record first, so that a peer that is behind does not send the others again and again.
//
// Each batch counts as soon as it arrives, because a slow link cannot carry them all within one inquiry.
func (w *Watcher) lackingAt(ctx context.Context, p peers.Peer, size uint64) (index uint64, hasAll bool, err error) {
	start, doubted := w.toCheck(size)
	index, hasAll, err = w.fetch(ctx, p, doubted, doubted+1)
	if !hasAll || start+1 == size {
		return index, hasAll, err
	}
	for batch := uint64(firstBatch); start < size; batch *= 2 {
		end := min(start+batch, size)
		if index, hasAll, err = w.fetch(ctx, p, start, end); !hasAll {
			return index, false, err
		}
		w.confirm(p.Domain, end)
		start = end
	}
	return size, true, nil
}

// fetch asks a peer for the records of some entries, and returns the index of the first that it lacks. A record
// that the peer has erased or withholds has reached it. Roots and private claims have only an entry, so the peer
// is not asked for them.
func (w *Watcher) fetch(ctx context.Context, p peers.Peer, start, end uint64) (index uint64, hasAll bool, _ error) {
	entries, err := w.o.Store.Entries(ctx, w.o.Origin.String(), start, end)
	if err != nil || len(entries) == 0 {
		return start, false, cmp.Or(err, store.ErrNotFound)
	}
	var hashes []string
	var indexes []uint64
	for i, entry := range entries {
		if entry.Kind.Known() {
			hashes = append(hashes, hex.EncodeToString(entry.Record[:]))
			indexes = append(indexes, start+uint64(i))
		}
	}
	if len(hashes) == 0 {
		return end, true, nil
	}
	request, _ := json.Marshal(map[string][]string{"records": hashes}) // strings always encode
	data, err := w.o.Client.Post(ctx, p, "/records/fetch", "application/json", request, int64(len(hashes))*maxRecordBytes)
	if err != nil {
		return start, false, err
	}
	lines := slices.Collect(bytes.Lines(data))
	if len(lines) == 0 {
		return indexes[0], false, nil
	}
	for i, text := range lines[:min(len(lines), len(indexes))] { // a very long answer may end early
		var line struct {
			Body, Erased, Withheld json.RawMessage
		}
		if json.Unmarshal(text, &line) != nil || len(line.Body)+len(line.Erased)+len(line.Withheld) == 0 {
			return indexes[i], false, nil //nolint:nilerr // a line that cannot be read confirms nothing
		}
	}
	return end, true, nil
}
