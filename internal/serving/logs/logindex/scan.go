package logindex

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"mirnode/internal/format/vindex"
	"mirnode/protocol"
	"mirnode/store"
)

const (
	// scanEntries is the number of entries that are read at once.
	scanEntries = store.MaxBodies
	// maxPending is the number of waiting rows beyond which a log stops serving its old head, so that
	// it need not keep them all in memory beside the tree.
	maxPending = 1 << 16
	// stepRows is the most rows that one step of a scan adds.
	stepRows = maxPending + segmentRows
	// maxAhead is how many entries of a mirrored log are scanned beyond its next head. Their rows
	// wait in memory, and a later head may never come.
	maxAhead = 1 << 18
)

var (
	errNoKeys   = errors.New("neither this node nor a peer has the record or its keys")
	errRowsGone = errors.New("saved rows of the index can no longer be read")
)

// scan turns the entries before end into rows. goal is the size of the next head.
func (s *Service) scan(ctx context.Context, l *log, end, goal uint64) error {
	for l.scanned < end {
		if l.tree.Len()+vindex.MaxKeys*(len(l.pending)+stepRows) >= vindex.MaxTreeItems {
			return fmt.Errorf("the index is full with %d items", l.tree.Len())
		}
		before := l.scanned
		var err error
		if l.scanned < l.stored {
			err = s.scanSaved(ctx, l)
		} else {
			err = s.scanLog(ctx, l, end)
		}
		if err != nil || l.scanned == before {
			return err
		}
		if len(l.pending) >= maxPending && l.pending[0].Index < goal {
			if err := s.advance(ctx, l, min(goal, l.scanned), nil); err != nil || !l.loaded {
				return err
			}
		}
	}
	return nil
}

// scanSaved takes the next rows from those that an earlier run has saved.
func (s *Service) scanSaved(ctx context.Context, l *log) error {
	before := l.scanned
	err := s.eachSegment(ctx, l, before, func(end uint64, rows []row) bool {
		l.scanned, l.pending = end, append(l.pending, rows...)
		return end < l.stored && len(l.pending) < maxPending
	})
	if err == nil && l.scanned == before {
		l.loaded = false // the next load finds out which rows are left
		return errRowsGone
	}
	return err
}

// scanLog derives the next rows from the entries before end.
func (s *Service) scanLog(ctx context.Context, l *log, end uint64) error {
	entries, err := s.o.Store.Entries(ctx, l.name, l.scanned, min(end, l.scanned+scanEntries))
	if err != nil || len(entries) == 0 {
		return err
	}
	rows, err := s.rowsOf(ctx, l, entries)
	if err != nil {
		return err
	}
	l.scanned, l.pending = l.scanned+uint64(len(entries)), append(l.pending, rows...)
	l.mu.Lock()
	l.unsaved = append(l.unsaved, rows...)
	l.mu.Unlock()
	if len(l.unsaved) >= segmentRows {
		return s.saveRows(ctx, l)
	}
	return nil
}

// rowsOf returns the rows of the entries that come next.
func (s *Service) rowsOf(ctx context.Context, l *log, entries []protocol.Entry) ([]row, error) {
	var rows []row
	for i, e := range entries {
		if vindex.Covers(e.Kind) || e.Kind == protocol.KindIndexRoot {
			rows = append(rows, row{Item: vindex.Item{Index: l.scanned + uint64(i), Kind: e.Kind, Record: e.Record}})
		}
	}
	var covered []*row
	for i := range rows {
		if rows[i].Kind != protocol.KindIndexRoot {
			covered = append(covered, &rows[i])
		}
	}
	lacking, err := s.keysFromStore(ctx, covered)
	switch {
	case err != nil || len(lacking) == 0:
		return rows, err
	case s.o.Follower:
		return rows, s.keysFromLeader(ctx, l, lacking)
	}
	return rows, s.keysFromPeers(ctx, l, lacking)
}

// keysFromStore sets the keys of the rows whose bodies the store has, and returns the other rows.
func (s *Service) keysFromStore(ctx context.Context, rows []*row) (lacking []*row, err error) {
	for part := range slices.Chunk(rows, store.MaxBodies) {
		hashes := make([][32]byte, len(part))
		for i, r := range part {
			hashes[i] = r.Record
		}
		err := s.o.Store.Bodies(ctx, hashes, func(i int, b store.Body) bool {
			// A log may name a record of another kind, whose stored bytes need not be the hashed ones.
			if r := part[i]; b.Raw != nil && b.Kind == r.Kind {
				r.keys, r.borrowed = vindex.KeysOf(r.Kind, b.Raw), false
			} else {
				lacking = append(lacking, r)
			}
			return true
		})
		if err != nil {
			return nil, err
		}
	}
	return lacking, nil
}

// apply adds the rows before a position to the tree. It passes each index-root entry with a wrong
// root to wrong, together with the right one. If wrong is nil, those entries are not checked.
func (l *log) apply(end uint64, wrong func(r row, root vindex.Hash)) {
	done := 0
	for ; done < len(l.pending) && l.pending[done].Index < end; done++ {
		r := l.pending[done]
		for _, key := range r.keys {
			l.tree.Add(key, r.Item)
		}
		l.borrowed = l.borrowed || r.borrowed
		if r.Kind == protocol.KindAssertion {
			l.assertions.Add(1)
		}
		if r.Kind != protocol.KindIndexRoot {
			continue
		}
		if l.logged = r.Record; wrong != nil && l.tree.Root() != r.Record {
			wrong(r, l.tree.Root())
		}
	}
	if l.applied, l.pending = max(l.applied, end), l.pending[done:]; len(l.pending) == 0 {
		l.pending = nil
	}
}

// advance moves the tree to a position that has been scanned, which ends the old head. If the log's
// own roots up to there are right, it calls publish with the new root while readers still wait.
func (s *Service) advance(ctx context.Context, l *log, end uint64, publish func(root vindex.Hash)) error {
	var wrong *row
	var right vindex.Hash
	l.mu.Lock()
	l.apply(end, func(r row, root vindex.Hash) {
		if wrong == nil {
			wrong, right = &r, root
		}
	})
	l.serve(nil, nil)
	if publish != nil && (wrong == nil || !l.borrowed) {
		publish(l.tree.Root())
	}
	l.mu.Unlock()
	if wrong == nil {
		return nil
	}
	return s.wrongEntry(ctx, l, wrong.Index, right)
}
