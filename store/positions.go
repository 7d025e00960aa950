package store

import (
	"encoding/binary"
	"errors"
	"slices"
	"time"

	"mirnode/store/kv"
)

// The first log position of a record is in its envelope. Further ones are in a bucket of their own:
// sequence and log's number → index and time of the entry. Most records have none there, and their
// envelopes say so.
const (
	positionKeyBytes   = 8 + 4
	positionValueBytes = 8 + 8
)

func positionKey(seq uint64, log uint32) []byte {
	return binary.BigEndian.AppendUint32(beBytes(seq), log)
}

func (p logPosition) value() []byte {
	return binary.BigEndian.AppendUint64(beBytes(p.index), uint64(p.ingested))
}

func decodePosition(log uint32, value []byte) (p logPosition, ok bool) {
	if len(value) != positionValueBytes {
		return p, false
	}
	return logPosition{log: log, index: beUint64(value), ingested: int64(beUint64(value[8:]))}, true
}

// furtherPositions reads the log positions besides the first.
func (l *recordFile) furtherPositions(tx kv.Tx, seq uint64) (positions []logPosition, err error) {
	cursor, prefix := tx.Bucket(positionsBucket).Cursor(), beBytes(seq)
	for k, v := kv.SeekWithin(cursor, prefix, len(prefix)); len(k) == positionKeyBytes && beUint64(k) == seq; k,
		v = cursor.Next() {
		p, ok := decodePosition(binary.BigEndian.Uint32(k[8:]), v)
		if !ok {
			return nil, l.corrupt(seq, errors.New("one of its log positions is invalid"))
		}
		positions = append(positions, p)
	}
	return positions, nil
}

// complete sets the log positions of a record that was read. If there is but one, it lies in the
// record itself.
func (s *Store) complete(r *logRecord, tx kv.Tx) error {
	if r.first.log == 0 {
		return nil
	}
	local := s.logs.localNumber()
	r.one[0] = s.logs.exportedPosition(r.first)
	r.Positions = r.one[:1:1]
	if r.Own = r.first.log == local && local != 0; r.Own {
		r.IngestedAt = r.Positions[0].IngestedAt
	}
	if !r.further {
		return nil
	}
	further, err := s.db.furtherPositions(tx, r.Seq)
	if err != nil {
		return err
	}
	for _, p := range further {
		r.Positions = append(r.Positions, s.logs.exportedPosition(p))
		if p.log == local {
			r.Own, r.IngestedAt = true, time.UnixMilli(p.ingested).UTC()
		}
	}
	return nil
}

// keep returns a copy that is good for longer than the transaction.
func (r *Record) keep() Record {
	kept := *r
	kept.Raw, kept.Positions = slices.Clone(r.Raw), slices.Clone(r.Positions)
	return kept
}

// positionIn returns the record's position in the log with this number.
func (t *transaction) positionIn(r *logRecord, log uint32) (logPosition, bool) {
	if r.first.log == log {
		return r.first, true
	}
	if !r.further {
		return logPosition{}, false
	}
	return decodePosition(log, t.tx.Bucket(positionsBucket).Get(positionKey(r.Seq, log)))
}

// addPosition adds a log position to a record. It keeps the first one in each log, and ignores
// those that mayStand excludes.
func (t *transaction) addPosition(r *logRecord, p logPosition) error {
	if _, there := t.positionIn(r, p.log); there || p.log == 0 || !t.mayStand(r, p) {
		return nil
	}
	t.changed = true
	if r.first.log != 0 {
		if err := t.tx.Bucket(positionsBucket).Put(positionKey(r.Seq, p.log), p.value()); err != nil || r.further {
			return err
		}
	}
	envelope := t.envelope(r.Seq)
	if r.first.log == 0 {
		setPosition(envelope, p)
		r.first = p
	} else {
		envelope[stateOffset] |= stateFurther
		r.further = true
	}
	return t.rewrite(r.Seq, envelope)
}

// mayStand reports whether a record may have a position in a log. Records that count only in their
// home's logs have none in others.
func (t *transaction) mayStand(r *logRecord, p logPosition) bool {
	if !HomeLogOnly(r.Kind) || r.first.log == 0 {
		return true
	}
	return t.store.logs.ofOneNode(r.first.log, p.log)
}

// ofOneNode reports whether two logs, by their numbers, are those of one domain.
func (l *logs) ofOneNode(a, b uint32) bool {
	one, two := l.numbered(a), l.numbered(b)
	return one == nil || two == nil || one.origin.Domain == two.origin.Domain
}

// earlier reports whether a position comes before another one in the logs of the same node. Those
// in earlier epochs come first.
func (l *logs) earlier(a, b logPosition) bool {
	if a.log != b.log {
		one, two := l.numbered(a.log), l.numbered(b.log)
		return one != nil && two != nil && one.origin.Epoch < two.origin.Epoch
	}
	return a.index < b.index
}

// of returns the logs of a node.
func (l *logs) of(domain string) (list []*originLog) {
	l.RLock()
	defer l.RUnlock()
	for _, log := range l.all {
		if log.origin.Domain == domain {
			list = append(list, log)
		}
	}
	return list
}
