package restore

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"mirnode/internal/base/atomicfile"
	"mirnode/store"
)

// Names in the data folder.
const (
	sealFile     = "stopped"
	replacedFile = "replaced.revocations"
	storeFolder  = "store"
)

// Folder is the data folder of a node on files. The empty Folder stands for a database.
type Folder string

func (f Folder) path(names ...string) string {
	return filepath.Join(string(f), filepath.Join(names...))
}

// describe returns the size and the time of change of each database that holds something revocable.
func (f Folder) describe() (text []byte) {
	for _, name := range []string{"accounts.db", "feed.db", storeFolder + "/log.db"} {
		if info, err := os.Stat(f.path(name)); err == nil {
			text = fmt.Appendf(text, "%s %d %d\n", name, info.Size(), info.ModTime().UnixNano())
		}
	}
	return text
}

// Seal notes how the node leaves its databases. Call it after [Journal.Stop], when they are closed.
func (f Folder) Seal() error {
	if f == "" {
		return nil
	}
	return atomicfile.WriteFile(f.path(sealFile), f.describe(), 0o600)
}

// Untouched reports whether nothing has written to the databases since Seal. Otherwise the node
// crashed, or a version that keeps no journal may have revoked something. Call it before they are opened.
func (f Folder) Untouched() bool {
	if f == "" {
		return false
	}
	sealed, err := os.ReadFile(f.path(sealFile))
	return err == nil && bytes.Equal(sealed, f.describe())
}

// stored returns the journal in the folder's store.
func (f Folder) stored() (entries, error) {
	values, err := store.ReadState(f.path(storeFolder), entrySpace)
	return decode(values), err
}

// replaced returns the entries that Salvage kept.
func (f Folder) replaced() entries {
	if f == "" {
		return nil
	}
	salvaged := file{path: f.path(replacedFile)}
	if found := salvaged.read(); !salvaged.damaged {
		return found
	}
	return nil
}

// forgetReplaced removes what Salvage kept.
func (f Folder) forgetReplaced() error {
	if f == "" {
		return nil
	}
	if err := os.Remove(f.path(replacedFile)); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// Salvage keeps the journal of the data that a restore has moved from f to old, for the next [Open].
// Unlike the file, that copy cannot have missed a write. untouched is what [Folder.Untouched]
// reported before the restore. Data that cannot be read is no error.
func (f Folder) Salvage(old Folder, untouched bool) error {
	found, unreadable := old.stored()
	earlier := f.replaced() // of a restore after which the node has not started
	if unreadable == nil && found.newest() > earlier.newest() {
		if !untouched {
			found.add(entry{Key: gapKey, State: found.gap(found.lastMark())[gapKey], Stamp: found.newest() + 1})
		}
		found.merge(earlier)
		return atomicfile.Write(f.path(replacedFile), 0o600, func(w io.Writer) error { return writeLines(w, found) })
	}
	return nil
}

// Forecast returns what the next [Open] will conclude about the restored data in the folder, given
// the journal's file at path. The errors are those of reading the store.
func (f Folder) Forecast(path string) (Review, error) {
	stored, err := f.stored()
	outside := file{path: path}
	e := evidence{stored: stored, kept: outside.read(), replaced: f.replaced()}
	e.current = outside.current(e.kept)
	return e.review(e.merged()), err
}
