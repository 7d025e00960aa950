package assertions

import (
	"context"
	"encoding/binary"
	"slices"
	"strconv"
	"strings"

	"mirnode/protocol"
	"mirnode/store"
)

// A statement can become visible without a new record, for example when its domain's DNS recovers. So
// the cursor of the list of changes remembers the first statement that each obstacle has hidden, and
// every request looks at those statements again. When an obstacle has gone, the list replays that
// issuer's records from the statement on, and then continues where it was.
//
// A cursor's text is a sealed position, which may be followed by numbers in base 36, each after a dot:
// two for the replay, and one for each skipped statement. The seal covers the numbers too.

const (
	changesQuery = "changes"
	// maxSkipped bounds the work of a request, and keeps a cursor within 512 bytes.
	maxSkipped = 40
	cursorBase = 36
	reasonBits = 3
)

// hidingReason says why the list cannot show a statement yet. Cursors contain these values.
type hidingReason uint64

const (
	notHidden hidingReason = iota
	hiddenByDomain
	hiddenByKey
	hiddenByBlock
	hiddenByWithholding
)

// obstacle is equal for statements that will become visible together.
type obstacle struct {
	reason hidingReason
	issuer string
	detail string // the unconfirmed key, or the withheld ID
}

// skipped is the first statement that an obstacle has hidden from a reader.
type skipped struct {
	seq      uint64
	obstacle // a cursor's text has only the reason, and reviewSkipped fills in the rest
}

// replay is a second pass over one issuer's records. The zero value means that there is none.
type replay struct {
	from   uint64 // the sequence of the statement whose obstacle has gone
	after  uint64 // the last record that the replay has passed
	issuer string // filled in by reviewSkipped
}

func (r replay) includes(a *store.AssertionState) bool {
	return r.from == 0 || r.issuer == string(a.Issuer)
}

// changesCursor is a reader's place in the list.
type changesCursor struct {
	after   uint64 // the last record that the reader has passed
	replay  replay
	skipped []skipped
}

// skip remembers a hidden statement. A full cursor forgets the oldest obstacle with the most common
// reason, so that false claims to domains, which cost nothing, cannot displace all other obstacles.
func (c *changesCursor) skip(seq uint64, cause obstacle) {
	if i := slices.IndexFunc(c.skipped, func(s skipped) bool { return s.obstacle == cause }); i >= 0 {
		c.skipped[i].seq = min(c.skipped[i].seq, seq)
		return
	}
	c.skipped = append(c.skipped, skipped{seq, cause})
	if len(c.skipped) <= maxSkipped {
		return
	}
	var counts [1 << reasonBits]int
	for _, s := range c.skipped {
		counts[s.reason]++
	}
	most := slices.Max(counts[:])
	oldest := slices.IndexFunc(c.skipped, func(s skipped) bool { return counts[s.reason] == most })
	c.skipped = slices.Delete(c.skipped, oldest, oldest+1)
}

// reviewSkipped looks at the skipped statements again. Unless a replay is under way, it starts one for
// the first statement whose obstacle has gone. The replay skips whatever is hidden for another reason.
func (s *Service) reviewSkipped(ctx context.Context, c *changesCursor) error {
	var remaining []skipped
	for _, earlier := range c.skipped {
		state, err := s.assertionAt(ctx, earlier.seq)
		if err != nil {
			return err
		}
		if state == nil {
			continue
		}
		now, err := s.changeOf(ctx, state.IDHash, nil)
		switch {
		case err != nil && !store.RecordDamaged(err):
			return err
		case now != nil && now.hidden.reason == earlier.reason:
			remaining = append(remaining, skipped{earlier.seq, now.hidden})
		case c.replay.from == 0:
			c.replay = replay{from: earlier.seq, after: earlier.seq - 1}
		default:
			remaining = append(remaining, earlier)
		}
	}
	c.skipped = remaining
	if c.replay.from == 0 {
		return nil
	}
	state, err := s.assertionAt(ctx, c.replay.from)
	if state != nil {
		c.replay.issuer = string(state.Issuer)
	}
	return err
}

// assertionAt returns the assertion with a sequence, or nil if it has been purged or is damaged.
func (s *Service) assertionAt(ctx context.Context, seq uint64) (*store.AssertionState, error) {
	wanted := func(kind protocol.Kind, _ []byte) bool { return kind == protocol.KindAssertion }
	records, _, err := s.store.Follow(ctx, seq-1, 1, wanted)
	if err != nil || len(records) == 0 {
		return nil, err
	}
	state, err := s.held(ctx, records[0].IDHash)
	if store.RecordDamaged(err) {
		return nil, nil
	}
	return state, err
}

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

// sealChangesCursor returns the text of a cursor.
func (s *Service) sealChangesCursor(ctx context.Context, c *changesCursor) (string, error) {
	var tail []byte
	if c.replay.from != 0 || len(c.skipped) > 0 {
		numbers := []uint64{c.replay.from, c.replay.after}
		for _, statement := range c.skipped {
			numbers = append(numbers, statement.seq<<reasonBits|uint64(statement.reason))
		}
		for _, n := range numbers {
			tail = strconv.AppendUint(append(tail, '.'), n, cursorBase)
		}
	}
	mark, _, err := s.markOf(ctx, c.after)
	return s.store.SealCursor(mark, changesQuery+string(tail)) + string(tail), err
}

// openChangesCursor reads the text of a cursor. An invalid one is a *Refusal.
func (s *Service) openChangesCursor(ctx context.Context, cursor string) (*changesCursor, error) {
	const hint = "read the list again from its beginning, without a cursor"
	newest := s.store.Stats().LastSeq
	switch cursor {
	case "":
		return &changesCursor{}, nil
	case "now":
		return &changesCursor{after: newest}, nil
	}
	sealed, _, _ := strings.Cut(cursor, ".")
	tail := cursor[len(sealed):]
	given, err := s.store.OpenCursor(sealed, changesQuery+tail)
	if err != nil {
		return nil, invalid(hint, "the cursor does not belong to this node's list")
	}
	c := &changesCursor{after: binary.BigEndian.Uint64(given[8:])}
	mark, readable, err := s.markOf(ctx, min(c.after, newest))
	replaced := readable && binary.BigEndian.Uint64(given[:8]) != 0 && mark != given
	if c.after > newest || replaced {
		return nil, invalid(hint, "this node has been restored from a backup that is older than the cursor")
	}
	for i, text := range strings.Split(tail, ".")[1:] {
		n, _ := strconv.ParseUint(text, cursorBase, 64) // the seal shows that this node wrote the number
		switch i {
		case 0:
			c.replay.from = n
		case 1:
			c.replay.after = n
		default:
			reason := hidingReason(n % (1 << reasonBits))
			c.skipped = append(c.skipped, skipped{n >> reasonBits, obstacle{reason: reason}})
		}
	}
	return c, err
}
