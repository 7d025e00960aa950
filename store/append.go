package store

import (
	"context"
	"fmt"
	"slices"

	"mirnode/internal/base/initiative"
	"mirnode/protocol"
	"mirnode/store/internal/envelope"
	"mirnode/store/internal/index"
	"mirnode/store/internal/indexkey"
	"mirnode/store/internal/logdb"
	"mirnode/translog"
)

// This file and commit.go have the path of an append. Each step says what is on disk after a
// crash:
//
//  1. The caller's goroutine encodes the record (item and appendRequest). After a crash: nothing.
//  2. The request waits in the queue for the committer (submit; queue.go). After a crash: nothing.
//  3. The committer takes all requests that wait, and looks up whether their records are held
//     (commit, write). After a crash: nothing.
//  4. One transaction of log.db writes the records, their entries in the local log, the tiles of its
//     tree, and a checkpoint of it that is signed now (handle, appendNew, finish). After a crash:
//     nothing, since the file's header still names the state before.
//  5. The transaction is committed and synced. After a crash: all of it. The caller got no answer,
//     and a repeated call returns the record as a duplicate, with a receipt.
//  6. The checkpoint is written to the file outside of the folder (keepSigned). After a crash: all.
//     That file never names a checkpoint that log.db lacks, and the next start completes it.
//  7. The index keys go into the memtable (apply). After a crash: all; the next start reads them
//     from log.db.
//  8. The caller gets its answer, and computes the receipt from memory (reply, prove).

// AppendClaim appends a verified claim, and returns when it is safe on disk, in the local log too
// if there is one. A claim that was appended before is not written again: the answer holds the
// first one, with Duplicate set, and of two concurrent calls with the same claim exactly one is the
// first. A claim that only mirrors brought so far is kept once, and gets an entry in the local log.
// Errors: *ErasedError for a claim that was erased, ErrReadOnly, ErrNotConfirmed, ErrFrozen,
// ErrClosed, ErrInvalid, or the context's. After an error of the context the claim may be written
// all the same; a repeated call shows it.
func (s *Store) AppendClaim(ctx context.Context, claim *protocol.Claim, provenance Provenance) (Appended, error) {
	return single(s.AppendClaims(ctx, []ClaimToAppend{{Claim: claim, Provenance: provenance}}))
}

// AppendClaims is AppendClaim for up to MaxBatch claims in one transaction, with an answer for each
// in the same order.
func (s *Store) AppendClaims(ctx context.Context, claims []ClaimToAppend) ([]Appended, error) {
	if len(claims) == 0 {
		return nil, nil
	}
	if len(claims) > MaxBatch {
		return nil, fmt.Errorf("%w: a batch of %d claims, at most %d", ErrInvalid, len(claims), MaxBatch)
	}
	items := make([]item, len(claims))
	for i, c := range claims {
		var err error
		if items[i], err = s.item(c.Claim, c.Provenance); err != nil {
			return nil, err
		}
		items[i].noReceipt = c.NoReceipt
	}
	return s.appendEach(ctx, items)
}

// AppendStatement is AppendClaim for a statement that this node signed.
func (s *Store) AppendStatement(ctx context.Context, statement protocol.Statement) (Appended, error) {
	i, err := s.item(statement, Provenance{})
	if err != nil {
		return Appended{}, err
	}
	return single(s.appendEach(ctx, []item{i}))
}

func single(appended []Appended, err error) (Appended, error) {
	if err != nil {
		return Appended{}, err
	}
	return appended[0], appended[0].Err
}

