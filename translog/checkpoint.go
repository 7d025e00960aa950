package translog

import (
	"bytes"
	"crypto/ed25519"
	"encoding/base64"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/transparency-dev/formats/log"
	"golang.org/x/mod/sumdb/note"

	"mirnode/internal/base/untrusted"
)

// MaxCheckpointBytes bounds a checkpoint as it is kept and passed on.
const MaxCheckpointBytes = 16 << 10

// MaxNoteBytes bounds a checkpoint as it is read: 16 post-quantum signatures fit, as c2sp.org/signed-note asks.
const MaxNoteBytes = 128 << 10

// ErrSignature is wrapped by errors for a note that its log did not sign.
var ErrSignature = errors.New("the signature of the log is missing or wrong")

// Checkpoint is a log's signed size and root (c2sp.org/tlog-checkpoint). [SignCheckpoint] and
// [ParseCheckpoint] return only checkpoints with a valid signature of the log.
type Checkpoint struct {
	Origin string // the log's name, the first line
	Size   uint64 // number of entries, at most MaxSize
	Root   Hash   // root of the tree of these entries
	// the whole signed note as received, with all signatures; at most MaxCheckpointBytes. It must
	// not be changed
	Note []byte
}

// SignCheckpoint signs a size and a root. The log's origin is the signer's name. A log must never
// sign two checkpoints that contradict each other, so the caller must store the tree durably first.
func SignCheckpoint(s note.Signer, size uint64, root Hash) (Checkpoint, error) {
	if size > MaxSize || size == 0 && root != EmptyRoot() {
		return Checkpoint{}, fmt.Errorf("a tree of %d entries cannot have this root", size)
	}
	c := Checkpoint{Origin: s.Name(), Size: size, Root: root}
	signed, err := note.Sign(&note.Note{Text: c.text()}, s)
	if err != nil {
		return Checkpoint{}, fmt.Errorf("signing the checkpoint: %w", err)
	}
	c.Note = signed
	return c, nil
}

// text returns the signed part of the note: three lines.
func (c Checkpoint) text() string {
	return string(log.Checkpoint{Origin: c.Origin, Size: c.Size, Hash: c.Root[:]}.Marshal())
}

// ParseCheckpoint parses a checkpoint and verifies the signature of v's key. It must have at most
// MaxNoteBytes and MaxSignatures signature lines; its origin line must be v's name, and it
// must have no extension lines, which could not be audited. Other signatures stay in the note
// without being verified: see [Checkpoint.Cosigners]. A note above MaxCheckpointBytes loses those that are not
// Ed25519. Errors wrap ErrMalformed or ErrSignature.
func ParseCheckpoint(data []byte, v note.Verifier) (Checkpoint, error) {
	c, err := readCheckpointBody(data)
	if err != nil {
		return Checkpoint{}, err
	}
	if c.Origin != v.Name() {
		return Checkpoint{}, fmt.Errorf("%w: it is a checkpoint of %s, but the key is that of %s",
			ErrSignature, untrusted.Quote(c.Origin), v.Name())
	}
	if _, err := note.Open(data, note.VerifierList(v)); err != nil {
		if _, ok := errors.AsType[*note.UnverifiedNoteError](err); ok {
			return Checkpoint{}, fmt.Errorf("%w: no signature by the key %08x", ErrSignature, v.KeyHash())
		}
		if _, ok := errors.AsType[*note.InvalidSignatureError](err); ok {
			return Checkpoint{}, ErrSignature
		}
		return Checkpoint{}, fmt.Errorf("%w checkpoint: %w", ErrMalformed, err)
	}
	if c.Note = shortened(data); len(c.Note) > MaxCheckpointBytes {
		return Checkpoint{}, fmt.Errorf("%w checkpoint: more than %d bytes", ErrMalformed, MaxCheckpointBytes)
	}
	return c, nil
}

// shortened returns a copy of a well-formed note.
func shortened(data []byte) []byte {
	if len(data) <= MaxCheckpointBytes {
		return bytes.Clone(data)
	}
	text, lines, _ := splitNote(data)
	short := []byte(text + "\n")
	for _, line := range lines {
		if len(line.sig) <= 8+ed25519.SignatureSize { // a cosignature begins with its time
			short = append(short, line.text...)
		}
	}
	return short
}

// NoteOrigin returns the origin line of a checkpoint, which determines the key to verify it with.
// It checks only the note's form.
func NoteOrigin(data []byte) (string, error) {
	c, err := readCheckpointBody(data)
	return c.Origin, err
}

// readCheckpointBody parses a note's three lines and its signature lines. It verifies no signature.
func readCheckpointBody(data []byte) (Checkpoint, error) {
	text, _, err := splitNote(data)
	if err != nil {
		return Checkpoint{}, fmt.Errorf("%w checkpoint: %w", ErrMalformed, err)
	}
	parts := strings.Split(text, "\n")
	if len(parts) != 4 || parts[3] != "" {
		return Checkpoint{}, fmt.Errorf("%w checkpoint: want three lines above the signatures: origin, size, root",
			ErrMalformed)
	}
	c := Checkpoint{Origin: parts[0]}
	if err := checkName(c.Origin); err != nil {
		return Checkpoint{}, fmt.Errorf("%w checkpoint: bad origin line", ErrMalformed)
	}
	if c.Size, err = parseSize(parts[1]); err != nil {
		return Checkpoint{}, fmt.Errorf("%w checkpoint: %w", ErrMalformed, err)
	}
	if c.Root, err = parseHash(parts[2]); err != nil {
		return Checkpoint{}, fmt.Errorf("%w checkpoint: %w", ErrMalformed, err)
	}
	if c.Size == 0 && c.Root != EmptyRoot() {
		return Checkpoint{}, fmt.Errorf("%w checkpoint: the root is not that of an empty tree", ErrMalformed)
	}
	return c, nil
}

// parseSize parses a number of entries.
func parseSize(s string) (uint64, error) {
	n, err := strconv.ParseUint(s, 10, 64)
	if err != nil || strconv.FormatUint(n, 10) != s || n > MaxSize {
		return 0, fmt.Errorf("a size is a decimal number of at most 2^%d, without leading zeros", sizeBits)
	}
	return n, nil
}

// parseHash parses a hash in canonical base64.
func parseHash(s string) (Hash, error) {
	var h Hash
	if len(s) != base64.StdEncoding.EncodedLen(HashSize) || strings.ContainsAny(s, "\r\n") {
		return h, errors.New("a hash is 44 characters of base64")
	}
	raw, err := base64.StdEncoding.Strict().DecodeString(s)
	if err != nil || len(raw) != HashSize {
		return h, errors.New("a hash is 44 characters of base64")
	}
	return Hash(raw), nil
}
