package backlog

import (
	"bytes"
	"encoding/binary"
	"time"
)

// pageKeys bounds the bodies that a Page reads, or changes, in one transaction.
const pageKeys = 256

// Schedule has the times of the next attempts, for the bodies in quarantine or for the missing ones.
// It finds those that a clock which was ahead has put too far into the future.
type Schedule struct {
	bucket, dueBucket []byte
	// longest returns the longest wait after so many attempts.
	longest func(attempts int) time.Duration
	// attempts reads a value of bucket, or returns false if it is invalid.
	attempts func(b Backlog, key, value []byte) (int, bool)
	// setDue writes a value again, and its new key in dueBucket.
	setDue func(b Backlog, key, value []byte, due time.Time) error
}

// QuarantineSchedule returns the schedule of the bodies in quarantine. longest returns the longest
// wait after so many attempts.
func QuarantineSchedule(longest func(attempts int) time.Duration) Schedule {
	return Schedule{
		bucket: quarantineBucket, dueBucket: quarantineDueBucket, longest: longest,
		attempts: func(b Backlog, _, value []byte) (int, bool) {
			q, err := b.decode(value)
			return q.Attempts, err == nil
		},
		setDue: func(b Backlog, key, value []byte, due time.Time) error {
			q, err := b.decode(value)
			if err != nil {
				return err
			}
			q.Next = due.UnixMilli()
			return b.put([32]byte(key), &q)
		},
	}
}

// MissingSchedule is QuarantineSchedule for the missing bodies in the queue Failed.
func MissingSchedule(longest func(attempts int) time.Duration) Schedule {
	return Schedule{
		bucket: missingBucket, dueBucket: missingDueBucket, longest: longest,
		attempts: func(_ Backlog, key, value []byte) (int, bool) {
			m, ok := decodeMiss(key, value)
			return int(m.Attempts), ok
		},
		setDue: func(b Backlog, key, value []byte, due time.Time) error {
			m, ok := decodeMiss(key, value)
			if !ok {
				return b.corrupt("what it holds of a missing body is invalid")
			}
			m.Next = due.UnixMilli()
			return b.AddMissing(m)
		},
	}
}

// Page is a place in a schedule, with the late bodies that the last Read found there.
type Page struct {
	schedule Schedule
	after    time.Time
	from     []byte   // the key of dueBucket at which the next Read begins; nil at the end
	late     [][]byte // keys of dueBucket
}

// After begins a search for the bodies that are late: due more than their longest wait after a time.
func (s Schedule) After(t time.Time) Page {
	return Page{schedule: s, after: t, from: dueKey(t.UnixMilli(), nil)}
}

// More reports whether there is another page to Read.
func (p *Page) More() bool { return len(p.from) > 0 }

// HasLate reports whether the last Read found anything for MakeDue.
func (p *Page) HasLate() bool { return len(p.late) > 0 }

// Read goes on to the next page.
func (p *Page) Read(b Backlog) {
	p.late = nil
	cursor := b.tx.Bucket(p.schedule.dueBucket).Cursor()
	k, _ := cursor.Seek(p.from)
	for n := 0; k != nil && n < pageKeys; n++ {
		if Queue(k[0]) != Failed { // only postponed bodies follow
			k = nil
			break
		}
		if len(k) > 8 && p.isLate(b, k) {
			p.late = append(p.late, bytes.Clone(k))
		}
		k, _ = cursor.Next()
	}
	if bytes.Compare(k, p.from) <= 0 {
		k = nil // keys of a damaged file may be out of order
	}
	p.from = bytes.Clone(k)
}

func (p *Page) isLate(b Backlog, due []byte) bool {
	s, key := &p.schedule, due[8:]
	attempts, valid := s.attempts(b, key, b.tx.Bucket(s.bucket).Get(key))
	return valid && binary.BigEndian.Uint64(due) > uint64(p.after.Add(s.longest(attempts)).UnixMilli())
}

// MakeDue makes the late bodies of the page due now, in a later transaction than that of Read. It
// counts no attempt, and reports whether it changed anything.
func (p *Page) MakeDue(b Backlog, now time.Time) (moved bool, _ error) {
	s := &p.schedule
	due := b.tx.Bucket(s.dueBucket)
	for _, key := range p.late {
		if k, _ := due.Cursor().Seek(key); !bytes.Equal(k, key) {
			continue // it was tried meanwhile
		}
		moved = true
		if err := due.Delete(key); err != nil {
			return moved, err
		}
		if err := s.setDue(b, key[8:], bytes.Clone(b.tx.Bucket(s.bucket).Get(key[8:])), now); err != nil {
			return moved, err
		}
	}
	return moved, nil
}
