package store

import (
	"bytes"
	"context"
	"fmt"
	"math"

	"mirnode/store/internal/logdb"
	"mirnode/store/kv"
)

// FileName is what an issuer's team calls a file. Like a note, it is this node's own: no record and
// no log has it, and no peer gets it.
type FileName struct {
	Issuer   string   // the issuer's ID
	Artifact [32]byte // the file's SHA-256
	Name     string   // "" removes the name
}

func fileNameKey(issuer string, artifact [32]byte) []byte {
	return append([]byte(issuer), artifact[:]...)
}

// PutFileName sets or removes a name, and returns when that is safe on disk. The caller bounds the
// name. [RecordToAppend] sets one without a commit of its own. The errors are those of writing.
func (s *Store) PutFileName(ctx context.Context, name FileName) error {
	return s.submit(ctx, &request{weight: 1, bytes: int64(len(name.Name)),
		work: func(t *transaction) (refused, failed error) { return nil, t.putFileName(&name) }}).err
}

func (t *transaction) putFileName(name *FileName) (err error) {
	bucket := t.tx.Bucket(logdb.FileNamesBucket)
	if bucket == nil {
		if bucket, err = t.tx.CreateBucket(logdb.FileNamesBucket); err != nil {
			return err
		}
	}
	key := fileNameKey(name.Issuer, name.Artifact)
	sealed := logdb.Seal(logdb.FileNamesBucket, key, []byte(name.Name))
	if bytes.Equal(bucket.Get(key), sealed) {
		return nil
	}
	_, err = t.setCounted(bucket, key, sealed, math.MaxUint64, "file names") // each needs an assertion
	return err
}

// FileName returns an issuer's name for a file, or "" if there is none. A damaged name is an error.
func (s *Store) FileName(ctx context.Context, issuer string, artifact [32]byte) (name string, err error) {
	err = s.view(ctx, func(tx kv.Tx) error {
		bucket := tx.Bucket(logdb.FileNamesBucket)
		if bucket == nil {
			return nil
		}
		key := fileNameKey(issuer, artifact)
		sealed := bucket.Get(key)
		if name = string(logdb.UnsealMended(logdb.FileNamesBucket, key, sealed)); name == "" && sealed != nil {
			return fmt.Errorf("the name of the file %x is damaged, and the next start deletes it", artifact)
		}
		return nil
	})
	return name, err
}
