package vindex

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"strconv"
	"strings"
	"time"

	"golang.org/x/mod/sumdb/note"

	"mirnode/protocol"
)

// The first lines of the two signed texts. Neither is an origin, and the second line is no number,
// so neither text can be taken for a checkpoint.
const (
	headLine  = "mir-index-head/v1"
	checkLine = "mir-index-check/v1"
)

// MaxHeadBytes bounds a signed head, and MaxCheckBytes the signature line of a check.
const (
	MaxHeadBytes  = 1024
	MaxCheckBytes = 512
)

// Head is a log's statement that at a time it had exactly Size entries, and that Root is the root
// of their index. An idle log signs the same statement again with a later time, as a heartbeat.
//
// It is a signed note (c2sp.org/signed-note) with one signature and six lines: "mir-index-head/v1",
// the origin, the size, the log's root and the index's root in base64, and the time in Unix
// milliseconds.
type Head struct {
	Origin  string
	Size    uint64
	LogRoot Hash
	Root    Hash
	Time    time.Time
	Note    []byte // the signed note, which must not be changed
}

// SignHead returns the head with its Note, and with its Time in whole milliseconds.
func SignHead(s note.Signer, h Head) (Head, error) {
	if !speaksFor(s.Name(), h.Origin) {
		return Head{}, fmt.Errorf("the key of %s cannot sign an index head of %s", s.Name(), h.Origin)
	}
	h.Time = time.UnixMilli(h.Time.UnixMilli()).UTC()
	var err error
	h.Note, err = note.Sign(&note.Note{Text: h.text()}, s)
	return h, err
}

// speaksFor reports whether the key of one log may sign the heads of another. A node signs those of
// its earlier logs with its current key, because their own keys may be lost or stolen.
func speaksFor(signer, origin string) bool {
	later, err := protocol.ParseOrigin(signer)
	earlier, otherErr := protocol.ParseOrigin(origin)
	return err == nil && otherErr == nil &&
		later.Domain == earlier.Domain && later.Network == earlier.Network && later.Epoch >= earlier.Epoch
}

func (h Head) lines(first string) string {
	encode := base64.StdEncoding.EncodeToString
	return fmt.Sprintf("%s\n%s\n%d\n%s\n%s\n", first, h.Origin, h.Size, encode(h.LogRoot[:]), encode(h.Root[:]))
}

func (h Head) text() string { return fmt.Sprintf("%s%d\n", h.lines(headLine), h.Time.UnixMilli()) }

// SameIndex reports whether two heads differ in nothing but their times and signatures.
func (h Head) SameIndex(other Head) bool {
	return h.Origin == other.Origin && h.Size == other.Size && h.LogRoot == other.LogRoot && h.Root == other.Root
}

// ReadHead parses a head WITHOUT verifying it, and also returns the name of the log whose key must
// have signed it: the origin, or a later log of the same domain. The error wraps [ErrMalformed].
func ReadHead(data []byte) (h Head, signer string, err error) {
	malformed := fmt.Errorf("%w index head", ErrMalformed)
	if len(data) > MaxHeadBytes {
		return Head{}, "", malformed
	}
	text, signature, _ := strings.Cut(string(data), "\n\n")
	lines := strings.Split(text, "\n")
	if len(lines) != 6 {
		return Head{}, "", malformed
	}
	// Writing the head again reveals every line that did not parse or is not in canonical form.
	h = Head{Origin: lines[1], LogRoot: decodeHash(lines[3]), Root: decodeHash(lines[4]), Note: bytes.Clone(data)}
	h.Size, _ = strconv.ParseUint(lines[2], 10, 62)
	millis, _ := strconv.ParseInt(lines[5], 10, 54)
	h.Time = time.UnixMilli(millis).UTC()
	signer = CheckSigner(signature)
	if h.text() != text+"\n" || millis < 0 || !speaksFor(signer, h.Origin) {
		return Head{}, "", malformed
	}
	return h, signer, nil
}

func decodeHash(s string) (h Hash) {
	raw, _ := base64.StdEncoding.DecodeString(s)
	copy(h[:], raw)
	return h
}

// HeadSigner returns the name of the log whose key verifies a head, or "" if the head is malformed.
func HeadSigner(data []byte) string {
	_, signer, _ := ReadHead(data)
	return signer
}

// ParseHead parses a head and verifies it with the key of its [HeadSigner]. The caller must compare
// its Origin with the one that it expects. The error wraps [ErrMalformed] or [ErrSignature].
func ParseHead(data []byte, v note.Verifier) (Head, error) {
	h, _, err := ReadHead(data)
	if err != nil {
		return Head{}, err
	}
	if !Signed(data, v) {
		return Head{}, fmt.Errorf("index head of %s: %w", h.Origin, ErrSignature)
	}
	return h, nil
}

// Signed reports whether a note, such as that of a [Selection], has a key's valid signature.
func Signed(data []byte, v note.Verifier) bool {
	_, err := note.Open(data, note.VerifierList(v))
	return err == nil
}

// SignCheck returns a mirror's statement that it has recomputed the head's root from the log's
// records. It is a signature line over the head's text, with "mir-index-check/v1" as the first line
// and without the time, so that it stays valid across heartbeats.
func (h Head) SignCheck(s note.Signer) (string, error) {
	text := h.lines(checkLine)
	signed, err := note.Sign(&note.Note{Text: text}, s)
	if err != nil {
		return "", err
	}
	return string(signed[len(text)+1:]), nil
}

// CheckSigner returns the name in a signature line, or "" unless the text is exactly one such line.
func CheckSigner(line string) string {
	fields := strings.Split(line, " ")
	if len(line) > MaxCheckBytes || len(fields) != 3 || fields[0] != "—" || strings.Index(line, "\n") != len(line)-1 {
		return ""
	}
	return fields[1]
}

// VerifyCheck verifies a line of [Head.SignCheck] with the log key of its [CheckSigner]. The error
// wraps [ErrSignature].
func (h Head) VerifyCheck(line string, v note.Verifier) error {
	if CheckSigner(line) == v.Name() {
		if _, err := note.Open([]byte(h.lines(checkLine)+"\n"+line), note.VerifierList(v)); err == nil {
			return nil
		}
	}
	return fmt.Errorf("check of the index of %s by %s: %w", h.Origin, v.Name(), ErrSignature)
}
