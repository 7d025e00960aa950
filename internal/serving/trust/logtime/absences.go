package logtime

import (
	"context"
	"encoding/json"
	"slices"
	"sync"
	"time"

	"mirnode/client"
	"mirnode/protocol"
	"mirnode/store"
)

// Any log can date a declaration about a domain's keys, and a stranger's log need not answer polls. So whoever
// finds an ended key could date its notice into the time when the key was good. This file remembers the
// declarations that this node lacked although it was current. Package keystatus knows whose key had ended.

const (
	// currentKey is the key in Space that says when the node was last current.
	currentKey = "current"
	// absencesPrefix and a log's origin are the key in Space that has the absences of that log.
	absencesPrefix = "absent "
	// saveCurrentEvery bounds what a crash makes the node forget, without making an idle node write often.
	saveCurrentEvery = 24 * time.Hour
)

// currency says when this node had all the logs that count. Its times are in Unix milliseconds, or 0.
type currency struct {
	First int64 `json:"first"` // with its present peers
	Last  int64 `json:"last"`
}

// absence says that a current node lacked a log's entries from an index on. Its times are in Unix milliseconds.
type absence struct {
	From    uint64 `json:"from"`
	Current int64  `json:"current"`
	Arrived int64  `json:"arrived"`
}

// absences is the evidence about declarations that arrive late. mu guards all of it.
type absences struct {
	mu       sync.Mutex
	current  currency
	saved    int64                // the value of current.Last in the store
	complete map[string]bool      // the logs of which the node has had a whole copy since it started
	appeared map[string]bool      // the logs that it has begun to copy since then
	ofLog    map[string][]absence // sorted by index
}

// Covered notes whether the node is current. Call it every few seconds.
func (t *Times) Covered(details *client.CoverageDetails) {
	if t.options.Clock != nil && t.options.Clock() != nil {
		return
	}
	a := &t.absences
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, log := range details.Logs {
		if !log.CurrentAsOf.IsZero() && len(a.complete) < store.MaxMirrors {
			a.complete[log.Origin] = true
		}
	}
	isNamed := func(log client.CoveredLog) bool { return log.Source == client.SourceNamed }
	if details.Coverage.State != client.CoverageCurrent || !slices.ContainsFunc(details.Logs, isNamed) {
		return
	}
	a.current.Last = details.Coverage.CurrentAsOf.UnixMilli()
	if a.current.First == 0 {
		a.current.First = a.current.Last
	}
}

// widen forgets that the node was current, because a new peer may lead to logs that it could not know.
func (a *absences) widen() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.current = currency{}
}

// findAbsence looks for a late declaration among new entries of a log that nobody here has named.
func (t *Times) findAbsence(ctx context.Context, log string, start uint64, entries []protocol.Entry) {
	if found := t.absences.add(log, start, entries, t.options.Now()); found != nil {
		if err := t.save(ctx, absencesPrefix+log, found); err != nil {
			t.options.Logger.Warn("cannot save that a declaration has arrived late", "log", log, "error", err)
		}
	}
}

// add returns all the absences of a log if its new entries have one, and otherwise nil.
func (a *absences) add(log string, start uint64, entries []protocol.Entry, now time.Time) []absence {
	a.mu.Lock()
	defer a.mu.Unlock()
	if start == 0 {
		a.appeared[log] = true
	}
	current := time.UnixMilli(a.current.Last)
	stillFindingLogs := current.Sub(time.UnixMilli(a.current.First)) <= settledAfter
	at := slices.IndexFunc(entries, func(e protocol.Entry) bool {
		return isAboutKeys(e.Kind) && current.Sub(e.IngestedAt) > firstTolerance
	})
	if at < 0 || current.After(now) || (stillFindingLogs && !a.complete[log]) {
		return nil
	}
	found := absence{From: start + uint64(at), Current: a.current.Last, Arrived: now.UnixMilli()}
	if a.appeared[log] && !a.complete[log] {
		found.From = 0 // the node may only have come across the log late; see Times.AtHome
	}
	known := a.ofLog[log]
	if last := len(known) - 1; last >= 0 && (len(known) == maxFloors || known[last].From >= found.From) {
		found.From = min(found.From, known[last].From)
		known = known[:last]
	}
	a.ofLog[log] = append(slices.Clip(known), found)
	return a.ofLog[log]
}

func isAboutKeys(kind protocol.Kind) bool {
	return kind == protocol.KindKeyCompromise || kind == protocol.KindKeyRevocation || kind == protocol.KindKeySuccession
}

// absenceOf returns the latest evidence that the node lacked an entry, or the zero value.
func (t *Times) absenceOf(p store.LogPosition) (found absence) {
	if polled := t.privateFloor(p); !polled.IsZero() {
		found = absence{From: p.Index, Current: polled.UnixMilli(), Arrived: polled.UnixMilli()}
	}
	t.absences.mu.Lock()
	defer t.absences.mu.Unlock()
	for _, a := range t.absences.ofLog[p.Origin] {
		if a.From <= p.Index && a.Current > found.Current {
			found = a
		}
	}
	return found
}

// LackedAt returns when this node was last current without a declaration about a domain's keys, if that is
// clearly later than [Times.LoggedAt]. Otherwise it returns the zero time.
func (t *Times) LackedAt(p store.LogPosition) time.Time {
	if current := time.UnixMilli(t.absenceOf(p).Current); current.Sub(t.LoggedAt(p)) > firstTolerance {
		return current
	}
	return time.Time{}
}

// DateByArrival makes the finding that an entry was logged only when it arrived. [Times.LackedAt] must have a
// time for the entry. A node with a log appends the finding at its next poll.
func (t *Times) DateByArrival(p store.LogPosition) {
	a := t.absenceOf(p)
	f := floor{p.Index, time.UnixMilli(a.Arrived).UTC()}
	if a.From == 0 {
		f.from = 0
	}
	log, _ := protocol.ParseOrigin(p.Origin) // the store holds only logs with valid names
	if t.options.Key != nil {
		t.found(log, f, p.IngestedAt)
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.addFloor(t.options.Node, p.Origin, f)
}

// follow takes the saved absences of a log.
func (a *absences) follow(log string, value []byte) {
	var saved []absence
	if json.Unmarshal(value, &saved) == nil {
		a.mu.Lock()
		defer a.mu.Unlock()
		a.ofLog[log] = saved
	}
}

// saveCurrency saves when the node was last current, if it is stopping or has not done so for a day.
func (t *Times) saveCurrency(ctx context.Context, stopping bool) error {
	a := &t.absences
	a.mu.Lock()
	current := a.current
	unsaved := time.UnixMilli(current.Last).Sub(time.UnixMilli(a.saved)).Abs()
	a.mu.Unlock()
	if unsaved == 0 || (!stopping && unsaved < saveCurrentEvery) {
		return nil
	}
	if err := t.save(ctx, currentKey, current); err != nil {
		return err
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.saved = current.Last
	return nil
}
