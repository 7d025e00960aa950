package store

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"strings"

	"mirnode/protocol"
	"mirnode/store/internal/dbfile"
	"mirnode/store/internal/envelope"
	"mirnode/store/kv"
)

// This file has the records that the operator does not want: those that are removed in bulk, and
// those that a mirror leaves out. Each of them leaves omissions, so that a reader can be told.

const (
	// MaxRemovals is the most records that one RemoveRecords call takes, and one Sweep call finds.
	MaxRemovals = 4_096
	// sweepRecords bounds the records that one Sweep call reads, so that it holds no view for long.
	sweepRecords = 16 * MaxRemovals
	// maxOmissions bounds the answer of Omissions.
	maxOmissions = 10
	// omissionMarkBytes is how much of a hash's mark an omission keeps.
	omissionMarkBytes = 12
	// positionBytes is the length of a log's number and an index.
	positionBytes = 4 + 8
)

// The first record that needs one of these buckets creates it.
var (
	// omissionsBucket has the keys mark, purged (0 or 1), cause. They have no values. The mark is
	// an HMAC of a subject, a file, an ID or a record hash, and the cause is the blocked domain or
	// issuer.
	omissionsBucket = []byte("omissions")
	// blockedBucket has the keys cause, 0, log, index: the entries that a mirror skipped. They are
	// fetched when the block is lifted.
	blockedBucket = []byte("blocked entries")
)

// Omission says that records are missing here on purpose.
type Omission struct {
	// Cause is what the operator has blocked, such as a domain.
	Cause string
	// Purged is set if the records were held and then removed. Otherwise a mirror skipped them.
	Purged bool
}

// Removal names a record to remove.
type Removal struct {
	Seq   uint64
	Cause string // see Omission
	// Reason is what a reader of a removed claim gets as its *ErasedError: 1 to MaxReasonBytes bytes.
	// Every stub has a copy, so keep it short.
	Reason string
}

// Removable is a claim, an assertion, a content or detail code or an edit of metadata that Sweep has found.
type Removable struct {
	*Record
	Domain string // of a claim, in lower case
	Issuer string // the issuer's ID, of the other kinds
}

// Sweep passes the next removable records after a Seq to choose, in order of arrival. It returns the
// removals that choose asked for, and the Seq to go on after, which stays the same at the end of the
// store. A record is good until choose returns, which must neither wait nor call the store.
func (s *Store) Sweep(
	ctx context.Context, after uint64, choose func(Removable) (cause, reason string),
) (chosen []Removal, next uint64, err error) {
	next, last := after, min(s.counts.lastSeq.Load(), after+sweepRecords)
	for next < last && len(chosen) < MaxRemovals {
		to := min(last, next+uint64(MaxRemovals-len(chosen)))
		err := s.view(ctx, func(tx kv.Tx) error {
			return s.db.EachRecord(tx, next+1, to, func(r *envelope.Decoded) error {
				if candidate, ok := removable(r); ok {
					removal := Removal{Seq: r.Seq}
					if kv.Call(func() { removal.Cause, removal.Reason = choose(candidate) }); removal.Cause != "" {
						chosen = append(chosen, removal)
					}
				}
				return nil
			})
		})
		if err != nil {
			return nil, after, err
		}
		if next = to; len(chosen) > MaxRemovals/2 {
			break
		}
	}
	return chosen, next, nil
}

// removable leaves out issuer records, revocations and other statements, which keep what other
// nodes and readers know correct.
func removable(r *envelope.Decoded) (_ Removable, ok bool) {
	found := Removable{Record: &r.Record}
	if r.Damaged || r.Erased {
		return found, false
	}
	switch r.Kind {
	case protocol.KindClaim:
		found.Domain = strings.ToLower(string(r.Domain))
	case protocol.KindAssertion:
		var f envelope.AssertionFacts
		if f.Read(r) == nil {
			found.Issuer = string(f.Issuer)
		}
	case protocol.KindMetadata:
		var f envelope.AmendmentFacts
		if f.Read(r) == nil {
			found.Issuer = string(f.Issuer)
		}
	case protocol.KindContentCode, protocol.KindFurtherCodes:
		if code, err := parseCodes(r.Kind, r.Raw); err == nil {
			found.Issuer = code.IssuerID
		}
	case protocol.KindAttachment:
		if attachment, err := protocol.ParseAttachment(r.Raw); err == nil {
			found.Issuer = attachment.IssuerID
		}
	case protocol.KindDetailCode:
		if code, err := protocol.ParseDetailCode(r.Raw); err == nil {
			found.Issuer = code.IssuerID
		}
	}
	return found, found.Domain != "" || found.Issuer != ""
}

