package store

import (
	"context"
	"fmt"

	"mirnode/protocol"
	"mirnode/store/internal/envelope"
	"mirnode/store/internal/index"
	"mirnode/store/internal/logdb"
	"mirnode/store/kv"
)

// Claim returns the record of the claim with this sigHash (protocol section 1: the SHA-256 of its
// sig string), whether a client or a mirror brought it. Errors: ErrNotFound; *ErasedError for an
// erased claim.
func (s *Store) Claim(ctx context.Context, sigHash [32]byte) (Record, error) {
	return s.record(ctx, &index.Lookup{By: index.ByIDHash, Kind: protocol.KindClaim, Hash: sigHash})
}

// Record is Claim for records of all kinds, by their record hash.
func (s *Store) Record(ctx context.Context, hash [32]byte) (Record, error) {
	return s.record(ctx, &index.Lookup{By: index.ByRecordHash, Hash: hash})
}

func (s *Store) record(ctx context.Context, l *index.Lookup) (record Record, err error) {
	r, err := s.read(ctx)
	if err != nil {
		return Record{}, err
	}
	defer r.end(&err)
	for _, seq := range r.candidates(l) {
		if err := r.at(seq, &r.record); err != nil {
			return Record{}, err
		}
		if !l.Matches(&r.record) {
			continue
		}
		if err := s.complete(&r.record, r.db); err != nil {
			return Record{}, err
		}
		return keep(&r.record.Record), r.record.Erasure()
	}
	return Record{}, ErrNotFound
}

// find reads the record of a look-up, with its log positions and a copy of its document. Errors:
// ErrNotFound.
func (s *Store) find(l *index.Lookup) (found *envelope.Decoded, err error) {
	r, err := s.read(noContext)
	if err != nil {
		return nil, err
	}
	defer r.end(&err)
	for _, seq := range r.candidates(l) {
		held, err := r.records.Record(seq)
		if err != nil {
			return nil, err
		}
		if l.Matches(&held) {
			return &held, s.complete(&held, r.db)
		}
	}
	return nil, ErrNotFound
}

// eachHeld passes those records with these hashes that are held to visit, in their order, until it
// returns false. It views the index and log.db once. Erased and damaged records are among them; of
// damaged ones nothing else is known. A record is good until visit returns.
func (s *Store) eachHeld(
	ctx context.Context, hashes [][32]byte, most int, visit func(i int, r *envelope.Decoded) bool,
) error {
	if len(hashes) > most {
		return fmt.Errorf("%w: %d records, at most %d", ErrInvalid, len(hashes), most)
	}
	if err := ctx.Err(); err != nil {
		return err
	}
	lookups, err := s.lookUpRecords(hashes)
	if err != nil {
		return err
	}
	return s.db.Read(func(tx kv.Tx) error {
		records := s.db.Records(tx)
		var r envelope.Decoded
		for i := range lookups {
			l := &lookups[i]
			for _, seq := range l.Candidates {
				err := records.Read(&r, seq, false)
				if err := s.db.PassOver(err); err != nil {
					return err
				}
				if r.Damaged = err != nil; !r.Damaged && !l.Matches(&r) {
					continue
				}
				if !visit(i, &r) {
					return nil
				}
				break
			}
		}
		return nil
	})
}

// lookUpRecords finds the candidates of records by their hashes, in memory and on disk.
func (s *Store) lookUpRecords(hashes [][32]byte) ([]index.Lookup, error) {
	lookups := make([]index.Lookup, len(hashes))
	var asked index.Batch
	// The index is read after the memtables: what was flushed meanwhile is in it.
	s.state.RLock()
	file, memtables := s.state.File, s.state.Memtables()
	for i := range lookups {
		l := &lookups[i]
		l.By, l.Hash = index.ByRecordHash, hashes[i]
		for _, memtable := range memtables {
			if memtable == nil {
				continue
			}
			if seq, known := memtable.Sequence(l); known {
				l.Candidates = append(l.Candidates, seq)
			}
		}
		if len(l.Candidates) == 0 {
			asked.Ask(l)
		}
	}
	s.state.RUnlock()
	return lookups, asked.Answer(file)
}

