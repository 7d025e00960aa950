package store

import (
	"encoding/binary"
	"fmt"

	"mirnode/store/internal/indexkey"
)

// ErrCursor means that the cursor is not one of this store's, or belongs to another query. It wraps
// ErrInvalid.
var ErrCursor = fmt.Errorf("%w: cursor", ErrInvalid)

// openCursor reads a client's cursor. Errors wrap ErrCursor.
func (s *Store) openCursor(text string, digest [8]byte) (indexkey.Sort, error) {
	at, err := s.indexKeys.OpenCursor(text, digest)
	if err != nil {
		return at, fmt.Errorf("%w: %w", ErrCursor, err)
	}
	return at, nil
}

// digestOf identifies an artifact, for its cursors.
func digestOf(indexKey uint64) (digest [8]byte) {
	binary.BigEndian.PutUint64(digest[:], indexKey)
	return digest
}

// SealCursor returns a cursor that has a position in an order of the caller's own. OpenCursor accepts
// it only at this store, and only for the same query, which is any text.
func (s *Store) SealCursor(position [16]byte, query string) string {
	key := indexkey.Parse(append(make([]byte, 8, indexkey.Bytes), position[:]...))
	return s.indexKeys.Cursor(key.At, digestOf(s.indexKeys.Subject(query)))
}

// OpenCursor returns the position in a cursor from SealCursor. Errors wrap ErrCursor.
func (s *Store) OpenCursor(cursor, query string) (position [16]byte, err error) {
	at, err := s.openCursor(cursor, digestOf(s.indexKeys.Subject(query)))
	return [16]byte(at.AppendTo(nil)), err
}
