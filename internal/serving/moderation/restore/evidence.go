package restore

import (
	"fmt"
	"maps"
	"time"
)

// evidence is what is known about the time since a restored copy of the data was made.
type evidence struct {
	stored   entries // the restored copy's
	kept     entries // the file's
	replaced entries // those of the data that `mir restore` replaced; may be empty
	// current means that the file cannot have missed a write: see [file.current].
	current bool
	// untouched means that the data is as the node left it at its last stop.
	untouched bool
	// watched means that this process has led all the time, so that its memory lacks nothing.
	watched bool
}

// merged returns the latest of all entries.
func (e evidence) merged() entries {
	all := maps.Clone(e.stored)
	all.merge(e.kept)
	all.merge(e.replaced)
	return all
}

// replacedIsLatest reports whether the replaced data is the last that the node ran with.
func (e evidence) replacedIsLatest() bool {
	return len(e.replaced) > 0 && e.replaced.newest() >= max(e.kept.newest(), e.stored.newest())
}

// review judges whether all has everything that was revoked after the copy was made. It must reach
// the end of the node's last run, and have no gap on the way there.
func (e evidence) review(all entries) Review {
	r := Review{Since: e.stored.lastMark(), Incomplete: true}
	latest, copied := all[gapKey], e.stored[gapKey]
	// A file that is no newer than a copy may have been put back with it.
	fileIsLatest := e.kept.newest() > e.stored.newest() || e.untouched && e.kept.newest() == e.stored.newest()
	// Every journal begins with a gap, so one that lacks the copy's last gap has never seen that copy.
	unrelated := !e.watched && max(e.kept[gapKey].Stamp, e.replaced[gapKey].Stamp) < copied.Stamp
	switch {
	case len(e.stored) == 0 || all.forgotSince(e.stored) || unrelated:
		return r
	case latest.Stamp > copied.Stamp:
		if from, previous := parseGap(latest.State); previous == copied.Stamp {
			r.Until = from
		}
	case e.watched, e.replacedIsLatest(), e.current && fileIsLatest:
		r.Incomplete, r.Until = false, all.lastMark()
		return r
	default:
		r.Until = all.lastMark()
	}
	if !r.Until.After(r.Since) {
		r.Until = time.Time{} // the journal adds nothing certain to the copy
	}
	return r
}

// gap returns the state which says that revocations after a time may be missing from all. It names
// the gap before it, so that a review can tell whether it is the first one after a copy.
func (all entries) gap(from time.Time) States {
	return States{gapKey: fmt.Sprintf("%s %d", from.UTC().Format(time.RFC3339), all[gapKey].Stamp)}
}

func parseGap(state string) (from time.Time, previous int64) {
	var text string
	_, _ = fmt.Sscan(state, &text, &previous) // the time is zero if it cannot be read
	from, _ = time.Parse(time.RFC3339, text)
	return from, previous
}
