package view

import (
	"context"
	"log/slog"
	"math"
	"sync"
	"time"

	"mirnode/internal/base/wait"
)

// remindEvery is how often a failure that lasts is logged again, so that alerts on the log stay on.
const remindEvery = 10 * time.Minute

// Job is background work. Its steps never overlap.
type Job struct {
	// Failure is the message that is logged when a step fails. While the error stays the same, the
	// message is repeated at most every ten minutes.
	Failure string
	// Level is the level of that message. Nil means a warning.
	Level slog.Leveler
	Role  Role

	Step Step
	// After holds the first step back until the channel is closed. It may be nil.
	After <-chan struct{}
	// Delay is a further wait before the first step.
	Delay time.Duration
	// Wake ends the pause after a step early. It may be nil.
	Wake *Signal
	// Retry is the pause after a failed step, which Wake does not end. If it is zero, a failed step
	// is followed by its usual pause.
	Retry time.Duration
}

// Step does one round of a job's work, and returns the pause before the next round. It must return
// soon after ctx ends.
type Step func(ctx context.Context) (pause time.Duration, err error)

// Idle is the pause of a job that has nothing to do until it is woken.
const Idle time.Duration = math.MaxInt64

// Every returns a step that is always followed by the same pause.
func Every(pause time.Duration, work func(context.Context) error) Step {
	return func(ctx context.Context) (time.Duration, error) { return pause, work(ctx) }
}

// Once returns a step that is repeated only for [Job.Wake] and [Job.Retry]. It also suits work that
// has a loop of its own.
func Once(work func(context.Context) error) Step { return Every(Idle, work) }

// Infallible adapts work that deals with its own errors.
func Infallible(work func(context.Context)) func(context.Context) error {
	return func(ctx context.Context) error {
		work(ctx)
		return nil
	}
}

// Run does the jobs as a leader would, and returns when ctx and all of the jobs have ended. It is for
// parts that are used without a [Runtime].
func Run(ctx context.Context, logger *slog.Logger, jobs ...Job) {
	var running sync.WaitGroup
	start(ctx, &running, logger, Leader, jobs)
	running.Wait()
}

func start(ctx context.Context, running *sync.WaitGroup, logger *slog.Logger, process Role, jobs []Job) {
	for _, job := range jobs {
		if job.Role.includes(process) {
			running.Go(func() { job.run(ctx, logger) })
		}
	}
}

// run repeats the step until ctx ends.
func (j *Job) run(ctx context.Context, logger *slog.Logger) {
	if j.After != nil && !sleep(ctx, Idle, j.After) || !wait.For(ctx, j.Delay) {
		return
	}
	var logged string // the last error that was logged
	var loggedAt time.Time
	for {
		pause, err := j.Step(ctx)
		if ctx.Err() != nil {
			return
		}
		if err == nil {
			logged = ""
		} else if err.Error() != logged || time.Since(loggedAt) >= remindEvery {
			logged, loggedAt = err.Error(), time.Now()
			logger.Log(ctx, j.level(), j.Failure, "error", err)
		}
		wake := j.Wake.C()
		if err != nil && j.Retry > 0 {
			pause, wake = j.Retry, nil
		}
		if !sleep(ctx, pause, wake) {
			return
		}
	}
}

func (j *Job) level() slog.Level {
	if j.Level == nil {
		return slog.LevelWarn
	}
	return j.Level.Level()
}

// sleep waits for the pause to pass or for wake, and reports whether ctx is still live.
func sleep(ctx context.Context, pause time.Duration, wake <-chan struct{}) bool {
	var passed <-chan time.Time
	if pause != Idle {
		timer := time.NewTimer(pause)
		defer timer.Stop()
		passed = timer.C
	}
	select {
	case <-ctx.Done():
	case <-wake:
	case <-passed:
	}
	return ctx.Err() == nil
}
