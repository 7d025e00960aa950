package translog

import (
	"bytes"
	"crypto/ed25519"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"golang.org/x/mod/sumdb/note"
)

const (
	// MaxSignatures bounds the signature lines of a note, those of cosigners included.
	// c2sp.org/signed-note requires at least 16.
	MaxSignatures = 64

	signaturePrefix = "— "
	keyHashBytes    = 4
)

// signatureLine is one line "— name base64" of a note.
type signatureLine struct {
	name string
	hash uint32
	sig  []byte // without the key hash
	text []byte // the whole line with its newline
}

// splitNote splits a note into its text, with the last newline, and its signature lines.
func splitNote(data []byte) (string, []signatureLine, error) {
	if len(data) > MaxNoteBytes {
		return "", nil, fmt.Errorf("%d bytes are more than the %d that a signed note may have",
			len(data), MaxNoteBytes)
	}
	if !utf8.Valid(data) || bytes.IndexFunc(data, func(r rune) bool { return r < 0x20 && r != '\n' }) >= 0 {
		return "", nil, errors.New("a note is UTF-8 text without control characters")
	}
	split := bytes.LastIndex(data, []byte("\n\n"))
	if split < 0 {
		return "", nil, errors.New("no empty line before signatures")
	}
	lines, err := parseSignatures(data[split+2:])
	if err != nil {
		return "", nil, err
	}
	return string(data[:split+1]), lines, nil
}

// parseSignatures parses one or more signature lines.
func parseSignatures(data []byte) ([]signatureLine, error) {
	if len(data) == 0 || data[len(data)-1] != '\n' {
		return nil, errors.New("there is no signature, or no newline after the last one")
	}
	if n := bytes.Count(data, []byte("\n")); n > MaxSignatures {
		return nil, fmt.Errorf("%d signatures are more than %d", n, MaxSignatures)
	}
	var lines []signatureLine
	for line := range bytes.Lines(data) {
		rest, ok := strings.CutPrefix(strings.TrimSuffix(string(line), "\n"), signaturePrefix)
		name, encoded, two := strings.Cut(rest, " ")
		raw, err := base64.StdEncoding.Strict().DecodeString(encoded)
		if !ok || !two || err != nil || checkName(name) != nil || len(raw) <= keyHashBytes {
			return nil, errors.New("a signature line is: an em dash, the key's name, base64")
		}
		lines = append(lines, signatureLine{
			name: name, hash: binary.BigEndian.Uint32(raw), sig: raw[keyHashBytes:], text: line,
		})
	}
	return lines, nil
}

// Cosignature describes a cosignature of a checkpoint.
type Cosignature struct {
	Name string    // of the cosigner
	Time time.Time // the time that the cosigner signed, UTC, in whole seconds
}

// ErrCosignature is wrapped by errors for a note with an invalid cosignature by a known key.
var ErrCosignature = errors.New("a cosignature is not valid")

// Cosigners returns the valid cosignatures by keys of the verifiers (made by
// [NewCosignatureVerifier]), in the order of the note's lines, and each key once even if it signed
// under several names. It ignores lines of other keys and invalid signatures: to decide whether to
// accept a note, use [Checkpoint.CheckCosigners]. It verifies at most one signature for each
// verifier.
func (c Checkpoint) Cosigners(verifiers []note.Verifier) []Cosignature {
	found, _, _ := c.CheckCosigners(verifiers)
	return found
}

// CheckCosigners returns the valid cosignatures, as Cosigners does, and as unknown the unverified
// ones by keys without a verifier, as ClaimedCosigners does. The error wraps ErrCosignature if a
// line by a verifier's key is not valid. The note must then be rejected (c2sp.org/signed-note).
func (c Checkpoint) CheckCosigners(verifiers []note.Verifier) (found, unknown []Cosignature, err error) {
	text, lines, err := splitNote(c.Note)
	if err != nil {
		return nil, nil, fmt.Errorf("%w checkpoint: %w", ErrMalformed, err)
	}
	tried, counted := make([]bool, len(verifiers)), make(map[string]bool)
	var others []signatureLine // by keys without a verifier
	for _, line := range lines {
		known := false
		for i, v := range verifiers {
			if v.Name() != line.name || v.KeyHash() != line.hash {
				continue
			}
			known = true
			if tried[i] {
				continue
			}
			tried[i] = true
			at, ok := cosignedAt(line.sig)
			switch {
			case !ok || !v.Verify([]byte(text), line.sig):
				err = errors.Join(err, fmt.Errorf("%w: that of %s", ErrCosignature, line.name))
			case !counted[identity(v)]:
				counted[identity(v)] = true
				found = append(found, Cosignature{Name: line.name, Time: at})
			}
		}
		if !known {
			others = append(others, line)
		}
	}
	for _, line := range others {
		if claimed, ok := line.claimed(c.Origin); ok && !line.ofAny(counted) {
			unknown = append(unknown, claimed)
		}
	}
	return found, unknown, err
}