// AppendRecords appends up to MaxAppendRecords verified records of any kind to the local log, in
// one transaction and with entries next to each other: all of them or none. Answers and duplicates
// are as with AppendClaims, but an *ErasedError of one record is the error of all.
//
// From then on a revocation or an edit counts for the assertion that it names, if its issuer is the
// same. The caller must have checked that it may. With the rule CheckPreconditions the store checks
// a part of that itself, and returns ErrConflict. An assertion's run can cause the errors of CheckRun.
//
// AppendRecords does not return before it is known whether the records are written: after an error
// of the context they are not.
func (s *Store) AppendRecords(ctx context.Context, records []RecordToAppend, rules ...Rule) ([]Appended, error) {
	if len(records) == 0 || len(records) > MaxAppendRecords {
		return nil, fmt.Errorf("%w: %d records at once, must be 1 to %d", ErrInvalid, len(records), MaxAppendRecords)
	}
	items := make([]item, len(records))
	for i, r := range records {
		var err error
		if items[i], err = s.item(r.Record, r.Provenance); err != nil {
			return nil, err
		}
		if a, ok := r.Record.(*protocol.Assertion); ok && r.Private != (Private{}) {
			shelf := s.privateShelf(a.Payload.IssuerID)
			items[i].private = &privateItem{Private: r.Private, of: &a.Payload, shelf: shelf}
		}
	}
	preconditions := slices.Contains(rules, CheckPreconditions)
	appended, err := s.appendTogether(ctx, items, preconditions)
	if seq, damaged := logdb.DamagedSeq(err); damaged {
		if mended, failed := s.mendWith(ctx, seq, items); mended && failed == nil {
			return s.appendTogether(ctx, items, preconditions)
		}
	}
	return appended, err
}

func (s *Store) appendTogether(
	ctx context.Context, items []item, preconditions bool,
) (appended []Appended, err error) {
	r := &request{items: items, allOrNone: true, waitForResult: true}
	if preconditions {
		if r.about, err = s.artifactsOf(ctx, items); err != nil {
			return nil, err
		}
	}
	return s.appendRequest(ctx, r)
}

// appendEach appends items that do not depend on each other. An item whose record is held, but
// damaged, mends that record.
func (s *Store) appendEach(ctx context.Context, items []item) ([]Appended, error) {
	appended, err := s.appendRequest(ctx, &request{items: items})
	for i := range appended {
		seq, damaged := logdb.DamagedSeq(appended[i].Err)
		if !damaged {
			continue
		}
		this := items[i : i+1]
		if mended, err := s.mendWith(ctx, seq, this); err != nil || !mended {
			continue // the damage is the answer
		}
		again, err := s.appendRequest(ctx, &request{items: this})
		if err != nil {
			return nil, err
		}
		appended[i] = again[0]
	}
	return appended, err
}

// appendRequest hands a request to append to the committer, and adds the receipts to its answer.
func (s *Store) appendRequest(ctx context.Context, r *request) ([]Appended, error) {
	if err := s.Ready(); err != nil {
		return nil, err
	}
	if err := initiative.Held(ctx); err != nil {
		return nil, err
	}
	if err := s.damageRefusesItems(ctx, r.items); err != nil {
		return nil, err
	}
	r.weight = len(r.items)
	for i := range r.items {
		r.bytes += int64(len(r.items[i].envelope))
		r.relate(&r.items[i])
	}
	answer := s.submit(ctx, r)
	if answer.err == nil {
		if r.waitForResult {
			ctx = context.WithoutCancel(ctx)
		}
		answer.err = s.prove(ctx, r.items, answer.appended, answer.treeAppend)
	}
	if answer.err != nil {
		return nil, answer.err
	}
	return answer.appended, nil
}

// mirrorWork has the committer carry out work that comes from a mirror, with so many bytes to write.
func (s *Store) mirrorWork(ctx context.Context, bytes int, work func(t *transaction) (refused, failed error)) error {
	return s.submit(ctx, &request{mirror: true, weight: 1, bytes: int64(bytes), work: work}).err
}

// submit puts a request into the queue, and waits for its answer.
func (s *Store) submit(ctx context.Context, r *request) answer {
	r.ctx, r.answer = ctx, make(chan answer, 1)
	quota, queue := s.queueFor(r)
	weight := min(r.bytes, s.options.QueueBytes)
	if err := quota.Acquire(ctx, weight); err != nil {
		return answer{err: err}
	}
	select {
	case queue <- r:
	case <-ctx.Done():
		quota.Release(weight)
		return answer{err: ctx.Err()}
	case <-s.quit:
		quota.Release(weight)
		return answer{err: ErrClosed}
	}
	gone := ctx.Done()
	if r.waitForResult {
		gone = nil
	}
	select {
	case a := <-r.answer:
		return a
	case <-gone:
		return answer{err: ctx.Err()}
	case <-s.stopped:
		select {
		case a := <-r.answer:
			return a
		default:
			return answer{err: ErrClosed}
		}
	}
}

