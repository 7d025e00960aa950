package walk_test

import (
	"maps"
	"net/http"
	"slices"
	"time"
)

// An order is something that has really happened, however often and however exactly it is sent.
type order struct {
	user, kind string
	at         time.Time
}

// ledger is what the home should have of a shop's orders.
type ledger struct {
	public  map[order]bool
	private map[order]int // the number of the run that stored it, or 0 for a single event
	erased  map[string]time.Time
	runs    int // that have stored anything; the last one has this number
}

func newLedger() ledger {
	return ledger{public: map[order]bool{}, private: map[order]int{}, erased: map[string]time.Time{}}
}

// send returns the status that each order should get, and stores the new ones.
func (l *ledger) send(orders []order, public, asList bool) (statuses []int) {
	run := 0
	for _, o := range orders {
		_, isPrivate := l.private[o]
		switch {
		case isPrivate || l.public[o]:
			statuses = append(statuses, http.StatusOK)
			continue
		case o.at.Before(l.erased[o.user]):
			statuses = append(statuses, http.StatusGone)
			continue
		case public:
			l.public[o] = true
		default:
			if asList && run == 0 {
				l.runs++
				run = l.runs
			}
			l.private[o] = run
		}
		statuses = append(statuses, http.StatusCreated)
	}
	return statuses
}

func (l *ledger) erase(user string, at time.Time) {
	l.erased[user] = at
	maps.DeleteFunc(l.public, func(o order, _ bool) bool { return o.user == user })
	maps.DeleteFunc(l.private, func(o order, _ int) bool { return o.user == user })
}

// undo removes the orders of a run, and returns their number.
func (l *ledger) undo(run int) int {
	before := len(l.private)
	maps.DeleteFunc(l.private, func(_ order, stored int) bool { return stored == run })
	return before - len(l.private)
}

// backUp returns what only the home has.
func (l *ledger) backUp() ledger { return ledger{private: maps.Clone(l.private), runs: l.runs} }

// restore goes back to a backup's private events. Peers return the public ones, and erasures stay.
func (l *ledger) restore(backup ledger) {
	l.private, l.runs = maps.Clone(backup.private), backup.runs
	maps.DeleteFunc(l.private, func(o order, _ int) bool { return o.at.Before(l.erased[o.user]) })
}

func (l *ledger) count(user string) uint64 {
	all := slices.AppendSeq(slices.Collect(maps.Keys(l.public)), maps.Keys(l.private))
	return uint64(len(slices.DeleteFunc(all, func(o order) bool { return o.user != user })))
}
