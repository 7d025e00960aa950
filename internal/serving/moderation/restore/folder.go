package restore

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"mirnode/internal/base/atomicfile"
	"mirnode/store"
	"mirnode/store/kv"
)

// Names in the data folder.
const (
	sealFile    = "stopped"
	storeFolder = "store"
)

// ReplacedFile is in the data folder after a restore, with the journal of the data that it replaced.
const ReplacedFile = "replaced.revocations"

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

// replaced returns the entries that Salvage or Inherit kept.
func (f Folder) replaced() entries {
	text, _ := os.ReadFile(f.path(ReplacedFile)) // there are none after an error
	return parseReplaced(text)
}

func parseReplaced(text []byte) entries {
	var salvaged file
	if found, _ := salvaged.parse(text); !salvaged.damaged {
		return found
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
			found.addGap(found.newest() + 1)
		}
		found.merge(earlier)
		return f.keepReplaced(found)
	}
	return nil
}

// Inherit is Salvage for a node that ran elsewhere, on this log.db. untouched means that nothing has changed it since.
// inherited is the content of that place's [ReplacedFile], which it has if no node has started there since a restore.
// If old is nil or cannot be read, the next Open finds a gap: the node may have had other processes, so no file of
// revocations can show that it is complete.
func (f Folder) Inherit(old kv.DB, inherited []byte, untouched bool) error {
	restored, err := f.stored()
	if err != nil {
		return err
	}
	found, earlier := entries{}, parseReplaced(inherited)
	if old != nil {
		values, unreadable := store.StateIn(old, entrySpace)
		found = decode(values)
		neverRan := len(earlier) > 0 && found.newest() <= earlier.newest() // that restore has noted any gap
		untouched = (untouched || neverRan) && unreadable == nil
	}
	found.merge(earlier)
	complete := old != nil && untouched && found.newest() >= restored.newest()
	kept := f.replaced() // by an earlier restore into this folder, whose gap this one judges anew
	delete(kept, gapKey)
	found.merge(kept)
	if !complete {
		found.addGap(max(found.newest(), restored.newest()) + 1)
	}
	return f.keepReplaced(found)
}

// addGap notes that revocations after the last mark may be missing.
func (all entries) addGap(stamp int64) {
	all.add(entry{Key: gapKey, State: all.gap(all.lastMark())[gapKey], Stamp: stamp})
}

func (f Folder) keepReplaced(found entries) error {
	return atomicfile.Write(f.path(ReplacedFile), 0o600, func(w io.Writer) error { return writeLines(w, found) })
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

// Expected returns the states of a kind that the next [Open] will find, and changes nothing. log is the node's
// log.db, replaced is the content of [ReplacedFile], and path is that of the journal's file. The errors are those
// of reading log.
func Expected(kind Kind, log kv.DB, replaced []byte, path string) (States, error) {
	values, err := store.StateIn(log, entrySpace)
	outside := file{path: path}
	e := evidence{stored: decode(values), kept: outside.read(), replaced: parseReplaced(replaced)}
	return e.merged().states(kind), err
}
