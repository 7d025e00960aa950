package gossip

import (
	"sync"
	"time"

	"mirnode/gossip/planner"
)

// Bounds of what waits for the planner. The rest is dropped: polls make up for lost hints.
const (
	maxWaitingHints = 4096
	maxWaitingTimes = 512
)

// inbox queues hints for the planner's goroutine, the newest by sender and log. Its methods never
// block. It is safe for concurrent use.
type inbox struct {
	wake chan struct{} // capacity 1

	mu      sync.Mutex
	hints   map[hintKey]planner.Hint         // owned by mu
	times   map[planner.PeerID]time.Duration // owned by mu; round trips
	dropped uint64                           // owned by mu
}

type hintKey struct {
	from   planner.PeerID
	origin planner.OriginID
}

func newInbox() *inbox {
	return &inbox{
		wake: make(chan struct{}, 1), hints: make(map[hintKey]planner.Hint),
		times: make(map[planner.PeerID]time.Duration),
	}
}

// add queues hints. Of those with the same sender and log, the one with the largest size is kept:
// packets overtake each other, and senders are not authenticated, so that a forged hint must not
// replace a true one.
func (in *inbox) add(from planner.PeerID, hints []planner.Hint) {
	in.mu.Lock()
	for _, h := range hints {
		key := hintKey{from, h.Origin}
		old, waits := in.hints[key]
		switch {
		case !waits && len(in.hints) >= maxWaitingHints:
			in.dropped++
		case waits && old.Size > h.Size:
		default:
			in.hints[key] = h
		}
	}
	in.mu.Unlock()
	wake(in.wake)
}

// measured queues a round trip that memberlist measured.
func (in *inbox) measured(peer planner.PeerID, took time.Duration) {
	in.mu.Lock()
	if _, waits := in.times[peer]; waits || len(in.times) < maxWaitingTimes {
		in.times[peer] = took
	}
	in.mu.Unlock()
	wake(in.wake)
}

// take empties the queue.
func (in *inbox) take() (hints map[planner.PeerID][]planner.Hint, times map[planner.PeerID]time.Duration) {
	in.mu.Lock()
	defer in.mu.Unlock()
	hints = make(map[planner.PeerID][]planner.Hint)
	for key, h := range in.hints {
		hints[key.from] = append(hints[key.from], h)
	}
	times = in.times
	in.hints, in.times = make(map[hintKey]planner.Hint), make(map[planner.PeerID]time.Duration)
	return hints, times
}
