package store

import (
	"errors"
	"os"
	"path/filepath"

	"mirnode/store/internal/logdb"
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
	return errors.Join(db.Tidy(), db.Close())
}
