package store

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"errors"
	"fmt"
	"hash"
	"strings"

	"mirnode/protocol"
	"mirnode/store/internal/envelope"
	"mirnode/store/internal/tally"
	"mirnode/store/kv"
)

// A stub keeps one signed document out. The same event has other hashes when it is signed with
// another key or spelt differently, so an erasure also leaves a mark of the event: a keyed hash of
// what the claim said. A mark recognises the event when it is shown again, and gives away none of
// its parts. Under a mark of the subject, the erased claim goes on counting for who owns it.

// erasedEventsBucket maps the mark of an event to the time and reason of its erasure, in the form of
// a tombstone. The first erasure creates the bucket.
var erasedEventsBucket = []byte("erased events")

// mark returns the HMAC of a text under the store's secret identity. Its inputs are a stored format.
func (s *Store) mark(format string, args ...any) []byte {
	mac, isKeyed := s.markers.Get().(hash.Hash)
	if !isKeyed {
		mac = hmac.New(sha256.New, s.db.Identity[:])
	}
	defer s.markers.Put(mac)
	mac.Reset()
	fmt.Fprintf(mac, format, args...)
	return mac.Sum(nil)
}

// eventMark is the same for all claims with the same domain, subject, type, instant and metadata.
// Metadata counts because it can tell two events of one instant apart.
func (s *Store) eventMark(c *protocol.Claim) []byte {
	metadata := string(c.Metadata())
	if metadata == "{}" {
		metadata = ""
	}
	return s.markOfEvent(Event{Domain: c.Host(), Subject: c.Subject, Type: c.Type, At: c.Time()}, metadata)
}

func (s *Store) markOfEvent(e Event, metadata string) []byte {
	return s.mark("event %s %s %s %d.%09d %s",
		e.Domain, e.Subject, strings.ToLower(e.Type), e.At.Unix(), e.At.Nanosecond(), metadata)
}

// ErasedEvents returns, for each event, the erasure of a public claim that stated it without metadata, or nil.
func (s *Store) ErasedEvents(ctx context.Context, events []Event) ([]*ErasedError, error) {
	return s.findMarks(ctx, len(events), func(i int) []byte { return s.markOfEvent(events[i], "") })
}

// findMarks returns the erasures under count marks.
func (s *Store) findMarks(ctx context.Context, count int, markOf func(i int) []byte) ([]*ErasedError, error) {
	erasures := make([]*ErasedError, count)
	if !s.hasErasures() || count == 0 {
		return erasures, nil
	}
	marks := make([][]byte, count)
	for i := range marks {
		marks[i] = markOf(i)
	}
	return erasures, s.view(ctx, func(tx kv.Tx) error {
		if bucket := tx.Bucket(erasedEventsBucket); bucket != nil {
			kv.Expect(bucket, marks...)
			for i, mark := range marks {
				erasures[i] = decodeTombstone(bucket.Get(mark))
			}
		}
		return nil
	})
}

// hasErasures reports whether anything was ever erased here. Until then nobody looks for marks.
func (s *Store) hasErasures() bool { return s.counts.erased.Load()+s.logs.tombstones.Load() > 0 }

// Erasures returns, for each claim, the erasure of the event that it states, or nil if there is none.
// An event is erased if this claim was, or another one that differs only in its key or its spelling.
// The claims need not be verified. Appending checks this too; Erasures lets a caller find out before
// it spends anything on a claim.
//
// Some erasures are known only by the claim's hashes: those that an earlier version of the program
// made, and those of claims that were never held. When Erasures is shown such a claim, it writes
// down the event and the subject's owner, as an erasure does. Errors are those of reading.
func (s *Store) Erasures(ctx context.Context, claims ...*protocol.Claim) ([]*ErasedError, error) {
	erasures, err := s.findMarks(ctx, len(claims), func(i int) []byte { return s.eventMark(claims[i]) })
	if err != nil || !s.hasErasures() || len(claims) == 0 {
		return erasures, err
	}
	hashes := make([][32]byte, len(claims))
	for i, claim := range claims {
		hashes[i] = claim.RecordHash()
	}
	tombstones, err := s.erasedByNotice(hashes)
	for i := 0; err == nil && i < len(claims); i++ {
		if erasures[i] == nil {
			erasures[i], err = s.recognise(ctx, claims[i], tombstones[hashes[i]])
		}
	}
	return erasures, err
}

