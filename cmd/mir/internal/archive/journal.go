package archive

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"mirnode/cmd/mir/internal/cli"
)

const (
	runsFolder = "runs"
	listSuffix = ".txt"
)

// journal writes the two files of a run, from its first assertion on:
//
//	runs/NAME.txt            a line for each assertion that was about to be sent: ID, hash and file
//	receipts/NAME.jsonl.gz   a line for each assertion that was accepted: its proof
type journal struct {
	folder string
	name   string // "" until the first assertion

	list, receipts *os.File
	unsaved        bytes.Buffer // receipts
}

func (j *journal) receiptsPath() string {
	return filepath.Join(j.folder, "receipts", j.name+".jsonl.gz")
}

// begin names the run after the time, and creates its files.
func (j *journal) begin() (err error) {
	create := func(path string) (*os.File, error) {
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			return nil, err
		}
		return os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	}
	for at := time.Now().UTC(); j.list == nil; at = at.Add(time.Second) {
		name := at.Format("2006-01-02-150405")
		if j.list, err = create(filepath.Join(j.folder, runsFolder, name+listSuffix)); err == nil {
			j.name = name
		} else if !errors.Is(err, os.ErrExist) {
			return err
		}
	}
	if j.receipts, err = create(j.receiptsPath()); err != nil {
		return err
	}
	return gzip.NewWriter(j.receipts).Close() // an empty member, because gzip stops at an empty file
}

// add returns when the list on disk names these assertions.
func (j *journal) add(writes []*write) error {
	if j.name == "" {
		if err := j.begin(); err != nil {
			return err
		}
	}
	var lines []byte
	for _, w := range writes {
		lines = fmt.Appendf(lines, "%s %s %s\n", w.id, w.file.cached.Facts.Hash, cli.Printable(w.file.name))
	}
	_, err := j.list.Write(lines)
	return cmp.Or(err, j.list.Sync())
}

func (j *journal) addReceipt(proof json.RawMessage) {
	if json.Compact(&j.unsaved, proof) == nil {
		j.unsaved.WriteByte('\n')
	}
}

// flushReceipts appends a complete gzip member, so that the file stays readable if the run is killed.
func (j *journal) flushReceipts() error {
	if j.unsaved.Len() == 0 {
		return nil
	}
	var packed bytes.Buffer
	member := gzip.NewWriter(&packed)
	_, err := j.unsaved.WriteTo(member)
	if err = cmp.Or(err, member.Close()); err == nil {
		_, err = packed.WriteTo(j.receipts)
	}
	if err != nil {
		return cli.Rejected(fmt.Errorf("the receipts cannot be saved: %w", err))
	}
	return nil
}

func (j *journal) close() (err error) {
	for _, file := range []*os.File{j.list, j.receipts} {
		if file != nil {
			err = errors.Join(err, file.Sync(), file.Close())
		}
	}
	return cli.JoinCleanup(nil, err)
}
