package logindex

import (
	"context"
	"slices"

	"mirnode/internal/format/vindex"
	"mirnode/protocol"
)

// Releases up to a419a0c0 could lose a log's saved rows. A node that was stopped while it was loading
// them replaced them with one empty segment. It then computed a wrong root, and blamed the log for it.

// forgetLostRows reports whether the saved rows of a log must be derived again for that reason. If so,
// it also drops the log's fault, since a real one is found again. The caller has the turn.
func (s *Service) forgetLostRows(ctx context.Context, l *log) (lost bool, err error) {
	lost, err = s.rowsAreLost(ctx, l)
	if err != nil || !lost {
		return false, err
	}
	s.o.Logger.Warn("an earlier version has lost saved rows of the index, so they will be derived again", "log", l.name)
	l.mu.Lock()
	l.fault = nil
	l.mu.Unlock()
	if s.o.Follower {
		return true, nil
	}
	return true, s.saveState(ctx, l)
}

// rowsAreLost reports whether a log's first segment is empty although its entries should have rows.
func (s *Service) rowsAreLost(ctx context.Context, l *log) (bool, error) {
	segments, err := s.o.Store.IndexRows(ctx, l.name, 0, 1)
	if err != nil || len(segments) == 0 {
		return false, err
	}
	next, end, rows, ok := decodeRows(segments[0])
	if !ok || len(rows) > 0 {
		return false, nil
	}
	for next < end {
		entries, err := s.o.Store.Entries(ctx, l.name, next, min(end, next+scanEntries))
		if err != nil || len(entries) == 0 {
			return false, err
		}
		if slices.ContainsFunc(entries, func(e protocol.Entry) bool { return vindex.Covers(e.Kind) }) {
			return true, nil
		}
		next += uint64(len(entries))
	}
	return false, nil
}
