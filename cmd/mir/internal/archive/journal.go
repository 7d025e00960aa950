package archive

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/keyfile"
	"mirnode/protocol"
)

const (
	runsFolder = "runs"
	listSuffix = ".txt"
	// nameTime is the layout of the time in a run's name. Milliseconds follow it.
	nameTime = "2006-01-02-150405"
	// datedMark begins the line of an assertion that only adds a date. Undoing the run leaves it
	// alone.
	datedMark = "dated:"
	// unfinishedSuffix is followed by the issuer's ID, because several identities can share a folder.
	unfinishedSuffix = ".unfinished-"
)

// journal writes the files of a run, from its first assertion on:
//
//	runs/NAME.txt            the issuer and the source, and then a line for each assertion that was about
//	                         to be sent: ID, hash and file
//	receipts/NAME.jsonl.gz   a line for each assertion that was accepted: its proof
//	runs/NAME.unfinished-ID  an empty file, which exists for as long as receipts may be missing
//
// NAME is the time and the run's ID. Earlier versions have only the time there, and no first line. The home
// has the list too, but a restore can lose it while peers return the assertions.
type journal struct {
	folder   string
	issuer   string
	id       string
	source   string
	accepted int    // how many new assertions the home has answered with
	name     string // "" until the first assertion
	onlyList bool   // the caller saves the receipts

	list, receipts *os.File
	unsaved        bytes.Buffer // receipts
}

func (j *journal) receiptsPath() string {
	return filepath.Join(j.folder, "receipts", j.name+".jsonl.gz")
}

func (j *journal) listPath() string { return filepath.Join(j.folder, runsFolder, j.name+listSuffix) }

func (j *journal) unfinishedPath() string {
	return filepath.Join(j.folder, runsFolder, j.name+unfinishedSuffix+j.issuer)
}

// begin creates the run's files.
func (j *journal) begin() (err error) {
	create := func(path string) (*os.File, error) {
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			return nil, err
		}
		return os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	}
	if err := keyfile.MakeFolder(j.folder); err != nil {
		return err
	}
	name := time.Now().UTC().Format(nameTime+".000") + "-" + j.id
	if j.list, err = create(filepath.Join(j.folder, runsFolder, name+listSuffix)); err != nil {
		return err
	}
	j.name = name
	if _, err := fmt.Fprintln(j.list, j.issuer, j.source); err != nil {
		return err
	}
	if j.onlyList {
		return nil
	}
	if err := os.WriteFile(j.unfinishedPath(), nil, 0o600); err != nil {
		return err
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
		if w.replaces {
			lines = append(lines, datedMark...)
		}
		lines = fmt.Appendf(lines, "%s %s %s\n", w.id, w.file.cached.Facts.Hash, cli.Printable(w.file.name))
	}
	_, err := j.list.Write(lines)
	return cmp.Or(err, j.list.Sync())
}

// parseListed reads a line of a run's list. A line is not whole if the run was killed while it wrote the
// line, and so before it sent the assertion.
func parseListed(line string) (_ outcome, whole bool) {
	fields := strings.SplitN(line, " ", 3)
	if _, invalid := protocol.ParseAssertionID(fields[0]); invalid != nil || len(fields) < 3 {
		return outcome{}, false
	}
	return outcome{Assertion: fields[0], Hash: fields[1], File: fields[2]}, true
}

// mayHaveSigned reports whether the home has, or may have, an assertion of this run.
func (j *journal) mayHaveSigned(ctx context.Context) bool {
	return j.accepted > 0 || (j.name != "" && (cli.ChangeUnanswered(ctx) || ctx.Err() != nil))
}

func (j *journal) addReceipt(proof json.RawMessage) {
	if !j.onlyList && json.Compact(&j.unsaved, proof) == nil {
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
		return cli.Misuse(fmt.Errorf("the receipts cannot be saved: %w", err))
	}
	return nil
}

// close ends the run. finished means that it has had an answer to everything that it sent.
func (j *journal) close(finished bool) (err error) {
	for _, file := range []*os.File{j.list, j.receipts} {
		if file != nil {
			err = errors.Join(err, file.Sync(), file.Close())
		}
	}
	if finished && err == nil && j.receipts != nil {
		err = os.Remove(j.unfinishedPath())
	}
	return cli.JoinCleanup(nil, err)
}
