package issuer

import (
	"cmp"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"mirnode/cmd/mir/internal/archive"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/textfile"
	"mirnode/protocol"
	"mirnode/translog"
)

// maxReceiptFileBytes bounds the saved answer about one assertion.
const maxReceiptFileBytes = 8 << 20

// savedReceipt is what a move needs of a file in .mir/receipts. It is the issuer's own file and can
// only delay a move, so its signatures are not checked.
type savedReceipt struct {
	Assertion struct {
		ID     string
		Issuer struct{ ID string }
	}
	Proof struct {
		Receipt    string
		Revocation struct{ Receipt string }
	}
	Receipt string // if only the answer to the submission could be saved
}

// receiptEnd returns the shortest part of a node's logs that has the receipt's record.
func receiptEnd(text string) (logEnd, error) {
	receipt, err := translog.ParseReceipt([]byte(text))
	if err != nil {
		return logEnd{}, err
	}
	name, err := translog.NoteOrigin(receipt.Checkpoint)
	if err != nil {
		return logEnd{}, err
	}
	origin, err := protocol.ParseOrigin(name)
	return logEnd{origin, receipt.Index + 1}, err
}

// positions has the places of records in the old home's logs, by the IDs of their assertions.
type positions map[string]logEnd

// addIfAfter adds a receipt's position if it lies beyond an end of the same node's logs.
func (p positions) addIfAfter(held logEnd, id, receipt string) error {
	end, err := receiptEnd(receipt)
	if err == nil && end.log.Domain == held.log.Domain && held.before(end) {
		p[id] = end
	}
	return err
}

// receiptsAfter returns the issuer's saved statements and withdrawals that lie beyond an end. It warns
// about files that it cannot read.
func (m *migration) receiptsAfter(held logEnd) (statements, withdrawals positions) {
	statements, withdrawals = positions{}, positions{}
	add := func(data []byte) error {
		var saved savedReceipt
		if err := json.Unmarshal(data, &saved); err != nil || saved.Assertion.Issuer.ID != m.move.IssuerID {
			return err
		}
		err := statements.addIfAfter(held, saved.Assertion.ID, cmp.Or(saved.Proof.Receipt, saved.Receipt))
		if err != nil || saved.Proof.Revocation.Receipt == "" {
			return err
		}
		return withdrawals.addIfAfter(held, saved.Assertion.ID, saved.Proof.Revocation.Receipt)
	}
	folder := filepath.Join(m.id.Folder(), "receipts")
	files, err := os.ReadDir(folder)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		cli.Note(m.cmd, "warning: your receipts cannot be compared with the new home: %v", err)
	}
	for _, file := range files {
		path := filepath.Join(folder, file.Name())
		if err := readReceipts(path, add); err != nil {
			cli.Note(m.cmd, "warning: %s cannot be compared with the new home: %v", cli.Printable(path), err)
		}
	}
	return statements, withdrawals
}

// readReceipts visits the receipts in the file of an assertion or of a run, and ignores other files.
func readReceipts(path string, visit func([]byte) error) error {
	if strings.HasSuffix(path, ".jsonl.gz") {
		return archive.EachReceipt(path, visit)
	}
	if filepath.Ext(path) != ".json" {
		return nil
	}
	data, err := textfile.Read(path, maxReceiptFileBytes)
	if err != nil {
		return err
	}
	return visit(data)
}
