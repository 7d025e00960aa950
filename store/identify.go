package store

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"mirnode/protocol"
	"mirnode/store/internal/dbfile"
	"mirnode/store/internal/envelope"
	"mirnode/store/internal/index"
	"mirnode/store/internal/logdb"
	"mirnode/store/kv"
)

// DamagedRecord is a record that cannot be read here.
type DamagedRecord = logdb.DamagedRecord

// Damaged returns up to limit damaged records that could be identified.
func (s *Store) Damaged(ctx context.Context, limit int) (list []DamagedRecord, err error) {
	known, err := s.identify(ctx)
	for _, one := range known {
		if len(list) < limit && one.Position.Log != 0 {
			list = append(list, one.DamagedRecord)
		}
	}
	return list, err
}

// identify finds out what the damaged records were. Usually the envelope still has the log
// position, and the entry there proves it. Else the index has the beginning of the hash, and the
// logs are searched for that.
func (s *Store) identify(ctx context.Context) (map[uint64]*logdb.Identity, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	known, lost := make(map[uint64]*logdb.Identity), make(map[uint64]bool)
	d := &s.db.Damage
	s.identifying.Lock()
	defer s.identifying.Unlock()
	err := s.db.Read(func(tx kv.Tx) error {
		for _, seq := range d.List() {
			one := d.Identity(seq)
			if s.db.StillDamaged(tx, seq) == nil { // it was mended after that read
				d.Whole(seq)
				continue
			}
			if one == nil {
				one = s.identified(tx, seq)
			}
			if known[seq] = one; one == nil {
				delete(known, seq)
				lost[seq] = true
			}
		}
		return nil
	})
	if err != nil || len(known)+len(lost) == 0 {
		return known, err
	}
	if len(lost) > 0 {
		d.Identified(known) // the index may lack these too, but they are not orphans
		if err := s.search(maps.Clone(lost), known); err != nil {
			return known, err
		}
	}
	d.Identified(known)
	return known, s.db.Read(func(tx kv.Tx) error {
		for seq := range lost {
			if known[seq] == nil {
				d.Classify(seq, logdb.Class{Kind: logdb.DeclaredKind(tx, seq)})
			}
		}
		return nil
	})
}

// identified identifies a record by what is left of its envelope; nil if no entry proves it.
func (s *Store) identified(tx kv.Tx, seq uint64) *logdb.Identity {
	left := s.db.Remains(tx, seq)
	log := s.logs.numbered(left.First.Log)
	if log == nil {
		return nil
	}
	entry, ok := logdb.DecodeEntry(log.entries(tx).Get(dbfile.Number(left.First.Index)))
	if !ok || entry.Record != left.RecordHash {
		return nil
	}
	return newIdentity(seq, log, left.First.Index, entry)
}

func newIdentity(seq uint64, log *originLog, index uint64, entry protocol.Entry) *logdb.Identity {
	return &logdb.Identity{
		DamagedRecord: DamagedRecord{Seq: seq, Hash: entry.Record, Kind: entry.Kind, Origin: log.origin},
		Position:      envelope.Position{Log: log.number, Index: index, Ingested: entry.IngestedAt.UnixMilli()},
	}
}

// search identifies records of which nothing is left, by their hashes in the entries of all logs.
// The index has the first 8 bytes of a hash, and a further log position all of it. A record with
// neither is an orphan of a log: its entry is processed, and nothing is held of it. Which of several
// such records had which sequence makes no difference.
func (s *Store) search(lost map[uint64]bool, known map[uint64]*logdb.Identity) error {
	named, err := s.hashesOf(lost)
	if err != nil {
		return err
	}
	for _, seq := range named {
		delete(lost, seq)
	}
	s.logs.RLock()
	logs, local := s.logs.all, s.logs.local.Load()
	s.logs.RUnlock()
	return s.db.Read(func(tx kv.Tx) error {
		s.nameByPositions(tx, lost, named)
		nameless := slices.Sorted(maps.Keys(lost))
		var own, mirrored []*logdb.Identity
		for _, log := range logs {
			most, state := 0, s.logs.snapshot(log) // a refused body is not held either
			if nameless != nil && (log == local || state.Refused+state.GivenUp == 0) {
				most = len(nameless) + 1
			}
			orphans, err := s.searchLog(tx, log, named, known, most)
			if err != nil {
				return fmt.Errorf("searching the log %s: %w", log.name, err)
			}
			if log == local {
				own = orphans
			} else {
				mirrored = append(mirrored, orphans...)
			}
		}
		// All of the local log is held. A mirror may lack a body that its node had erased: then it
		// is not known which of the orphans are the lost ones.
		if len(own)+len(mirrored) <= len(nameless) {
			own = append(own, mirrored...)
			slices.SortStableFunc(own, func(a, b *logdb.Identity) int { // as they have probably arrived
				return cmp.Compare(a.Position.Ingested, b.Position.Ingested)
			})
		}
		for i, one := range own[:min(len(own), len(nameless))] {
			one.Seq, known[nameless[i]] = nameless[i], one
		}
		return nil
	})
}

