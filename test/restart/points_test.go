package restart_test

import (
	"fmt"
	"hash/crc32"
	"maps"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"

	"mirnode/internal/testkit/bubble"
)

// What a point can count, besides the writes to one store.
const (
	readsOfAStart = "start"   // the reads between the opening of a node's parts and that of its log
	anyWrites     = "writing" // the writes to all stores
)

// point is a moment at which the home stops.
type point struct {
	of            string // the name of a store, readsOfAStart or anyWrites
	number        int    // from 1
	after, abrupt bool
}

func (p point) String() string {
	how, when := "stop", "before"
	if p.abrupt {
		how = "kill"
	}
	if p.after {
		when = "after"
	}
	return fmt.Sprintf("%s-%s-%s-%d", how, when, p.of, p.number)
}

func (p point) hash() uint64 { return uint64(crc32.ChecksumIEEE([]byte(p.String()))) }

// pointsOf returns all points of a chapter that has made so many writes and reads.
func pointsOf(counts map[string]int) (points []point) {
	for _, of := range slices.Sorted(maps.Keys(counts)) {
		for n := 1; n <= counts[of] && of != anyWrites; n++ {
			points = append(points, point{of: of, number: n})
			if of != readsOfAStart { // a kill at a read leaves what a kill after the last write does
				points = append(points, point{of, n, false, true}, point{of, n, true, false}, point{of, n, true, true})
			}
		}
	}
	return points
}

// tripwire counts what the home does with its stores, and stops it at the chosen points. It is safe for
// concurrent use.
type tripwire struct {
	home *member

	mu       sync.Mutex // held during a write, so that none is under way when the node is killed
	points   []point    // still to come; each counts from the start after the one before
	counts   map[string]int
	starting bool
	tripped  bool // the home is stopping because of a point
	killed   bool
}

func newTripwire() *tripwire { return &tripwire{counts: map[string]int{}} }

// concerns reports whether a store is the home's. No other node uses PostgreSQL.
func (w *tripwire) concerns(store string) bool {
	return w.home != nil && (!filepath.IsAbs(store) || strings.HasPrefix(store, w.home.dir))
}

func (w *tripwire) write(store string, commit func() error) error {
	if !w.concerns(store) {
		return commit()
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	p, reached := w.count(filepath.Base(store), anyWrites)
	if reached && !p.after {
		w.trip(p)
	}
	if w.killed {
		return bubble.ErrKilled
	}
	err := commit()
	if reached && p.after {
		w.trip(p)
	}
	return err
}

func (w *tripwire) reading(store string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if !w.starting || !w.concerns(store) {
		return
	}
	if p, reached := w.count(readsOfAStart); reached {
		w.trip(p)
	}
}

// count counts one access, and returns the next point if that is the one. The caller holds mu.
func (w *tripwire) count(as ...string) (_ point, reached bool) {
	for _, name := range as {
		w.counts[name]++
	}
	if w.tripped || len(w.points) == 0 {
		return point{}, false
	}
	next := w.points[0]
	return next, w.counts[next.of] == next.number
}

// trip stops the home. The caller holds mu.
func (w *tripwire) trip(p point) {
	w.points = w.points[1:]
	w.tripped = true
	w.home.logger.Info("THE TEST STOPS THE NODE", "point", p)
	w.killed = p.abrupt
	w.home.interrupt(p.abrupt)
	runtime.Gosched() // lets the node begin to stop before the access goes on
}

// setStarting says whether reads count, and reports whether a point is stopping the node.
func (w *tripwire) setStarting(starting bool) (stopping bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.starting = starting
	return w.tripped
}

func (w *tripwire) isKilled() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.killed
}

// reset is called when the home has stopped, and reports whether a point was the reason.
func (w *tripwire) reset() (tripped bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if !w.tripped {
		return false
	}
	w.tripped, w.killed = false, false
	clear(w.counts)
	return true
}

// arm begins the counting.
func (w *tripwire) arm(points []point) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.points = points
	clear(w.counts)
}

// disarm ends the counting. It returns the counts, and how many points were not reached.
func (w *tripwire) disarm() (counts map[string]int, left int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	left = len(w.points)
	w.points = nil
	return maps.Clone(w.counts), left
}
