package mirror

import (
	"context"
	"slices"
	"sync"
	"time"

	"mirnode/protocol"
	"mirnode/store"
)

// This file tries the claims again that could not be verified and had no room in quarantine. Their bodies
// have to be fetched again, so a sample of each key's claims comes first. Shelved erasure requests are all tried,
// because a claim may have arrived for any one of them.

const (
	// shelfEvery is how often all keys are sampled without any new evidence.
	shelfEvery = 24 * time.Hour
	// maxShelfNews bounds the keys with new evidence that are remembered. Beyond it, all keys are sampled.
	maxShelfNews = 16_384
)

// shelf schedules the work on shelved claims. The zero value begins with a pass over all keys, which makes
// up for whatever a restart has interrupted.
type shelf struct {
	mu       sync.Mutex
	news     map[int64]bool // owned by mu; the keys with new evidence
	lastAll  time.Time      // owned by mu; when the last pass over all keys began
	failed   bool           // owned by mu; some bodies could not be fetched since then
	failures int            // owned by mu; how many such passes in a row came before

	working      sync.Mutex
	ofKey, ofAll shelfPass // owned by working
}

// shelfPass is the progress through the claims of one key, or of all.
type shelfPass struct {
	running bool
	from    store.ShelfPlace
	whole   bool // the sample of from's key and log has succeeded, so all those claims are fetched
}

// noteKey takes note of new evidence about a key.
func (s *shelf) noteKey(domain, fingerprint string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.news) >= maxShelfNews {
		s.lastAll = time.Time{}
		return
	}
	if s.news == nil {
		s.news = make(map[int64]bool)
	}
	s.news[store.ShelfKey(domain, fingerprint)] = true
}

// noteAll takes note of evidence that may concern any key.
func (s *shelf) noteAll() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.lastAll = time.Time{}
}

func (s *shelf) noteFailure() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.failed = true
}

// nextShelfPass returns the pass to work on, or nil. The caller holds working.
func (m *Mirror) nextShelfPass() *shelfPass {
	s := &m.shelf
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.ofKey.running {
		return &s.ofKey
	}
	for key := range s.news {
		delete(s.news, key)
		s.ofKey = shelfPass{running: true, from: store.ShelfPlace{Key: key}}
		return &s.ofKey
	}
	if s.ofAll.running {
		return &s.ofAll
	}
	wait, failures := shelfEvery, 0
	if s.failed {
		failures = s.failures + 1
		wait = m.missingWait(failures)
	}
	if m.now().Sub(s.lastAll).Abs() < wait {
		return nil
	}
	s.lastAll = m.now()
	s.failed, s.failures = false, failures
	s.ofAll = shelfPass{running: true}
	return &s.ofAll
}

// retryShelved tries one batch of shelved claims. It returns how many of them no longer wait for their key,
// and whether more may be due.
func (m *Mirror) retryShelved(ctx context.Context) (resolved int, more bool, _ error) {
	m.shelf.working.Lock()
	defer m.shelf.working.Unlock()
	for pass := m.nextShelfPass(); pass != nil; pass = m.nextShelfPass() {
		list, first, err := m.store.Shelved(ctx, pass.from, batchBodies, !pass.whole)
		otherKey := first.Key != pass.from.Key
		switch {
		case err != nil:
			return 0, false, storeFailure("reading the shelved claims", err)
		case len(list) == 0 || (otherKey && pass == &m.shelf.ofKey):
			pass.running = false
		case pass.whole && (otherKey || first.Log != pass.from.Log):
			pass.whole = false
		default:
			pass.from = first
			resolved, err = m.advanceShelfPass(ctx, pass, list)
			return resolved, err == nil, err
		}
	}
	return 0, false, nil
}

// advanceShelfPass tries the claims at which a pass stands, and moves it on.
func (m *Mirror) advanceShelfPass(
	ctx context.Context, pass *shelfPass, list []store.MissingRecord,
) (resolved int, _ error) {
	fetch := m.fetchMissing
	areRequests := pass.from.Key == store.ShelfKey("", string(protocol.KindErasureRequest))
	if areRequests {
		fetch = m.fetchRequests
	}
	var outcomes []store.Outcome // none for a record that sets off a bug
	_, err := aroundBugs(m, list, missingKey, func(list []store.MissingRecord) (int, error) {
		more, err := fetch(ctx, list[0].Origin, list)
		if err == nil {
			outcomes = append(outcomes, more...)
		}
		return 0, err
	})
	if err != nil {
		return 0, err
	}
	unfetched := func(o store.Outcome) bool { return o.State == store.Missing && o.Until.IsZero() }
	fetched := func(o store.Outcome) bool { return !unfetched(o) }
	if slices.ContainsFunc(outcomes, unfetched) {
		m.shelf.noteFailure()
	}
	for _, o := range outcomes {
		if o.State != store.Quarantined && !unfetched(o) {
			resolved++
		}
	}
	switch {
	case pass.whole:
		pass.from.Index = list[len(list)-1].Index + 1
	case resolved > 0, areRequests && slices.ContainsFunc(outcomes, fetched):
		pass.whole = true
	default:
		pass.from = store.ShelfPlace{Key: pass.from.Key, Log: pass.from.Log + 1}
	}
	return resolved, nil
}

// fetchRequests is like fetchMissing, but leaves the erasure requests on the shelf that still have to wait. Storing
// that outcome would cost a commit and a charge for each of them, every day.
func (m *Mirror) fetchRequests(ctx context.Context, log string, list []store.MissingRecord) ([]store.Outcome, error) {
	outcomes, err := m.fetchAgain(ctx, m.gatherMissing, log, list)
	if err != nil {
		return nil, err
	}
	for i := range outcomes {
		at := store.LogPosition{Origin: log, Index: list[i].Index, IngestedAt: list[i].IngestedAt}
		if _, err := m.checkDeclaration(ctx, &outcomes[i], nil, at); err != nil {
			return nil, err
		}
		if state := outcomes[i].State; state == store.Quarantined || state == store.Missing {
			continue
		}
		if err := m.storeMissing(ctx, log, list[i:i+1], outcomes[i:i+1]); err != nil {
			return nil, err
		}
	}
	return outcomes, nil
}
