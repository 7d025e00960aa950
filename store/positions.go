package store

import (
	"time"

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
	return envelope.DecodePosition(log, t.tx.Bucket(logdb.PositionsBucket).Get(logdb.PositionKey(r.Seq, log)))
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
		err := t.tx.Bucket(logdb.PositionsBucket).Put(logdb.PositionKey(r.Seq, p.Log), p.Value())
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
