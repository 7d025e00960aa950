package logread

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"encoding/base64"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"golang.org/x/mod/sumdb/note"
)

// algEd25519 is the algorithm byte of a key in C2SP signed-note.
const algEd25519 = 1

// Key is a log's public key, with its name, the origin.
type Key struct {
	Origin string
	Public ed25519.PublicKey
}

// ParseKey reads a key in C2SP's form: name, hash in hex, and key in base64, separated by plus
// signs.
func ParseKey(text string) (Key, error) {
	v, err := note.NewVerifier(text) // checks the hash against name and key
	if err != nil {
		return Key{}, fmt.Errorf("%w key %.200q: %w", ErrMalformed, text, err)
	}
	_, encoded, _ := strings.Cut(text, "+")
	_, encoded, _ = strings.Cut(encoded, "+")
	raw, err := base64.StdEncoding.DecodeString(encoded)
	if err != nil || len(raw) != 1+ed25519.PublicKeySize || raw[0] != algEd25519 {
		return Key{}, fmt.Errorf("%w key %.200q: it is not an Ed25519 key", ErrMalformed, text)
	}
	return Key{Origin: v.Name(), Public: raw[1:]}, nil
}

// String writes the key as ParseKey reads it; "" if it does not have 32 bytes.
func (k Key) String() string {
	text, _ := note.NewEd25519VerifierKey(k.Origin, k.Public)
	return text
}

func (k Key) verifier() (note.Verifier, error) {
	v, err := note.NewVerifier(k.String())
	if err != nil {
		return nil, fmt.Errorf("%w key of %.200q: %w", ErrMalformed, k.Origin, err)
	}
	return v, nil
}

// Checkpoint is a log's checkpoint, whose signature was verified.
type Checkpoint struct {
	Origin string
	Size   int64 // entries
	Root   Hash
	Note   []byte // as it was served
	// Cosigners are the names under the other signatures, in their order. They are not verified.
	Cosigners []string
}

// Checkpoint reads the log's latest checkpoint.
func (l *Log) Checkpoint(ctx context.Context) (Checkpoint, error) {
	text, err := l.get(ctx, "checkpoint", maxCheckpointBytes)
	if err != nil {
		return Checkpoint{}, err
	}
	return l.key.ParseCheckpoint(text)
}

// ParseCheckpoint reads a checkpoint and verifies the log's own signature. It accepts the exact
// form of C2SP tlog-checkpoint.
func (k Key) ParseCheckpoint(text []byte) (Checkpoint, error) {
	verifier, err := k.verifier()
	if err != nil {
		return Checkpoint{}, err
	}
	if len(text) > maxCheckpointBytes {
		return Checkpoint{}, fmt.Errorf("%w checkpoint: more than %d bytes", ErrMalformed, maxCheckpointBytes)
	}
	n, err := note.Open(text, note.VerifierList(verifier))
	var unverified *note.UnverifiedNoteError
	var invalid *note.InvalidSignatureError
	switch {
	case errors.As(err, &unverified), errors.As(err, &invalid):
		return Checkpoint{}, fmt.Errorf("%w: %w", ErrSignature, err)
	case err != nil:
		return Checkpoint{}, fmt.Errorf("%w checkpoint: %w", ErrMalformed, err)
	}
	c := Checkpoint{Note: bytes.Clone(text)}
	for _, s := range n.UnverifiedSigs {
		c.Cosigners = append(c.Cosigners, s.Name)
	}
	if c.Origin, c.Size, c.Root, err = parseCheckpointBody(n.Text); err != nil {
		return Checkpoint{}, err
	}
	if c.Origin != k.Origin {
		return Checkpoint{}, fmt.Errorf("%w: the checkpoint belongs to %.200q instead of %s", ErrSignature, c.Origin,
			k.Origin)
	}
	return c, nil
}

// parseCheckpointBody reads the signed text. C2SP allows extension lines; this project's logs have
// none, and they could not be checked.
func parseCheckpointBody(text string) (origin string, size int64, root Hash, err error) {
	lines := strings.Split(text, "\n")
	if len(lines) != 4 || lines[3] != "" || lines[0] == "" {
		return "", 0, root, fmt.Errorf("%w checkpoint: it has lines other than origin, size and root", ErrMalformed)
	}
	size, err = strconv.ParseInt(lines[1], 10, 64)
	if err != nil || size < 0 || size > maxSize || strconv.FormatInt(size, 10) != lines[1] {
		return "", 0, root, fmt.Errorf("%w checkpoint: its size %.40q is not a valid number", ErrMalformed, lines[1])
	}
	raw, err := base64.StdEncoding.Strict().DecodeString(lines[2])
	if err != nil || len(raw) != len(root) {
		return "", 0, root, fmt.Errorf("%w checkpoint: its root %.80q is not 32 bytes in base64", ErrMalformed,
			lines[2])
	}
	return lines[0], size, Hash(raw), nil
}
