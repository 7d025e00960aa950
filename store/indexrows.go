package store

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"fmt"

	"mirnode/internal/base/initiative"
	"mirnode/protocol"
	"mirnode/store/internal/logdb"
	"mirnode/store/kv"
	"mirnode/translog"
)

// indexRowsBucket has the keys log (4), end (8). The first rows create it.
var indexRowsBucket = []byte("index rows")

// PutIndexRows keeps what the verifiable index has derived from the entries of a log from start to
// end, exclusive, and returns when that is safe on disk. It replaces all that was kept for entries from
// start on. The store does not read the rows. Errors: ErrNotFound, and those of writing.
func (s *Store) PutIndexRows(ctx context.Context, origin string, start, end uint64, rows []byte) error {
	log, held := s.logs.find(origin)
	if !held {
		return fmt.Errorf("%w: the log %s", ErrNotFound, origin)
	}
	return s.mirrorWork(ctx, len(rows), func(t *transaction) (refused, failed error) {
		bucket, err := t.tx.CreateBucket(indexRowsBucket)
		if err != nil {
			return nil, err
		}
		t.changed = true
		var replaced [][]byte
		eachIndexRows(bucket, log, start, func(key, _ []byte) bool {
			replaced = append(replaced, bytes.Clone(key))
			return true
		})
		for _, key := range replaced {
			if err := bucket.Delete(key); err != nil {
				return nil, err
			}
		}
		return nil, bucket.Put(binary.BigEndian.AppendUint64(log.key(), end), rows)
	})
}

// IndexRows returns up to limit values of PutIndexRows in order, beginning with the one that covers an
// entry. Errors: ErrNotFound.
func (s *Store) IndexRows(ctx context.Context, origin string, index uint64, limit int) (found [][]byte, err error) {
	log, held := s.logs.find(origin)
	if !held {
		return nil, fmt.Errorf("%w: the log %s", ErrNotFound, origin)
	}
	err = s.view(ctx, func(tx kv.Tx) error {
		if bucket := tx.Bucket(indexRowsBucket); bucket != nil {
			eachIndexRows(bucket, log, index, func(_, value []byte) bool {
				found = append(found, bytes.Clone(value))
				return len(found) < limit
			})
		}
		return nil
	})
	return found, err
}

// eachIndexRows visits the values of a log that end after an index, until visit returns false.
func eachIndexRows(bucket kv.Bucket, log *originLog, index uint64, visit func(key, value []byte) bool) {
	prefix, cursor := log.key(), bucket.Cursor()
	k, v := kv.SeekWithin(cursor, binary.BigEndian.AppendUint64(log.key(), index+1), len(prefix))
	for bytes.HasPrefix(k, prefix) && visit(k, v) {
		k, v = cursor.Next()
	}
}

// AppendIndexRoot appends an entry of protocol.KindIndexRoot to the local log, with the root of the index
// of its first size entries, and returns when it is safe on disk. The root must also be that of all
// entries before the new one, so the error is ErrConflict if the log has since got an entry of a kind
// that the index covers. Other errors: ErrInvalid without a local log, and those of AppendClaim.
func (s *Store) AppendIndexRoot(
	ctx context.Context, root translog.Hash, size uint64, covers func(protocol.Kind) bool,
) error {
	local := s.logs.local.Load()
	if local == nil {
		return fmt.Errorf("%w: the node has no log", ErrInvalid)
	}
	return s.submit(ctx, &request{weight: 1, waitForResult: true, work: func(t *transaction) (refused, failed error) {
		if err := cmp.Or(s.localReady(), initiative.Held(ctx)); err != nil {
			return err, nil
		}
		cursor := local.entries(t.tx).Cursor()
		for k, v := cursor.Seek(binary.BigEndian.AppendUint64(nil, size)); k != nil; k, v = cursor.Next() {
			if e, ok := logdb.DecodeEntry(v); !ok || covers(e.Kind) || beUint64(k) >= size+MaxEntries {
				return fmt.Errorf("%w: the index has changed", ErrConflict), nil
			}
		}
		_, err := t.appendEntry(protocol.KindIndexRoot, root)
		return nil, err
	}}).err
}
