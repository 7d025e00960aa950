package store

import (
	"errors"
	"os"
	"path/filepath"

	"mirnode/store/internal/logdb"
	"mirnode/store/internal/salvage"
)

// Tidy prepares the store in the folder dir for compaction. It removes damaged pages, packs the claims
// that earlier versions have stored as text, and overwrites the damaged copies of records that were
// mended. Like [Open], it upgrades log.db first. Every record reads as before, even after an
// interruption, and the index stays valid.
//
// The store must exist, and must not be open. The errors are those of Open.
func Tidy(dir string) error {
	path := filepath.Join(dir, logdb.Name)
	if _, err := os.Stat(path); err != nil {
		return err
	}
	options, err := Options{}.withDefaults()
	if err != nil {
		return err
	}
	db, err := logdb.Open(path, options.logOptions())
	if err != nil {
		return logdb.Advised(path, err)
	}
	torn, _, err := inspectEnds(db)
	if err == nil {
		err = salvageLog(db, torn)
	}
	if err == nil {
		err = db.Tidy()
	}
	return errors.Join(logdb.Advised(path, err), db.Close())
}

// SalvageFile copies what can be read of a damaged bbolt file without nested buckets, such as audit.db,
// into a new file. It leaves out the pairs for which keep returns false. Neither file may be open. The
// error is a *CorruptError if nothing can be read.
func SalvageFile(from, to string, keep func(bucket string, key, value []byte) bool) error {
	return salvage.Flat(from, to, keep)
}
