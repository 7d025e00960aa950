package vindex

import (
	"bytes"
	"encoding/hex"
	"fmt"
	"strconv"
	"strings"

	"golang.org/x/mod/sumdb/note"

	"mirnode/protocol"
)

const selectionLine = "mir-index-selection/v1"

// MaxSelectionBytes bounds a signed selection, which has at most [MaxItems] items.
const MaxSelectionBytes = 24 << 10

// Selection is a log's statement that among its first Size entries, Items are all the assertions that
// one issuer has made about one file. The index files them together with everybody else's, and only
// a record's body tells whose it is. A selection lets a reader pass over the others when they are too
// many, or when their bodies are gone.
//
// It is a signed note. Its lines are "mir-index-selection/v1", the origin, the size, the file's hash,
// the issuer's ID, and for each item its position and its record hash, separated by a space.
type Selection struct {
	Origin   string
	Size     uint64
	Artifact string // a SHA-256 in lower-case hex
	Issuer   string
	Items    []Item // in log order
	Note     []byte // the signed note, which must not be changed
}

func (s Selection) text() string {
	text := fmt.Appendf(nil, "%s\n%s\n%d\n%s\n%s\n", selectionLine, s.Origin, s.Size, s.Artifact, s.Issuer)
	for _, item := range s.Items {
		text = fmt.Appendf(text, "%d %x\n", item.Index, item.Record)
	}
	return string(text)
}

// SignSelection returns the selection with its Note.
func SignSelection(signer note.Signer, s Selection) (Selection, error) {
	if !speaksFor(signer.Name(), s.Origin) || len(s.Items) > MaxItems {
		return Selection{}, fmt.Errorf("the key of %s cannot sign a selection of %d entries of %s",
			signer.Name(), len(s.Items), s.Origin)
	}
	var err error
	s.Note, err = note.Sign(&note.Note{Text: s.text()}, signer)
	return s, err
}

// ReadSelection parses a selection WITHOUT verifying it, and also returns the name of the log whose
// key must have signed it, as [ReadHead] does. The error wraps [ErrMalformed].
func ReadSelection(data []byte) (s Selection, signer string, err error) {
	const facts = 5 // the lines before the items
	malformed := fmt.Errorf("%w selection", ErrMalformed)
	if len(data) > MaxSelectionBytes {
		return Selection{}, "", malformed
	}
	text, signature, _ := strings.Cut(string(data), "\n\n")
	lines := strings.Split(text, "\n")
	if len(lines) < facts || len(lines) > facts+MaxItems {
		return Selection{}, "", malformed
	}
	// Writing the selection again reveals every line that did not parse or is not in canonical form.
	s = Selection{Origin: lines[1], Artifact: lines[3], Issuer: lines[4], Note: bytes.Clone(data)}
	s.Size, _ = strconv.ParseUint(lines[2], 10, 62)
	for _, line := range lines[facts:] {
		position, digits, _ := strings.Cut(line, " ")
		item := Item{Kind: protocol.KindAssertion}
		item.Index, _ = strconv.ParseUint(position, 10, 62)
		record, _ := hex.DecodeString(digits)
		copy(item.Record[:], record)
		s.Items = append(s.Items, item)
	}
	signer = CheckSigner(signature)
	if s.text() != text+"\n" || !speaksFor(signer, s.Origin) {
		return Selection{}, "", malformed
	}
	return s, signer, nil
}
