package store

import (
	"fmt"

	"mirnode/store/internal/dbfile"
	"mirnode/store/kv"
)

// Somebody may delete rows of a database under the running store. Its commits would still succeed, because they
// build on memory, but the next start would fail. So the store looks for what was newest at its last look. Looking
// for what is newest now would prove nothing on a busy node.

// probesPerLook is the time between two looks, in units of Options.ProbeInterval.
const probesPerLook = 25

// landmark is where the store once ended.
type landmark struct {
	seq  uint64     // of the last record; 0 if there was none
	log  *originLog // the local log, or nil
	size uint64     // of that log
}

func (s *Store) newest() landmark {
	s.logs.RLock()
	defer s.logs.RUnlock()
	mark := landmark{seq: s.counts.lastSeq.Load(), log: s.logs.local.Load()}
	if mark.log != nil {
		mark.size = mark.log.state.size
	}
	return mark
}

// lookFor notes the damage if a landmark's record or log entry is gone, and returns the landmark for the next look.
// A missing record can be mended, whereas a missing entry ends all writes.
func (s *Store) lookFor(mark landmark) landmark {
	next := s.newest()
	// If the store or the log was empty, its beginning serves as the landmark.
	if mark.seq == 0 {
		mark.seq = min(next.seq, 1)
	}
	if mark.size == 0 {
		mark.log, mark.size = next.log, min(next.size, 1)
	}
	var damagedRecord error
	var lacksEntry bool
	err := s.db.Glance(func(tx kv.Tx) error {
		if mark.seq > 0 {
			damagedRecord = s.db.StillDamaged(tx, mark.seq)
		}
		if mark.size > 0 && len(s.logs.rebuilt.Lost()) == 0 { // peers are about to repair the known gaps
			entries := mark.log.entries(tx)
			lacksEntry = entries == nil || entries.Get(dbfile.Number(mark.size-1)) == nil
		}
		return nil
	})
	if err == nil && (damagedRecord != nil || lacksEntry) {
		err = s.Refresh() // a database that was restored is behind, and not damaged
	}
	if err != nil {
		return mark
	}
	_ = s.db.PassOver(damagedRecord)
	if lacksEntry {
		_ = s.db.Noted(&CorruptError{
			File:   s.db.Path,
			Reason: fmt.Sprintf("entry %d of the node's log is no longer in the database", mark.size-1),
		})
	}
	return next
}
