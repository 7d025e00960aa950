package store

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"time"

	"mirnode/store/kv"
)

// ReadState is [Store.State] for the folder of a store that is not open. It changes nothing and
// reads nothing else, so it may succeed where Open fails. Errors: fs.ErrNotExist if the folder has
// no store, and those of kv.OpenBolt.
func ReadState(dir, space string) (map[string][]byte, error) {
	path := filepath.Join(dir, recordFileName)
	if _, err := os.Stat(path); err != nil {
		return nil, err
	}
	db, err := kv.OpenBolt(path, time.Second)
	if err != nil {
		return nil, err
	}
	values := make(map[string][]byte)
	err = db.View(func(tx kv.Tx) error {
		spaces := tx.Bucket(stateBucket)
		if spaces == nil || spaces.Bucket([]byte(space)) == nil {
			return nil
		}
		return kv.Each(spaces.Bucket([]byte(space)), func(k, v []byte) error {
			values[string(k)] = bytes.Clone(v)
			return nil
		})
	})
	return values, errors.Join(err, db.Close())
}
