package store

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"mirnode/protocol"
	"mirnode/store/kv"
	"mirnode/translog"
)

// This file has the path of an append, from top to bottom. Each step says what is on disk after a
// crash:
//
//  1. The caller's goroutine encodes the record (append* and appendRequest). After a crash: nothing.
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
	return single(s.AppendClaims(ctx, []ClaimToAppend{{claim, provenance}}))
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
// a part of that itself, and returns ErrConflict.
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
	}
	preconditions := slices.Contains(rules, CheckPreconditions)
	appended, err := s.appendTogether(ctx, items, preconditions)
	if seq, damaged := damagedRecord(err); damaged {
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
		seq, damaged := damagedRecord(appended[i].Err)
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
		answer.err = s.prove(ctx, answer.appended, answer.treeAppend)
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

// commit writes the requests that the committer took from the queue, and answers each. It uses
// one transaction, unless several requests with preconditions are about one artifact: the second of
// them is checked after the first is written.
func (s *Store) commit(requests []*request) {
	for len(requests) > 0 {
		now, later := splitByArtifact(requests)
		s.commitTogether(now)
		requests = later
	}
}

// commitTogether writes requests in one transaction, and answers each. It drops those whose callers
// have gone, and refuses those whose preconditions do not hold.
func (s *Store) commitTogether(requests []*request) {
	requests = slices.DeleteFunc(requests, func(r *request) bool {
		refused := r.ctx.Err()
		if refused == nil && r.about != nil {
			refused = s.checkPreconditions(r)
		}
		if refused != nil {
			s.reply(r, answer{err: refused})
		}
		return refused != nil
	})
	if len(requests) == 0 {
		return
	}
	s.writing.Lock()
	defer s.writing.Unlock()
	// Whether the local log takes entries is checked for each request: mirrors go on without it.
	err := s.writable()
	answers := make([]answer, len(requests))
	if err == nil {
		err = s.write(requests, answers)
	}
	for i, r := range requests {
		if err != nil {
			answers[i] = answer{err: err}
		}
		s.reply(r, answers[i])
	}
}

// write writes requests in one transaction, and fills in their answers. Its error is the answer to
// all of them.
func (s *Store) write(requests []*request, answers []answer) error {
	t := &transaction{store: s}
	shared := s.options.Shared != nil
	if !shared {
		if err := t.begin(requests); err != nil {
			return err
		}
	}
	err := s.db.update(func(tx kv.Tx) error {
		t.tx, t.records = tx, tx.Bucket(recordsBucket)
		if shared {
			if err := t.beginShared(requests); err != nil {
				return err
			}
		}
		kv.Ascending(t.records)
		for i, r := range requests {
			if err := t.handle(r, &answers[i]); err != nil {
				return err
			}
		}
		return t.finish()
	})
	if errors.Is(err, errNothingToDo) {
		return nil
	}
	if _, damaged := damagedRecord(err); damaged || errors.Is(err, kv.ErrUnavailable) {
		return err
	}
	if err != nil {
		if s.db.healthy() == nil { // a damaged file is not probed
			s.fault.set(faultWrite, err, s.logger)
		}
		return s.writable()
	}
	// The transaction is on disk, and nobody has seen what it wrote.
	s.lastSeq = t.seq
	if len(t.leaves) > 0 || t.relearned {
		s.lastIngested.Store(t.ingested)
	}
	if t.treeAppend != nil {
		s.keepSigned(t.treeAppend.checkpoint)
	}
	s.apply(t)
	s.sharing.stamp.Store(new(t.stamp))
	for i := range answers {
		answers[i].treeAppend = t.treeAppend
	}
	return nil
}

// begin notes where the store ends, and looks up whether the requests' records are held.
func (t *transaction) begin(requests []*request) error {
	s, now := t.store, t.store.indexed()
	t.seq, t.ingested = s.lastSeq, max(s.options.Now().UnixMilli(), s.lastIngested.Load())
	t.fresh = [2]map[[32]byte]uint64{make(map[[32]byte]uint64), make(map[[32]byte]uint64)}
	t.index, t.memtables = now.file, now.memtables()
	return t.lookUp(requests)
}

// handle does what a request asks for. An error that it returns ends the transaction; the request's
// own error goes into the answer.
func (t *transaction) handle(r *request, a *answer) error {
	if r.work != nil {
		var failed error
		a.err, failed = r.work(t)
		return failed
	}
	if a.err = t.store.localReady(); a.err == nil && r.allOrNone {
		a.err = t.refusal(r.items)
	}
	if a.err == nil {
		a.appended = make([]Appended, len(r.items))
	}
	for i := range a.appended {
		if err := t.append(&r.items[i], &a.appended[i]); err != nil {
			return err
		}
	}
	return nil
}

// refusal returns the first reason why one of the records cannot be appended.
func (t *transaction) refusal(items []item) error {
	for i := range items {
		held, found, err := t.find(&items[i].known)
		if err != nil {
			return err
		}
		if found {
			err = held.erasure()
		} else if erased, yes := t.tombstone(&items[i].record.RecordHash); yes {
			err = erased
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// append appends a record, or finds the one that is held. As in handle, the record's own error goes
// into the answer.
func (t *transaction) append(i *item, a *Appended) error {
	held, found, err := t.find(&i.known)
	switch {
	case found:
		return t.appendHeld(i, &held, a)
	case err == nil:
		return t.appendNew(i, a)
	}
	a.Err = err
	return nil
}

// appendNew writes a record that is not held, and its entry in the local log.
func (t *transaction) appendNew(i *item, a *Appended) error {
	if erased, yes := t.tombstone(&i.record.RecordHash); yes {
		a.Err = erased
		return nil
	}
	if seq, lost := t.store.db.damage.lostAs(i.record.RecordHash); lost {
		a.Err = t.store.db.corrupt(seq, errLost)
		return nil
	}
	p, err := t.appendEntry(i.record.Kind, i.record.RecordHash)
	if err != nil {
		return err
	}
	if err := t.put(i, p); err != nil {
		return err
	}
	a.Record, a.Index = i.record, p.index
	a.Record.Seq, a.Record.IngestedAt = t.seq, t.time()
	if a.Record.Own = p.log != 0; a.Record.Own {
		a.Record.Positions = []LogPosition{t.store.logs.exportedPosition(p)}
	}
	return nil
}

// appendHeld answers for a record that is held. If the local log lacks it, it gets an entry there,
// unless the record is another claim with the same ID.
func (t *transaction) appendHeld(i *item, held *logRecord, a *Appended) error {
	if held.erased {
		a.Record, a.Err = held.Record, held.erasure()
		return nil
	}
	local := t.store.logs.localNumber()
	p, there := t.positionIn(held, local)
	if a.Duplicate = local == 0 || there || held.RecordHash != i.record.RecordHash; !a.Duplicate {
		var err error
		if p, err = t.appendEntry(held.Kind, held.RecordHash); err != nil {
			return err
		}
		if err := t.addPosition(held, p); err != nil {
			return err
		}
	}
	a.Index = p.index
	a.Err = t.store.db.noted(t.store.complete(held, t.tx))
	a.Record = held.Record
	return nil
}

// appendEntry appends an entry to the local log, if there is one, and returns its position.
func (t *transaction) appendEntry(kind protocol.Kind, record [32]byte) (logPosition, error) {
	local := t.store.logs.local.Load()
	if local == nil {
		return logPosition{}, nil
	}
	if t.local == nil {
		t.local = t.change(local)
	}
	p := logPosition{log: local.number, index: t.local.state.size + uint64(len(t.leaves)), ingested: t.ingested}
	entry := protocol.Entry{IngestedAt: t.time(), Kind: kind, Record: record}
	var buffer [protocol.MaxEntryBytes]byte
	t.leaves = append(t.leaves, translog.LeafHash(entry.AppendCanonical(buffer[:0])))
	if t.local.state.Processed == p.index {
		t.local.state.Processed++
	}
	t.changed = true
	return p, t.local.entries(t).Put(t.numberKey(p.index), encodeEntry(entry))
}

// put writes a record that is not held, with its first log position.
func (t *transaction) put(i *item, p logPosition) error {
	t.seq++
	setIngested(i.envelope, t.ingested)
	first := t.firstOf(&i.record.RecordHash, p)
	setPosition(i.envelope, first)
	if i.relation != nil {
		t.completeItem(i, first)
	}
	seal(t.seq, i.envelope)
	if err := t.records.Put(t.numberKey(t.seq), i.envelope); err != nil {
		return err
	}
	i.record.Seq = t.seq
	n := i.record.names()
	t.fresh[byRecordHash][n.record] = t.seq
	if n.hasID {
		t.fresh[byIDHash][n.idHash] = t.seq
	}
	if !n.claim {
		t.statements++
		if err := t.takeEffect(i, first); err != nil {
			return err
		}
	}
	claim, _ := i.parsed.(*protocol.Claim)
	t.effects = append(t.effects, effect{names: n, indexKeys: i.indexKeys, appended: claim, logged: first.ingested})
	t.changed = true
	return t.release(&i.record.RecordHash, i.record.Kind, t.seq, first)
}

// finish writes what changed besides records and entries: trees, checkpoints, counts. A transaction
// that changed nothing is not committed.
func (t *transaction) finish() error {
	if !t.changed {
		return errNothingToDo
	}
	if err := t.signTree(); err != nil {
		return err
	}
	for _, c := range t.changes {
		if err := c.save(t); err != nil {
			return err
		}
	}
	counts, meta := &t.store.counts, t.tx.Bucket(metaBucket)
	if t.erased > 0 {
		if err := meta.Put(erasedKey, beBytes(counts.erased.Load()+t.erased)); err != nil {
			return err
		}
	}
	if t.statements > 0 {
		return meta.Put(statementsKey, beBytes(counts.statements.Load()+t.statements))
	}
	return nil
}

// signTree appends the new entries to the tree of the local log, and signs its checkpoint. Nobody
// may see the signature before the transaction is on disk.
func (t *transaction) signTree() error {
	if len(t.leaves) == 0 {
		return nil
	}
	c := t.local
	a := &treeAppend{
		first: c.state.size, TreeAppend: translog.Grow(c.state.frontier, c.state.partialTiles, t.leaves),
	}
	if err := c.appendToTree(t, a.TreeAppend); err != nil {
		return err
	}
	var err error
	if a.checkpoint, err = translog.SignCheckpoint(t.store.options.Log.Signer, c.state.size, c.state.root); err != nil {
		return err
	}
	c.state.setCheckpoint(a.checkpoint)
	t.treeAppend = a
	return nil
}

// applied is how many effects are applied under one hold of the lock: readers wait for it.
const applied = 256

// apply updates the memory by what the transaction wrote, before anybody is answered.
func (s *Store) apply(t *transaction) {
	claims := uint64(0)
	for effects := t.effects; len(effects) > 0; {
		n := min(applied, len(effects))
		s.state.Lock()
		for i := range effects[:n] {
			e := &effects[i]
			if e.erase {
				s.state.active.remove(e.seq, e.indexKeys.keys(e.seq))
				continue
			}
			if e.end {
				s.state.active.end(e.seq, &e.indexKeys)
				continue
			}
			s.state.active.add(&e.names, &e.indexKeys)
			if e.claim {
				claims++
			}
		}
		s.state.Unlock()
		effects = effects[n:]
	}
	s.logs.quarantined.Add(uint64(t.quarantined))
	s.logs.tombstones.Add(uint64(t.tombstones))
	s.counts.lastSeq.Store(t.seq)
	s.kept.apply(t.effects)
	s.counts.erased.Add(t.erased)
	s.counts.statements.Add(t.statements)
	s.counts.commits.Add(1)
	s.counts.committed.Add(claims)
	s.counts.batchSizes[batchClass(claims)].Add(1)
	s.logs.publish(t)
	s.notifyLearned(t.learned)
	notify(s.committed)
}

// reply answers a request, and returns its share of the queue's quota.
func (s *Store) reply(r *request, a answer) {
	r.answer <- a
	quota, _ := s.queueFor(r)
	quota.Release(min(r.bytes, s.options.QueueBytes))
}

// prove makes the receipts of what was appended, in the caller's goroutine. Those of new entries
// need no file.
func (s *Store) prove(ctx context.Context, appended []Appended, added *treeAppend) error {
	local := s.logs.local.Load()
	if local == nil {
		return nil
	}
	for i := range appended {
		a := &appended[i]
		if a.Err != nil || !a.Record.Own {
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
