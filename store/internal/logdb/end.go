package logdb

import (
	"encoding/binary"

	"mirnode/store/internal/boltfile"
	"mirnode/store/internal/dbfile"
	"mirnode/store/kv"
)

// In a file, the sequence of RecordsBucket repeats the number of the last record, so that the last page
// of records can be lost like any other. Its lowest endCheckBits are a checksum of that number.
const endCheckBits = 24

func encodeEnd(last uint64) uint64 {
	return last<<endCheckBits | uint64(checksum(dbfile.Number(last)))%(1<<endCheckBits)
}

// NoteEnd notes the number of the last record in the RecordsBucket of a file.
func NoteEnd(records kv.Bucket, last uint64) error { return records.SetSequence(encodeEnd(last)) }

// notedEnd returns what NoteEnd has noted, or 0 if that is missing or damaged.
func notedEnd(tx kv.Tx) uint64 {
	if _, file := tx.(boltfile.View); !file {
		return 0
	}
	if noted := tx.Bucket(RecordsBucket).Sequence(); noted == encodeEnd(noted>>endCheckBits) {
		return noted >> endCheckBits
	}
	return 0
}

// lastRecord returns the number of the last record, and whether the page that had its key is damaged.
func (l *File) lastRecord(tx kv.Tx) (last uint64, torn bool, _ error) {
	err := kv.Guard(l.Path, func() error {
		records := tx.Bucket(RecordsBucket)
		key, value := records.Cursor().Last()
		if key == nil {
			return nil
		}
		if len(key) != 8 || !mayBeLast(records, binary.BigEndian.Uint64(key), value) {
			return &kv.CorruptError{File: l.Path, Reason: "its last record is invalid"}
		}
		last = binary.BigEndian.Uint64(key)
		return nil
	})
	if noted := notedEnd(tx); noted > last {
		return noted, true, nil
	}
	return last, false, err
}

// catchUpEnd calls NoteEnd for a file that an earlier release wrote, or that was copied from a database.
// If that fails, the next append does it.
func (l *File) catchUpEnd() {
	var outdated bool
	var last uint64
	err := l.View(func(tx kv.Tx) (err error) {
		last, _, err = l.lastRecord(tx)
		outdated = last != notedEnd(tx)
		return err
	})
	if err == nil && outdated {
		_ = l.Write(func(tx kv.Tx) error { return NoteEnd(tx.Bucket(RecordsBucket), last) })
	}
}
