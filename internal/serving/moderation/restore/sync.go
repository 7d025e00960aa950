package restore

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"maps"
	"strings"
	"time"
)

const (
	// markEvery is the time between two marks while the node runs.
	markEvery = time.Hour
	// retryEvery is the time between two attempts to use a file that has a fault.
	retryEvery = time.Minute
)

// The journal's entries about itself.
var (
	markKey    = own.Key("mark")    // the time of the last mark
	restoreKey = own.Key("restore") // a random ID of the last restore
	reviewKey  = own.Key("review")  // a Review in JSON, or Ended once it is acknowledged
	stopKey    = own.Key("stop")    // the time of the last mark that a clean stop wrote
	doubtKey   = own.Key("doubt")   // the ID of the last restore that was incomplete
	gapKey     = own.Key("gap")     // the latest time after which revocations may be missing
	// removalsKey has the time of the first mark of a version that journals undos, and logs removals.
	removalsKey = own.Key("removals")
)

// sync makes the file, the store and the memory agree. It concludes that the data was restored:
//
//   - if the store lacks an entry that the file or the memory has;
//   - at the start, if the caller says so;
//   - at the leader's start, if the file is lost although the store has entries. The node may only
//     have moved to another machine, but only a database can show that.
func (j *Journal) sync(ctx context.Context, starting bool) error {
	heads, err := j.o.Store.State(headSpace) // first, so that no later change is missed
	if err != nil {
		return err
	}
	stored, err := j.readStore()
	if err != nil {
		return err
	}
	if starting {
		j.opened = stored.lastMark()
	}
	kept := j.file.read()
	known := evidence{stored: stored, kept: kept, untouched: j.o.Untouched, watched: !starting && !j.o.Follower}
	if starting {
		known.replaced = parseReplaced(j.o.Replaced)
	}
	all := known.merged()
	all.merge(j.entries)
	var outdated []Key
	for _, key := range all.forget() {
		if stored[key].State != "" {
			outdated = append(outdated, key)
		}
	}
	j.stamp = max(j.stamp, all.newest())

	ahead := len(all.beyond(stored)) > 0
	lost := len(kept) == 0 || j.file.damaged
	waiting := lost && j.o.Follower && j.o.Led != nil && !j.o.Led()
	lost = lost && starting && !j.o.Follower && !j.unchanged
	// The node cannot tell what was done to its files after a crash, or while it was stopped.
	gap := starting && j.o.Folder != "" && len(stored) > 0 && !j.o.Untouched && !known.replacedIsLatest()
	gapFrom := all.lastMark()
	// A new journal knows nothing of earlier times, and the node may have had another one then.
	if starting && !j.o.Follower && len(all) == 0 {
		gap = true
	}
	// A file that could never be written proves nothing, and must not log everybody out at each start.
	if ahead || starting && j.o.Restored || lost && len(stored) > 0 && j.file.replaceable() {
		// On a database, another process may have led after this one wrote its file.
		known.current = j.o.Folder != "" && j.file.current(kept)
		review := known.review(all)
		if j.file.damaged && !known.replacedIsLatest() {
			review.Until = time.Time{} // any line may be missing
		}
		all.merge(j.stamped(j.restore(all, review), all))
		j.settled = j.settled || review.Incomplete || ahead
		if review.Incomplete {
			gap, gapFrom = true, review.Until
		}
	}
	if gap {
		all.merge(j.stamped(all.gap(gapFrom), all))
	}
	before := j.heads
	j.heads = heads
	if err := j.save(ctx, all.beyond(stored), outdated); err != nil {
		j.heads = before
		return err
	}
	j.replace(all)
	if !waiting {
		j.writeFile(all.beyond(kept))
	}
	j.waiting.Store(waiting)
	j.synced = j.o.Now()
	return nil
}

func (j *Journal) readStore() (entries, error) {
	values, err := j.o.Store.State(entrySpace)
	return decode(values), err
}

// decode returns the entries in the store's values.
func decode(values map[string][]byte) entries {
	stored := make(entries, len(values))
	for _, value := range values {
		var e entry
		if json.Unmarshal(value, &e) == nil { // otherwise the file replaces it
			stored.add(e)
		}
	}
	return stored
}

// lastMark returns the time of the last mark, or zero.
func (all entries) lastMark() time.Time {
	at, _ := time.Parse(time.RFC3339Nano, all[markKey].State)
	return at.Truncate(time.Second)
}

// forgotSince reports whether entries have been forgotten that a restored copy did not have yet.
func (all entries) forgotSince(restored entries) bool {
	newest := restored.newest()
	for kind := range all.counts() {
		if all.horizon(kind) > newest {
			return true
		}
	}
	return false
}

// restore returns the states that record a restore. A review that is still open is extended.
func (j *Journal) restore(all entries, review Review) States {
	incomplete := review.Incomplete
	review.Noticed = j.o.Now().UTC().Truncate(time.Second)
	if open := parseReview(all[reviewKey].State); open != nil {
		if open.Incomplete && (!review.Incomplete || open.Until.Before(review.Until)) {
			review.Incomplete, review.Until = true, open.Until
		}
		if open.Since.Before(review.Since) {
			review.Since = open.Since
		}
	}
	if incomplete {
		j.o.Logger.Error("the data may be an older copy, and the file of revocations may be out of date, so "+
			"revoked access may work again. All sessions end. Run `mir status` to see what to review", "file", j.o.Path)
	} else {
		j.o.Logger.Warn("the data is an older copy. The node repeats later revocations, deletions and erasures, and " +
			"ends all sessions. Run `mir status` to see what to review")
	}
	text, _ := json.Marshal(review) // the times were parsed, or come from the clock
	states := States{restoreKey: rand.Text(), reviewKey: string(text)}
	if incomplete {
		states[doubtKey] = states[restoreKey]
	}
	return states
}

