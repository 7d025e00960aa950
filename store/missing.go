package store

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"mirnode/protocol"
	"mirnode/store/internal/backlog"
	"mirnode/store/internal/dbfile"
	"mirnode/store/internal/logdb"
	"mirnode/store/kv"
)

// This file has the bodies that could not be fetched, but may still come.

const (
	// MaxMissing bounds the missing bodies of one log. At the bound Process returns ErrFull until
	// some are resolved.
	MaxMissing = 100_000
	// MissingAttempts is how often a missing body is asked for before it is given up.
	MissingAttempts = 12
)

// MissingRecord is a body that could not be fetched when its entry was processed.
type MissingRecord struct {
	Origin   string
	Index    uint64
	Hash     [32]byte
	Kind     protocol.Kind
	Attempts int // since then; 0 if it is postponed
	// Postponed is set if the body was left out for a budget: see Outcome.Until.
	Postponed bool
	// IngestedAt is the time of the entry.
	IngestedAt time.Time
}

// miss records that the body of an entry is missing.
func (t *transaction) miss(c *logChange, index uint64, next time.Time) error {
	c.state.Missing++
	t.changed = true
	return t.backlog().AddMissing(backlog.Miss{Log: c.log.number, Index: index, Next: next.UnixMilli()})
}

// removeMissing forgets a missing body.
func (t *transaction) removeMissing(c *logChange, m backlog.Miss) error {
	if m.Queue == backlog.Unverified {
		c.state.Unverified -= min(1, c.state.Unverified)
		return t.backlog().RemoveMissing(m)
	}
	c.state.Missing--
	// An older version may have dropped these counts.
	if m.Attempts == backlog.Postponed {
		c.state.Postponed -= min(1, c.state.Postponed)
	}
	if m.Queue == backlog.Claims {
		c.state.PostponedClaims -= min(1, c.state.PostponedClaims)
	}
	return t.backlog().RemoveMissing(m)
}

// missedEntry reads the entry of a missing body.
func (s *Store) missedEntry(entries kv.Bucket, log *originLog, index uint64) (protocol.Entry, error) {
	entry, ok := logdb.DecodeEntry(entries.Get(dbfile.Number(index)))
	if !ok {
		return entry, &CorruptError{File: s.db.Path, Reason: fmt.Sprintf("entry %d of %s is missing", index, log.name)}
	}
	return entry, nil
}

// MissingDue returns up to limit missing bodies that are due to be asked for again, the longest due
// first, and at most share of one log. Postponed bodies come after all others.
func (s *Store) MissingDue(ctx context.Context, now time.Time, limit, share int) (due []MissingRecord, err error) {
	return s.dueIn(ctx, now, limit, share, backlog.Failed, backlog.Statements, backlog.Claims)
}

func (s *Store) dueIn(
	ctx context.Context, now time.Time, limit, share int, queues ...backlog.Queue,
) (due []MissingRecord, err error) {
	err = s.view(ctx, func(tx kv.Tx) error {
		misses, damaged := s.db.Backlog(tx).MissingDue(now, limit, share, queues...)
		due, err = s.exportMissing(tx, misses)
		return cmp.Or(err, damaged)
	})
	return due, err
}

func (s *Store) exportMissing(tx kv.Tx, misses []backlog.Miss) (list []MissingRecord, _ error) {
	for _, m := range misses {
		log := s.logs.numbered(m.Log)
		if log == nil {
			return list, &CorruptError{File: s.db.Path, Reason: "what it holds of a missing body is invalid"}
		}
		entry, err := s.missedEntry(log.entries(tx), log, m.Index)
		if err != nil {
			return list, err
		}
		list = append(list, MissingRecord{
			Origin: log.name, Index: m.Index, Hash: entry.Record, Kind: entry.Kind,
			Attempts: int(m.Attempts % backlog.Postponed), Postponed: m.Attempts == backlog.Postponed,
			IngestedAt: entry.IngestedAt,
		})
	}
	return list, nil
}

// MissingOf returns the log positions of missing bodies of a kind in the logs of a node, by its
// domain: of each log the first ones, up to limit.
func (s *Store) MissingOf(
	ctx context.Context, domain string, kind protocol.Kind, limit int,
) (positions []LogPosition, err error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	for _, log := range s.logs.of(domain) {
		// There may be millions of postponed bodies, and no issuer record is among them.
		state, postponed := s.logs.snapshot(log), kind != protocol.KindIssuer
		if state.Missing == 0 || !postponed && state.Missing == state.Postponed {
			continue
		}
		err := s.db.Read(func(tx kv.Tx) error {
			entries, left := log.entries(tx), limit
			for index := range s.db.Backlog(tx).MissingIn(log.number, postponed) {
				if left <= 0 {
					break
				}
				entry, err := s.missedEntry(entries, log, index)
				if err != nil {
					return err
				}
				if entry.Kind == kind {
					positions = append(positions, LogPosition{
						Origin: log.name, Index: index, IngestedAt: entry.IngestedAt,
					})
					left--
				}
			}
			return nil
		})
		if err != nil {
			return nil, err
		}
	}
	return positions, nil
}

// MissingDespite returns up to limit missing bodies in the logs of a node, by its domain, that were
// asked for at least so many times. They are in log order, and none is a claim or postponed.
func (s *Store) MissingDespite(ctx context.Context, domain string, attempts, limit int) ([]MissingRecord, error) {
	var list []MissingRecord
	logs := slices.DeleteFunc(s.logs.of(domain), func(log *originLog) bool {
		state := s.logs.snapshot(log)
		return state.Missing == state.Postponed // there may be millions of those
	})
	err := s.view(ctx, func(tx kv.Tx) error {
		waiting := s.db.Backlog(tx)
		for _, log := range logs {
			for index := range waiting.MissingIn(log.number, false) {
				if len(list) == limit {
					return nil
				}
				miss, _ := waiting.Missing(log.number, index)
				if int(miss.Attempts) < attempts {
					continue
				}
				one, err := s.exportMissing(tx, []backlog.Miss{miss})
				if err != nil {
					return err
				}
				if one[0].Kind != protocol.KindClaim {
					list = append(list, one[0])
				}
			}
		}
		return nil
	})
	return list, err
}

// CorrectWaits makes the quarantined and the missing bodies due now whose next attempt is further
// away than it can be: a clock that was ahead has set it. The functions return the longest wait
// after so many attempts. No attempt is counted. Postponed bodies become due too, since the
// budgets may have changed. Errors: those of Process.
func (s *Store) CorrectWaits(
	ctx context.Context, now time.Time, quarantine, missing func(attempts int) time.Duration,
) error {
	if err := s.correctWaits(ctx, now, backlog.QuarantineSchedule(quarantine)); err != nil {
		return err
	}
	if err := s.requeuePostponed(ctx, now); err != nil {
		return err
	}
	return s.correctWaits(ctx, now, backlog.MissingSchedule(missing))
}

func (s *Store) correctWaits(ctx context.Context, now time.Time, schedule backlog.Schedule) error {
	soon := now.Add(firstRetry) // the first wait is the store's, and may be longer than the caller's
	for page := schedule.After(soon); page.More(); {
		err := s.view(ctx, func(tx kv.Tx) error {
			page.Read(s.db.Backlog(tx))
			return nil
		})
		if err == nil && page.HasLate() {
			late := page // the committer may still have it when the context has ended
			err = s.mirrorWork(ctx, 0, func(t *transaction) (refused, failed error) {
				moved, err := late.MakeDue(t.backlog(), now)
				t.changed = t.changed || moved
				return nil, err
			})
		}
		if err != nil {
			return err
		}
	}
	return nil
}
