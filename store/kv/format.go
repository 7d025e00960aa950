package kv

import (
	"errors"
	"fmt"
	"time"
)

// ErrFormat means that a file was written by a version of this program with another format.
var ErrFormat = errors.New("use a newer version of mir")

// OpenFormat opens a bbolt file that names its format in the bucket "meta", or creates it with these
// buckets. It writes nothing to one that exists, so that it opens on a full disk. Errors: ErrFormat, and
// those of OpenBolt. A db that is not nil is used in place of the file.
func OpenFormat(db DB, path, format string, buckets ...[]byte) (_ DB, err error) {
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
	case err != nil || found == format:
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
