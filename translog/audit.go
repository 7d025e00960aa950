package translog

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"time"

	"golang.org/x/mod/sumdb/note"

	"mirnode/protocol"
)

// LogSource reads a log that is served as in c2sp.org/tlog-tiles. Its answers are not trusted. It
// must bound what it reads: a checkpoint by MaxNoteBytes, a bundle by [MaxBundleBytes]. It is
// called from several goroutines.
type LogSource interface {
	TileReader
	Checkpoint(ctx context.Context) ([]byte, error)
	ReadEntries(ctx context.Context, bundle Tile) ([]byte, error) // see [Tile.EntriesPath]
}

// MaxBundleBytes bounds a bundle of a node's log, whose entries are canonical.
const MaxBundleBytes = TileWidth * (2 + protocol.MaxEntryBytes)

const (
	defaultParallel = 8
	maxParallel     = 64
)

// AuditOptions are the options of [Audit].
type AuditOptions struct {
	CheckTiles bool            // also compare every tile with the recomputed one
	Parallel   int             // reads at a time, at most 64; 0: 8
	Known      *Checkpoint     // a checkpoint verified earlier, which the log must extend
	Cosigners  []note.Verifier // whose cosignatures to verify
	// Progress, if set, is called after each bundle with the number of checked entries.
	Progress func(done, total uint64)
	// Entry, if set, is called for each entry in order. Its error ends the audit and is returned
	// unchanged.
	Entry func(ctx context.Context, index uint64, e protocol.Entry) error
}

// AuditReport is what an audit has checked. After an error it covers the part before it.
type AuditReport struct {
	Checkpoint  Checkpoint               // the log's checkpoint
	Cosigners   []Cosignature            // of AuditOptions.Cosigners
	Entries     uint64                   // read and hashed
	Tiles       uint64                   // read, and equal to the recomputed ones
	Bytes       uint64                   // of entries and tiles
	Kinds       map[protocol.Kind]uint64 // entries of each kind
	First, Last time.Time                // ingestedAt of the first and last entry
	Consistent  bool                     // the log extends AuditOptions.Known
}

// FindingKind is the part of a log that failed an audit.
type FindingKind string

// The kinds of findings.
const (
	BadCheckpoint FindingKind = "checkpoint" // malformed, or not signed by the log's key
	BadEntry      FindingKind = "entry"      // a malformed bundle or entry
	BadTile       FindingKind = "tile"       // a tile that differs from the recomputed one
	BadRoot       FindingKind = "root"       // the signed root is not that of the entries
	BadHistory    FindingKind = "history"    // the log does not extend the checkpoint verified earlier
)

// Finding is the error of an audit that found the log invalid.
type Finding struct {
	Kind  FindingKind
	Where string // a path or an entry's index
	Err   error  // what is wrong
	Fork  *Fork  // for BadHistory: the proof that the log signed contradicting checkpoints, if there is one
}

// Error returns the place and the problem.
func (f *Finding) Error() string { return fmt.Sprintf("%s: %v", f.Where, f.Err) }

// Unwrap returns the problem.
func (f *Finding) Unwrap() error { return f.Err }

// Audit reads a whole log and recomputes its tree from the entries. It checks that every entry is
// canonical, that v's key signed the computed root, and, with CheckTiles, that each served tile
// equals the computed one. The error is a *[Finding] if the log is invalid. Any other error is the
// source's, and proves nothing. Memory use does not depend on the log's size. If a log has fewer
// entries than it claims, the audit ends at the first missing bundle.
func Audit(ctx context.Context, src LogSource, v note.Verifier, o AuditOptions) (AuditReport, error) {
	a := &audit{src: src, o: o, report: AuditReport{Kinds: map[protocol.Kind]uint64{}}}
	if a.o.Parallel <= 0 || a.o.Parallel > maxParallel {
		a.o.Parallel = defaultParallel
	}
	err := a.run(ctx, v)
	return a.report, err
}

// audit is the state of one audit.
type audit struct {
	src    LogSource
	o      AuditOptions
	report AuditReport

	frontier     Frontier // of the entries read so far
	partialTiles PartialTiles
	prefix       Hash // root at the size of the known checkpoint
}

func (a *audit) run(ctx context.Context, v note.Verifier) error {
	data, err := a.src.Checkpoint(ctx)
	if err != nil {
		return fmt.Errorf("reading the checkpoint: %w", err)
	}
	c, err := ParseCheckpoint(data, v)
	if err != nil {
		return &Finding{Kind: BadCheckpoint, Where: "checkpoint", Err: err}
	}
	a.report.Checkpoint, a.report.Cosigners = c, c.Cosigners(a.o.Cosigners)
	if known := a.o.Known; known != nil && known.Origin != c.Origin {
		return &Finding{
			Kind: BadHistory, Where: "checkpoint", Err: fmt.Errorf("the checkpoint verified earlier belongs to %s",
				known.Origin),
		}
	} else if known != nil && known.Size > c.Size {
		return &Finding{Kind: BadHistory, Where: "checkpoint",
			Err: fmt.Errorf("it has %d entries, but one with %d was verified earlier: this copy is out of date, "+
				"or truncated",
				c.Size, known.Size)}
	}
	if err := a.readAll(ctx, c.Size); err != nil {
		return err
	}
	if root := a.frontier.Root(); root != c.Root {
		return &Finding{Kind: BadRoot, Where: fmt.Sprintf("root of %d entries", c.Size),
			Err: fmt.Errorf("the log signed %x, but its entries have the root %x", c.Root, root)}
	}
	return a.checkKnown(ctx, c)
}

