package sole

import (
	"context"
	"encoding/json"
	"maps"
	"time"

	"mirnode/translog"
)

// maxSkew bounds the difference between the time in a challenge and the receiver's clock.
const maxSkew = 10 * time.Minute

// heard is what a process knows about the other processes with its key.
type heard struct {
	last       time.Time           // when any of them answered or sent a challenge
	challenged time.Time           // when an active one last sent a challenge
	fromActive int                 // counts the answers and the challenges of active ones
	longest    translog.Checkpoint // of this process's log
}

// keptHeard is the part of heard that outlasts a restart, or a change of the leader.
type keptHeard struct {
	Last    time.Time `json:"last"` // rounded up to a minute, so that it rarely changes
	Longest string    `json:"longest"`
}

// others returns what the process has heard so far.
func (g *Guard) others() heard {
	g.hearing.Lock()
	defer g.hearing.Unlock()
	return g.heard
}

// hear notes the fresh report of another process. use is inChallenge or inAnswer.
func (g *Guard) hear(use string, r report) {
	checkpoint := g.parseCheckpoint(r.Checkpoint)
	g.hearing.Lock()
	defer g.hearing.Unlock()
	if g.state() == stateActive && time.Since(g.heard.last) >= watchFor {
		g.o.Logger.Warn("another process with this node's key is running", "state", r.State)
	}
	g.heard.last = time.Now()
	if r.active() {
		g.heard.fromActive++
		if use == inChallenge {
			g.heard.challenged = g.heard.last
		}
	}
	if checkpoint.Size > g.heard.longest.Size {
		g.heard.longest = checkpoint
	}
	signal(g.wake)
	signal(g.unsaved)
}

func signal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// isFresh reports whether a signed challenge is recent, and has not arrived before. Otherwise anybody
// who can read a proxy's log could keep a copy waiting.
func (g *Guard) isFresh(nonce string, sent time.Time) bool {
	now := g.o.Now()
	g.hearing.Lock()
	defer g.hearing.Unlock()
	maps.DeleteFunc(g.nonces, func(_ string, at time.Time) bool { return now.Sub(at) > maxSkew })
	if _, repeated := g.nonces[nonce]; repeated || now.Sub(sent).Abs() > maxSkew {
		return false
	}
	g.nonces[nonce] = sent
	return true
}

// recallHeard reads what keepHeard has saved.
func (g *Guard) recallHeard(value []byte) {
	var kept keptHeard
	if json.Unmarshal(value, &kept) == nil {
		g.heard = heard{last: kept.Last, longest: g.parseCheckpoint(kept.Longest)}
	}
}

// keepHeard saves what the process hears, until ctx ends. It has its own goroutine, because a stalled
// store must not silence the challenges that keep a copy waiting.
func (g *Guard) keepHeard(ctx context.Context) {
	var saved keptHeard
	for {
		select {
		case <-ctx.Done():
			return
		case <-g.unsaved:
		}
		h := g.others()
		kept := keptHeard{Last: h.last.UTC().Truncate(time.Minute).Add(time.Minute), Longest: string(h.longest.Note)}
		if kept == saved {
			continue
		}
		value, _ := json.Marshal(kept) // it has only a string and the present time
		// The store logs its faults, and the next report brings another attempt.
		if g.o.Store.PutState(ctx, space, heardKey, value) == nil {
			saved = kept
		}
	}
}
