package store

import (
	"context"
	"fmt"
	"time"

	"mirnode/protocol"
	"mirnode/store/internal/dbfile"
	"mirnode/store/internal/envelope"
	"mirnode/store/internal/index"
	"mirnode/store/internal/indexkey"
	"mirnode/store/internal/logdb"
	"mirnode/store/kv"
)

// If only one byte of a record changed, the record is mended by itself: its checksum and its hash
// show the right byte. Otherwise its document is needed, which a client submits again, or a peer
// that mirrors its log has. A mended record keeps its sequence, its log positions and its time.

// maxMendable bounds the envelopes of which each byte is tried: some 100 ms of work.
const maxMendable = 4 << 10

// mendLoop deals with damaged records as soon as they are found. While some stay damaged, it looks
// again now and then, because another process may mend them. On a database, it also looks for deleted rows.
func (s *Store) mendLoop() {
	defer s.routines.Done()
	var again, look <-chan time.Time
	if s.options.Shared != nil {
		look = time.Tick(probesPerLook * s.options.ProbeInterval)
	}
	seen := s.newest()
	for {
		select {
		case <-s.quit:
			return
		case <-look:
			seen = s.lookFor(seen)
			continue
		case <-s.db.Damage.Found():
		case <-again:
		}
		s.mendFound()
		again = nil
		if damaged, _ := s.db.Damage.Count(); damaged > 0 {
			again = time.After(s.options.ProbeInterval)
		}
	}
}

// mendFound tries once to mend each damaged record by itself. It finds out what the others were, and
// saves their list.
func (s *Store) mendFound() {
	s.mending.Lock()
	defer s.mending.Unlock()
	tried := make(map[uint64]bool)
	for _, seq := range s.db.Damage.List() {
		if s.stopping() {
			return
		}
		if !s.mending.tried[seq] && !s.readable(seq) {
			if err := s.mendByte(noContext, seq); err != nil {
				s.logger.Warn("a damaged record could not be repaired", "record", seq, "error", err)
			}
		}
		if tried[seq] = !s.readable(seq); !tried[seq] {
			s.db.Damage.Whole(seq)
		}
	}
	s.mending.tried = tried
	if _, err := s.damagedClasses(noContext); err != nil {
		s.logger.Debug("damaged records cannot be identified yet", "error", err)
	}
	s.saveDamaged()
}

// saveDamaged keeps the list of damaged records for the next start, if the file accepts writes.
func (s *Store) saveDamaged() {
	if s.db.Healthy() != nil {
		return
	}
	if err := s.db.SaveDamaged(); err != nil {
		s.logger.Debug("the list of damaged records cannot be saved yet", "error", err)
	}
}

// readable reports whether a record can be read after all: it may have been mended meanwhile.
func (s *Store) readable(seq uint64) (whole bool) {
	_ = s.db.Read(func(tx kv.Tx) error {
		err := s.db.StillDamaged(tx, seq)
		if whole = err == nil; whole {
			return nil
		}
		end, err := s.db.ExtentIn(tx)
		// Beyond the end, only the number that led here was damaged. Memory knows the end even if the data has lost it.
		whole = err == nil && seq > max(end.Seq, s.counts.lastSeq.Load())
		return err
	})
	return whole
}

// mendByte mends a record of whose envelope at most one byte changed. It leaves others alone.
func (s *Store) mendByte(ctx context.Context, seq uint64) error {
	var encoded []byte
	err := s.db.Read(func(tx kv.Tx) error {
		encoded = s.db.RawEnvelope(tx, seq)
		return nil
	})
	if err != nil || len(encoded) < envelope.FixedBytes {
		return err
	}
	var r envelope.Decoded
	var record protocol.Record
	fits := func(int) bool {
		if !envelope.Sealed(seq, encoded) || r.Decode(seq, encoded, false) != nil {
			return false
		}
		if r.Erased {
			return true
		}
		record, err = protocol.ParseRecord(r.Kind, r.Raw)
		return err == nil && record.RecordHash() == r.RecordHash
	}
	mended := fits(0) || (len(encoded) <= maxMendable && kv.MendByte(encoded, fits))
	switch {
	case !mended:
		return nil
	case r.Erased:
		return s.mend(ctx, seq, &request{work: func(t *transaction) (refused, failed error) {
			return nil, t.rewrite(seq, encoded)
		}})
	}
	was := &logdb.Identity{
		DamagedRecord: DamagedRecord{Seq: seq}, Position: r.First, Ingested: r.IngestedAt.UnixMilli(),
	}
	return s.restore(ctx, was, record, r.Provenance)
}

// mend submits work that writes a record, unless that is whole by then.
func (s *Store) mend(ctx context.Context, seq uint64, r *request) error {
	write := r.work
	r.mirror, r.weight = true, 1
	r.work = func(t *transaction) (refused, failed error) {
		if s.db.StillDamaged(t.tx, seq) == nil {
			return nil, nil // it was mended meanwhile
		}
		return write(t)
	}
	if err := s.submit(ctx, r).err; err != nil {
		return err
	}
	s.db.Damage.Whole(seq)
	s.logger.Info("a damaged record was repaired", "record", seq)
	return nil
}

