package store

import (
	"context"
	"encoding/binary"
	"fmt"
	"maps"
	"slices"

	"mirnode/protocol"
	"mirnode/store/kv"
)

// If only one byte of a record changed, the record is mended by itself: its checksum and its hash
// show the right byte. Otherwise its document is needed, which a client submits again, or a peer
// that mirrors its log has. A mended record keeps its sequence, its log positions and its time.

// maxMendable bounds the envelopes of which each byte is tried: some 100 ms of work.
const maxMendable = 4 << 10

// mendLoop tries to mend damaged records as soon as they are found, each of them once.
func (s *Store) mendLoop() {
	defer s.routines.Done()
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	tried := make(map[uint64]bool)
	for {
		select {
		case <-s.quit:
			return
		case <-s.db.damage.found:
		}
		for _, seq := range s.db.damage.list() {
			switch {
			case s.stopping():
				return
			case s.readable(seq):
				s.db.damage.whole(seq)
			case !tried[seq]:
				tried[seq] = true
				if err := s.mendByte(ctx, seq); err != nil {
					s.logger.Warn("a damaged record could not be mended", "record", seq, "error", err)
				}
			}
		}
	}
}

// readable reports whether a record can be read after all: it may have been mended meanwhile.
func (s *Store) readable(seq uint64) (whole bool) {
	_ = s.db.view(func(tx kv.Tx) error {
		err := s.db.records(tx).read(new(logRecord), seq, false)
		whole = err == nil
		return nil
	})
	return whole
}

// list returns the damaged records.
func (d *damage) list() []uint64 {
	d.mu.RLock()
	defer d.mu.RUnlock()
	return slices.Collect(maps.Keys(d.records))
}

// mendByte mends a record of whose envelope only one byte changed. It leaves others alone.
func (s *Store) mendByte(ctx context.Context, seq uint64) error {
	var envelope []byte
	err := s.db.view(func(tx kv.Tx) error {
		envelope = s.db.rawEnvelope(tx, seq)
		return nil
	})
	if err != nil || len(envelope) < fixedBytes || len(envelope) > maxMendable {
		return err
	}
	var r logRecord
	var record protocol.Record
	mended := kv.MendByte(envelope, func(int) bool {
		if binary.BigEndian.Uint32(envelope[checksumOffset:]) != checksum(seq, envelope) ||
			s.db.decodeInto(&r, seq, envelope, false) != nil {
			return false
		}
		if r.erased {
			return true
		}
		record, err = protocol.ParseRecord(r.Kind, r.Raw)
		return err == nil && record.RecordHash() == r.RecordHash
	})
	switch {
	case !mended:
		return nil
	case r.erased:
		return s.mend(ctx, seq, &request{work: func(t *transaction) (refused, failed error) {
			return nil, t.rewrite(seq, envelope)
		}})
	}
	was := &identity{DamagedRecord: DamagedRecord{Seq: seq}, position: r.first, ingested: r.IngestedAt.UnixMilli()}
	return s.restore(ctx, was, record, r.Provenance)
}

// mend submits work that writes a record, unless that is whole by then.
func (s *Store) mend(ctx context.Context, seq uint64, r *request) error {
	write := r.work
	r.mirror, r.weight = true, 1
	r.work = func(t *transaction) (refused, failed error) {
		if _, err := s.db.records(t.tx).record(seq); err == nil {
			return nil, nil // it was mended meanwhile
		}
		return write(t)
	}
	if err := s.submit(ctx, r).err; err != nil {
		return err
	}
	s.db.damage.whole(seq)
	s.logger.Info("a damaged record is mended", "record", seq)
	return nil
}

// indexMended adds the index keys of mended records before this one, which the index may lack since
// they were damaged.
func (s *Store) indexMended(x *indexed, before uint64) error {
	mended := s.db.damage.mendedBefore(before)
	if len(mended) == 0 {
		return nil
	}
	var p part
	err := s.db.view(func(tx kv.Tx) error {
		c, r := s.db.records(tx), logRecord{}
		for _, seq := range mended {
			err := c.read(&r, seq, false)
			var indexKeys recordIndexKeys
			if err == nil {
				indexKeys, err = s.indexKeysOf(&r)
			}
			if err != nil {
				if err := s.db.passOver(err); err != nil {
					return err
				}
				continue
			}
			p.noteDeactivation(&r)
			n := r.names()
			x.active.add(&n, &indexKeys)
		}
		return nil
	})
	if err != nil {
		return err
	}
	return s.deactivateAgain(x, x.active, []part{p})
}

// mendedBefore returns the records before this one whose envelopes are in mendedBucket.
func (d *damage) mendedBefore(before uint64) (list []uint64) {
	d.mu.RLock()
	defer d.mu.RUnlock()
	for seq := range d.mended {
		if seq < before {
			list = append(list, seq)
		}
	}
	return list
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
				was = &identity{DamagedRecord: DamagedRecord{Seq: seq, Hash: hash}}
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
func (s *Store) restore(ctx context.Context, was *identity, record protocol.Record, provenance Provenance) error {
	made, err := s.item(record, provenance)
	if err != nil {
		return err
	}
	r := &request{bytes: int64(len(made.envelope))}
	r.relate(&made)
	r.work = func(t *transaction) (refused, failed error) {
		ingested := was.ingested
		switch {
		case ingested != 0:
		case was.position.log != 0 && was.position.log == s.logs.localNumber():
			ingested = was.position.ingested
		default:
			ingested = s.db.ingestedUpTo(t.tx, was.Seq)
		}
		setIngested(made.envelope, ingested)
		setPosition(made.envelope, was.position)
		positions := t.tx.Bucket(positionsBucket)
		if err := positions.Delete(positionKey(was.Seq, was.position.log)); err != nil {
			return nil, err
		}
		if k, _ := positions.Cursor().Seek(beBytes(was.Seq)); len(k) == positionKeyBytes && beUint64(k) == was.Seq {
			made.envelope[stateOffset] |= stateFurther
		}
		made.record.Seq = was.Seq
		names := made.record.names()
		if erased, yes := t.tombstone(&made.record.RecordHash); yes { // it was erased while it was damaged
			if err := t.remember(record, erased, was.Seq, was.position.ingested); err != nil {
				return nil, err
			}
			t.erased++
			t.effects = append(t.effects, effect{names: names},
				effect{names: names, indexKeys: made.indexKeys, erase: true})
			return nil, t.rewrite(was.Seq, encodeErased(made.envelope, erased.At, erased.Reason))
		}
		inactive := false
		if made.relation != nil {
			t.completeItem(&made, was.position)
			inactive = made.record.Kind == protocol.KindAssertion && !made.indexKeys.active
		}
		t.effects = append(t.effects, effect{names: names, indexKeys: made.indexKeys})
		if inactive { // while it was damaged, its entry may have been among the active ones
			t.effects = append(t.effects, effect{names: names, indexKeys: made.indexKeys, end: true})
		}
		return nil, t.rewrite(was.Seq, made.envelope)
	}
	return s.mend(ctx, was.Seq, r)
}

// addPositionOfDamaged adds a log position to a damaged record. Records that count only in their
// home's logs have theirs already.
func (t *transaction) addPositionOfDamaged(seq uint64, st *processing) error {
	key := positionKey(seq, st.position.log)
	positions := t.tx.Bucket(positionsBucket)
	if HomeLogOnly(st.entry.Kind) || positions.Get(key) != nil {
		return nil
	}
	t.changed = true
	return positions.Put(key, st.position.value())
}
