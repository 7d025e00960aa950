package scrub

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"

	"mirnode/internal/base/progress"
	"mirnode/store/internal/dbfile"
	"mirnode/store/internal/envelope"
	"mirnode/store/internal/logdb"
	"mirnode/store/internal/logtree"
	"mirnode/store/kv"
	"mirnode/translog"
)

// Log is a log whose entries produce the root of its checkpoint.
type Log struct {
	logtree.Stored
	entries   kv.Bucket         // nil until it is needed
	corrected map[string][]byte // the right values of damaged entries, by key
}

func (s *scrub) logs(ctx context.Context) error {
	err := kv.Each(s.tx.Bucket(logdb.LogsBucket), func(key, value []byte) error {
		number := uint32(len(s.Logs) + 1)
		stored, err := logtree.Load(s.file.Path, s.tx, number, key, value)
		if err == nil {
			err = s.tree(ctx, &stored)
		}
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if err != nil {
			return s.corrupt("log %d: %v", number, err)
		}
		log := Log{Stored: stored, corrected: make(map[string][]byte)}
		for _, m := range stored.Mended {
			log.corrected[string(m.Key)] = m.Value // the keys of tiles are longer than those of entries
		}
		if len(stored.Mended) > 0 {
			s.harmless("the tree of the log %s has damage that the node repairs", stored.Name)
		}
		s.Logs = append(s.Logs, log)
		return nil
	})
	return cmp.Or(err, s.lost)
}

// tree checks every tile against the tree's edge, and every entry against its tile.
func (s *scrub) tree(ctx context.Context, log *logtree.Stored) error {
	tree := logtree.New(s.file.Path, log.Log, logtree.NewRebuilt(slog.New(slog.DiscardHandler)))
	tree.Use(s.tx)
	// Load has compared the edge with a checkpoint of the whole log. A mirror's may be shorter.
	shorter := log.Checkpoint.Size > 0 && log.Checkpoint.Size < log.Size
	var signed translog.Frontier
	stage := progress.Begin(ctx, fmt.Sprint("checking log ", log.Number), int64(log.Size))
	for start := uint64(0); start < log.Size && ctx.Err() == nil; start += translog.TileWidth {
		end := min(start+translog.TileWidth, log.Size)
		stage.Add(int(end - start))
		if end-start == translog.TileWidth {
			if _, err := tree.Tile(0, start/translog.TileWidth); err != nil {
				return err
			}
		}
		entries, err := tree.Entries(start, end)
		if errors.Is(err, logtree.ErrLost) { // go on, so that peers are asked for all lost entries
			s.Lost = append(s.Lost, logtree.Span{Log: log.Number, Start: start})
			s.lost = err
			shorter = false
			continue
		}
		if err != nil {
			return err
		}
		for i, entry := range entries {
			if shorter && start+uint64(i) < log.Checkpoint.Size {
				signed.Append(logtree.Leaf(entry))
			}
		}
	}
	if shorter && signed.Root() != log.Checkpoint.Root {
		return fmt.Errorf("its first %d entries do not produce the root that was signed", log.Checkpoint.Size)
	}
	log.Mended = append(log.Mended, tree.Mended()...)
	return nil
}

// loggedHash returns the hash in a record's first log entry. It returns the record's own if there is no
// entry, as on a node without a log, or on another branch of a frozen log.
func (s *scrub) loggedHash(r *envelope.Decoded) [32]byte {
	if r.First.Log == 0 {
		return r.RecordHash
	}
	if int(r.First.Log) > len(s.Logs) {
		return [32]byte{}
	}
	log := &s.Logs[r.First.Log-1]
	if log.Header.Frozen {
		return r.RecordHash
	}
	key := dbfile.Number(r.First.Index)
	value, damaged := log.corrected[string(key)]
	if !damaged {
		if log.entries == nil {
			log.entries = s.tx.Bucket(logdb.EntriesBucket).Bucket(logdb.LogKey(log.Number))
		}
		value = log.entries.Get(key)
	}
	entry, _ := logdb.DecodeEntry(value)
	return entry.Record
}
