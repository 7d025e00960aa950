package store

import (
	"bytes"
	"context"
	"crypto/aes"
	"crypto/cipher"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"mirnode/internal/format/eventtraits"
	"mirnode/protocol"
	"mirnode/store/internal/dbfile"
	"mirnode/store/internal/logdb"
	"mirnode/store/internal/privatedb"
	"mirnode/store/kv"
)

// A mark recognises an erased event only at its exact time. So that it is recognised at any precision,
// an event also leaves a row, unless the erasure of its user covers it:
//
//	erased times  privatedb.Event → the domain's mark (7), a time (8), an encrypted erasedEvent
//
// The key of the encryption is a mark of the domain and the subject, and the node forgets the subject.
// The time is the later of the event's and its erasure's, in milliseconds. With it and the domain's mark,
// the erasure of a user finds the rows that it covers without decrypting them.

const (
	domainMarkBytes  = privatedb.ShortBytes - privatedb.SubjectBytes
	erasedTimeHeader = domainMarkBytes + 8
)

// erasedEvent is the plain text of a row. Its JSON is a stored format.
type erasedEvent struct {
	Type     string    `json:"type"`
	At       time.Time `json:"at"`
	Metadata string    `json:"metadata,omitzero"`
	ErasedAt int64     `json:"erasedAt"` // Unix milliseconds
	Reason   string    `json:"reason"`
	Logged   int64     `json:"logged"` // Unix milliseconds
}

// ErasedTime is the encrypted row of an erased event, which any copy of this store can read. It is valid
// only if Row is not empty.
type ErasedTime struct {
	Event [32]byte
	Row   []byte
}

// CoveredBy reports whether a trace erases the event's user, and so refuses the event without this row.
func (e ErasedTime) CoveredBy(user PrivateTrace) bool {
	const subject = privatedb.SubjectBytes
	return len(e.Row) > erasedTimeHeader &&
		bytes.Equal(e.Event[:subject], user.Event[:subject]) &&
		bytes.Equal(e.Row[:domainMarkBytes], user.Event[subject:privatedb.ShortBytes]) &&
		int64(beUint64(e.Row[domainMarkBytes:])) <= user.At.UnixMilli()
}

func (s *Store) erasedTimeCipher(domain, subject string) cipher.AEAD {
	block, _ := aes.NewCipher(s.mark("erased times of %s %s", domain, subject)) // a mark has 32 bytes
	aead, _ := cipher.NewGCMWithRandomNonce(block)                              // it accepts every AES cipher
	return aead
}

// erasedTime returns the row of a claim. The row is empty if no shop's event can match the claim.
func (s *Store) erasedTime(claim *protocol.Claim, logged int64, erased *ErasedError) ErasedTime {
	traits, isEvent := eventtraits.Parse(claim.Metadata())
	plain, err := json.Marshal(erasedEvent{
		Type: strings.ToLower(claim.Type), At: claim.Time().UTC(), Metadata: string(traits.Metadata()),
		ErasedAt: erased.At.UnixMilli(), Reason: erased.Reason, Logged: logged,
	})
	if !isEvent || err != nil {
		return ErasedTime{}
	}
	event := s.privateEvent(claim)
	later := max(claim.Time().UnixMilli(), erased.At.UnixMilli())
	header := slices.Concat(s.userMark(claim.Host())[:domainMarkBytes], dbfile.Number(uint64(later)))
	//nolint:gosec // the cipher draws its own nonce
	sealed := s.erasedTimeCipher(claim.Host(), claim.Subject).Seal(header, nil, plain, event[:])
	return ErasedTime{Event: event, Row: sealed}
}

// publicErasedTime is erasedTime for a public claim, whose user is erased by a request.
func (s *Store) publicErasedTime(claim *protocol.Claim, logged int64, erased *ErasedError) ErasedTime {
	covered := false
	if s.options.UserErased != nil {
		kv.Call(func() { covered = s.options.UserErased(claim) })
	}
	if covered {
		return ErasedTime{}
	}
	return s.erasedTime(claim, logged, erased)
}

// keepErasedTime stores a row unless it is empty. An event's first row stays.
func (t *transaction) keepErasedTime(e ErasedTime) error {
	if len(e.Row) == 0 {
		return nil
	}
	bucket := t.tx.Bucket(logdb.ErasedTimesBucket)
	if bucket.Get(e.Event[:]) != nil {
		return nil
	}
	t.changed = true
	return bucket.Put(e.Event[:], e.Row)
}