// ofAny reports whether the line is by one of these keys, under any name.
func (l *signatureLine) ofAny(keys map[string]bool) bool {
	for key := range keys {
		if len(key) == ed25519.PublicKeySize && l.hash == keyID(l.name, typeCosignature, []byte(key)) {
			return true
		}
	}
	return false
}

// identity returns a string that is equal only for verifiers of the same key.
func identity(v note.Verifier) string {
	if known, ok := v.(cosignatureVerifier); ok {
		return string(known.key)
	}
	return fmt.Sprintf("%s+%08x", v.Name(), v.KeyHash())
}

// CosignerVerifiers returns verifiers for the names in the checkpoint's cosignatures. The function
// key returns the key of a name, or nil if it is unknown.
func (c Checkpoint) CosignerVerifiers(key func(name string) ed25519.PublicKey) (verifiers []note.Verifier) {
	for _, claimed := range c.ClaimedCosigners() {
		if v, err := NewCosignatureVerifier(claimed.Name, key(claimed.Name)); err == nil {
			verifiers = append(verifiers, v)
		}
	}
	return verifiers
}

// ClaimedCosigners returns all lines of the note, except the log's, that have the form of a
// cosignature/v1 (c2sp.org/tlog-cosignature), without verifying them. There are at most
// MaxSignatures.
func (c Checkpoint) ClaimedCosigners() []Cosignature {
	_, claimed, _ := c.CheckCosigners(nil)
	return claimed
}

// claimed parses a line that has the form of a cosignature and is not the log's.
func (l *signatureLine) claimed(origin string) (Cosignature, bool) {
	at, ok := cosignedAt(l.sig)
	if !ok || len(l.sig) != timestampBytes+ed25519.SignatureSize || l.name == origin {
		return Cosignature{}, false
	}
	return Cosignature{Name: l.name, Time: at}, true
}

// lastSecond is that of the year 9999: RFC 3339 cannot write later times.
const lastSecond = 253_402_300_799

// cosignedAt returns the time of a cosignature. It rejects times that RFC 3339 cannot write.
func cosignedAt(sig []byte) (time.Time, bool) {
	if len(sig) < timestampBytes {
		return time.Time{}, false
	}
	seconds := binary.BigEndian.Uint64(sig)
	if seconds > lastSecond {
		return time.Time{}, false
	}
	return time.Unix(int64(seconds), 0).UTC(), true
}

// KeepSignatures returns the checkpoint with only those signature lines that one of the verifiers
// verifies. A node removes other lines before it forwards a checkpoint, because a receiver that
// knows the key of an invalid line rejects the whole note.
func KeepSignatures(c Checkpoint, verifiers []note.Verifier) (Checkpoint, error) {
	text, lines, err := splitNote(c.Note)
	if err != nil {
		return Checkpoint{}, fmt.Errorf("%w checkpoint: %w", ErrMalformed, err)
	}
	b := append([]byte(text), '\n')
	for _, line := range lines {
		if slices.ContainsFunc(verifiers, func(v note.Verifier) bool {
			return v.Name() == line.name && v.KeyHash() == line.hash && v.Verify([]byte(text), line.sig)
		}) {
			b = append(b, line.text...)
		}
	}
	c.Note = b
	return c, nil
}

// AddSignatures returns the checkpoint with additional signature lines from a witness's response. A
// later line replaces an earlier one by the same key. It does not verify the lines: use
// [VerifyCosignature] first. The error wraps ErrMalformed, also if the result would exceed
// MaxSignatures or MaxCheckpointBytes.
func AddSignatures(c Checkpoint, lines []byte) (Checkpoint, error) {
	text, have, err := splitNote(c.Note)
	if err != nil {
		return Checkpoint{}, fmt.Errorf("%w checkpoint: %w", ErrMalformed, err)
	}
	if len(lines) > MaxCheckpointBytes {
		return Checkpoint{}, fmt.Errorf("%w signatures: more than %d bytes", ErrMalformed, MaxCheckpointBytes)
	}
	added, err := parseSignatures(lines)
	if err != nil {
		return Checkpoint{}, fmt.Errorf("%w signatures: %w", ErrMalformed, err)
	}
	type key struct {
		name string
		hash uint32
	}
	last := map[key]int{}
	all := slices.Concat(have, added)
	for i, line := range all {
		last[key{line.name, line.hash}] = i
	}
	b := append([]byte(text), '\n')
	for i, line := range all {
		if last[key{line.name, line.hash}] == i {
			b = append(b, line.text...)
		}
	}
	if len(last) > MaxSignatures || len(b) > MaxCheckpointBytes {
		return Checkpoint{}, fmt.Errorf("%w signatures: the note would be larger than %d signatures or %d bytes",
			ErrMalformed, MaxSignatures, MaxCheckpointBytes)
	}
	c.Note = b
	return c, nil
}
