package assertions

import (
	"context"
	"encoding/binary"
	"strconv"
	"strings"

	"mirnode/protocol"
)

// A cursor of the list of changes is the sealed mark of the store's newest record, a dot, and the last
// revision that the reader has got. The seal covers the revision too.

const (
	changesQuery = "changes"
	cursorBase   = 36
)

// markOf returns what a cursor says about a record: its sequence and its time of arrival. A restored
// store gives the same sequences to other records, which the time reveals. readable is false, and the
// time zero, if the record is erased or damaged.
func (s *Service) markOf(ctx context.Context, seq uint64) (mark [16]byte, readable bool, _ error) {
	if seq == 0 {
		return mark, false, nil
	}
	binary.BigEndian.PutUint64(mark[8:], seq)
	records, _, err := s.store.Follow(ctx, seq-1, 1, func(protocol.Kind, []byte) bool { return true })
	if len(records) > 0 {
		binary.BigEndian.PutUint64(mark[:8], uint64(records[0].IngestedAt.UnixMilli()))
	}
	return mark, len(records) > 0, err
}

// sealChangesCursor returns the cursor of a reader who has got all changes up to a revision.
func (s *Service) sealChangesCursor(ctx context.Context, revision uint64) (string, error) {
	tail := "." + strconv.FormatUint(revision, cursorBase)
	mark, _, err := s.markOf(ctx, s.store.Stats().LastSeq)
	return s.store.SealCursor(mark, changesQuery+tail) + tail, err
}

// openChangesCursor returns the revision in a cursor. An invalid cursor is a refusal.
func (s *Service) openChangesCursor(ctx context.Context, cursor string) (revision uint64, _ error) {
	const hint = "read the list again from its beginning, without a cursor"
	switch cursor {
	case "":
		return 0, nil
	case "now":
		return s.changes.Latest(), nil
	}
	sealed, number, _ := strings.Cut(cursor, ".")
	given, err := s.store.OpenCursor(sealed, changesQuery+cursor[len(sealed):])
	if err != nil {
		return 0, invalid(hint, "the cursor does not belong to this node's list")
	}
	// A cursor of release 0.5 has no number or several. It gives 0, so its reader catches up on the
	// changes that that release did not list.
	revision, _ = strconv.ParseUint(number, cursorBase, 64)

	newest := s.store.Stats().LastSeq
	seq := binary.BigEndian.Uint64(given[8:])
	mark, readable, err := s.markOf(ctx, min(seq, newest))
	replaced := readable && binary.BigEndian.Uint64(given[:8]) != 0 && mark != given
	if seq > newest || replaced || revision > s.changes.Latest() {
		return 0, invalid(hint, "this node has been restored from a backup that is older than the cursor")
	}
	return revision, err
}
