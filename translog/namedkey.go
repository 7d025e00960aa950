package translog

import (
	"errors"

	"golang.org/x/mod/sumdb/note"
)

// NamesKey reports whether a note has a signature line of v's key, valid or not. It tells a
// checkpoint that another key signed from one that was altered. It is true for a malformed note.
func NamesKey(signed []byte, v note.Verifier) bool {
	_, err := note.Open(signed, note.VerifierList(v))
	_, unsigned := errors.AsType[*note.UnverifiedNoteError](err)
	return !unsigned
}
