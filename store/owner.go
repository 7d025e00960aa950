package store

import (
	"context"
	"encoding/json"
	"fmt"

	"mirnode/store/kv"
)

// erasedSubjectsBucket maps the mark of a subject to the firstClaims of its erased claims, in JSON.
// The first erasure creates the bucket.
var erasedSubjectsBucket = []byte("erased subjects")

// arrival is what a claim contributes to the question of who owns its subject.
type arrival struct {
	Domain string `json:"domain"` // in lower case; "" if there is no claim
	Seq    uint64 `json:"seq"`
	Logged int64  `json:"logged"` // the time of its first log position, Unix milliseconds
}

// firstClaims are the first of a subject's claims by arrival here, and by the times in the logs.
type firstClaims struct {
	Arrived arrival `json:"arrived"`
	Logged  arrival `json:"logged"`
}

func (f *firstClaims) add(a arrival) {
	if a.Domain == "" {
		return
	}
	if f.Arrived.Domain == "" || a.Seq < f.Arrived.Seq {
		f.Arrived = a
	}
	if first := &f.Logged; first.Domain == "" || a.Logged < first.Logged || a.Logged == first.Logged && a.Seq < first.Seq {
		*first = a
	}
}

// owner returns Counts.Owner.
func (f *firstClaims) owner() string {
	if f.Arrived.Domain != f.Logged.Domain {
		return ""
	}
	return f.Arrived.Domain
}

func (s *Store) subjectMark(subject string) []byte { return s.mark("subject %s", subject) }

// erasedFirst returns the first of a subject's erased claims.
func (s *Store) erasedFirst(tx kv.Tx, mark []byte) (first firstClaims, _ error) {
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
func (s *Store) addErased(ctx context.Context, subject string, first *firstClaims) error {
	return s.view(ctx, func(tx kv.Tx) error {
		erased, err := s.erasedFirst(tx, s.subjectMark(subject))
		first.add(erased.Arrived)
		first.add(erased.Logged)
		return err
	})
}

// keepOwner has an erased claim go on counting for the owner of its subject.
func (t *transaction) keepOwner(mark []byte, indexKey uint64, claim arrival) error {
	first, err := t.store.erasedFirst(t.tx, mark)
	if err != nil {
		first = firstClaims{} // a damaged value must not stand in the way of an erasure
	}
	before := first
	if first.add(claim); first == before {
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
