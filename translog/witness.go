package translog

import (
	"bytes"
	"encoding/base64"
	"errors"
	"fmt"
	"strings"

	"golang.org/x/mod/sumdb/note"
)

// MaxAddCheckpointBytes bounds the body of an add-checkpoint request: a checkpoint and
// MaxProofHashes lines.
const MaxAddCheckpointBytes = MaxNoteBytes + 4<<10

// AddCheckpoint is the body of a request for a cosignature (c2sp.org/tlog-witness, add-checkpoint).
type AddCheckpoint struct {
	OldSize uint64 // of the checkpoint that the witness cosigned last; 0 for none
	Proof   []Hash // consistency proof from OldSize; empty if that is 0
	Note    []byte // the new checkpoint
}

// Marshal returns the request's body.
func (a AddCheckpoint) Marshal() []byte {
	b := fmt.Appendf(nil, "old %d\n", a.OldSize)
	for _, h := range a.Proof {
		b = append(base64.StdEncoding.AppendEncode(b, h[:]), '\n')
	}
	return append(append(b, '\n'), a.Note...)
}

// ParseAddCheckpoint parses a request's body, at most MaxAddCheckpointBytes. It checks the form,
// also of the note, but no signature: [NoteOrigin] returns the name of the key for
// [AddCheckpoint.Verify]. The error wraps ErrMalformed.
func ParseAddCheckpoint(data []byte) (AddCheckpoint, error) {
	if len(data) > MaxAddCheckpointBytes {
		return AddCheckpoint{}, fmt.Errorf("%w request: more than %d bytes", ErrMalformed, MaxAddCheckpointBytes)
	}
	checkpoint, signed, ok := bytes.Cut(data, []byte("\n\n"))
	if !ok {
		return AddCheckpoint{}, fmt.Errorf("%w request: no empty line before the checkpoint", ErrMalformed)
	}
	if bytes.Count(checkpoint, []byte("\n")) > MaxProofHashes {
		return AddCheckpoint{}, fmt.Errorf("%w request: more than %d lines of proof", ErrMalformed, MaxProofHashes)
	}
	first, lines, more := strings.Cut(string(checkpoint), "\n")
	size, ok := strings.CutPrefix(first, "old ")
	if !ok {
		return AddCheckpoint{}, fmt.Errorf("%w request: the first line is not \"old SIZE\"", ErrMalformed)
	}
	var a AddCheckpoint
	var err error
	if a.OldSize, err = parseSize(size); err != nil {
		return AddCheckpoint{}, fmt.Errorf("%w request: %w", ErrMalformed, err)
	}
	if more {
		for line := range strings.SplitSeq(lines, "\n") {
			h, err := parseHash(line)
			if err != nil {
				return AddCheckpoint{}, fmt.Errorf("%w request: %w", ErrMalformed, err)
			}
			a.Proof = append(a.Proof, h)
		}
	}
	if _, err := readCheckpointBody(signed); err != nil {
		return AddCheckpoint{}, err
	}
	a.Note = bytes.Clone(signed)
	return a, nil
}

// ErrOldSize is returned for a request whose old size is larger than its checkpoint's: status 400
// in c2sp.org/tlog-witness.
var ErrOldSize = errors.New("the old size is larger than the checkpoint's")

// ConflictError is returned if the witness last cosigned a checkpoint other than the request's old
// one: status 409 in c2sp.org/tlog-witness, with Size as body.
type ConflictError struct {
	Size  uint64 // of the checkpoint that the witness cosigned last
	Roots bool   // the size is the same but the root differs: the log has forked
}

// Error returns which checkpoint the witness cosigned last.
func (e *ConflictError) Error() string {
	if e.Roots {
		return fmt.Sprintf("the log has signed a different root at %d entries", e.Size)
	}
	return fmt.Sprintf("the last cosigned checkpoint has %d entries", e.Size)
}

// Verify makes the checks of c2sp.org/tlog-witness, in its order, with the log's key and the size
// and root that the witness cosigned last; size 0 if it has not. On success the caller stores the
// checkpoint durably, atomically with this comparison, and then cosigns it. The errors, in this
// order, wrap ErrSignature (status 403), ErrOldSize (400), *ConflictError (409) and ErrProof (422).
// With the last two Verify returns the checkpoint too, because it is signed and may prove a fork.
func (a AddCheckpoint) Verify(v note.Verifier, size uint64, root Hash) (Checkpoint, error) {
	c, err := ParseCheckpoint(a.Note, v)
	switch {
	case err != nil:
		return Checkpoint{}, err
	case a.OldSize > c.Size:
		return Checkpoint{}, ErrOldSize
	case a.OldSize != size:
		return c, &ConflictError{Size: size}
	case c.Size == size && size > 0 && c.Root != root:
		return c, &ConflictError{Size: size, Roots: true}
	}
	if size == 0 {
		root = EmptyRoot()
	}
	return c, CheckConsistency(size, c.Size, root, c.Root, a.Proof)
}
