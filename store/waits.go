package store

import (
	"bytes"
	"context"
	"time"

	"mirnode/store/kv"
)

// waitsPage bounds the waiting bodies that CorrectWaits reads, or changes, in one transaction.
const waitsPage = 256

// CorrectWaits makes the quarantined and the missing bodies due now whose next attempt is further
// away than it can be: a clock that was ahead has set it. The functions return the longest wait
// after so many attempts. No attempt is counted. Errors: those of Process.
func (s *Store) CorrectWaits(
	ctx context.Context, now time.Time, quarantine, missing func(attempts int) time.Duration,
) error {
	if err := s.correctWaits(ctx, now, waitingBodies{
		bucket: quarantineBucket, dueBucket: quarantineDueBucket,
		wait: func(value []byte) (time.Duration, bool) {
			q, err := s.db.decodeQuarantined(value)
			return quarantine(q.Attempts), err == nil
		},
		makeDue: func(t *transaction, key, value []byte) error {
			q, err := s.db.decodeQuarantined(value)
			if err != nil {
				return err
			}
			q.Next = now.UnixMilli()
			return t.putQuarantined([32]byte(key), &q)
		},
	}); err != nil {
		return err
	}
	return s.correctWaits(ctx, now, waitingBodies{
		bucket: missingBucket, dueBucket: missingDueBucket,
		wait: func(value []byte) (time.Duration, bool) {
			if len(value) != 16 {
				return 0, false
			}
			return missing(int(beUint64(value))), true
		},
		makeDue: func(t *transaction, key, value []byte) error { return t.putMissing(key, beUint64(value), now) },
	})
}

// waitingBodies are those in quarantine, or the missing ones.
type waitingBodies struct {
	bucket, dueBucket []byte
	// wait returns the longest wait of a value in bucket, or false if it is invalid.
	wait func(value []byte) (time.Duration, bool)
	// makeDue writes a valid value again, and its new key in dueBucket.
	makeDue func(t *transaction, key, value []byte) error
}

// tooLate reports whether a key of dueBucket is more than its wait after a time.
func (w *waitingBodies) tooLate(tx kv.Tx, due []byte, after time.Time) bool {
	value := tx.Bucket(w.bucket).Get(due[8:])
	wait, valid := w.wait(value)
	return valid && beUint64(due) > uint64(after.Add(wait).UnixMilli())
}

func (s *Store) correctWaits(ctx context.Context, now time.Time, w waitingBodies) error {
	soon := now.Add(firstRetry) // the first wait is the store's, and may be longer than the caller's
	for from := dueKey(soon.UnixMilli(), nil); len(from) > 0; {
		var late [][]byte
		err := s.view(ctx, func(tx kv.Tx) error {
			cursor := tx.Bucket(w.dueBucket).Cursor()
			k, _ := cursor.Seek(from)
			for n := 0; k != nil && n < waitsPage; n++ {
				if len(k) > 8 && w.tooLate(tx, k, soon) {
					late = append(late, bytes.Clone(k))
				}
				k, _ = cursor.Next()
			}
			if bytes.Compare(k, from) <= 0 {
				k = nil // keys of a damaged file may be out of order
			}
			from = bytes.Clone(k)
			return nil
		})
		if err == nil && len(late) > 0 {
			err = s.mirrorWork(ctx, 0, func(t *transaction) (refused, failed error) { return nil, w.move(t, late) })
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// move makes the bodies with these keys of dueBucket due.
func (w *waitingBodies) move(t *transaction, late [][]byte) error {
	due := t.tx.Bucket(w.dueBucket)
	for _, key := range late {
		if k, _ := due.Cursor().Seek(key); !bytes.Equal(k, key) {
			continue // it was tried meanwhile
		}
		if err := due.Delete(key); err != nil {
			return err
		}
		if err := w.makeDue(t, key[8:], bytes.Clone(t.tx.Bucket(w.bucket).Get(key[8:]))); err != nil {
			return err
		}
	}
	return nil
}
