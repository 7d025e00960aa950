package logread

import (
	"bytes"
	"context"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"time"

	"golang.org/x/mod/sumdb/tlog"

	"mirnode/internal/base/lazyregexp"
)

// perAnswer is how many entries are requested at once: the most that a node returns.
const perAnswer = 4096

// Entry is one leaf of a log.
type Entry struct {
	Line       []byte // the leaf's exact bytes
	IngestedAt time.Time
	Kind       string   // "claim" and others
	Record     [32]byte // SHA-256 of the record's canonical bytes, signature included
}

var entryForm = lazyregexp.New(`^\{` +
	`"ingestedAt":"([0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}\.[0-9]{3}Z)",` +
	`"kind":"([a-z][a-z-]{0,31})","record":"([0-9a-f]{64})"\}$`)

// ParseEntry reads a leaf. It accepts the exact form of docs/spec/receipts.md.
func ParseEntry(line []byte) (Entry, error) {
	if len(line) > maxEntryBytes {
		return Entry{}, fmt.Errorf("%w entry: %d bytes", ErrMalformed, len(line))
	}
	parts := entryForm.FindSubmatch(line)
	if parts == nil {
		return Entry{}, fmt.Errorf("%w entry: %.200q", ErrMalformed, line)
	}
	at, err := time.Parse("2006-01-02T15:04:05.000Z", string(parts[1]))
	if err != nil {
		return Entry{}, fmt.Errorf("%w entry: its ingestedAt: %w", ErrMalformed, err)
	}
	e := Entry{Line: bytes.Clone(line), IngestedAt: at, Kind: string(parts[2])}
	if _, err := hex.Decode(e.Record[:], parts[3]); err != nil {
		return Entry{}, fmt.Errorf("%w entry: its record: %w", ErrMalformed, err)
	}
	return e, nil
}

// Entries reads the entries from start to before end, at most MaxRead, through /entries. A log that
// returns fewer, or more than requested, is malformed.
func (l *Log) Entries(ctx context.Context, start, end int64) ([]Entry, error) {
	if start < 0 || end < start || end-start > MaxRead {
		return nil, fmt.Errorf("%d to %d: at most %d entries can be read", start, end, MaxRead)
	}
	all := make([]Entry, 0, min(end-start, perAnswer))
	for start < end {
		some, err := l.entriesPage(ctx, start, end)
		if err != nil {
			return nil, err
		}
		all, start = append(all, some...), start+int64(len(some))
	}
	return all, nil
}

// entriesPage reads one answer: at least one entry, and only requested ones.
func (l *Log) entriesPage(ctx context.Context, start, end int64) ([]Entry, error) {
	stop := min(end, start+perAnswer)
	body, err := l.get(ctx, fmt.Sprintf("entries?start=%d&end=%d", start, stop), maxEntriesBytes)
	if err != nil {
		return nil, err
	}
	var some []Entry
	for len(body) > 0 {
		line, rest, ended := bytes.Cut(body, []byte("\n"))
		if !ended || int64(len(some)) == stop-start {
			return nil,
				fmt.Errorf(
					"%w entries from %d: a line is not terminated, or there are more than the %d that were requested",
					ErrMalformed, start, stop-start)
		}
		entry, err := ParseEntry(line)
		if err != nil {
			return nil, fmt.Errorf("entry %d: %w", start+int64(len(some)), err)
		}
		some, body = append(some, entry), rest
	}
	if len(some) == 0 {
		return nil, fmt.Errorf("%w entries from %d: there are none, although the checkpoint covers them", ErrMalformed,
			start)
	}
	return some, nil
}

// Bundle reads the n-th bundle of entries, with width entries (C2SP tlog-tiles): 256, or for the
// last bundle what remains of the checkpoint's size.
func (l *Log) Bundle(ctx context.Context, n int64, width int) ([]Entry, error) {
	if n < 0 || width < 1 || width > tileWidth {
		return nil, fmt.Errorf("bundle %d of %d entries: it does not exist", n, width)
	}
	body, err := l.get(ctx, BundlePath(n, width), maxEntriesBytes)
	if err != nil {
		return nil, err
	}
	all := make([]Entry, 0, width)
	for len(body) > 0 {
		if len(body) < 2 || len(body)-2 < int(binary.BigEndian.Uint16(body)) || len(all) == width {
			return nil, fmt.Errorf(
				"%w bundle %d: it does not have %d entries, each preceded by its length", ErrMalformed,
				n, width)
		}
		end := 2 + int(binary.BigEndian.Uint16(body))
		entry, err := ParseEntry(body[2:end])
		if err != nil {
			return nil, fmt.Errorf("entry %d: %w", n*tileWidth+int64(len(all)), err)
		}
		all, body = append(all, entry), body[end:]
	}
	if len(all) != width {
		return nil, fmt.Errorf("%w bundle %d: %d entries instead of %d", ErrMalformed, n, len(all), width)
	}
	return all, nil
}

// LeafTree is a tree in memory (RFC 6962, 2.1), to compute roots and proofs independently of a log.
type LeafTree struct {
	hashes stored
	size   int64
}

// Tree returns the tree of the entries.
func Tree(entries []Entry) *LeafTree {
	t := &LeafTree{}
	for _, e := range entries {
		t.Add(e.Line)
	}
	return t
}

// Add appends a leaf.
func (t *LeafTree) Add(leaf []byte) {
	// StoredHashes fails only if the reader does, which has every hash that was added.
	more, _ := tlog.StoredHashes(t.size, leaf, t.hashes)
	t.hashes, t.size = append(t.hashes, more...), t.size+1
}

// Size is the number of leaves.
func (t *LeafTree) Size() int64 { return t.size }

// Root is the tree's root.
func (t *LeafTree) Root() Hash { return t.RootAt(t.size) }

// RootAt is the root that the tree had at a size; the empty tree's if it never had that size.
func (t *LeafTree) RootAt(size int64) Hash {
	if size < 0 || size > t.size {
		size = 0
	}
	root, _ := tlog.TreeHash(size, t.hashes)
	return root
}

// Reader gives access to the tree's hashes, for the functions of golang.org/x/mod/sumdb/tlog.
func (t *LeafTree) Reader() tlog.HashReader { return t.hashes }

// stored are a tree's hashes in the order of tlog.StoredHashIndex.
type stored []Hash

// ReadHashes implements tlog.HashReader.
func (s stored) ReadHashes(indexes []int64) ([]Hash, error) {
	list := make([]Hash, len(indexes))
	for i, index := range indexes {
		if index < 0 || index >= int64(len(s)) {
			return nil, fmt.Errorf("the tree has no hash %d", index)
		}
		list[i] = s[index]
	}
	return list, nil
}
