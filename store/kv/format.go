package kv

import (
	"errors"
	"fmt"
	"slices"
	"time"
)

// ErrFormat means that a file was written by a version of this program with another format.
var ErrFormat = errors.New("use a newer version of mir")

// OpenFormat opens a bbolt file that names its format in the bucket "meta", or creates it with these
// buckets. It writes nothing to one that exists, so that it opens on a full disk. Errors: ErrFormat, and
// those of OpenBolt. A db that is not nil is used in place of the file.
func OpenFormat(db DB, path, format string, buckets ...[]byte) (_ DB, err error) {
	return OpenFormats(db, path, []string{format}, buckets...)
}

// OpenFormats is [OpenFormat] for a file that may have any of several formats. A new file gets the first.
func OpenFormats(db DB, path string, formats []string, buckets ...[]byte) (_ DB, err error) {
	format := formats[0]
	if db == nil {
		if db, err = OpenBolt(path, 2*time.Second); err != nil {
			return nil, err
		}
	}
	meta, key, found := []byte("meta"), []byte("format"), ""
	err = db.View(func(tx Tx) error {
		if b := tx.Bucket(meta); b != nil {
			found = string(b.Get(key))
		}
		return nil
	})
	switch {
	case err != nil || slices.Contains(formats, found):
	case found != "":
		err = fmt.Errorf("%s has format %q, and this version reads %q: %w", path, found, format, ErrFormat)
	default:
		err = db.Update(func(tx Tx) error {
			for _, name := range append([][]byte{meta}, buckets...) {
				if _, err := tx.CreateBucket(name); err != nil {
					return err
				}
			}
			return tx.Bucket(meta).Put(key, []byte(format))
		})
	}
	if err != nil {
		return nil, errors.Join(err, db.Close())
	}
	return db, nil
}
