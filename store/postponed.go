package store

import (
	"context"
	"slices"
	"time"

	"mirnode/protocol"
	"mirnode/store/internal/backlog"
	"mirnode/store/kv"
)

// This file has the missing bodies that wait for a budget. They have two queues of their own, so
// that claims never delay a statement, and neither delays a body that could not be fetched.

// requeuePage bounds the postponed bodies that one transaction makes due.
const requeuePage = 2_048

// queueOf returns the queue in which a postponed body waits.
func queueOf(kind protocol.Kind) backlog.Queue {
	if HomeLogOnly(kind) || kind == protocol.KindDetailCode || kind == protocol.KindAttachment {
		return backlog.Statements
	}
	return backlog.Claims
}

// postponesStatements reports whether a postponed body may change an answer about a file. Bodies
// that release 0.7 postponed count as statements until CorrectWaits has sorted them.
func (s *logState) postponesStatements() bool { return s.Postponed > s.PostponedClaims }

// postpone records that the body of an entry is to be fetched again at a later time.
func (t *transaction) postpone(c *logChange, index uint64, queue backlog.Queue, until time.Time) error {
	c.state.Missing++
	c.state.Postponed++
	if queue == backlog.Claims {
		c.state.PostponedClaims++
	}
	t.changed = true
	return t.backlog().AddMissing(backlog.Miss{
		Log: c.log.number, Index: index, Attempts: backlog.Postponed, Queue: queue, Next: until.UnixMilli(),
	})
}

// PostponedStatements returns the origins of the logs with assertions, or their codes or edits, that
// wait for a budget. It answers from memory.
func (s *Store) PostponedStatements() (origins []string) {
	s.logs.RLock()
	defer s.logs.RUnlock()
	for _, log := range s.logs.all {
		if log.state.postponesStatements() {
			origins = append(origins, log.name)
		}
	}
	return origins
}

// PostponedDue is MissingDue for the postponed bodies alone. It returns claims only if no statement
// is due.
func (s *Store) PostponedDue(ctx context.Context, now time.Time, limit, share int) ([]MissingRecord, error) {
	statements, err := s.dueIn(ctx, now, limit, share, backlog.Statements)
	if err != nil || len(statements) > 0 {
		return statements, err
	}
	return s.dueIn(ctx, now, limit, share, backlog.Claims)
}

// requeuePostponed makes all postponed bodies due, each in its proper queue.
func (s *Store) requeuePostponed(ctx context.Context, now time.Time) error {
	later := now.UnixMilli() + 1
	for _, from := range []backlog.Miss{
		{Queue: backlog.Failed}, {Queue: backlog.Statements, Next: later}, {Queue: backlog.Claims, Next: later},
	} {
		if err := s.requeueFrom(ctx, from, now); err != nil {
			return err
		}
	}
	return nil
}

// requeueFrom makes the postponed bodies due that stand in one queue from a place on.
func (s *Store) requeueFrom(ctx context.Context, from backlog.Miss, now time.Time) error {
	for {
		var page []backlog.Miss
		err := s.view(ctx, func(tx kv.Tx) error {
			page = s.db.Backlog(tx).Queued(from, requeuePage)
			return nil
		})
		if err != nil || len(page) == 0 {
			return err
		}
		from = page[len(page)-1]
		from.Index++
		page = slices.DeleteFunc(page, func(m backlog.Miss) bool { return m.Attempts != backlog.Postponed })
		if len(page) == 0 {
			continue
		}
		err = s.mirrorWork(ctx, 0, func(t *transaction) (refused, failed error) {
			return nil, t.requeue(page, now)
		})
		if err != nil {
			return err
		}
	}
}

func (t *transaction) requeue(page []backlog.Miss, now time.Time) error {
	for _, m := range page {
		log := t.store.logs.numbered(m.Log)
		if present, _ := t.backlog().Missing(m.Log, m.Index); present != m || log == nil {
			continue // it was tried meanwhile
		}
		queue := m.Queue
		if queue == backlog.Failed {
			queue = backlog.Statements // a damaged entry may be that of a statement
			if entry, err := t.store.missedEntry(log.entries(t.tx), log, m.Index); err == nil {
				queue = queueOf(entry.Kind)
			}
		}
		c := t.change(log)
		if err := t.removeMissing(c, m); err != nil {
			return err
		}
		if err := t.postpone(c, m.Index, queue, now); err != nil {
			return err
		}
	}
	return nil
}
