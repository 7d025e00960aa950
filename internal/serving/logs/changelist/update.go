package changelist

import (
	"context"
	"slices"
	"time"

	"mirnode/store"
)

const (
	// reviewedAtOnce is how many listed files one update reviews. It reviews as many of the files that
	// await their domain, which cost nothing to add, and so must not delay the listed ones.
	reviewedAtOnce = 32
	// unsavedRecords is how many records without an effect on the list a restart may read again.
	unsavedRecords = 100_000

	// After each update, the background job rests for a multiple of the time that the update took.
	// The review is faster for a round after a possible cause of changes, and after it has found one.
	restWhenBehind   = 3
	restWhenChanging = 19
	restWhenQuiet    = 249
	// longestRest is also the shortest time for a review of all files.
	longestRest = 2 * time.Second
)

// step is the background job.
func (l *List) step(ctx context.Context) (time.Duration, error) {
	start := time.Now()
	behind, err := l.Update(ctx)
	took := time.Since(start)
	if behind {
		return min(restWhenBehind*took, longestRest), err
	}
	l.mu.RLock()
	defer l.mu.RUnlock()
	updatesInRound := time.Duration(l.head.updatesInRound())
	rest := restWhenQuiet * took
	if l.eager.Load() > 0 {
		rest = restWhenChanging * took
	}
	return min(max(rest, longestRest/updatesInRound), longestRest), err
}

// Update looks at the files of the next records, and at the next few files of the review. It reports
// whether further records are waiting. At a follower it does nothing. The errors are those of the store
// and the context.
func (l *List) Update(ctx context.Context) (behind bool, _ error) {
	if l.follower {
		return false, nil
	}
	select {
	case l.turn <- struct{}{}:
		defer func() { <-l.turn }()
	case <-ctx.Done():
		return false, ctx.Err()
	}
	if !l.loaded {
		if err := l.load(); err != nil {
			return false, err
		}
	}
	newest := l.store.Stats().LastSeq
	touched, followed, err := l.answers.Touched(ctx, l.followed)
	if err != nil {
		return false, err
	}
	reviewed := l.reviewed
	due := append(l.nextToReview(&reviewed[0], true), l.nextToReview(&reviewed[1], false)...)
	next := l.head
	next.Followed = followed
	changed, err := l.examine(ctx, &next, append(due, touched...))
	if err != nil {
		return false, err
	}
	if len(changed) > 0 || followed >= l.head.Followed+unsavedRecords {
		if err := l.save(ctx, next, changed); err != nil {
			return false, err
		}
	}
	foundByReview := func(e Entry) bool { return slices.Contains(due, Touch{File: e.File}) }
	if causes := l.answers.Causes(); causes != l.causes || slices.ContainsFunc(changed, foundByReview) {
		l.causes = causes
		l.eager.Store(l.head.updatesInRound())
	} else if l.eager.Load() > 0 {
		l.eager.Add(-1)
	}
	l.followed = followed
	l.reviewed = reviewed
	return followed < newest, nil
}

// updatesInRound returns how many updates a review of all files takes at most.
func (h head) updatesInRound() int64 { return int64(1 + h.Files/reviewedAtOnce) }

// nextToReview returns the next files that are listed, or that are not, and moves the slot past them.
func (l *List) nextToReview(slot *int, listed bool) (due []Touch) {
	const mostPassed = 64 * chunkSlots
	files := int(l.head.Files)
	for end := min(files, *slot+mostPassed); *slot < end && len(due) < reviewedAtOnce; *slot++ {
		if e := l.entry(*slot); (e.Revision != 0) == listed {
			due = append(due, Touch{File: e.File})
		}
	}
	if *slot == files {
		*slot = 0
	}
	return due
}

func (l *List) entry(slot int) Entry { return l.chunks[slot/chunkSlots][slot%chunkSlots] }

// examine returns the entries that are new or have changed, and advances the head's revision.
func (l *List) examine(ctx context.Context, next *head, files []Touch) (changed []Entry, _ error) {
	seen := map[[32]byte]bool{}
	for _, touch := range files {
		slot, known := l.slots[touch.File]
		if seen[touch.File] || !known && !touch.Warns {
			continue
		}
		seen[touch.File] = true
		e := Entry{File: touch.File}
		if known {
			e = l.entry(slot)
		}
		answer, err := l.answers.Summarise(ctx, e.File)
		if err != nil && !store.RecordDamaged(err) { // the review returns to a damaged record
			return nil, err
		}
		belongs := answer.Warns || e.Revision != 0
		moves := err == nil && belongs && answer.Digest != e.Digest
		if moves {
			next.Revision = max(next.Revision+1, uint64(l.now().UnixMicro()))
			e.Revision = next.Revision
			e.Digest = answer.Digest
		}
		if moves || !known {
			changed = append(changed, e)
		}
	}
	return changed, nil
}
