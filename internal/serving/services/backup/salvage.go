package backup

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"mirnode/internal/base/atomicfile"
	"mirnode/internal/format/damage"
	"mirnode/store"
	"mirnode/store/kv"
)

// salvageable are the databases that a node can do without. Damage in them stops neither a start nor a
// backup. accounts.db is not among them, because it decides who has access.
var salvageable = []string{AuditFile, FeedFile}

// jsonBuckets are the buckets of those databases whose values are JSON.
var jsonBuckets = []string{
	"roots", "events", "watches", "webhooks", "conflicts", "open conflicts", "notices", "mails",
}

// Salvage replaces a damaged AuditFile or FeedFile in a data folder by a copy of what can be read of it.
// The file must not be open. If nothing can be read, or after a crash, there is no copy, and the node
// creates an empty file. The original is kept, with ".damaged-" and the time added to its name.
func Salvage(dir, name string) error {
	if !slices.Contains(salvageable, name) {
		return fmt.Errorf("%s cannot be salvaged", name)
	}
	path := filepath.Join(dir, name)
	unfinished := path + ".compact"
	_ = os.Remove(unfinished)   // of an attempt that was killed
	defer os.Remove(unfinished) //nolint:errcheck // it is gone after a success
	copyErr := store.SalvageFile(path, unfinished, func(bucket string, _, value []byte) bool {
		return !slices.Contains(jsonBuckets, bucket) || json.Valid(value)
	})
	if copyErr != nil && !isDamage(copyErr) {
		return copyErr
	}
	err := os.Rename(path, path+damage.KeptMark+time.Now().UTC().Format(stamp))
	if err == nil && copyErr == nil {
		err = os.Rename(unfinished, path)
	}
	return cmp.Or(err, atomicfile.SyncDir(dir))
}

func isDamage(err error) bool {
	_, damaged := errors.AsType[*kv.CorruptError](err)
	return damaged
}

// sortOut handles the error of reading a database. If it is damage in a salvageable one, the name is
// added to the list. Other errors are returned, with advice if they are damage.
func sortOut(damaged *[]string, name string, err error) error {
	switch {
	case !isDamage(err):
		return err
	case slices.Contains(salvageable, name):
		*damaged = append(*damaged, name)
		return nil
	case name == AccountsFile:
		return fmt.Errorf("%w; %s", err, damage.RestoreAccounts)
	}
	return fmt.Errorf("%w; %s", err, damage.Restore)
}
