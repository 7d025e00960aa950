package store

import (
	"context"
	"fmt"

	"mirnode/store/internal/logdb"
	"mirnode/store/kv"
)

const (
	// MaxNoteBytes bounds a note.
	MaxNoteBytes = 2_048
	// MaxNotes bounds the notes that are kept.
	MaxNotes = 1_000_000
)

// PutNote sets the note on the assertion whose ID has this hash, and returns when it is safe on
// disk; an empty one removes it. A note is this node's own: no record and no log has it, and no
// peer gets it. The assertion need not be held yet. Errors: ErrInvalid past MaxNoteBytes, ErrFull
// at MaxNotes, and those of writing.
func (s *Store) PutNote(ctx context.Context, id [32]byte, note string) error {
	if len(note) > MaxNoteBytes {
		return fmt.Errorf("%w: a note of %d bytes, at most %d", ErrInvalid, len(note), MaxNoteBytes)
	}
	return s.submit(ctx, &request{weight: 1, bytes: int64(len(note)),
		work: func(t *transaction) (refused, failed error) {
			sealed := logdb.Seal(logdb.NotesBucket, id[:], []byte(note))
			return t.setCounted(t.tx.Bucket(logdb.NotesBucket), id[:], sealed, MaxNotes, "notes")
		}}).err
}

// Note returns the note on the assertion whose ID has this hash, "" if there is none. A damaged note
// is an error.
func (s *Store) Note(ctx context.Context, id [32]byte) (note string, err error) {
	err = s.view(ctx, func(tx kv.Tx) error {
		sealed := tx.Bucket(logdb.NotesBucket).Get(id[:])
		if note = string(logdb.UnsealMended(logdb.NotesBucket, id[:], sealed)); note == "" && sealed != nil {
			return fmt.Errorf("the note on the assertion %x is damaged, and the next start deletes it", id)
		}
		return nil
	})
	return note, err
}
