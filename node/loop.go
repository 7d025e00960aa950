package node

import (
	"context"
	"log/slog"
	"sync"

	"mirnode/internal/base/wait"
)

// loop repeats one step of a process at each beat.
type loop struct {
	cancel  context.CancelFunc // nil until the loop has started
	running sync.WaitGroup
}

// start calls step until stop is called, even if ctx ends before that. It logs when the step begins
// to fail, when the error changes, and when the step succeeds again.
func (l *loop) start(ctx context.Context, logger *slog.Logger, step func(context.Context) error) {
	ctx, l.cancel = context.WithCancel(context.WithoutCancel(ctx))
	l.running.Go(func() {
		logged := ""
		for wait.For(ctx, beat) {
			switch err := step(ctx); {
			case err != nil && err.Error() != logged:
				logged = err.Error()
				logger.Error("the database cannot be used", "error", err)
			case err == nil && logged != "":
				logged = ""
				logger.Info("the database can be used again")
			}
		}
	})
}

// stop waits for the current step to end. It does nothing if the loop has not started.
func (l *loop) stop() {
	if l.cancel != nil {
		l.cancel()
	}
	l.running.Wait()
}
