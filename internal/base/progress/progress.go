// Package progress lets long work say how far it has got, to a terminal or to the client of a request.
//
// Whoever waits for the work puts a [Tracker] into its context. The work calls [Begin] for each of its stages, and
// counts what it has done. Without a tracker, nobody reads the count.
//
// # Over HTTP
//
// A client cannot tell a slow answer from a dead server. If it sends "Prefer: processing", [Report] therefore precedes
// the answer with an interim response every second, and [Listen] passes those on to the client's own tracker:
//
//	HTTP/1.1 102 Processing
//	Mir-Progress: checking the records: 43%
//
// The final answer keeps its own status, so a late failure can still be explained. An export that has begun, and
// searches long for its next row, sends a [Filler] instead.
package progress

import (
	"context"
	"fmt"
	"sync/atomic"

	"mirnode/internal/base/amount"
)

// Tracker knows the latest stage of some work. It is safe for concurrent use.
type Tracker struct{ stage atomic.Pointer[Stage] }

type trackerKey struct{}

// Track returns a context for some work, and the tracker that follows that work.
func Track(ctx context.Context) (context.Context, *Tracker) {
	t := new(Tracker)
	t.stage.Store(&Stage{name: "starting"})
	return context.WithValue(ctx, trackerKey{}, t), t
}

// String describes the latest stage for a person, in one line.
func (t *Tracker) String() string {
	stage := t.stage.Load()
	switch done := stage.done.Load(); {
	case stage.total > 0:
		return fmt.Sprintf("%s: %d%%", stage.name, min(100, 100*done/stage.total))
	case done > 0:
		return stage.name + ": " + amount.Bytes(done)
	}
	return stage.name
}

// position changes whenever the work advances.
type position struct {
	stage *Stage
	done  int64
}

func (t *Tracker) position() position {
	stage := t.stage.Load()
	return position{stage, stage.done.Load()}
}

// Stage is one part of some work. It is safe for concurrent use.
type Stage struct {
	name  string
	total int64
	done  atomic.Int64
}

// Begin ends the previous stage of the context's work, and returns the next. Its name says what happens, as in
// "checking the records". total is how much the stage will count, in any unit. If it is 0, the stage counts bytes.
func Begin(ctx context.Context, name string, total int64) *Stage {
	stage := &Stage{name: name, total: total}
	if t, tracked := ctx.Value(trackerKey{}).(*Tracker); tracked {
		t.stage.Store(stage)
	}
	return stage
}

// Add counts finished work.
func (s *Stage) Add(done int) { s.done.Add(int64(done)) }

// Write counts bytes as finished work. It never fails.
func (s *Stage) Write(p []byte) (int, error) {
	s.Add(len(p))
	return len(p), nil
}
