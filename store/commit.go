package store

import (
	"errors"
	"slices"

	"mirnode/protocol"
	"mirnode/store/internal/dbfile"
	"mirnode/store/internal/envelope"
	"mirnode/store/internal/index"
	"mirnode/store/internal/logdb"
	"mirnode/store/kv"
	"mirnode/translog"
)

// The committer's part of an append: steps 3 to 7 of append.go.

// batch has the requests of one transaction.
type batch struct {
	requests []*request
	answers  []answer   // one for each of them
	later    []*request // for the next transactions
	open     bool       // requests may join it while it waits for a database's lock
}

// commit writes the requests that the committer took from the queue, and answers each. It uses
// one transaction, unless several requests with preconditions are about one artifact: the second of
// them is checked after the first is written.
func (s *Store) commit(requests []*request) {
	for first := true; len(requests) > 0; first = false {
		now, later := splitByArtifact(requests)
		b := batch{requests: now, later: later, open: first}
		s.commitTogether(&b)
		requests = b.later
	}
}

// commitTogether writes requests in one transaction, and answers each. It drops those whose callers
// have gone, and refuses those whose preconditions do not hold.
func (s *Store) commitTogether(b *batch) {
	b.requests = slices.DeleteFunc(b.requests, func(r *request) bool {
		refused := r.ctx.Err()
		if refused == nil && r.about != nil {
			refused = s.checkPreconditions(r)
		}
		if refused != nil {
			s.reply(r, answer{err: refused})
		}
		return refused != nil
	})
	if len(b.requests) == 0 {
		return
	}
	s.writing.Lock()
	defer s.writing.Unlock()
	// Whether the local log takes entries is checked for each request: mirrors go on without it.
	err := s.writable()
	if err == nil {
		err = s.write(b)
		s.fault.commits.begin() // for the next transaction, and so that no caller sees this one as hanging
	}
	for i, r := range b.requests {
		if err != nil {
			s.reply(r, answer{err: err})
		} else {
			s.reply(r, b.answers[i])
		}
	}
}

// write writes requests in one transaction, and fills in their answers. Its error is the answer to
// all of them.
func (s *Store) write(b *batch) error {
	t := &transaction{store: s}
	shared := s.options.Shared != nil
	if !shared {
		if err := t.begin(b.requests); err != nil {
			return err
		}
	}
	err := s.db.Write(func(tx kv.Tx) error {
		t.tx, t.records = tx, tx.Bucket(logdb.RecordsBucket)
		if shared {
			if err := t.beginShared(b); err != nil {
				return err
			}
		}
		kv.Ascending(t.records)
		b.answers = make([]answer, len(b.requests))
		for i, r := range b.requests {
			if err := t.handle(r, &b.answers[i]); err != nil {
				return err
			}
		}
		return t.finish()
	})
	if errors.Is(err, dbfile.ErrNothingToDo) {
		return nil
	}
	if err != nil {
		return s.failed(err)
	}
	if t.seq > s.lastSeq { // a full database may still change a value in place, which proves nothing
		s.fault.commits.noteCommit(nil)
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
	for i := range b.answers {
		b.answers[i].treeAppend = t.treeAppend
	}
	return nil
}

// failed notes what the error of a commit says about the disk or the database, and returns the answer
// to its requests. The caller holds writing.
func (s *Store) failed(err error) error {
	_, damaged := logdb.DamagedSeq(err)
	outdated := errors.Is(err, ErrStale) || errors.Is(err, ErrBehind) || s.sharing.retired
	switch {
	case damaged, outdated, errors.Is(err, ErrIndexing), errors.Is(err, ErrReadOnly): // it was not tried
		return err
	case errors.Is(err, kv.ErrUnavailable): // a server may be back for the next commit
		s.fault.commits.noteCommit(err)
		return err
	case s.db.Healthy() == nil: // a damaged file is not probed
		s.fault.commits.noteCommit(err)
		s.fault.set(faultWrite, err, s.logger)
	}
	return s.writable()
}

// begin notes where the store ends, and looks up whether the requests' records are held.
func (t *transaction) begin(requests []*request) error {
	s, now := t.store, t.store.indexed()
	t.seq, t.ingested = s.lastSeq, max(s.options.Now().UnixMilli(), s.lastIngested.Load())
	records := 0 // that may be new; growing these step by step would hold up every caller
	for _, r := range requests {
		records += len(r.items) + len(r.mirrored)
	}
	t.fresh = [2]map[[32]byte]uint64{make(map[[32]byte]uint64, records), make(map[[32]byte]uint64, records)}
	t.effects = slices.Grow(t.effects, records)
	t.index, t.memtables = now.File, now.Memtables()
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
		if err := t.keepPrivate(r.items[i].private, &a.appended[i]); err != nil {
			return err
		}
	}
	return nil
}

// keepPrivate writes what is kept beside an assertion that has just been appended. p may be nil.
func (t *transaction) keepPrivate(p *privateItem, a *Appended) error {
	if p == nil || a.Err != nil {
		return nil //nolint:nilerr // the record is refused, and the transaction goes on
	}
	if err := t.describeFile(p.of.IssuerID, p.of.Artifact, &p.Private); err != nil || p.Run == nil || a.Duplicate {
		return err
	}
	return t.addToRun(p.shelf, p.Run, a.Record.Seq, 1, a.Record.IDHash[:])
}

