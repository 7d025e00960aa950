package store

import (
	"context"
	"fmt"
	"time"

	"mirnode/protocol"
	"mirnode/store/internal/backlog"
)

// This file records what has become of missing bodies.

// ResolveAll records what became of up to MaxOutcomes missing bodies of one log, in log order: any
// outcome of Process. One that is still Missing is tried again at its next try, and given up after
// MissingAttempts. ResolveAll skips those that are not missing, and returns the number of the
// others. All of them are recorded, or none. The errors are those of Process.
func (s *Store) ResolveAll(ctx context.Context, origin string, outcomes []Outcome, nextTries []time.Time) (int, error) {
	log, held := s.logs.find(origin)
	switch {
	case !held:
		return 0, fmt.Errorf("%w: the log %s", ErrNotFound, origin)
	case len(outcomes) > MaxOutcomes || len(outcomes) != len(nextTries):
		return 0, fmt.Errorf("%w: %d outcomes with %d times", ErrInvalid, len(outcomes), len(nextTries))
	}
	entries, err := s.entriesOfOutcomes(log, outcomes)
	if err != nil {
		return 0, err
	}
	r := &request{mirror: true}
	prepared := make([]processing, len(outcomes))
	for i, outcome := range outcomes {
		if err := s.prepareOutcome(&prepared[i], outcome, log, entries[i], r); err != nil {
			return 0, err
		}
	}
	var count int
	r.work = func(t *transaction) (refused, failed error) {
		if refused := t.resolvable(log, prepared); refused != nil {
			return refused, nil
		}
		count, failed = t.resolveAll(log, prepared, nextTries)
		return nil, failed
	}
	if err := s.submit(ctx, r).err; err != nil {
		return 0, err
	}
	return count, nil
}

// entriesOfOutcomes reads the entry of each outcome, and those of neighbours together.
func (s *Store) entriesOfOutcomes(log *originLog, outcomes []Outcome) (entries []protocol.Entry, _ error) {
	size := s.logs.snapshot(log).size
	for len(outcomes) > 0 {
		first := outcomes[0].Index
		count := 1
		for count < len(outcomes) && outcomes[count].Index == first+uint64(count) {
			count++
		}
		last := outcomes[count-1].Index
		if last >= size {
			return nil, fmt.Errorf("%w: entry %d of the log %s", ErrNotFound, last, log.name)
		}
		run, err := s.entries(log, first, last+1)
		if err != nil {
			return nil, err
		}
		entries = append(entries, run...)
		outcomes = outcomes[count:]
	}
	return entries, nil
}

// resolvable returns, before anything is changed, why the outcomes cannot be recorded.
func (t *transaction) resolvable(log *originLog, prepared []processing) error {
	for i := range prepared {
		st := &prepared[i]
		if st.State == Held && st.item == nil && t.backlog().Misses(log.number, st.Index) {
			if err := t.mustHold(&st.known); err != nil {
				return fmt.Errorf("entry %d of %s: %w", st.Index, log.name, err)
			}
		}
	}
	return nil
}

func (t *transaction) resolveAll(log *originLog, prepared []processing, nextTries []time.Time) (count int, _ error) {
	for i := range prepared {
		st := &prepared[i]
		m, missing := t.backlog().Missing(log.number, st.Index)
		if !missing {
			continue
		}
		if st.State == Quarantined && !mayBeShelved(st.entry.Kind) && t.quarantineFull(log) {
			st.State = Missing
		}
		if err := t.resolve(log, st, m, nextTries[i]); err != nil {
			return 0, err
		}
		count++
	}
	return count, nil
}

// resolve removes a missing body, or postpones the next attempt.
func (t *transaction) resolve(log *originLog, st *processing, m backlog.Miss, nextTry time.Time) error {
	t.changed = true
	postponed, stillMissing := m.Attempts == backlog.Postponed, st.State == Missing && st.Until.IsZero()
	switch {
	case stillMissing && m.Queue == backlog.Unverified:
		return nil
	case stillMissing && m.Attempts+1 < MissingAttempts:
		return t.backlog().Retry(m, m.Attempts+1, nextTry)
	// A revocation may be waiting for a postponed assertion, which must not arrive without it.
	case stillMissing && (postponed || st.entry.Kind == protocol.KindRevocation && t.peek(log).Postponed > 0):
		return t.backlog().Retry(m, m.Attempts, nextTry)
	}
	c := t.change(log)
	if err := t.removeMissing(c, m); err != nil {
		return err
	}
	if stillMissing {
		c.state.GivenUp++
		return nil
	}
	return t.process(c, st)
}