// prove makes the receipts of what was appended, in the caller's goroutine. Those of new entries
// need no file.
func (s *Store) prove(ctx context.Context, items []item, appended []Appended, added *treeAppend) error {
	local := s.logs.local.Load()
	if local == nil {
		return nil
	}
	for i := range appended {
		a := &appended[i]
		isSpared := items[i].noReceipt && len(a.Record.Positions) == 1
		if a.Err != nil || !a.Record.Own || isSpared {
			continue
		}
		entry := protocol.Entry{IngestedAt: a.Record.IngestedAt, Kind: a.Record.Kind, Record: a.Record.RecordHash}
		if added != nil && a.Index >= added.first {
			a.Receipt = &translog.Receipt{
				Index: a.Index, Entry: entry.Canonical(), Proof: added.Proof(int(a.Index - added.first)),
				Checkpoint: added.checkpoint.Note,
			}
			continue
		}
		receipt, err := s.receipt(ctx, local, a.Index, entry)
		if err != nil {
			return err
		}
		a.Receipt = &receipt
	}
	return nil
}

// item is a record that is ready to be written but for its log position and time, so that the
// committer has little left to do.
type item struct {
	envelope  []byte
	record    Record
	indexKeys indexkey.Set
	known     index.Lookup // finds the record if it is held
	parsed    protocol.Record
	relation  *relation    // of assertions, revocations and edits; nil for others
	private   *privateItem // nil for none
	noReceipt bool         // see ClaimToAppend
}

// privateItem is what is kept beside an assertion.
type privateItem struct {
	Private
	of    *protocol.AssertionPayload
	shelf uint64 // of its issuer
}

// item prepares a verified record, in the caller's goroutine: all callers wait for the committer.
func (s *Store) item(of protocol.Record, p Provenance) (i item, err error) {
	record := Record{Kind: of.Kind(), RecordHash: of.RecordHash(), Raw: of.Raw(), Provenance: p}
	if statement, ok := of.(protocol.Statement); ok {
		record.ClaimedAt = statement.IssuedAt()
	}
	switch r := of.(type) {
	case *protocol.Claim:
		record.IDHash, record.ClaimedAt = r.SigHash(), r.Time()
		i.indexKeys = s.indexKeys.OfClaim(r)
	case *protocol.Assertion:
		record.IDHash, record.ClaimedAt = r.IDHash(), r.Payload.Time
		i.relation, i.indexKeys, err = s.ofAssertion(r)
	case *protocol.ContentCode:
		record.ClaimedAt, i.indexKeys = r.Time, s.indexKeys.OfCode(&r.ContentCodePayload)
	case *protocol.Revocation:
		record.IDHash, record.ClaimedAt = r.IDHash(), r.Time
		i.relation, i.indexKeys, err = s.ofRevocation(r)
	case *protocol.DirectRevocation:
		record.ClaimedAt = r.Time
		i.relation, i.indexKeys = s.ofDirectRevocation(r)
	case *protocol.MetadataEdit:
		i.relation, i.indexKeys, err = s.ofEdit(r)
	case *protocol.Issuer:
		i.indexKeys = s.indexKeys.OfIssuer(r.ID, r.Sequence)
	case *protocol.Observation:
		i.indexKeys = s.indexKeys.OfObservation(r)
	}
	if err != nil {
		return item{}, err
	}
	i.parsed, i.record, i.known = of, record, index.Lookup{By: index.ByRecordHash, Hash: record.RecordHash}
	if envelope.HasID(record.Kind) {
		i.known = index.Lookup{By: index.ByIDHash, Kind: record.Kind, Hash: record.IDHash}
	}
	if i.envelope, err = envelope.Encode(record, of); err != nil {
		return i, fmt.Errorf("%w: %w", ErrInvalid, err)
	}
	return i, nil
}
