package store

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"time"

	"mirnode/protocol"
	"mirnode/store/internal/dbfile"
	"mirnode/store/internal/envelope"
	"mirnode/store/internal/index"
	"mirnode/store/internal/logdb"
	"mirnode/store/internal/tally"
	"mirnode/store/kv"
)

const (
	// MaxReasonBytes bounds the reason of an erasure.
	MaxReasonBytes = 1_024
	// MaxTombstones bounds the accepted notices for records that were never held.
	MaxTombstones = 100_000
)

// EraseClaim removes the body of a claim, with its subject, domain and type, and returns when that
// is safe on disk. Its log positions, its hashes, the reason (1 to MaxReasonBytes bytes) and the
// time stay, so that the logs' proofs stay valid, and the claim cannot come back. The same
// transaction appends the notice, if there is one, to the local log. Without a notice, a claim can
// be erased while the local log takes no entries. Errors: ErrNotFound; *ErasedError if it was
// erased before (the first reason stays); and those of AppendClaim.
//
// The event cannot come back under another key either (see Erasures), and the subject keeps its
// owner (see Counts).
//
// The bytes stay in freed pages of the file until these are used again; docs/spec/storage.md says how to
// remove them at once.
func (s *Store) EraseClaim(ctx context.Context, sigHash [32]byte, reason string, notice *protocol.Erasure) error {
	if err := s.erasable(reason); err != nil {
		return err
	}
	claim := &index.Lookup{By: index.ByIDHash, Kind: protocol.KindClaim, Hash: sigHash}
	r := &request{lookups: []*index.Lookup{claim}, weight: 1, bytes: envelope.FixedBytes + int64(len(reason))}
	var logged item
	e := &erasing{trace: ErasureTrace{Reason: reason}}
	if notice != nil {
		if err := s.localReady(); err != nil {
			return err
		}
		var err error
		if logged, err = s.item(notice, Provenance{}); err != nil {
			return err
		}
		r.lookups = append(r.lookups, &logged.known)
		r.bytes += int64(len(logged.envelope))
	}
	r.work = func(t *transaction) (refused, failed error) {
		record, found, err := t.find(claim)
		if err != nil {
			return err, nil
		}
		if !found {
			return ErrNotFound, nil
		}
		if err := record.Erasure(); err != nil {
			return err, nil
		}
		if notice != nil {
			if err := s.localReady(); err != nil {
				return err, nil
			}
			if notice.Record != record.RecordHash {
				return fmt.Errorf("%w: the notice is of another record", ErrInvalid), nil
			}
			var seen Appended
			if err := t.append(&logged, &seen); err != nil || seen.Err != nil {
				return seen.Err, err
			}
		}
		return nil, e.erase(t, &record)
	}
	return s.submitErasure(ctx, r, e)
}

// EraseMirrored is EraseClaim for a claim that an accepted notice of another node names. A claim
// that is not held, or in quarantine, is noted, so that it will not be kept when it comes. Errors:
// *ErasedError if it was erased before; ErrFull at MaxTombstones.
func (s *Store) EraseMirrored(ctx context.Context, recordHash [32]byte, reason string) error {
	if err := s.erasable(reason); err != nil {
		return err
	}
	l := &index.Lookup{By: index.ByRecordHash, Hash: recordHash}
	e := &erasing{record: recordHash, trace: ErasureTrace{Reason: reason}}
	r := &request{mirror: true, lookups: []*index.Lookup{l}, weight: 1, bytes: envelope.FixedBytes + int64(len(reason))}
	r.work = func(t *transaction) (refused, failed error) {
		record, found, err := t.find(l)
		_, damaged := logdb.DamagedSeq(err)
		switch {
		case damaged: // it is erased when it is mended
			return t.addTombstone(recordHash, reason)
		case err != nil:
			return err, nil
		case !found:
			return t.addTombstone(recordHash, reason)
		case record.Kind != protocol.KindClaim:
			return fmt.Errorf("%w: only claims are erased", ErrInvalid), nil
		}
		if err := record.Erasure(); err != nil {
			return err, nil
		}
		return nil, e.erase(t, &record)
	}
	return s.submitErasure(ctx, r, e)
}

func (s *Store) erasable(reason string) error {
	if reason == "" || len(reason) > MaxReasonBytes {
		return fmt.Errorf("%w: the reason of an erasure has %d bytes, must have 1 to %d",
			ErrInvalid, len(reason), MaxReasonBytes)
	}
	return s.writable()
}

func (t *transaction) erase(claim *envelope.Decoded, reason string) error {
	parsed, err := protocol.ParseClaim(bytes.Clone(claim.Raw))
	if err == nil { // it was parsed when it came; whatever else it is, it must still be erased
		erased := &ErasedError{At: t.store.options.Now(), Reason: reason}
		if err := t.remember(parsed, erased, claim.Seq, claim.First.Ingested); err != nil {
			return err
		}
	}
	t.erased++
	return t.replaceByStub(claim, false, reason)
}

// replaceByStub replaces a record by a stub that no look-up finds, and notes its index keys, so that
// they are removed even after a crash. inactive: it is an assertion that is no longer active.
func (t *transaction) replaceByStub(record *envelope.Decoded, inactive bool, reason string) error {
	indexKeys, err := t.store.indexKeysOf(record)
	if err != nil {
		return err
	}
	indexKeys.Active = indexKeys.Active && !inactive
	stub := envelope.Stub(t.envelope(record.Seq), t.store.options.Now(), reason)
	if err := t.rewrite(record.Seq, stub); err != nil {
		return err
	}
	var keys []byte
	for _, k := range indexKeys.Keys(record.Seq) {
		keys = k.AppendTo(keys)
	}
	t.effects = append(t.effects, effect{Names: index.NamesOf(&record.Record), indexKeys: indexKeys, erase: true})
	return t.tx.Bucket(logdb.UnindexedBucket).Put(dbfile.Number(record.Seq), keys)
}

