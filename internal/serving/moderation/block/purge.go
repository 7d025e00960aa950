package block

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"time"

	"mirnode/internal/serving/moderation/decision"
	"mirnode/protocol"
	"mirnode/store"
)

// A purge is one pass over all records, since the index cannot find subdomains. The decision is in
// the journal before the pass begins, and the store notes how far the pass has come. After a crash
// or a restore, the store's note is therefore behind the decision, and the pass is made again from
// there. For as long as a purge is in force, the pass also follows the end of the store. It so
// catches a submission that was under way during the decision, and the records that a restored node
// recovers for its own log.
//
// Private claims are not records, and have no order that a cursor could follow. They get a pass of
// their own after each decision and after each start, which also completes an interrupted one.

const (
	// purgeSpace of the store's state has, under each target, the time of the last purge that was
	// begun, and under cursorKey the Seq up to which all of them are complete.
	purgeSpace = "purges"
	cursorKey  = "cursor"
	// saveEvery is after how many records without a removal the cursor is stored.
	saveEvery = 100_000
	// flushAfter is from how many removals on it is worth freeing the space of their index keys at once.
	flushAfter = 1_000
	// sweepEvery is how often new records are checked, and a failed pass is tried again.
	sweepEvery = 2 * time.Second
)

// purges is the progress of the purges.
type purges struct {
	// Only applyToStore uses these.
	begun         map[string]time.Time
	cursor, saved uint64
	sweptPrivate  map[string]time.Time // the purges that this process has applied to private claims
	unflushed     int                  // removals since the index was last flushed for a purge

	// List.mu guards these.
	finished map[string]time.Time
	removed  map[string]int
	fault    error         // of the last pass
	passed   chan struct{} // closed and replaced at the end of each pass
}

func (l *List) loadPurges() error {
	p := &l.purges
	*p = purges{begun: make(map[string]time.Time), removed: make(map[string]int), passed: make(chan struct{})}
	values, err := l.o.Store.State(purgeSpace)
	for key, value := range values {
		var at time.Time
		if key == cursorKey {
			_ = json.Unmarshal(value, &p.cursor) // without it, the pass starts again
		} else if l.purged[key] = true; json.Unmarshal(value, &at) == nil {
			p.begun[key] = at
		}
	}
	p.saved = p.cursor
	return err
}

// applyToStore carries out the purges, and has skipped records fetched once their block is lifted.
func (l *List) applyToStore(ctx context.Context) error {
	if err := l.purge(ctx); err != nil {
		return err
	}
	return l.fetchSkipped(ctx)
}

