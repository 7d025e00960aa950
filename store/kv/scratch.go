package kv

import (
	"errors"
	"os"

	"go.etcd.io/bbolt"

	"mirnode/internal/base/atomicfile"
)

// OpenScratch returns an empty DB in a file without a name, on the disk of a folder. Its writes are not synced, and
// it is gone after Close or a crash. Errors of the DB call it by the given name.
func OpenScratch(dir, name string) (*Bolt, error) {
	file, err := os.CreateTemp(dir, atomicfile.Unfinished)
	if err != nil {
		return nil, err
	}
	if err := os.Remove(file.Name()); err != nil {
		return nil, errors.Join(err, file.Close())
	}
	db, err := bbolt.Open(name, 0o600, &bbolt.Options{
		NoSync: true, NoGrowSync: true,
		FreelistType: bbolt.FreelistMapType, PageSize: pageBytes, InitialMmapSize: mapBytes,
		OpenFile: func(string, int, os.FileMode) (*os.File, error) { return file, nil },
	})
	if err != nil { // bbolt has closed the file
		return nil, err
	}
	return &Bolt{path: name, db: db, file: file, page: pageBytes}, nil
}