// recognise returns the erasure of a claim whose event has no mark, and writes the mark. tombstone
// is the claim's, or nil.
func (s *Store) recognise(ctx context.Context, claim *protocol.Claim, tombstone *ErasedError) (*ErasedError, error) {
	stub, err := s.Claim(ctx, claim.SigHash())
	erased, _ := errors.AsType[*ErasedError](err)
	switch {
	case erased != nil && stub.RecordHash == claim.RecordHash():
	case erased == nil && err != nil && !errors.Is(err, ErrNotFound) && !RecordDamaged(err):
		return nil, err
	case tombstone == nil:
		return nil, nil
	default:
		erased, stub = tombstone, Record{}
	}
	r := &request{weight: 1, bytes: envelope.FixedBytes + int64(len(erased.Reason))}
	r.work = func(t *transaction) (refused, failed error) {
		if stub.Seq == 0 {
			return nil, t.rememberUnheld(claim, erased)
		}
		held, err := t.read(stub.Seq)
		if err != nil {
			return err, nil
		}
		return nil, t.remember(claim, erased, held.Seq, held.First.Ingested)
	}
	// The claim is erased even if the store cannot be written now; the next call tries again.
	if s.writable() == nil {
		_ = s.submit(ctx, r)
	}
	return erased, nil
}

// erasedEvents returns the bucket of marks, or nil if there are none.
func (t *transaction) erasedEvents() kv.Bucket {
	if !t.store.hasErasures() && t.erased == 0 && t.tombstones == 0 {
		return nil
	}
	return t.tx.Bucket(erasedEventsBucket)
}

// expectEvents fetches the marks of all claims that the requests append in one round trip.
func (t *transaction) expectEvents(requests []*request) {
	bucket := t.erasedEvents()
	if bucket == nil {
		return
	}
	var marks [][]byte
	for _, r := range requests {
		for i := range r.items {
			if claim, is := r.items[i].parsed.(*protocol.Claim); is {
				marks = append(marks, t.store.eventMark(claim))
			}
		}
		for _, claim := range r.mirrored {
			marks = append(marks, t.store.eventMark(claim))
		}
	}
	kv.Expect(bucket, marks...)
}

// erasedEvent returns the erasure of the event that a record states, or nil.
func (t *transaction) erasedEvent(record protocol.Record) *ErasedError {
	claim, is := record.(*protocol.Claim)
	if !is {
		return nil
	}
	bucket := t.erasedEvents()
	if bucket == nil {
		return nil
	}
	return decodeTombstone(bucket.Get(t.store.eventMark(claim)))
}

// remember writes what has to outlast an erased claim: the mark and the time of its event, and its part
// in who owns the subject. seq and logged say when the claim arrived here, and when it was first logged.
func (t *transaction) remember(record protocol.Record, erased *ErasedError, seq uint64, logged int64) error {
	claim, is := record.(*protocol.Claim)
	if !is {
		return nil
	}
	s := t.store
	isFirst, err := t.markErased(s.eventMark(claim), erased)
	// Only the first erasure leaves a time, because the erasure of the user may have deleted that since.
	if err == nil && isFirst {
		err = t.keepErasedTime(s.publicErasedTime(claim, logged, erased))
	}
	if err != nil {
		return err
	}
	return t.keepOwner(s.subjectMark(claim.Subject), s.indexKeys.Subject(claim.Subject),
		tally.Arrival{Domain: claim.Host(), Seq: seq, Logged: logged})
}

// markErased stores the mark of an erased event, and reports whether it is new. The first reason stays.
func (t *transaction) markErased(mark []byte, erased *ErasedError) (isFirst bool, _ error) {
	bucket, err := t.tx.CreateBucket(erasedEventsBucket)
	if err != nil || bucket.Get(mark) != nil {
		return false, err
	}
	t.changed = true
	return true, bucket.Put(mark, encodeTombstone(erased))
}

// rememberUnheld is remember for a claim that has a tombstone. It counts as arriving now, and it was
// logged before its erasure at the latest.
func (t *transaction) rememberUnheld(record protocol.Record, erased *ErasedError) error {
	return t.remember(record, erased, t.seq, erased.At.UnixMilli())
}

// eraseRepeated erases the record that a mirror has just brought if it states an erased event. Its
// stub keeps its place in the other log, and tells those who ask for it why it is gone.
func (t *transaction) eraseRepeated(i *item) error {
	erased := t.erasedEvent(i.parsed)
	if erased == nil {
		return nil
	}
	record, err := t.read(i.record.Seq)
	if err != nil {
		return err
	}
	return t.erase(&record, erased.Reason)
}