func parseReview(state string) *Review {
	review := new(Review)
	if json.Unmarshal([]byte(state), review) != nil {
		return nil
	}
	return review
}

// Refresh takes in what other processes wrote, writes a mark when one is due, and retries a file
// that has a fault. Call it regularly. The errors are those of the store.
func (j *Journal) Refresh(ctx context.Context) error {
	j.writing.Lock()
	defer j.writing.Unlock()
	_, renew := j.checkDatabase() // a restart or a failover of the database voids its mark
	heads, err := j.o.Store.State(headSpace)
	if err != nil {
		return err
	}
	now := j.o.Now()
	fileDue := j.waiting.Load() && j.o.Led() || j.fault != nil && now.Sub(j.synced).Abs() >= retryEvery
	if fileDue || !maps.EqualFunc(heads, j.heads, bytes.Equal) {
		if err := j.sync(ctx, false); err != nil {
			return err
		}
	}
	if now.Sub(j.marked).Abs() >= markEvery {
		j.mark(ctx)
	}
	renew()
	return nil
}

// checkDatabase reads the database's mark. Call it before comparing the store with the journal, and call
// renew only once the result is stored, so that a crash in between cannot hide a restore.
func (j *Journal) checkDatabase() (unchanged bool, renew func()) {
	if j.o.CheckMark == nil || j.o.Follower {
		return false, func() {}
	}
	unchanged, write := j.o.CheckMark()
	return unchanged, func() {
		if j.fault == nil { // without its file, the journal may have overlooked a restore
			write()
		}
	}
}

// Ready returns an error while a follower has yet to write its file, without which it would take its
// own promotion for a restore. It writes the file as soon as it may. A fault of the file is no error.
func (j *Journal) Ready(context.Context) error {
	if !j.waiting.Load() {
		return nil
	}
	if !j.o.Led() {
		return errors.New("this process is waiting for the leader, so that it can write its file of revocations")
	}
	j.writing.Lock()
	defer j.writing.Unlock()
	if j.waiting.Load() {
		j.writeFile(j.entries)
		j.waiting.Store(false)
	}
	return nil
}

// Stop records a clean stop, which shows a later restore that the file is complete. Call it when
// nothing more can be revoked. A follower that has no file yet writes one, since it may be about to
// lead. What cannot be stored is left out.
func (j *Journal) Stop(ctx context.Context) {
	j.writing.Lock()
	defer j.writing.Unlock()
	switch {
	case !j.o.Follower:
		now := j.o.Now().UTC().Format(time.RFC3339Nano)
		_ = j.record(ctx, States{markKey: now, stopKey: now}) // the store logs its faults
	case j.file.lines == 0:
		_ = j.sync(ctx, false)
	}
}

// mark records the present time, so that a copy of the data from before is recognised even if
// nothing has been revoked since. A mark that cannot be stored is left out.
func (j *Journal) mark(ctx context.Context) {
	j.marked = j.o.Now()
	if j.o.Follower {
		return
	}
	now := j.marked.UTC().Format(time.RFC3339Nano)
	states := States{markKey: now, removalsKey: cmp.Or(j.entries[removalsKey].State, now)}
	_ = j.record(ctx, states) // the store logs its faults
}

// KeptRemovalsAt reports whether the node already kept all removals of private events, in this journal and in
// its log, at a time such as [Review.Since].
func (j *Journal) KeptRemovalsAt(at time.Time) bool {
	since, err := time.Parse(time.RFC3339Nano, j.State(removalsKey))
	return err == nil && !at.Before(since.Truncate(time.Second))
}

// RolledBack records a restore that put the file back together with the data, as a snapshot of the
// whole machine does. Only others can reveal that, by showing what the node signed later. It does
// nothing if, since Open, the file has proved newer than the data or an incomplete restore was recorded.
func (j *Journal) RolledBack(ctx context.Context) error {
	j.writing.Lock()
	defer j.writing.Unlock()
	if j.settled {
		return nil
	}
	states := j.restore(j.entries, Review{Since: j.opened, Incomplete: true})
	maps.Copy(states, j.entries.gap(j.opened))
	err := j.record(ctx, states)
	j.settled = err == nil
	return err
}

// LastRestore returns an ID of the latest restore, or "" if there has been none. It works on a nil
// Journal.
func (j *Journal) LastRestore() string { return j.State(restoreKey) }

// Doubts reports whether a thing's state was recorded before a restore that may have lost a later one.
// It works on a nil Journal.
func (j *Journal) Doubts(key Key) bool {
	if j == nil {
		return false
	}
	j.mu.RLock()
	defer j.mu.RUnlock()
	return j.entries[key].Stamp < j.entries[doubtKey].Stamp
}

// Review returns the restore that the operator has yet to acknowledge, or nil.
func (j *Journal) Review() *Review { return parseReview(j.State(reviewKey)) }

// Acknowledge closes the open review, and reports whether there was one. The errors are those of
// Record.
func (j *Journal) Acknowledge(ctx context.Context) (open bool, _ error) {
	if j.Review() == nil {
		return false, nil
	}
	return true, j.Record(ctx, States{reviewKey: Ended})
}

// Holds reports whether a value of the store's state is an entry of a kind.
func (k Kind) Holds(space, key string) bool {
	return space == entrySpace && strings.HasPrefix(key, string(k)+" ")
}

// StateIn returns the state in such a value, or "" if the value is empty or damaged.
func StateIn(value []byte) string {
	var e entry
	_ = json.Unmarshal(value, &e) // the state then stays empty
	return e.State
}