// RemoveRecords permanently replaces up to MaxRemovals records by stubs, in one transaction, and
// returns how many it replaced. It passes over records that are erased, damaged or not [Removable],
// so it can be repeated. Log entries and proofs stay as they are, and nothing is added to the log.
//
// A removed claim reads like an erased one, but unlike EraseClaim this keeps no mark of its event
// and does not call Options.Erased. Other kinds are no longer found. Errors: ErrInvalid, and those
// of writing.
func (s *Store) RemoveRecords(ctx context.Context, removals []Removal) (removed int, err error) {
	if len(removals) == 0 {
		return 0, nil
	}
	if len(removals) > MaxRemovals {
		return 0, fmt.Errorf("%w: %d removals, at most %d", ErrInvalid, len(removals), MaxRemovals)
	}
	r := &request{mirror: true, waitForResult: true, weight: len(removals)}
	for _, removal := range removals {
		if err := s.erasable(removal.Reason); err != nil {
			return 0, err
		}
		r.bytes += envelope.FixedBytes + int64(len(removal.Reason))
	}
	relations, err := s.relateRemovals(ctx, removals, r)
	if err != nil {
		return 0, err
	}
	r.work = func(t *transaction) (refused, failed error) {
		keys := make([][]byte, len(removals))
		for i, removal := range removals {
			keys[i] = dbfile.Number(removal.Seq)
		}
		kv.Expect(t.records, keys...)
		// The cursor must not be used after a write, so all records are read first.
		records, cursor := make([]envelope.Decoded, len(removals)), s.db.Records(t.tx)
		for i, removal := range removals {
			if err := s.db.PassOver(cursor.Read(&records[i], removal.Seq, true)); err != nil {
				return err, nil
			}
		}
		done := make(map[uint64]bool, len(removals))
		for i, removal := range removals {
			if _, ok := removable(&records[i]); !ok || done[removal.Seq] {
				continue
			}
			if err := t.remove(&records[i], removal, relations[removal.Seq]); err != nil {
				return nil, err
			}
			done[removal.Seq] = true
		}
		removed = len(done)
		return nil, nil
	}
	if err := s.submit(ctx, r).err; err != nil {
		return 0, err
	}
	return removed, nil
}

// relateRemovals has the committer look up whether the assertions among the removals are revoked,
// since their index keys depend on that.
func (s *Store) relateRemovals(ctx context.Context, removals []Removal, r *request) (map[uint64]*relation, error) {
	relations, last := make(map[uint64]*relation), s.counts.lastSeq.Load()
	return relations, s.view(ctx, func(tx kv.Tx) error {
		cursor := s.db.Records(tx)
		var held envelope.Decoded
		for _, removal := range removals {
			if removal.Seq == 0 || removal.Seq > last {
				return fmt.Errorf("%w: there is no record %d", ErrInvalid, removal.Seq)
			}
			if err := s.db.PassOver(cursor.Read(&held, removal.Seq, false)); err != nil {
				return err
			}
			var f envelope.AssertionFacts
			if held.Kind != protocol.KindAssertion || held.Erased || f.Read(&held) != nil {
				continue
			}
			related := new(relation)
			related.heldAmendments[0].IndexKey = s.indexKeys.AmendedBy(&held.IDHash, f.Issuer)
			relations[removal.Seq], r.relations = related, append(r.relations, related)
		}
		return nil
	})
}

// remove replaces one record by its stub. related is set for an assertion.
func (t *transaction) remove(r *envelope.Decoded, removal Removal, related *relation) error {
	var names [][32]byte
	var f envelope.AssertionFacts
	inactive := false
	switch {
	case r.Kind == protocol.KindClaim: // its stub answers for its own hashes
		names = append(names, subjectHash(r.Subject))
		t.erased++
	case related != nil && f.Read(r) == nil:
		names = append(names, r.RecordHash, r.IDHash, f.Artifact)
		_, inactive = t.amended(related)
	case hasCodes(r.Kind):
		names = append(names, r.RecordHash, AnyContentCode())
	default:
		names = append(names, r.RecordHash)
	}
	if err := t.omit(Omission{Cause: removal.Cause, Purged: true}, names); err != nil {
		return err
	}
	return t.replaceByStub(r, inactive, removal.Reason)
}

func subjectHash(subject []byte) (hash [32]byte) {
	_, _ = hex.Decode(hash[:], subject) // the claim was parsed
	return hash
}

func (s *Store) omissionMark(name [32]byte) []byte {
	return s.mark("omission %x", name)[:omissionMarkBytes:omissionMarkBytes]
}

// omit notes an omission under each of the hashes by which readers ask for a record.
func (t *transaction) omit(o Omission, names [][32]byte) error {
	bucket, err := t.tx.CreateBucket(omissionsBucket)
	if err != nil {
		return err
	}
	t.changed = true
	purged := byte(0)
	if o.Purged {
		purged = 1
	}
	for _, name := range names {
		if err := bucket.Put(append(append(t.store.omissionMark(name), purged), o.Cause...), nil); err != nil {
			return err
		}
	}
	return nil
}

// AnyContentCode returns the hash under which [Store.Omissions] lists all missing content codes. They
// share one hash, because the store cannot tell which searches a missing code would have matched.
func AnyContentCode() [32]byte { return sha256.Sum256([]byte("any content code")) }

