package store

import (
	"context"
	"encoding/json"
	"fmt"

	"mirnode/store/internal/tally"
	"mirnode/store/kv"
)

// erasedSubjectsBucket maps the mark of a subject to the tally.FirstClaims of its erased claims, in JSON.
// The first erasure creates the bucket.
var erasedSubjectsBucket = []byte("erased subjects")

func (s *Store) subjectMark(subject string) []byte { return s.mark("subject %s", subject) }

// erasedFirst returns the first of a subject's erased claims.
func (s *Store) erasedFirst(tx kv.Tx, mark []byte) (first tally.FirstClaims, _ error) {
	bucket := tx.Bucket(erasedSubjectsBucket)
	if bucket == nil {
		return first, nil
	}
	if value := bucket.Get(mark); value != nil {
		if err := json.Unmarshal(value, &first); err != nil {
			return first, fmt.Errorf("the owner of an erased subject cannot be read: %w", err)
		}
	}
	return first, nil
}

// addErased adds a subject's erased claims to those that are held. Call it after the held claims were
// read, so that a claim that is erased meanwhile is seen at least once.
func (s *Store) addErased(ctx context.Context, subject string, first *tally.FirstClaims) error {
	return s.view(ctx, func(tx kv.Tx) error {
		erased, err := s.erasedFirst(tx, s.subjectMark(subject))
		first.Add(erased.Arrived)
		first.Add(erased.Logged)
		return err
	})
}

// keepOwner has an erased claim go on counting for the owner of its subject.
func (t *transaction) keepOwner(mark []byte, indexKey uint64, claim tally.Arrival) error {
	first, err := t.store.erasedFirst(t.tx, mark)
	if err != nil {
		first = tally.FirstClaims{} // a damaged value must not stand in the way of an erasure
	}
	before := first
	if first.Add(claim); first == before {
		return nil
	}
	value, err := json.Marshal(first)
	if err != nil {
		return err
	}
	bucket, err := t.tx.CreateBucket(erasedSubjectsBucket)
	if err != nil {
		return err
	}
	t.changed = true
	t.recount = append(t.recount, indexKey)
	return bucket.Put(mark, value)
}