// nameByPositions moves the records that have a further log position from lost to named.
func (s *Store) nameByPositions(tx kv.Tx, lost map[uint64]bool, named map[uint64]uint64) {
	for seq := range lost {
		positions, _ := s.db.FurtherPositions(tx, seq) // none, if they are damaged too
		if len(positions) == 0 || s.logs.numbered(positions[0].Log) == nil {
			continue
		}
		entries := tx.Bucket(logdb.EntriesBucket).Bucket(s.logs.numbered(positions[0].Log).key())
		if entry, ok := logdb.DecodeEntry(entries.Get(dbfile.Number(positions[0].Index))); ok {
			named[beUint64(entry.Record[:])] = seq
			delete(lost, seq)
		}
	}
}

// searchLog adds the named records whose first position is in this log to known. It returns the log's
// orphans, and stops looking for them when it has so many.
func (s *Store) searchLog(
	tx kv.Tx, log *originLog, named map[uint64]uint64, known map[uint64]*logdb.Identity, most int,
) (orphans []*logdb.Identity, _ error) {
	var candidates []*logdb.Identity
	var hashes [][32]byte
	look := func() error {
		held, err := s.lookUpRecords(hashes)
		for i := range held {
			if len(held[i].Candidates) == 0 && !s.accountedFor(tx, log, candidates[i]) {
				orphans = append(orphans, candidates[i])
			}
		}
		candidates, hashes = candidates[:0], hashes[:0]
		return err
	}
	index, further := uint64(0), tx.Bucket(logdb.PositionsBucket)
	err := logdb.ReadEntries(log.entries(tx), 0, s.logs.snapshot(log).Processed,
		func(entry protocol.Entry) error {
			seq, found := named[beUint64(entry.Record[:])]
			switch {
			case found && known[seq] == nil && further.Get(logdb.PositionKey(seq, log.number)) == nil:
				known[seq] = newIdentity(seq, log, index, entry)
			case !found && len(orphans) < most:
				candidates, hashes = append(candidates, newIdentity(0, log, index, entry)), append(hashes, entry.Record)
			}
			if index++; len(hashes) == MaxEntries {
				return look()
			}
			return nil
		})
	if err == nil {
		err = look()
	}
	return orphans, err
}

// accountedFor reports whether it is known why the index lacks an entry's record.
func (s *Store) accountedFor(tx kv.Tx, log *originLog, one *logdb.Identity) bool {
	return s.db.Damage.Is(one.Hash) || !one.Kind.Known() ||
		s.db.Backlog(tx).Holds(&one.Hash) || tx.Bucket(logdb.TombstonesBucket).Get(one.Hash[:]) != nil ||
		s.db.Backlog(tx).Misses(log.number, one.Position.Index)
}

// hashesOf returns the sequences of these records by the first 8 bytes of their hashes.
func (s *Store) hashesOf(lost map[uint64]bool) (map[uint64]uint64, error) {
	named, now := make(map[uint64]uint64), s.indexed()
	s.state.RLock()
	for _, memtable := range now.Memtables() {
		if memtable != nil {
			memtable.HashesOf(lost, named)
		}
	}
	s.state.RUnlock()
	return named, now.File.HashesOf(lost, named)
}

// nameDamaged adds damaged records to the memtable by the hashes that an entry proves, so that a
// look-up of one returns the damage. Their index keys follow when they are mended.
func (s *Store) nameDamaged(t *index.Memtable, damaged []envelope.Decoded) error {
	if len(damaged) == 0 {
		return nil
	}
	return s.db.Read(func(tx kv.Tx) error {
		for i := range damaged {
			r := &damaged[i]
			was := s.identified(tx, r.Seq)
			proved := was != nil && was.Kind == r.Kind
			if !proved && (s.logs.numbered(1) != nil || r.Kind == "") {
				s.db.Damage.NoteGap(r.Seq, logdb.LacksName)
				continue
			}
			s.db.Damage.NoteGap(r.Seq, logdb.LacksKeys)
			n := index.NamesOf(&r.Record)
			t.Name(&n)
		}
		return nil
	})
}