// readAll reads all bundles in order, some of them ahead.
func (a *audit) readAll(ctx context.Context, size uint64) error {
	bundles := (size + TileWidth - 1) / TileWidth
	read := func(ctx context.Context, i uint64) (pair, error) { return a.readPair(ctx, i, size) }
	for got, err := range readAhead(ctx, bundles, a.o.Parallel, read) {
		if err != nil {
			return err
		}
		if err := a.add(ctx, got); err != nil {
			return err
		}
		if a.o.Progress != nil {
			a.o.Progress(a.report.Entries, size)
		}
	}
	if !a.o.CheckTiles {
		return nil
	}
	for level := 1; level < tileLevels; level++ { // the partial tiles above the leaves
		if hashes := size >> (level * TileHeight); hashes%TileWidth != 0 {
			t := Tile{Level: level, Index: hashes / TileWidth, Width: int(hashes % TileWidth)}
			if err := a.compareTile(ctx, t, a.partialTiles.tiles[level]); err != nil {
				return err
			}
		}
	}
	return nil
}

// pair is a bundle and the tile with its leaf hashes.
type pair struct {
	tile    Tile
	entries []byte
	hashes  []byte // nil if tiles are not checked
}

func (a *audit) readPair(ctx context.Context, index, size uint64) (pair, error) {
	t, _ := TileIn(0, index, size)
	p := pair{tile: t}
	var err error
	if p.entries, err = a.src.ReadEntries(ctx, t); err != nil {
		return pair{}, fmt.Errorf("reading %s: %w", t.EntriesPath(), err)
	}
	if a.o.CheckTiles {
		if p.hashes, err = a.src.ReadTile(ctx, t); err != nil {
			return pair{}, fmt.Errorf("reading %s: %w", t.Path(), err)
		}
	}
	return p, nil
}

// add checks a bundle's entries, appends them to the tree and compares the tiles that are now full.
func (a *audit) add(ctx context.Context, p pair) error {
	entries, err := ParseEntryBundle(p.entries, p.tile.Width)
	if err != nil {
		return &Finding{Kind: BadEntry, Where: p.tile.EntriesPath(), Err: err}
	}
	leaves := make([]Hash, len(entries))
	for i, data := range entries {
		if err := a.entry(ctx, data); err != nil {
			return err
		}
		leaves[i] = LeafHash(data)
	}
	a.notePrefix(leaves)
	a.report.Bytes += uint64(len(p.entries))
	g := Grow(a.frontier, a.partialTiles, leaves)
	a.frontier, a.partialTiles = g.Frontier(), g.PartialTiles()
	if !a.o.CheckTiles {
		return nil
	}
	g.Tiles(func(t Tile, hashes []byte) {
		switch {
		case err != nil:
		case t.Level == 0:
			err = a.compare(t, hashes, p.hashes)
		case t.Width == TileWidth:
			err = a.compareTile(ctx, t, hashes)
		}
	})
	return err
}

func (a *audit) entry(ctx context.Context, data []byte) error {
	index := a.report.Entries
	e, err := protocol.ParseEntry(data)
	if err != nil {
		return &Finding{Kind: BadEntry, Where: fmt.Sprintf("entry %d", index), Err: err}
	}
	a.report.Entries++
	a.report.Kinds[kindName(a.report.Kinds, e.Kind)]++
	if index == 0 {
		a.report.First = e.IngestedAt
	}
	a.report.Last = e.IngestedAt
	if a.o.Entry != nil {
		return a.o.Entry(ctx, index, e)
	}
	return nil
}

// kindName bounds the number of kinds in the report, which the log determines.
func kindName(kinds map[protocol.Kind]uint64, k protocol.Kind) protocol.Kind {
	const most = 64
	if _, ok := kinds[k]; !ok && !k.Known() && len(kinds) >= most {
		return "other"
	}
	return k
}

// notePrefix computes the root at the size of the known checkpoint, if these leaves reach it.
func (a *audit) notePrefix(leaves []Hash) {
	at := a.frontier.Size()
	if a.o.Known == nil || a.o.Known.Size <= at || a.o.Known.Size > at+uint64(len(leaves)) {
		return
	}
	f := a.frontier
	for _, leaf := range leaves[:a.o.Known.Size-at] {
		f.Append(leaf)
	}
	a.prefix = f.Root()
}

func (a *audit) compareTile(ctx context.Context, t Tile, want []byte) error {
	got, err := a.src.ReadTile(ctx, t)
	if err != nil {
		return fmt.Errorf("reading %s: %w", t.Path(), err)
	}
	return a.compare(t, want, got)
}

func (a *audit) compare(t Tile, want, got []byte) error {
	a.report.Bytes += uint64(len(got))
	if !bytes.Equal(want, got) {
		return &Finding{
			Kind: BadTile, Where: t.Path(), Err: errors.New("its hashes do not match the entries"),
		}
	}
	a.report.Tiles++
	return nil
}

// checkKnown compares the log with the checkpoint that was verified earlier.
func (a *audit) checkKnown(ctx context.Context, c Checkpoint) error {
	known := a.o.Known
	if known == nil {
		return nil
	}
	if known.Size > 0 && a.prefix != known.Root {
		f := &Finding{Kind: BadHistory, Where: fmt.Sprintf("root of the first %d entries", known.Size),
			Err: fmt.Errorf("the log signed %x earlier, but its entries now have the root %x", known.Root, a.prefix)}
		if fork, err := ProveFork(ctx, a.src, *known, c); err == nil {
			f.Fork = &fork
		}
		return f
	}
	a.report.Consistent = true
	return nil
}
