package mirror

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"mirnode/internal/base/contain"
	"mirnode/store"
)

// This file limits the harm of a bug that a record sets off. The record gets no outcome, so a pull stops
// before it, and a missing or quarantined one stays as it is. The next program then reads it.

// bugPause is how long a missing or quarantined record is left alone after it has set off a bug.
const bugPause = 10 * time.Minute

// Bug says that a bug in this program keeps the mirror from reading a part of a log.
type Bug struct {
	Origin string
	Err    error
}

// bugKey says where a bug was met. The record is zero for a pull, whose bug is forgotten once it gets further.
type bugKey struct {
	origin string
	record [32]byte
}

type metBug struct {
	err error
	at  time.Time
}

// metBugs are the bugs that were met since the start. The zero value is ready.
type metBugs struct {
	mu  sync.Mutex
	all map[bugKey]metBug // owned by mu
}

// Bugs returns one bug for each log that is held up by any, sorted by origin. It leaves out blocked nodes.
func (m *Mirror) Bugs() []Bug {
	byOrigin := make(map[string]error)
	m.bugs.mu.Lock()
	for key, bug := range m.bugs.all {
		if known := byOrigin[key.origin]; known == nil || bug.err.Error() < known.Error() { // for a stable choice
			byOrigin[key.origin] = bug.err
		}
	}
	m.bugs.mu.Unlock()
	var list []Bug
	for _, origin := range slices.Sorted(maps.Keys(byOrigin)) {
		if !m.registry.Blocked(domainOf(origin)) {
			list = append(list, Bug{origin, byOrigin[origin]})
		}
	}
	return list
}

// noteBug remembers and logs a bug. It ignores other errors, and returns its argument.
func (m *Mirror) noteBug(key bugKey, err error) error {
	if !contain.IsBug(err) {
		return err
	}
	contain.Log(m.log, err)
	m.bugs.mu.Lock()
	defer m.bugs.mu.Unlock()
	if m.bugs.all == nil {
		m.bugs.all = make(map[bugKey]metBug)
	}
	m.bugs.all[key] = metBug{err, m.now()}
	return err
}

func (m *Mirror) forgetBug(key bugKey) {
	m.bugs.mu.Lock()
	defer m.bugs.mu.Unlock()
	delete(m.bugs.all, key)
}

// recentBug reports whether a record has set off a bug within bugPause.
func (m *Mirror) recentBug(key bugKey) bool {
	m.bugs.mu.Lock()
	defer m.bugs.mu.Unlock()
	bug, met := m.bugs.all[key]
	return met && m.now().Sub(bug.at).Abs() < bugPause
}

// contained calls a function that reads a log, and returns its panic as a bug of that log.
func (m *Mirror) contained(origin string, read func() error) error {
	return m.noteBug(bugKey{origin: origin}, contain.Call(nil, read))
}

// approachBug processes the entries before the one that has set off a bug, which lies from start to end. It
// returns the error that ends the pull.
func (p *activePull) approachBug(ctx context.Context, start, end uint64, bug error, effects *effects) error {
	// The first entry is tried alone, because every later pull begins with the record in question.
	for middle := start + 1; end-start > 1; middle = start + (end-start)/2 {
		b := p.newBatch(ctx, start, middle)
		err := p.finishBatch(ctx, &b, effects)
		start += uint64(len(b.entries))
		switch {
		case contain.IsBug(err):
			end, bug = middle, err
		case err != nil:
			return bug
		}
	}
	return bug
}

// aroundBugs has work try waiting records again, and returns how many it has resolved. After a bug it tries
// each half of the list, so that only the records that set off the bug stay behind. A bug is no error.
func aroundBugs[T any](m *Mirror, list []T, keyOf func(T) bugKey, work func([]T) (int, error)) (int, error) {
	list = slices.DeleteFunc(slices.Clone(list), func(record T) bool { return m.recentBug(keyOf(record)) })
	if len(list) == 0 {
		return 0, nil
	}
	resolved, err := contain.Value(nil, func() (int, error) { return work(list) })
	if err == nil {
		for _, record := range list {
			m.forgetBug(keyOf(record))
		}
	}
	if !contain.IsBug(err) {
		return resolved, err
	}
	if len(list) == 1 {
		_ = m.noteBug(keyOf(list[0]), err)
		return 0, nil
	}
	contain.Log(m.log, err) // it may not recur in either half
	first, firstErr := aroundBugs(m, list[:len(list)/2], keyOf, work)
	second, secondErr := aroundBugs(m, list[len(list)/2:], keyOf, work)
	return first + second, cmp.Or(firstErr, secondErr)
}

func missingKey(r store.MissingRecord) bugKey { return bugKey{r.Origin, r.Hash} }

func quarantinedKey(r store.QuarantinedRecord) bugKey {
	if len(r.Positions) == 0 {
		return bugKey{r.Origin, r.Hash}
	}
	return bugKey{r.Positions[0].Origin, r.Hash}
}
