package logdb

import (
	"bytes"

	"mirnode/store/internal/dbfile"
	"mirnode/store/kv"
)

// Shrunk frees the room of a record that Rewrite has made much smaller. bbolt merges half-empty pages
// only after a deletion, so the record is deleted and written again.
func (l *File) Shrunk(records kv.Bucket, seq uint64) error {
	if l.shared || l.Damage.near(seq) {
		return nil
	}
	key := dbfile.Number(seq)
	encoded := bytes.Clone(records.Get(key))
	if err := records.Delete(key); err != nil {
		return err
	}
	return records.Put(key, encoded)
}
