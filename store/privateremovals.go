package store

import (
	"bytes"
	"context"
	"time"

	"mirnode/protocol"
	"mirnode/store/internal/dbfile"
	"mirnode/store/internal/logdb"
	"mirnode/store/internal/privatedb"
	"mirnode/store/internal/removal"
	"mirnode/store/kv"
)

// The local log remembers what was removed from the private claims, so that peers return the removals after
// a restore. Package removal has the format of those entries. Two queues share a bucket:
//
//	private removals  unlogged or unapplied (1), a removal.Removal (24) → its latest time (8), in milliseconds
//
// A removal is unlogged if it was made while the local log took no entries. It is logged before any further
// private claim, so an entry never concerns a claim that was stored after the removal. A removal is unapplied
// if a peer has returned its entry, and the caller has yet to repeat it.
//
// Only the leader uses the bucket.

const unlogged, unapplied = 1, 2

// recoveredAtOnce bounds the removals that one call of RecoveredRemovals returns.
const recoveredAtOnce = 1_000

// queuedRemoval is a row of one of the queues.
type queuedRemoval struct {
	removal.Removal
	at time.Time
}

func queueKey(queue byte, r removal.Removal) []byte { return append([]byte{queue}, r[:]...) }

// queuedAt returns the time in a row's value, or zero if there is no such row.
func queuedAt(value []byte) time.Time {
	if len(value) != 8 {
		return time.Time{}
	}
	return time.UnixMilli(int64(beUint64(value))).UTC()
}

// readQueue returns up to limit rows of a queue, or all of them if limit is negative.
func readQueue(tx kv.Tx, queue byte, limit int) (rows []queuedRemoval) {
	prefix, cursor := []byte{queue}, tx.Bucket(logdb.PrivateRemovalsBucket).Cursor()
	for k, v := kv.SeekWithin(cursor, prefix, 1); bytes.HasPrefix(k, prefix) && len(rows) != limit; k, v = cursor.Next() {
		if len(k) == 1+len(removal.Removal{}) {
			rows = append(rows, queuedRemoval{removal.Removal(k[1:]), queuedAt(v)})
		}
	}
	return rows
}

func hasQueuedRemovals(tx kv.Tx) bool {
	return readQueue(tx, unlogged, 1) != nil || readQueue(tx, unapplied, 1) != nil
}

// noteQueuedRemovals finds out at the start whether the queues have any rows.
func (s *Store) noteQueuedRemovals() error {
	return s.db.Read(func(tx kv.Tx) error {
		s.removalsQueued.Store(!s.options.follower() && hasQueuedRemovals(tx))
		return nil
	})
}

// enqueue adds a removal to a queue. A later removal of the same thing includes the earlier ones.
func (t *transaction) enqueue(queue byte, r removal.Removal, at time.Time) error {
	bucket, key := t.tx.Bucket(logdb.PrivateRemovalsBucket), queueKey(queue, r)
	if queuedAt(bucket.Get(key)).After(at) {
		return nil
	}
	t.changed = true
	t.store.removalsQueued.Store(true)
	return bucket.Put(key, dbfile.Number(uint64(at.UnixMilli())))
}

func (s *Store) removalKeys() removal.Keys {
	return removal.NewKeys(s.mark("removal tag"), s.mark("removal cipher"))
}

// logRemoval appends the entry of a removal that this transaction makes, or else queues it.
func (t *transaction) logRemoval(r removal.Removal, at time.Time) error {
	switch {
	case t.store.logs.local.Load() == nil:
		return nil
	case t.store.localReady() != nil:
		return t.enqueue(unlogged, r, at)
	}
	return t.appendRemoval(r)
}

func (t *transaction) appendRemoval(r removal.Removal) error {
	local := t.store.logs.local.Load()
	index := t.peek(local).size + uint64(len(t.leaves))
	_, err := t.appendEntry(protocol.KindPrivateClaim, t.store.removalKeys().Seal(local.name, index, r))
	return err
}

// logQueuedRemovals appends the entries of all unlogged removals. The local log must take entries.
func (t *transaction) logQueuedRemovals() error {
	if !t.store.removalsQueued.Load() {
		return nil
	}
	if !t.changed && !hasQueuedRemovals(t.tx) { // a transaction that has emptied the queues may still fail
		t.store.removalsQueued.Store(false)
		return nil
	}
	for _, row := range readQueue(t.tx, unlogged, -1) {
		if err := t.appendRemoval(row.Removal); err != nil {
			return err
		}
		if err := t.tx.Bucket(logdb.PrivateRemovalsBucket).Delete(queueKey(unlogged, row.Removal)); err != nil {
			return err
		}
	}
	return nil
}

// LogRemovals logs the removals that were made while the local log took no entries. It does nothing if that
// is still so, and costs nothing if there are none. Errors are those of writing.
func (s *Store) LogRemovals(ctx context.Context) error {
	if !s.removalsQueued.Load() || s.logs.local.Load() == nil || s.Ready() != nil {
		return nil //nolint:nilerr // they stay in the queue
	}
	return s.submit(ctx, &request{weight: 1, work: func(t *transaction) (refused, failed error) {
		if s.localReady() != nil {
			return nil, nil //nolint:nilerr // as above
		}
		return nil, t.logQueuedRemovals()
	}}).err
}