// purge brings the purges that are in force to the end of the store, and tells those who wait.
func (l *List) purge(ctx context.Context) error {
	s := l.now()
	err := l.begin(ctx, s.purging)
	for more := len(s.purging) > 0; more && err == nil; {
		if !maps.EqualFunc(s.purging, l.now().purging, time.Time.Equal) {
			return nil // the next pass begins at once, with the new decisions
		}
		more, err = l.sweep(ctx, s.purging)
	}
	if err == nil {
		err = l.sweepPrivate(ctx, s.purging)
	}
	if err == nil && l.purges.unflushed >= flushAfter {
		l.purges.unflushed, err = 0, l.o.Store.FlushIndex(ctx)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.purges.fault = err; err == nil {
		l.purges.finished = s.purging
	}
	close(l.purges.passed)
	l.purges.passed = make(chan struct{})
	return err
}

// begin puts the cursor back to the first record if one of the purges is new to the store.
func (l *List) begin(ctx context.Context, purging map[string]time.Time) error {
	p := &l.purges
	values := []store.StateValue{{Space: purgeSpace, Key: cursorKey}}
	for target, at := range purging {
		if !p.begun[target].Equal(at) {
			value, _ := json.Marshal(at) // the time was read from JSON, or comes from the clock
			values = append(values, store.StateValue{Space: purgeSpace, Key: target, Value: value})
		}
	}
	if len(values) == 1 {
		return nil
	}
	if err := l.o.Store.PutStates(ctx, values); err != nil {
		return err
	}
	maps.Copy(p.begun, purging)
	p.cursor, p.saved = 0, 0
	return nil
}

// sweep removes the purged records among the next ones, and reports whether there may be more.
func (l *List) sweep(ctx context.Context, purging map[string]time.Time) (more bool, _ error) {
	p := &l.purges
	found, next, err := l.o.Store.Sweep(ctx, p.cursor, func(r store.Removable) (cause, reason string) {
		if r.Issuer != "" {
			return r.Issuer, "" // its domain has to be read from the store
		}
		return covering(purging, "", r.Domain), ""
	})
	if err != nil || next == p.cursor {
		return false, err
	}
	removals, err := l.removalsOf(ctx, found, purging)
	if err != nil {
		return false, err
	}
	if len(removals) > 0 && l.o.BeforePurge != nil {
		if err := l.o.BeforePurge(ctx); err != nil {
			return false, err
		}
	}
	// After a crash from here on, the same records are looked at again, and stubs are passed over.
	if _, err := l.o.Store.RemoveRecords(ctx, removals); err != nil {
		return false, err
	}
	p.unflushed += len(removals)
	l.mu.Lock()
	for _, removal := range removals {
		p.removed[removal.Cause]++
	}
	l.mu.Unlock()
	if p.cursor = next; len(removals) == 0 && next < p.saved+saveEvery {
		return true, nil
	}
	value, _ := json.Marshal(next) // a number cannot fail
	p.saved = next
	return true, l.o.Store.PutState(ctx, purgeSpace, cursorKey, value)
}

// sweepPrivate erases the private claims that the purges cover, unless it has already done so.
func (l *List) sweepPrivate(ctx context.Context, purging map[string]time.Time) error {
	if len(purging) == 0 || maps.EqualFunc(purging, l.purges.sweptPrivate, time.Time.Equal) {
		return nil
	}
	issuers := slices.DeleteFunc(slices.Collect(maps.Keys(purging)), func(target string) bool {
		return !protocol.IsIssuerID(target)
	})
	erased, err := l.o.Store.PurgePrivate(ctx, issuers, func(domain string) string {
		return covering(purging, "", domain)
	})
	if err == nil {
		l.purges.sweptPrivate = purging
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	for target, count := range erased {
		l.purges.removed[target] += count
	}
	return err
}

// removalsOf completes the removals of a sweep, and drops those of issuers that no purge covers.
func (l *List) removalsOf(
	ctx context.Context, found []store.Removal, purging map[string]time.Time,
) (removals []store.Removal, _ error) {
	targets := make(map[string]string) // by issuer
	for _, removal := range found {
		if id := removal.Cause; protocol.IsIssuerID(id) {
			if _, known := targets[id]; !known {
				domain, err := l.domainOf(ctx, id)
				if err != nil {
					return nil, err
				}
				targets[id] = coveringIssuer(l, purging, id, domain)
			}
			removal.Cause = targets[id]
		}
		if removal.Cause != "" {
			removal.Reason = "this node purged " + removal.Cause
			removals = append(removals, removal)
		}
	}
	return removals, nil
}

// awaitPurge waits until a purge is finished or has failed, or until patience is over.
func (l *List) awaitPurge(
	ctx context.Context, d decision.Decision, patience time.Duration,
) (removed int, going bool, _ error) {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	for waited := false; ; waited = true {
		l.mu.Lock()
		p := &l.purges
		removed, going = p.removed[d.Target], p.finished[d.Target].Before(d.At)
		fault, passed := p.fault, p.passed
		l.mu.Unlock()
		switch {
		case !going || ctx.Err() != nil:
			return removed, going, nil
		case waited && fault != nil:
			return removed, going, fault
		}
		select {
		case <-passed:
		case <-ctx.Done():
		}
	}
}

// fetchSkipped has mirrors fetch the next of the records whose block is lifted.
func (l *List) fetchSkipped(ctx context.Context) error {
	causes, err := l.o.Store.SkippedCauses(ctx)
	for i := 0; i < len(causes) && err == nil; i++ {
		if l.now().inForce[causes[i]] == nil {
			_, err = l.o.Store.FetchSkipped(ctx, causes[i])
		}
	}
	return err
}