// erasedByNotice returns the erasures of those records that were never held, or only in quarantine.
func (s *Store) erasedByNotice(hashes [][32]byte) (map[[32]byte]*ErasedError, error) {
	if s.logs.tombstones.Load() == 0 {
		return nil, nil
	}
	erased := make(map[[32]byte]*ErasedError)
	return erased, s.db.Read(func(tx kv.Tx) error {
		tombstones, keys := tx.Bucket(logdb.TombstonesBucket), make([][]byte, len(hashes))
		for i := range hashes {
			keys[i] = hashes[i][:]
		}
		kv.Expect(tombstones, keys...)
		for _, hash := range hashes {
			if e := readTombstone(tombstones, hash[:]); e != nil {
				erased[hash] = e
			}
		}
		return nil
	})
}

// tombstone returns the erasure of a record that was never held.
func (t *transaction) tombstone(hash *[32]byte) (erased *ErasedError, yes bool) {
	if t.store.logs.tombstones.Load()+uint64(t.tombstones) == 0 {
		return nil, false
	}
	erased = readTombstone(t.tx.Bucket(logdb.TombstonesBucket), hash[:])
	return erased, erased != nil
}

// Have returns for each of the records, at most MaxEntries, whether its body is here.
func (s *Store) Have(ctx context.Context, hashes [][32]byte) ([]HaveState, error) {
	states := make([]HaveState, len(hashes))
	err := s.eachHeld(ctx, hashes, MaxEntries, func(i int, r *envelope.Decoded) bool {
		if states[i] = Held; r.Erased {
			states[i] = Erased
		}
		return true
	})
	if err != nil || s.logs.quarantined.Load()+s.logs.tombstones.Load() == 0 {
		return states, err
	}
	return states, s.db.Read(func(tx kv.Tx) error {
		for i, hash := range hashes {
			if states[i] != Unknown {
				continue
			}
			if tx.Bucket(logdb.TombstonesBucket).Get(hash[:]) != nil {
				states[i] = Erased
			} else if s.db.Backlog(tx).Holds(&hash) {
				states[i] = Quarantined
			}
		}
		return nil
	})
}

// Body is what Bodies has of one record.
type Body struct {
	Kind    protocol.Kind
	Raw     []byte       // exactly as it was received; good until visit returns
	Erased  *ErasedError // the body was erased
	Missing bool         // the body is not here, or in quarantine
}

// MaxBodies is the most records that one Bodies call takes.
const MaxBodies = 1_000

// Bodies passes the bodies of the records with these hashes to visit, in their order, until it
// returns false. visit must neither wait nor call the store.
func (s *Store) Bodies(ctx context.Context, hashes [][32]byte, visit func(i int, b Body) bool) error {
	notices, err := s.erasedByNotice(hashes)
	if err != nil {
		return err
	}
	next, going := 0, true
	show := func(b Body) {
		kv.Call(func() { going = visit(next, b) })
		next++
	}
	lacking := func(until int) { // those between two that are held
		for going && next < until {
			erased := notices[hashes[next]]
			show(Body{Erased: erased, Missing: erased == nil})
		}
	}
	err = s.eachHeld(ctx, hashes, MaxBodies, func(i int, r *envelope.Decoded) bool {
		if lacking(i); !going {
			return false
		}
		switch {
		case r.Damaged:
			show(Body{Missing: true})
		case r.Erased:
			show(Body{Kind: r.Kind, Erased: &ErasedError{Reason: r.Reason, At: r.ErasedAt}})
		default:
			show(Body{Kind: r.Kind, Raw: r.Raw})
		}
		return going
	})
	if err == nil {
		lacking(len(hashes))
	}
	return err
}