// removalsIn returns the removals among entries that a peer has sent, if they are of one of this node's logs.
func (s *Store) removalsIn(log *originLog, start uint64, entries []protocol.Entry) (found []queuedRemoval) {
	if local := s.logs.local.Load(); local == nil || !sameNode(log.origin, local.origin) {
		return nil
	}
	keys := s.removalKeys()
	for i, e := range entries {
		if e.Kind != protocol.KindPrivateClaim {
			continue
		}
		if r, ok := keys.Open(log.name, start+uint64(i), e.Record); ok {
			found = append(found, queuedRemoval{r, e.IngestedAt})
		}
	}
	return found
}

// queueRecovered queues the removals that a peer has returned.
func (t *transaction) queueRecovered(found []queuedRemoval) error {
	for _, row := range found {
		// If the journal has repeated this removal, it needs no second entry, and its own time is the exact one.
		bucket, key := t.tx.Bucket(logdb.PrivateRemovalsBucket), queueKey(unlogged, row.Removal)
		if made := queuedAt(bucket.Get(key)); !made.IsZero() && !made.After(row.at) {
			row.at = made
			if err := bucket.Delete(key); err != nil {
				return err
			}
		}
		if err := t.enqueue(unapplied, row.Removal, row.at); err != nil {
			return err
		}
	}
	return nil
}

// Recovering returns the error of [Store.Ready] while peers may still return the end of the local log, which
// can have removals. Otherwise it returns nil.
func (s *Store) Recovering() error {
	if s.logs.writing.Load() && s.logs.unheld.Load() == nil {
		return nil
	}
	return s.localReady()
}

// Recovered has removals whose entries peers have returned, as traces for this copy of the store.
type Recovered struct {
	Erasures []PrivateTrace
	Undos    []UndoTrace
	// Users are the erased users whose subjects are known, because this copy has claims about them.
	Users []ErasedUser

	rows []queuedRemoval
}

// ErasedUser is a user whom a domain has erased.
type ErasedUser struct{ Domain, Subject string }

// RecoveredRemovals returns some of the removals that have yet to be repeated, or nil if there are none,
// which costs nothing. The caller repeats them, and then calls [Store.FinishRemovals]. Errors are those of reading.
func (s *Store) RecoveredRemovals(ctx context.Context) (found *Recovered, _ error) {
	if !s.removalsQueued.Load() {
		return nil, nil
	}
	err := s.view(ctx, func(tx kv.Tx) error {
		rows := readQueue(tx, unapplied, recoveredAtOnce)
		if rows == nil {
			return nil
		}
		found = &Recovered{rows: rows}
		db, hasClaims := privatedb.Open(tx)
		for _, row := range rows {
			switch {
			case row.Action() == removal.UndoRun && hasClaims:
				found.Undos = append(found.Undos, UndoTrace{Run: row.Name(), At: row.at, Seq: db.LastSeq()})
			case row.Action() == removal.EraseEvent, row.Action() == removal.EraseUser:
				var states []privatedb.State
				if name := row.Name(); hasClaims {
					states = db.About(name[:])
				}
				s.recoverErasure(db, states, row, found)
			}
		}
		return nil
	})
	return found, err
}

// recoverErasure adds the traces of one erasure. states are those of its subject.
func (s *Store) recoverErasure(db privatedb.DB, states []privatedb.State, row queuedRemoval, to *Recovered) {
	isUser, short := row.Action() == removal.EraseUser, privatedb.Event(row.Name())
	known := false // the event has a state, or the user has a subject
	for _, state := range states {
		if !isUser && state.Event.Short() != short {
			continue
		}
		known = known || !isUser
		if !state.Held() {
			continue
		}
		claim, err := db.Claim(state.Key)
		if err == nil && claim.IngestedAt.After(row.at) {
			continue
		}
		to.Erasures = append(to.Erasures, s.traceWithTime(db, state, row.at))
		if err == nil && !known && privatedb.NewEvent(short[:], s.userMark(claim.Host())).Short() == short {
			known = true
			to.Users = append(to.Users, ErasedUser{Domain: claim.Host(), Subject: string(claim.Subject)})
		}
	}
	if isUser || !known {
		to.Erasures = append(to.Erasures, PrivateTrace{Event: short, At: row.at})
	}
}

// FinishRemovals takes removals that have been repeated out of their queue. Errors are those of writing.
func (s *Store) FinishRemovals(ctx context.Context, done *Recovered) error {
	return s.submit(ctx, &request{weight: len(done.rows), work: func(t *transaction) (refused, failed error) {
		bucket := t.tx.Bucket(logdb.PrivateRemovalsBucket)
		for _, row := range done.rows {
			key := queueKey(unapplied, row.Removal)
			if !queuedAt(bucket.Get(key)).Equal(row.at) { // a later removal has arrived meanwhile
				continue
			}
			t.changed = true
			if err := bucket.Delete(key); err != nil {
				return nil, err
			}
		}
		return nil, nil
	}}).err
}
