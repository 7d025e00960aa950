package translog

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"strconv"
	"strings"

	"github.com/transparency-dev/formats/proof"
	"golang.org/x/mod/sumdb/note"

	"mirnode/internal/base/lazyregexp"
	"mirnode/protocol"
)

// MaxReceiptBytes bounds a receipt: a checkpoint, MaxProofHashes hashes, an entry.
const MaxReceiptBytes = MaxNoteBytes + 16<<10

// Receipt proves that a log contains an entry, in the format of c2sp.org/tlog-proof. Anybody with
// the log's public key can verify it offline, at any time. The proof's extra line holds the entry,
// which has the record's hash.
type Receipt struct {
	Index      uint64 // of the entry, from 0
	Entry      []byte // the exact leaf data: the canonical entry
	Proof      []Hash // inclusion proof in the checkpoint's tree
	Checkpoint []byte // the signed note
}

// receiptHeader is the first line of a proof (c2sp.org/tlog-proof).
const receiptHeader = "c2sp.org/tlog-proof@v1\n"

// Marshal returns the receipt's text. Every response to a submission has one, so it allocates only
// once.
func (r Receipt) Marshal() []byte {
	const words = len(receiptHeader) + len("extra \nindex 18446744073709551615\n\n")
	line := base64.StdEncoding.EncodedLen(HashSize) + 1
	b := make([]byte, 0, words+base64.StdEncoding.EncodedLen(len(r.Entry))+len(r.Proof)*line+len(r.Checkpoint))
	b = append(append(b, receiptHeader...), "extra "...)
	b = base64.StdEncoding.AppendEncode(b, r.Entry)
	b = append(strconv.AppendUint(append(b, "\nindex "...), r.Index, 10), '\n')
	for i := range r.Proof {
		b = append(base64.StdEncoding.AppendEncode(b, r.Proof[i][:]), '\n')
	}
	return append(append(b, '\n'), r.Checkpoint...)
}

var blanksAtLineEnd = lazyregexp.New(`[ \t]+\n`)

// ReceiptText restores a receipt's exact text from a file that an editor, terminal or mail program
// has changed: other line ends, a byte order mark, blank lines around the text, spaces at the end
// of lines.
func ReceiptText(data []byte) []byte {
	text := strings.TrimSpace(strings.TrimPrefix(string(data), "\ufeff")) + "\n"
	text = strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(text)
	if first, _, _ := strings.Cut(text, "\n"); strings.TrimRight(first, " \t") != first {
		text = blanksAtLineEnd.ReplaceAllString(text, "\n")
	}
	return []byte(text)
}

// ParseReceipt parses a receipt of at most MaxReceiptBytes. It checks only the form: see
// [Receipt.Verify]. The error wraps ErrMalformed.
func ParseReceipt(data []byte) (Receipt, error) {
	if len(data) > MaxReceiptBytes {
		return Receipt{}, fmt.Errorf("%w receipt: more than %d bytes", ErrMalformed, MaxReceiptBytes)
	}
	var p proof.TLogProof
	if err := p.Unmarshal(data); err != nil {
		return Receipt{}, fmt.Errorf("%w receipt: %w", ErrMalformed, err)
	}
	r := Receipt{Index: p.Index, Entry: p.ExtraData, Proof: p.Hashes, Checkpoint: p.Checkpoint}
	switch {
	case len(r.Entry) == 0 || len(r.Entry) > protocol.MaxEntryBytes:
		return Receipt{}, fmt.Errorf("%w receipt: the extra line has no entry, or one that is too large", ErrMalformed)
	case len(r.Proof) > MaxProofHashes:
		return Receipt{}, fmt.Errorf("%w receipt: %d hashes are more than %d",
			ErrMalformed, len(r.Proof), MaxProofHashes)
	case r.Index >= MaxSize:
		return Receipt{}, fmt.Errorf("%w receipt: index %d", ErrMalformed, r.Index)
	case len(r.Checkpoint) == 0 || len(r.Checkpoint) > MaxNoteBytes:
		return Receipt{}, fmt.Errorf("%w receipt: it has no checkpoint, or one that is too large", ErrMalformed)
	case !bytes.Equal(r.Marshal(), data):
		return Receipt{}, fmt.Errorf("%w receipt: not in canonical form", ErrMalformed)
	}
	return r, nil
}

// Verify verifies the receipt with the log's key alone: the log signed the checkpoint, the entry is
// at Index of its tree, and the entry is canonical. It returns the entry and the checkpoint. Errors
// wrap ErrMalformed, ErrSignature or ErrProof.
func (r Receipt) Verify(v note.Verifier) (protocol.Entry, Checkpoint, error) {
	c, err := ParseCheckpoint(r.Checkpoint, v)
	if err != nil {
		return protocol.Entry{}, Checkpoint{}, err
	}
	if err := CheckInclusion(LeafHash(r.Entry), r.Index, c.Size, c.Root, r.Proof); err != nil {
		return protocol.Entry{}, Checkpoint{}, err
	}
	entry, err := protocol.ParseEntry(r.Entry)
	if err != nil {
		return protocol.Entry{}, Checkpoint{}, fmt.Errorf("%w entry: %w", ErrMalformed, err)
	}
	return entry, c, nil
}
