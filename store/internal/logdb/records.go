package logdb

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"

	"mirnode/store/internal/dbfile"
	"mirnode/store/internal/envelope"
	"mirnode/store/kv"
)

// Cursor reads records one after the other. A panic or a fault on a damaged page becomes the
// error of the record that was to be read.
type Cursor struct {
	db     *File
	tx     kv.Tx
	cursor kv.Cursor
	last   uint64  // the record that the cursor stands at; 0: none
	key    [8]byte // of the record that it looks for
}

// Records returns a cursor of the records. No record may be written while it is used.
func (l *File) Records(tx kv.Tx) *Cursor {
	return &Cursor{db: l, tx: tx, cursor: tx.Bucket(RecordsBucket).Cursor()}
}

// Record reads a record with a copy of its document.
func (c *Cursor) Record(seq uint64) (r envelope.Decoded, err error) {
	err = c.Read(&r, seq, true)
	return r, err
}

// Read reads a record. Without copyRaw its document lies in the file's pages or in r's own memory,
// and is good until the transaction ends or r is read into again.
func (c *Cursor) Read(r *envelope.Decoded, seq uint64, copyRaw bool) error {
	// A damaged neighbour can mislead a step, so only a search shows that a record is damaged.
	if c.last != 0 && c.last+1 == seq && c.read(r, seq, copyRaw) == nil {
		return nil
	}
	c.last = 0
	return c.read(r, seq, copyRaw)
}

// read steps to the next record if the cursor stands at one, and otherwise searches.
func (c *Cursor) read(r *envelope.Decoded, seq uint64, copyRaw bool) (err error) {
	defer func() {
		if reason := recover(); reason != nil {
			kv.PassOutage(reason)
			*r, c.last = envelope.Decoded{}, 0
			err = c.db.Corrupt(seq, fmt.Errorf("its page cannot be read: %v", reason))
		}
	}()
	if v := c.db.mendedEnvelope(c.tx, seq); v != nil {
		c.last = 0
		return c.db.decodeInto(r, seq, v, copyRaw)
	}
	binary.BigEndian.PutUint64(c.key[:], seq)
	var k, v []byte
	if c.last != 0 {
		k, v = c.cursor.Next()
	} else {
		k, v = c.cursor.Seek(c.key[:])
	}
	if c.last = 0; !bytes.Equal(k, c.key[:]) {
		*r = envelope.Decoded{}
		return c.db.Corrupt(seq, errors.New("it is missing"))
	}
	c.last = seq
	return c.db.decodeInto(r, seq, v, copyRaw)
}

// Record reads the record with this sequence. An index named it, so that a missing one is damage.
func (l *File) Record(seq uint64) (r envelope.Decoded, err error) {
	err = l.Read(func(tx kv.Tx) error {
		r, err = l.Records(tx).Record(seq)
		return err
	})
	return r, err
}

func (l *File) decodeInto(r *envelope.Decoded, seq uint64, encoded []byte, copyRaw bool) error {
	if err := r.Decode(seq, encoded, copyRaw); err != nil {
		*r = envelope.Decoded{}
		return l.Corrupt(seq, err)
	}
	return nil
}

// Corrupt returns the error for a record that is damaged.
func (l *File) Corrupt(seq uint64, why error) error {
	return &kv.CorruptError{File: l.Path, Reason: fmt.Sprintf("record %d: %v", seq, why), Record: seq}
}

// EachRecord passes the records with these sequences, both inclusive, to add. Their bytes are good
// until add returns. Of a damaged record it passes what is left.
func (l *File) EachRecord(tx kv.Tx, from, to uint64, add func(*envelope.Decoded) error) error {
	c := l.Records(tx)
	var record envelope.Decoded
	for seq := from; seq <= to; seq++ {
		err := c.Read(&record, seq, false)
		if err == nil {
			err = add(&record)
		}
		if err == nil {
			continue
		}
		if err := l.PassOver(err); err != nil {
			return err
		}
		record = l.Remains(tx, seq)
		if err := add(&record); err != nil {
			return err
		}
	}
	return nil
}

// Envelope returns a copy of the envelope of a record that was just read. records is the
// transaction's RecordsBucket.
func (l *File) Envelope(tx kv.Tx, records kv.Bucket, seq uint64) []byte {
	if v := l.mendedEnvelope(tx, seq); v != nil {
		return bytes.Clone(v)
	}
	return bytes.Clone(records.Get(dbfile.Number(seq)))
}

// Rewrite seals an envelope, and replaces the record's by it. If the record's page may be damaged, the
// envelope goes into another bucket. records is the transaction's RecordsBucket.
func (l *File) Rewrite(tx kv.Tx, records kv.Bucket, seq uint64, encoded []byte) error {
	envelope.Seal(seq, encoded)
	if !l.Damage.near(seq) || l.shared && !l.Damage.isMended(seq) {
		return records.Put(dbfile.Number(seq), encoded)
	}
	bucket, err := tx.CreateBucket(mendedBucket)
	if err != nil {
		return err
	}
	l.Damage.put(seq, false) // readers that do not see the new envelope yet read the old one
	return bucket.Put(dbfile.Number(seq), encoded)
}

// PositionKeyBytes is the length of a key in PositionsBucket.
const PositionKeyBytes = 8 + 4

// PositionKey returns the key in PositionsBucket of a record's position in a log.
func PositionKey(seq uint64, log uint32) []byte {
	return binary.BigEndian.AppendUint32(dbfile.Number(seq), log)
}

// PutPosition writes a further log position of a record, with a checksum.
func PutPosition(tx kv.Tx, seq uint64, p envelope.Position) error {
	key := PositionKey(seq, p.Log)
	return tx.Bucket(PositionsBucket).Put(key, Seal(PositionsBucket, key, p.Value()))
}

// DecodePosition reads a pair of PositionsBucket, and reports whether it is whole.
func DecodePosition(key, value []byte) (envelope.Position, bool) {
	if len(key) != PositionKeyBytes {
		return envelope.Position{}, false
	}
	log := binary.BigEndian.Uint32(key[8:])
	if p, ok := envelope.DecodePosition(log, value); ok { // it was written before version 8
		return p, true
	}
	return envelope.DecodePosition(log, Unseal(PositionsBucket, key, value))
}

// FurtherPositions reads the log positions besides the first, of a record that has some.
func (l *File) FurtherPositions(tx kv.Tx, seq uint64) (positions []envelope.Position, err error) {
	cursor, prefix := tx.Bucket(PositionsBucket).Cursor(), dbfile.Number(seq)
	k, v := kv.SeekWithin(cursor, prefix, len(prefix))
	for ; len(k) == PositionKeyBytes && binary.BigEndian.Uint64(k) == seq; k, v = cursor.Next() {
		p, ok := DecodePosition(k, v)
		if !ok {
			return nil, l.Corrupt(seq, errors.New("one of its log positions is invalid"))
		}
		positions = append(positions, p)
	}
	if positions == nil {
		return nil, l.Corrupt(seq, errors.New("its further log positions are missing"))
	}
	return positions, nil
}
