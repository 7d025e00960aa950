package archive

import (
	"bufio"
	"cmp"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"strings"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/amount"
	"mirnode/internal/base/atomicfile"
)

// recoverReceipts saves the receipts that this issuer's interrupted runs lack. If there is no such run, it
// opens no file and sends no request.
func (r *run) recoverReceipts() error {
	entries, err := os.ReadDir(filepath.Join(r.Folder, runsFolder))
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return cli.Misuse(err)
	}
	for _, e := range entries {
		name, interrupted := strings.CutSuffix(e.Name(), unfinishedSuffix+r.Issuer)
		if !interrupted {
			continue
		}
		j := &journal{folder: r.Folder, issuer: r.Issuer, name: name}
		fetched, err := j.complete(r.home.receipt)
		if _, explained := errors.AsType[*cli.Exit](err); explained {
			return err
		} else if err != nil {
			return cli.Misuse(fmt.Errorf("the receipts of the interrupted run %s cannot be saved: %w", name, err))
		}
		if fetched > 0 {
			r.report.note("Saved %s of the interrupted run %s.", amount.Count(fetched, "missing receipt"), idOf(name))
		}
	}
	return nil
}

// complete adds the receipts that an interrupted run lacks, and returns their number. It replaces the file,
// whose end may be cut off. fetch returns nil for an assertion that has no receipt.
func (j *journal) complete(fetch func(id string) (json.RawMessage, error)) (fetched int, _ error) {
	list, err := os.Open(j.listPath())
	if errors.Is(err, os.ErrNotExist) { // the user has deleted it
		return 0, os.Remove(j.unfinishedPath())
	} else if err != nil {
		return 0, err
	}
	defer list.Close() //nolint:errcheck // it was only read
	if err := os.MkdirAll(filepath.Dir(j.receiptsPath()), 0o700); err != nil {
		return 0, err
	}
	err = atomicfile.Write(j.receiptsPath(), 0o600, func(file io.Writer) error {
		packed := gzip.NewWriter(file)
		saved, err := copyReceipts(packed, j.receiptsPath())
		if err != nil {
			return err
		}
		lines := bufio.NewScanner(list)
		for lines.Scan() {
			o, whole := parseListed(strings.TrimPrefix(lines.Text(), datedMark))
			if !whole || saved[o.Assertion] {
				continue
			}
			proof, err := fetch(o.Assertion)
			if err != nil {
				return err
			}
			if proof != nil {
				j.addReceipt(proof)
				saved[o.Assertion] = true
				fetched++
			}
		}
		_, err = j.unsaved.WriteTo(packed)
		return cmp.Or(lines.Err(), err, packed.Close())
	})
	if err != nil {
		return 0, err
	}
	return fetched, os.Remove(j.unfinishedPath())
}

// copyReceipts copies the whole receipts in a run's file, and returns the IDs of their assertions.
func copyReceipts(to io.Writer, path string) (map[string]bool, error) {
	saved := map[string]bool{}
	err := EachReceipt(path, func(line []byte) (err error) {
		var receipt struct{ Assertion struct{ ID string } }
		if json.Unmarshal(line, &receipt) == nil {
			saved[receipt.Assertion.ID] = true
			_, err = to.Write(line)
		}
		return err
	})
	return saved, err
}

// EachReceipt calls visit with each whole line of a run's file of receipts. A file that is missing or
// cut off is no error. The errors are those of the disk and of visit.
func EachReceipt(path string, visit func(line []byte) error) error {
	file, err := os.Open(path)
	if errors.Is(err, os.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	defer file.Close() //nolint:errcheck // it was only read
	unpacked, err := gzip.NewReader(file)
	for lines := bufio.NewReader(unpacked); err == nil; {
		var line []byte
		if line, err = lines.ReadBytes('\n'); err != nil {
			break
		}
		if err := visit(line); err != nil {
			return err
		}
	}
	if _, unreadable := errors.AsType[*fs.PathError](err); unreadable {
		return err
	}
	return nil // any other error is the end of the file, or the place where it was cut off
}

// receipt returns the proof of an assertion, or nil if the node does not have or does not serve it. It asks
// without the API key, so that the answer contains no private note.
func (h *home) receipt(id string) (json.RawMessage, error) {
	anybody := *h.node
	anybody.APIKey = ""
	_, proof, err := cli.Get[client.ProvenAssertion](&anybody, "/assertions/"+id)
	if err == nil {
		return proof, nil
	}
	if refusal := cli.FaultOf(err).Refusal; refusal != nil {
		switch refusal.Status {
		case http.StatusNotFound, http.StatusGone, http.StatusUnavailableForLegalReasons:
			return nil, nil
		}
	}
	return nil, err
}