// indexMended adds the index keys of mended records before this one, which the index may lack since
// they were damaged.
func (s *Store) indexMended(x *index.Index, before uint64) error {
	mended := s.db.Damage.MendedBefore(before)
	if len(mended) == 0 {
		return nil
	}
	var p part
	err := s.db.Read(func(tx kv.Tx) error {
		c, r := s.db.Records(tx), envelope.Decoded{}
		for _, seq := range mended {
			err := c.Read(&r, seq, false)
			var indexKeys indexkey.Set
			if err == nil {
				indexKeys, err = s.indexKeysOf(&r)
			}
			if err != nil {
				if err := s.db.PassOver(err); err != nil {
					return err
				}
				continue
			}
			p.noteDeactivation(&r)
			n := index.NamesOf(&r.Record)
			x.Active.Add(&n, &indexKeys)
		}
		return nil
	})
	if err != nil {
		return err
	}
	return s.deactivateAgain(x, x.Active, []part{p})
}

// Mend replaces a damaged record by the same record, with how it was verified now. Errors:
// ErrNotFound if no damaged record is known to be this one; and those of AppendClaim.
func (s *Store) Mend(ctx context.Context, record protocol.Record, provenance Provenance) error {
	known, err := s.identify(ctx)
	if err != nil {
		return err
	}
	for _, one := range known {
		if one.Hash == record.RecordHash() {
			return s.restore(ctx, one, record, provenance)
		}
	}
	return fmt.Errorf("%w among the damaged ones", ErrNotFound)
}

// mendWith mends a damaged record if it is among these items.
func (s *Store) mendWith(ctx context.Context, seq uint64, items []item) (mended bool, err error) {
	known, err := s.identify(ctx)
	if err != nil {
		return false, err
	}
	was := known[seq]
	if was == nil { // in a store without logs only the index knows it
		named, err := s.hashesOf(map[uint64]bool{seq: true})
		if err != nil {
			return false, err
		}
		for i := range items {
			if hash := items[i].record.RecordHash; named[beUint64(hash[:])] == seq {
				was = &logdb.Identity{DamagedRecord: DamagedRecord{Seq: seq, Hash: hash}}
			}
		}
	}
	for i := range items {
		if r := &items[i].record; was != nil && r.RecordHash == was.Hash {
			record, err := protocol.ParseRecord(r.Kind, r.Raw)
			if err != nil {
				return false, err
			}
			err = s.restore(ctx, was, record, r.Provenance)
			return err == nil, err
		}
	}
	return false, nil
}

// restore writes a damaged record's envelope again.
func (s *Store) restore(ctx context.Context, was *logdb.Identity, record protocol.Record, provenance Provenance) error {
	made, err := s.item(record, provenance)
	if err != nil {
		return err
	}
	r := &request{bytes: int64(len(made.envelope))}
	r.relate(&made)
	r.work = func(t *transaction) (refused, failed error) {
		ingested := was.Ingested
		switch {
		case ingested != 0:
		case was.Position.Log != 0 && was.Position.Log == s.logs.localNumber():
			ingested = was.Position.Ingested
		default:
			ingested = s.db.IngestedUpTo(t.tx, was.Seq)
		}
		envelope.SetIngested(made.envelope, ingested)
		envelope.SetPosition(made.envelope, was.Position)
		positions := t.tx.Bucket(logdb.PositionsBucket)
		if err := positions.Delete(logdb.PositionKey(was.Seq, was.Position.Log)); err != nil {
			return nil, err
		}
		k, _ := positions.Cursor().Seek(dbfile.Number(was.Seq))
		if len(k) == logdb.PositionKeyBytes && beUint64(k) == was.Seq {
			envelope.MarkFurther(made.envelope)
		}
		made.record.Seq = was.Seq
		names := index.NamesOf(&made.record)
		if erased, yes := t.tombstone(&made.record.RecordHash); yes { // it was erased while it was damaged
			if err := t.remember(record, erased, was.Seq, was.Position.Ingested); err != nil {
				return nil, err
			}
			t.erased++
			t.effects = append(t.effects, effect{Names: names},
				effect{Names: names, indexKeys: made.indexKeys, erase: true})
			return nil, t.rewrite(was.Seq, envelope.Stub(made.envelope, erased.At, erased.Reason))
		}
		inactive := false
		if made.relation != nil {
			t.completeItem(&made, was.Position)
			inactive = made.record.Kind == protocol.KindAssertion && !made.indexKeys.Active
		}
		t.effects = append(t.effects, effect{Names: names, indexKeys: made.indexKeys})
		if inactive { // while it was damaged, its entry may have been among the active ones
			t.effects = append(t.effects, effect{Names: names, indexKeys: made.indexKeys, end: true})
		}
		if err := t.rewrite(was.Seq, made.envelope); err != nil {
			return nil, err
		}
		return nil, t.takeEffect(&made, was.Position) // again, because a start may have missed it
	}
	if code, ok := record.(*protocol.ContentCode); ok {
		s.codes.addMended(was.Seq, s.encodeCodes(code, was.Position.Log))
	}
	return s.mend(ctx, was.Seq, r)
}

// addPositionOfDamaged adds a log position to a damaged record. Records that count only in their
// home's logs have theirs already.
func (t *transaction) addPositionOfDamaged(seq uint64, st *processing) error {
	key := logdb.PositionKey(seq, st.position.Log)
	positions := t.tx.Bucket(logdb.PositionsBucket)
	if HomeLogOnly(st.entry.Kind) || positions.Get(key) != nil {
		return nil
	}
	t.changed = true
	return logdb.PutPosition(t.tx, seq, st.position)
}