// addTombstone notes that a record which is not held must never be kept, and removes it from
// quarantine.
func (t *transaction) addTombstone(hash [32]byte, reason string) (refused, failed error) {
	if erased, yes := t.tombstone(&hash); yes {
		return erased, nil
	}
	if t.store.logs.tombstones.Load()+uint64(t.tombstones) >= MaxTombstones {
		return fmt.Errorf("%w: %d erasures of records that are not held", ErrFull, MaxTombstones), nil
	}
	if _, _, err := t.dismiss(hash); err != nil && !errors.Is(err, ErrNotFound) {
		return nil, err
	}
	t.tombstones++
	value := encodeTombstone(&ErasedError{At: t.store.options.Now(), Reason: reason})
	value = logdb.Seal(logdb.TombstonesBucket, hash[:], value)
	return nil, t.putCounted(t.tx.Bucket(logdb.TombstonesBucket), hash[:], value)
}

// readTombstone returns the erasure of a record that was not held, or nil. A damaged one still counts.
func readTombstone(tombstones kv.Bucket, hash []byte) *ErasedError {
	sealed := tombstones.Get(hash)
	if sealed == nil {
		return nil
	}
	if erased := decodeTombstone(logdb.UnsealMended(logdb.TombstonesBucket, hash, sealed)); erased != nil {
		return erased
	}
	return &ErasedError{At: time.UnixMilli(0).UTC(), Reason: "the time and the reason are damaged on this node"}
}

func encodeTombstone(e *ErasedError) []byte {
	return append(dbfile.Number(uint64(e.At.UnixMilli())), e.Reason...)
}

func decodeTombstone(value []byte) *ErasedError {
	if len(value) < 8 {
		return nil
	}
	return &ErasedError{At: time.UnixMilli(int64(beUint64(value))).UTC(), Reason: string(value[8:])}
}

// ErasureTrace is what it takes to repeat an erasure in an older copy of this store, even one that
// never held the claim. Its hashes are keyed with the store's secret identity, which all copies
// share. Only Reason is set if the claim was not held. Its JSON is a stored format.
type ErasureTrace struct {
	Reason string `json:"reason"`
	Event  []byte `json:"event,omitempty"` // the mark of the event
	// Subject is the mark of the subject, and SubjectKey its index key.
	Subject    []byte `json:"subject,omitempty"`
	SubjectKey uint64 `json:"subjectKey,omitempty,string"`
	Domain     string `json:"domain,omitempty"`
	Logged     int64  `json:"logged,omitempty"` // the time of its first log position, Unix milliseconds
	// Time is empty if the event has none. It is kept apart, because erasing the user deletes it.
	Time ErasedTime `json:"-"`
}

// erasing is an erasure on its way through the committer.
type erasing struct {
	record [32]byte
	trace  ErasureTrace
}

// erase erases a claim that is held, and takes its trace.
func (e *erasing) erase(t *transaction, record *envelope.Decoded) error {
	e.record = record.RecordHash
	if claim, err := protocol.ParseClaim(bytes.Clone(record.Raw)); err == nil {
		s := t.store
		e.trace = ErasureTrace{
			Reason: e.trace.Reason, Event: s.eventMark(claim), Domain: claim.Host(), Logged: record.First.Ingested,
			Subject: s.subjectMark(claim.Subject), SubjectKey: s.indexKeys.Subject(claim.Subject),
			Time: s.publicErasedTime(claim, record.First.Ingested, &ErasedError{At: s.options.Now(), Reason: e.trace.Reason}),
		}
	}
	return t.erase(record, e.trace.Reason)
}

// submitErasure submits the request that makes an erasure, and then reports it to Options.Erased.
func (s *Store) submitErasure(ctx context.Context, r *request, e *erasing) error {
	r.waitForResult = true // an erasure that goes through after its caller has left must be reported too
	if err := s.submit(ctx, r).err; err != nil || s.options.Erased == nil {
		return err
	}
	return s.options.Erased(ctx, e.record, e.trace)
}

// RepeatErasure erases a record again in a restored copy of the store that made the trace. As after
// the first erasure, the event cannot come back under another key, and the subject keeps its owner.
// It leaves no [ErasedTime], which [Store.RepeatErasedTimes] brings back. The errors are those of EraseMirrored.
func (s *Store) RepeatErasure(ctx context.Context, record [32]byte, trace ErasureTrace) error {
	if len(trace.Event) > 0 { // first, because callers repeat only the erasures that are missing
		err := s.mirrorWork(ctx, len(trace.Reason), func(t *transaction) (refused, failed error) {
			if _, err := t.markErased(trace.Event, &ErasedError{At: s.options.Now(), Reason: trace.Reason}); err != nil {
				return nil, err
			}
			return nil, t.keepOwner(trace.Subject, trace.SubjectKey,
				tally.Arrival{Domain: trace.Domain, Seq: t.seq, Logged: trace.Logged})
		})
		if err != nil {
			return err
		}
	}
	return s.EraseMirrored(ctx, record, trace.Reason)
}
