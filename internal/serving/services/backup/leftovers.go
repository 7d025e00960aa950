package backup

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"mirnode/internal/base/atomicfile"
	"mirnode/store"
	"mirnode/store/kv"
)

// KeepCopied is how long a data folder keeps its files after [Copy] has moved them to a database.
const KeepCopied = 7 * 24 * time.Hour

// copiedKey is in the bucket moved of a folder that [Copy] has moved to a database, and has the time of that. A
// restore never sets it, because the data that a restore retires may be unique.
var copiedKey = []byte("copied")

// dataFiles are the files that a node on a database has no use for. log.db comes last, so that an interrupted
// removal can be checked again.
var dataFiles = []string{AccountsFile, AuditFile, FeedFile, "store/index.db", LogFile}

// replacedPrefix begins the name of a folder with the data that a restore has replaced.
const replacedPrefix = "replaced-"

// Replaced returns the names of the folders in a data folder that have the data which restores have replaced.
func Replaced(dir string) (names []string) {
	entries, _ := os.ReadDir(dir) // the node reports a folder that it cannot read
	for _, entry := range entries {
		if strings.HasPrefix(entry.Name(), replacedPrefix) {
			names = append(names, entry.Name())
		}
	}
	return names
}

// DataFiles returns the names of the databases that a data folder has.
func DataFiles(dir string) (names []string) {
	for _, name := range dataFiles {
		if exists(filepath.Join(dir, name)) {
			names = append(names, name)
		}
	}
	return names
}

// noteCopied lets the node delete the files of a retired folder later. It does nothing for a database.
func (p *place) noteCopied(now time.Time) error {
	if p.server != nil {
		return nil
	}
	return p.open[copyFile].Update(func(tx kv.Tx) error {
		return tx.Bucket([]byte(moved)).Put(copiedKey, []byte(now.UTC().Format(time.RFC3339)))
	})
}

// copiedAt returns the time that noteCopied has noted, or the zero time.
func (p *place) copiedAt() (when time.Time, _ error) {
	mark, err := p.db(copyFile, false)
	if mark == nil {
		return when, err
	}
	err = mark.View(func(tx kv.Tx) (err error) {
		if bucket := tx.Bucket([]byte(moved)); bucket != nil && bucket.Get(copiedKey) != nil {
			when, err = time.Parse(time.RFC3339, string(bucket.Get(copiedKey)))
		}
		return err
	})
	return when, err
}

// RemoveCopied deletes the [DataFiles] in the data folder of a node that runs on a database, and returns the time at
// which a later call is due to do so instead, or the zero time. It deletes them only if [Copy] has moved them to a
// database at least [KeepCopied] ago, none of them is behind a link, and current has all that their log has. An
// error says why files that are due have stayed.
func RemoveCopied(ctx context.Context, dir string, current *store.Store, now time.Time) (due time.Time, _ error) {
	names := DataFiles(dir)
	if names == nil {
		return time.Time{}, nil
	}
	folder := place{dir: dir, open: map[string]kv.DB{}} // its locks keep the commands out
	defer folder.close()
	copied, err := folder.copiedAt()
	if copied.IsZero() {
		return time.Time{}, err
	}
	if due := copied.Add(KeepCopied); now.Before(due) {
		return due, nil
	}
	if err := folder.checkRemovable(ctx, names, current); err != nil {
		return time.Time{}, err
	}
	for _, name := range names {
		path := filepath.Join(dir, name)
		if err := errors.Join(os.Remove(path), atomicfile.SyncDir(filepath.Dir(path))); err != nil {
			return time.Time{}, err
		}
	}
	return time.Time{}, nil
}

func (p *place) checkRemovable(ctx context.Context, names []string, current *store.Store) error {
	for _, name := range append([]string{filepath.Dir(LogFile)}, names...) {
		info, err := os.Lstat(filepath.Join(p.dir, name))
		if err != nil {
			return err
		}
		if info.Mode()&fs.ModeSymlink != 0 {
			return fmt.Errorf("%s is a link, so the data may be outside data_dir", name)
		}
	}
	log, err := p.db(LogFile, false)
	switch {
	case err != nil:
		return err
	case log == nil:
		return fmt.Errorf("they cannot be compared with the database without %s", LogFile)
	}
	return current.Continues(ctx, log)
}

// reclaim removes the mark of a folder that a node has left, once its files are gone. The node can then move back.
func (p *place) reclaim() error {
	if p.server != nil || DataFiles(p.dir) != nil {
		return nil
	}
	if mark, err := p.mark(); string(mark) != moved {
		return err
	}
	err := p.open[copyFile].Close()
	delete(p.open, copyFile)
	return errors.Join(err, os.Remove(filepath.Join(p.dir, copyFile)))
}