// Omissions returns up to ten reasons why records are missing here that have a hash as their subject,
// their artifact, their ID or their record hash. The omission of a skipped record stays when the
// record is fetched after all.
func (s *Store) Omissions(ctx context.Context, hash [32]byte) (found []Omission, err error) {
	mark := s.omissionMark(hash)
	err = s.view(ctx, func(tx kv.Tx) error {
		bucket := tx.Bucket(omissionsBucket)
		if bucket == nil {
			return nil
		}
		cursor := bucket.Cursor()
		k, _ := kv.SeekWithin(cursor, mark, len(mark))
		for ; len(k) > len(mark) && bytes.HasPrefix(k, mark) && len(found) < maxOmissions; k, _ = cursor.Next() {
			found = append(found, Omission{Cause: string(k[len(mark)+1:]), Purged: k[len(mark)] == 1})
		}
		return nil
	})
	return found, err
}

func blockedPrefix(cause string) []byte { return append([]byte(cause), 0) }

// skipBlocked notes that a mirror has left out the record at a position because of a block.
func (t *transaction) skipBlocked(o *Outcome, at envelope.Position) error {
	if o.Blocked == "" || o.Record == nil {
		return nil
	}
	names := [][32]byte{o.Record.RecordHash()}
	switch r := o.Record.(type) {
	case *protocol.Claim:
		names = append(names, r.SigHash(), subjectHash([]byte(r.Subject)))
	case *protocol.Assertion:
		names = append(names, r.IDHash(), r.Payload.Artifact)
	case *protocol.ContentCode:
		names = append(names, AnyContentCode())
	}
	if err := t.omit(Omission{Cause: o.Blocked}, names); err != nil {
		return err
	}
	bucket, err := t.tx.CreateBucket(blockedBucket)
	if err != nil {
		return err
	}
	key := binary.BigEndian.AppendUint32(blockedPrefix(o.Blocked), at.Log)
	return bucket.Put(binary.BigEndian.AppendUint64(key, at.Index), nil)
}

// SkipQuarantined removes a body from quarantine as if the mirror had given it this Skipped outcome.
// Errors: ErrNotFound.
func (s *Store) SkipQuarantined(ctx context.Context, hash [32]byte, o Outcome) error {
	return s.mirrorWork(ctx, 0, func(t *transaction) (refused, failed error) {
		if !t.backlog().Holds(&hash) {
			return ErrNotFound, nil
		}
		_, positions, err := t.dismiss(hash)
		for i := 0; err == nil && i < len(positions); i++ {
			err = t.skipBlocked(&o, positions[i])
		}
		return nil, err
	})
}

// SkippedCauses returns the causes for which mirrors have skipped entries, in alphabetical order.
func (s *Store) SkippedCauses(ctx context.Context) (causes []string, err error) {
	err = s.view(ctx, func(tx kv.Tx) error {
		bucket := tx.Bucket(blockedBucket)
		if bucket == nil {
			return nil
		}
		cursor := bucket.Cursor()
		for k, _ := cursor.Seek([]byte{1}); k != nil; {
			cause, _, _ := bytes.Cut(k, []byte{0})
			causes = append(causes, string(cause))
			k, _ = cursor.Seek(append(bytes.Clone(cause), 1))
		}
		return nil
	})
	return causes, err
}

// FetchSkipped turns the next entries that were skipped for a cause into missing bodies, in log
// order, and returns their number. It stops at a log with many missing bodies, so that the log's
// mirror goes on; call it again later for as long as SkippedCauses has the cause.
func (s *Store) FetchSkipped(ctx context.Context, cause string) (queued int, err error) {
	prefix := blockedPrefix(cause)
	r := &request{mirror: true, waitForResult: true, weight: 1}
	r.work = func(t *transaction) (refused, failed error) {
		bucket := t.tx.Bucket(blockedBucket)
		if bucket == nil {
			return nil, nil
		}
		var keys [][]byte
		cursor := bucket.Cursor()
		k, _ := kv.SeekWithin(cursor, prefix, len(prefix))
		for ; len(k) == len(prefix)+positionBytes && bytes.HasPrefix(k, prefix); k, _ = cursor.Next() {
			if keys = append(keys, bytes.Clone(k)); len(keys) == MaxRemovals {
				break
			}
		}
		for _, key := range keys {
			log := s.logs.numbered(binary.BigEndian.Uint32(key[len(prefix):]))
			if log == nil {
				return nil, &CorruptError{File: s.db.Path, Reason: "a skipped entry is of no log"}
			}
			if t.peek(log).Missing >= MaxMissing/2 {
				break
			}
			index := beUint64(key[len(prefix)+4:])
			if _, missing := t.backlog().Missing(log.number, index); !missing {
				if err := t.miss(t.change(log), index, s.options.Now()); err != nil {
					return nil, err
				}
			}
			t.changed = true
			if err := bucket.Delete(key); err != nil {
				return nil, err
			}
			queued++
		}
		return nil, nil
	}
	if err := s.submit(ctx, r).err; err != nil {
		return 0, err
	}
	return queued, nil
}
