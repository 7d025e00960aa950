package mirror

import (
	"context"
	"errors"
	"strconv"
	"time"

	"mirnode/protocol"
	"mirnode/store"
)

// An erasure notice that has no room to wait is still a record in the store. The node saves where the first
// such record is, and searches the store from there once a day, until no notice lacks room.

const (
	// bookmarkSpace and bookmarkKey name that place in the store's state.
	bookmarkSpace, bookmarkKey = "resume", "postponed-notices"
	// searchEvery is long, because any peer can fill its share, and a search reads records of all kinds.
	searchEvery = 24 * time.Hour
	// A search reads searchPage records at a time. After searchTime, it leaves the rest to the next Retry.
	searchPage, searchTime = 1_024, 2 * time.Second
)

// postponedNotices says where the notices without room are. Each number is the Seq of a record, or 0 for none.
type postponedNotices struct {
	locks originLocks // the lock of bookmarkKey guards the rest
	first uint64      // the saved bookmark; no such notice precedes it
	again uint64      // the first notice that has found no room since the search began
	next  uint64      // where the search goes on
	due   time.Time   // of the next search
}

// load reads the bookmark. If there is one, a search is due at once.
func (p *postponedNotices) load(s *store.Store) error {
	saved, err := s.State(bookmarkSpace)
	p.first, _ = strconv.ParseUint(string(saved[bookmarkKey]), 10, 64) // 0 without a bookmark
	return err
}

// save moves the bookmark, or removes it if seq is 0. The caller holds the lock.
func (p *postponedNotices) save(ctx context.Context, s *store.Store, seq uint64) error {
	var value []byte
	if seq != 0 {
		value = strconv.AppendUint(nil, seq, 10)
	}
	if err := s.PutState(ctx, bookmarkSpace, bookmarkKey, value); err != nil {
		return err
	}
	p.first = seq
	return nil
}

// postponeNotice has the next search find the notice with a hash, which is in the store or about to be.
func (m *Mirror) postponeNotice(ctx context.Context, hash [32]byte) error {
	seq := m.store.Stats().LastSeq + 1
	switch record, err := m.store.Record(ctx, hash); {
	case err == nil:
		seq = record.Seq
	case !errors.Is(err, store.ErrNotFound):
		return err
	}
	return m.postponeFrom(ctx, seq)
}

// postponeFrom has the next search begin no later than at a record.
func (m *Mirror) postponeFrom(ctx context.Context, seq uint64) error {
	p := &m.postponedNotices
	release, err := p.locks.lock(ctx, bookmarkKey)
	if err != nil {
		return err
	}
	defer release()
	if p.again == 0 || seq < p.again {
		p.again = seq
	}
	if p.first == 0 {
		p.due = m.now().Add(sweepEvery)
	}
	if p.first == 0 || seq < p.first {
		return p.save(ctx, m.store, seq)
	}
	return nil
}

// searchNotices honours the postponed notices again, if that is due. The operator's delay and a notice's age
// count from its arrival, as if it had had room.
func (m *Mirror) searchNotices(ctx context.Context) error {
	for began := time.Now(); time.Since(began) < searchTime; {
		records, more, err := m.nextNotices(ctx)
		if err != nil || !more {
			return err
		}
		for i := range records {
			arrived := records[i].IngestedAt
			e, err := protocol.ParseErasure(records[i].Raw)
			if err != nil || e.Node != e.ClaimDomain || m.now().Sub(arrived) > noticeAge {
				continue // only a domain's own notices wait, and the store reports damaged records
			}
			if err := m.honour(ctx, e, arrived); err != nil {
				return errors.Join(err, m.postponeFrom(context.WithoutCancel(ctx), records[i].Seq))
			}
		}
	}
	return nil
}

// nextNotices returns the notices in the next page of a search. more is false if no search is due, or if it has
// just ended. The bookmark moves only then, so a restart repeats an unfinished search.
func (m *Mirror) nextNotices(ctx context.Context) (records []store.Record, more bool, _ error) {
	p := &m.postponedNotices
	release, err := p.locks.lock(ctx, bookmarkKey)
	if err != nil {
		return nil, false, err
	}
	defer release()
	if p.next == 0 {
		if p.first == 0 || m.now().Before(p.due) {
			return nil, false, nil
		}
		p.next = p.first
		p.again = 0
		p.due = m.now().Add(searchEvery)
	}
	if p.next > m.store.Stats().LastSeq {
		p.next = 0
		return nil, false, p.save(ctx, m.store, p.again)
	}
	isNotice := func(kind protocol.Kind, _ []byte) bool { return kind == protocol.KindErasure }
	records, last, err := m.store.Follow(ctx, p.next-1, searchPage, isNotice)
	if err != nil {
		return nil, false, err
	}
	p.next = last + 1
	return records, true, nil
}
