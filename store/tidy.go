package store

import (
	"errors"
	"math"
	"path/filepath"

	"mirnode/store/internal/logdb"
	"mirnode/store/internal/privatedb"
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
	unindexed, err := removeDamagedPages(path)
	if err == nil && unindexed {
		err = flushMended(dir)
	}
	if err != nil {
		return err
	}
	return changeLog(path, func(db *logdb.File) error {
		if err := db.Tidy(); err != nil {
			return err
		}
		return db.RewriteEach(privatedb.ClaimsBucket, privatedb.Repack)
	})
}

// removeDamagedPages salvages a log.db that is not open, which finds the records that such pages hide. It
// reports whether the file had damaged or mended records, which the index on disk may lack.
func removeDamagedPages(path string) (unindexed bool, _ error) {
	if err := salvage.CutLoops(path); err != nil {
		return false, logdb.Advised(path, err)
	}
	err := changeLog(path, func(db *logdb.File) error {
		damaged, _ := db.Damage.Count()
		unindexed = damaged > 0 || len(db.Damage.MendedBefore(math.MaxUint64)) > 0
		torn, _, err := inspectEnds(db)
		if err != nil {
			return err
		}
		return salvageLog(db, torn)
	})
	return unindexed, err
}

// changeLog opens log.db without its store, and closes it after the change.
func changeLog(path string, change func(*logdb.File) error) error {
	options, err := Options{}.withDefaults()
	if err != nil {
		return err
	}
	db, err := logdb.Open(path, options.logOptions())
	if err != nil {
		return logdb.Advised(path, err)
	}
	return errors.Join(logdb.Advised(path, change(db)), db.Close())
}

// flushMended mends what needs no peer, and writes the keys of mended records to index.db. Each start adds
// them in memory, but it no longer recognises these records once they are back in their places.
func flushMended(dir string) error {
	s, err := Open(dir, Options{})
	if err != nil {
		return err
	}
	s.mendFound()
	return errors.Join(s.FlushIndex(noContext), s.Close())
}

// SalvageFile copies what can be read of a damaged bbolt file without nested buckets, such as audit.db,
// into a new file. It leaves out the pairs for which keep returns false. Neither file may be open. The
// error is a *CorruptError if nothing can be read.
func SalvageFile(from, to string, keep func(bucket string, key, value []byte) bool) error {
	return salvage.Flat(from, to, keep)
}