// dropErasedTimes deletes the rows that the erasure of a user covers.
func (t *transaction) dropErasedTimes(user PrivateTrace) error {
	bucket := t.tx.Bucket(logdb.ErasedTimesBucket)
	var covered [][]byte
	kv.EachPrefixed(bucket, [][]byte{user.Event[:privatedb.SubjectBytes]}, func(_ int, key, row []byte) {
		if len(key) == len(user.Event) && (ErasedTime{[32]byte(key), row}).CoveredBy(user) {
			covered = append(covered, bytes.Clone(key))
		}
	})
	for _, key := range covered {
		t.changed = true
		if err := bucket.Delete(key); err != nil {
			return err
		}
	}
	return nil
}

// DropErasedTimes deletes the rows that the erasure of a user covers, and changes nothing else. It is for
// users with public claims, since [Store.ErasePrivate] does the same. Errors are those of writing.
func (s *Store) DropErasedTimes(ctx context.Context, user PrivateTrace) error {
	r := &request{weight: 1, waitForResult: true}
	r.work = func(t *transaction) (refused, failed error) { return nil, t.dropErasedTimes(user) }
	return s.submit(ctx, r).err
}

// RepeatErasedTimes stores the rows that a restored copy lacks, and deletes those that are given as empty.
// Errors are those of writing.
func (s *Store) RepeatErasedTimes(ctx context.Context, times []ErasedTime) error {
	for batch := range slices.Chunk(times, MaxBatch) {
		keys := make([][]byte, len(batch))
		for i := range batch {
			keys[i] = batch[i].Event[:]
		}
		r := &request{weight: len(batch), waitForResult: true}
		r.work = func(t *transaction) (refused, failed error) {
			bucket := t.tx.Bucket(logdb.ErasedTimesBucket)
			kv.Expect(bucket, keys...)
			for i := 0; i < len(batch) && failed == nil; i++ {
				if len(batch[i].Row) > 0 {
					failed = t.keepErasedTime(batch[i])
				} else if bucket.Get(keys[i]) != nil {
					t.changed = true
					failed = bucket.Delete(keys[i])
				}
			}
			return nil, failed
		}
		if err := s.submit(ctx, r).err; err != nil {
			return err
		}
	}
	return nil
}

// readErasedTimes fills in Past.Erased. The private pasts must have been read, because without public
// erasures only a subject with an erased private event can have rows.
func (s *Store) readErasedTimes(ctx context.Context, pasts []*Past) error {
	var readers []*Past
	var subjects [][]byte
	for _, p := range pasts {
		if s.hasErasures() || len(p.erased) > 0 {
			readers = append(readers, p)
			subjects = append(subjects, s.subjectMark(p.Subject)[:privatedb.SubjectBytes])
		}
	}
	if readers == nil {
		return nil
	}
	return s.view(ctx, func(tx kv.Tx) error {
		for _, p := range readers {
			p.Erased = nil
		}
		kv.EachPrefixed(tx.Bucket(logdb.ErasedTimesBucket), subjects, func(i int, key, row []byte) {
			p := readers[i]
			if erasure, ok := openErasedTime(s.erasedTimeCipher(p.Domain, p.Subject), key, row); ok {
				p.Erased = append(p.Erased, erasure)
			}
		})
		return nil
	})
}

// openErasedTime decrypts a row. It returns false if the row is another domain's, or is damaged.
func openErasedTime(aead cipher.AEAD, key, row []byte) (_ PastErasure, ok bool) {
	var event erasedEvent
	plain, err := aead.Open(nil, nil, row[min(len(row), erasedTimeHeader):], key)
	if err != nil || json.Unmarshal(plain, &event) != nil {
		return PastErasure{}, false
	}
	traits, ok := eventtraits.Parse([]byte(event.Metadata))
	erasure := &ErasedError{Reason: event.Reason, At: time.UnixMilli(event.ErasedAt).UTC()}
	logged := time.UnixMilli(event.Logged).UTC()
	return PastErasure{Type: event.Type, At: event.At, Traits: traits, Logged: logged, Erasure: erasure}, ok
}