// refusal returns the first reason why one of the records cannot be appended.
func (t *transaction) refusal(items []item) error {
	for i := range items {
		held, found, err := t.find(&items[i].known)
		if err != nil {
			return err
		}
		if found {
			err = held.Erasure()
		} else if erased, yes := t.tombstone(&items[i].record.RecordHash); yes {
			err = erased
		} else if erased := t.erasedEvent(items[i].parsed); erased != nil {
			err = erased
		}
		if p := items[i].private; err == nil && p != nil {
			err = checkRun(t.tx, p.shelf, p.Run)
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
		return t.appendHeld(i, new(held), a) // a copy, so that only this rare case allocates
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
		return t.rememberUnheld(i.parsed, erased)
	}
	if erased := t.erasedEvent(i.parsed); erased != nil {
		a.Err = erased
		return nil //nolint:nilerr // the record is refused, and the transaction goes on
	}
	if a.Err = t.refusedAtFollower(i.parsed); a.Err != nil {
		return nil //nolint:nilerr // as above
	}
	if seq, lost := t.store.db.Damage.LostAs(i.record.RecordHash); lost {
		a.Err = t.store.db.Corrupt(seq, logdb.ErrLost)
		return nil
	}
	p, err := t.appendEntry(i.record.Kind, i.record.RecordHash)
	if err != nil {
		return err
	}
	if err := t.put(i, p); err != nil {
		return err
	}
	a.Record, a.Index = i.record, p.Index
	a.Record.Seq, a.Record.IngestedAt = t.seq, t.time()
	if a.Record.Own = p.Log != 0; a.Record.Own {
		a.Record.Positions = []LogPosition{t.store.logs.exportedPosition(p)}
	}
	return nil
}

// appendHeld answers for a record that is held. If the local log lacks it, it gets an entry there,
// unless the record is another claim with the same ID.
func (t *transaction) appendHeld(i *item, held *envelope.Decoded, a *Appended) error {
	if held.Erased {
		a.Record, a.Err = held.Record, held.Erasure()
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
	a.Index = p.Index
	a.Err = t.store.db.Noted(t.store.complete(held, t.tx))
	a.Record = held.Record
	return nil
}

// appendEntry appends an entry to the local log, if there is one, and returns its position.
func (t *transaction) appendEntry(kind protocol.Kind, record [32]byte) (envelope.Position, error) {
	local := t.store.logs.local.Load()
	if local == nil {
		return envelope.Position{}, nil
	}
	if t.local == nil {
		t.local = t.change(local)
	}
	p := envelope.Position{Log: local.number, Index: t.local.state.size + uint64(len(t.leaves)), Ingested: t.ingested}
	entry := protocol.Entry{IngestedAt: t.time(), Kind: kind, Record: record}
	var buffer [protocol.MaxEntryBytes]byte
	t.leaves = append(t.leaves, translog.LeafHash(entry.AppendCanonical(buffer[:0])))
	if t.local.state.Processed == p.Index {
		t.local.state.Processed++
	}
	t.changed = true
	if err := t.keepSpare(local, p.Index, entry); err != nil {
		return p, err
	}
	return p, kv.Insert(t.local.entries(t), t.numberKey(p.Index), logdb.EncodeEntry(entry))
}

// put writes a record that is not held, with its first log position.
func (t *transaction) put(i *item, p envelope.Position) error {
	t.seq++
	envelope.SetIngested(i.envelope, t.ingested)
	first := t.firstOf(&i.record.RecordHash, p)
	envelope.SetPosition(i.envelope, first)
	if i.relation != nil {
		t.completeItem(i, first)
	}
	envelope.Seal(t.seq, i.envelope)
	if err := kv.Insert(t.records, t.numberKey(t.seq), i.envelope); err != nil {
		return err
	}
	i.record.Seq = t.seq
	n := index.NamesOf(&i.record)
	t.fresh[index.ByRecordHash][n.Record] = t.seq
	if n.HasID {
		t.fresh[index.ByIDHash][n.IDHash] = t.seq
	}
	if !n.Claim {
		t.statements++
		if err := t.takeEffect(i, first); err != nil {
			return err
		}
	}
	claim, _ := i.parsed.(*protocol.Claim)
	if first.Log == 0 { // a store without logs
		first.Ingested = t.ingested
	}
	t.effects = append(t.effects, effect{Names: n, indexKeys: i.indexKeys, appended: claim, first: first})
	t.changed = true
	return t.release(&i.record.RecordHash, i.record.Kind, t.seq, first)
}

// finish writes what changed besides records and entries: trees, checkpoints, counts. A transaction
// that changed nothing is not committed.
func (t *transaction) finish() error {
	if !t.changed {
		return dbfile.ErrNothingToDo
	}
	if err := t.signTree(); err != nil {
		return err
	}
	for _, c := range t.changes {
		if err := c.save(t); err != nil {
			return err
		}
	}
	if err := t.writeNote(); err != nil {
		return err
	}
	if t.seq > t.store.lastSeq && t.store.options.Shared == nil {
		if err := logdb.NoteEnd(t.records, t.seq); err != nil {
			return err
		}
	}
	counts, meta := &t.store.counts, t.tx.Bucket(dbfile.MetaBucket)
	if t.erased > 0 {
		if err := meta.Put(logdb.ErasedKey, dbfile.Number(counts.erased.Load()+t.erased)); err != nil {
			return err
		}
	}
	if t.statements > 0 {
		return meta.Put(logdb.StatementsKey, dbfile.Number(counts.statements.Load()+t.statements))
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
				s.state.Active.Remove(e.Seq, e.indexKeys.Keys(e.Seq))
				continue
			}
			if e.end {
				s.state.Active.End(e.Seq, &e.indexKeys)
				continue
			}
			s.state.Active.Add(&e.Names, &e.indexKeys)
			if e.Claim {
				claims++
			}
		}
		s.state.Unlock()
		effects = effects[n:]
	}
	s.logs.quarantined.Add(uint64(t.quarantined))
	s.logs.tombstones.Add(uint64(t.tombstones))
	s.counts.lastSeq.Store(t.seq)
	s.updateCounts(t)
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
