package store

import (
	"bytes"
	"context"
	"errors"
	"time"

	"mirnode/store/internal/dbfile"
	"mirnode/store/internal/envelope"
	"mirnode/store/internal/logdb"
	"mirnode/store/kv"
)

// complete sets the log positions of a record that was read. If there is but one, it lies in the
// record itself.
func (s *Store) complete(r *envelope.Decoded, tx kv.Tx) error {
	if r.First.Log == 0 {
		return nil
	}
	local := s.logs.localNumber()
	r.Place(s.logs.exportedPosition(r.First))
	if r.Own = r.First.Log == local && local != 0; r.Own {
		r.IngestedAt = r.Positions[0].IngestedAt
	}
	if !r.Further {
		return nil
	}
	further, err := s.db.FurtherPositions(tx, r.Seq)
	if err != nil {
		return err
	}
	for _, p := range further {
		r.Positions = append(r.Positions, s.logs.exportedPosition(p))
		if p.Log == local {
			r.Own, r.IngestedAt = true, time.UnixMilli(p.Ingested).UTC()
		}
	}
	return nil
}

// positionIn returns the record's position in the log with this number.
func (t *transaction) positionIn(r *envelope.Decoded, log uint32) (envelope.Position, bool) {
	if r.First.Log == log {
		return r.First, true
	}
	if !r.Further {
		return envelope.Position{}, false
	}
	key := logdb.PositionKey(r.Seq, log)
	return logdb.DecodePosition(key, t.tx.Bucket(logdb.PositionsBucket).Get(key))
}

// addPosition adds a log position to a record. It keeps the first one in each log, and ignores
// those that mayStand excludes.
func (t *transaction) addPosition(r *envelope.Decoded, p envelope.Position) error {
	if _, there := t.positionIn(r, p.Log); there || p.Log == 0 || !t.mayStand(r, p) {
		return nil
	}
	t.changed = true
	t.learnDeclaration(r)
	t.recountIfEarlier(r, p)
	if r.First.Log != 0 {
		err := logdb.PutPosition(t.tx, r.Seq, p)
		if err != nil || r.Further {
			return err
		}
	}
	encoded := t.envelope(r.Seq)
	if r.First.Log == 0 {
		envelope.SetPosition(encoded, p)
		r.First = p
	} else {
		envelope.MarkFurther(encoded)
		r.Further = true
	}
	return t.rewrite(r.Seq, encoded)
}

// mayStand reports whether a record may have a position in a log. Records that count only in their
// home's logs have none in others.
func (t *transaction) mayStand(r *envelope.Decoded, p envelope.Position) bool {
	if !HomeLogOnly(r.Kind) || r.First.Log == 0 {
		return true
	}
	return t.store.logs.ofOneNode(r.First.Log, p.Log)
}

// placeAgain searches all logs for the records whose further positions are damaged, and replaces those.
// unplaced has the records' sequences by their hashes.
func (s *Store) placeAgain(ctx context.Context, unplaced map[[32]byte]uint64) error {
	found := make(map[uint64][]envelope.Position)
	for number := uint32(1); len(unplaced) > 0 && s.logs.numbered(number) != nil; number++ {
		log := s.logs.numbered(number)
		for start, end := uint64(0), s.logs.snapshot(log).Processed; start < end; start += MaxEntries {
			entries, err := s.Entries(ctx, log.name, start, end)
			if err != nil {
				return err
			}
			for i, entry := range entries {
				if seq, wanted := unplaced[entry.Record]; wanted {
					found[seq] = append(found[seq], newIdentity(seq, log, start+uint64(i), entry).Position)
				}
			}
		}
	}
	for seq, positions := range found {
		work := func(t *transaction) (refused, failed error) { return t.replacePositions(seq, positions) }
		if err := s.mirrorWork(ctx, 0, work); err != nil {
			return err
		}
	}
	return nil
}

// replacePositions removes a record's damaged positions, and adds those of the given ones that it lacks.
func (t *transaction) replacePositions(seq uint64, positions []envelope.Position) (refused, failed error) {
	r, err := t.read(seq)
	if err != nil {
		return err, nil
	}
	var damaged [][]byte
	bucket := t.tx.Bucket(logdb.PositionsBucket)
	cursor := bucket.Cursor()
	for k, v := cursor.Seek(dbfile.Number(seq)); bytes.HasPrefix(k, dbfile.Number(seq)); k, v = cursor.Next() {
		if _, whole := logdb.DecodePosition(k, v); !whole {
			damaged = append(damaged, bytes.Clone(k))
		}
	}
	t.changed = true
	for _, key := range damaged {
		failed = errors.Join(failed, bucket.Delete(key))
	}
	for _, p := range positions {
		failed = errors.Join(failed, t.addPosition(&r, p))
	}
	return nil, failed
}
