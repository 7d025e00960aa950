package conformance

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"time"

	"mirnode/conformance/cases"
	"mirnode/internal/base/patience"
)

// The bounds of a run.
const (
	// DefaultParallel is how many cases run in parallel: most of a case is waiting for answers.
	DefaultParallel = 8
	// MaxParallel bounds it: each case may hold connections and buffers.
	MaxParallel = 64
	// DefaultCaseTimeout bounds one case.
	DefaultCaseTimeout = 100 * time.Second
	// DefaultTimeout bounds a run. All cases take some minutes if the target answers.
	// TEST_PATIENCE multiplies it, as it does DefaultCaseTimeout.
	DefaultTimeout = 30 * time.Minute
	// MaxSilent is the number of consecutive cases without any answer after which a run ends: the
	// target is gone, and each further case would time out too.
	MaxSilent = 20
	// grace is how long a call may take to return after its context has ended. Then it is
	// abandoned.
	grace = 5 * time.Second
)

// Options configure a run.
type Options struct {
	Cases    []cases.Case // not changed
	Verifier Verifier     // nil: cases of that kind are skipped; the same holds for the other two
	Signer   Signer
	Player   Player
	Offers   []cases.Need // what the target offers: cases with other needs are skipped

	Parallel    int               // 0: DefaultParallel
	CaseTimeout time.Duration     // 0: DefaultCaseTimeout
	Timeout     time.Duration     // of the whole run; 0: DefaultTimeout
	Expected    map[string]string // expected failures: the reason by ID
	Progress    func(Event)       // may be nil. Calls are serialised, and must not block for long
	Now         func() time.Time  // nil: time.Now
}

// Event reports that a case starts or has ended.
type Event struct {
	Case    *cases.Case
	Outcome *Outcome // nil: the case starts
	Done    int      // cases that have ended, including this one
	Total   int      // cases of the run
}

// Run runs the cases and returns when all have ended. Cases that run alone come last, one by one.
// When ctx or the timeout ends, or the target has not answered in [MaxSilent] cases, running cases
// are stopped and the others skipped; results so far stay valid. If ctx was cancelled with a cause
// of its own, that is how the target broke down. An error is about the options.
func Run(ctx context.Context, o Options) (*Result, error) {
	if o.Parallel < 0 || o.Parallel > MaxParallel {
		return nil, fmt.Errorf("conformance: cannot run %d cases in parallel: give 1 to %d", o.Parallel, MaxParallel)
	}
	if o.CaseTimeout < 0 || o.Timeout < 0 {
		return nil, errors.New("conformance: the time limits of a case and a run must not be negative")
	}
	o.Parallel = cmp.Or(o.Parallel, DefaultParallel)
	o.CaseTimeout = cmp.Or(o.CaseTimeout, patience.Scale(DefaultCaseTimeout))
	o.Timeout = cmp.Or(o.Timeout, patience.Scale(DefaultTimeout))
	if o.Now == nil {
		o.Now = time.Now
	}
	outer := ctx
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	// The timeout is no deadline of ctx: cases read that as their own, and one that could not wait
	// long enough would fail instead of being skipped.
	over := time.AfterFunc(o.Timeout, func() { stop(fmt.Errorf("its time limit of %v was reached", o.Timeout)) })
	defer over.Stop()
	r := run{Options: o, stop: stop, result: &Result{Started: o.Now(), Outcomes: make([]Outcome, len(o.Cases))}}
	var together, alone []int
	for i := range o.Cases {
		if o.Cases[i].Alone {
			alone = append(alone, i)
		} else {
			together = append(together, i)
		}
	}
	r.runAll(ctx, together, o.Parallel)
	r.runAll(ctx, alone, 1)
	if r.result.Interrupted = ctx.Err() != nil; r.result.Interrupted {
		r.result.Stopped = whyStopped(ctx)
	}
	if cause := context.Cause(outer); cause != nil && !errors.Is(cause, context.Canceled) &&
		!errors.Is(cause, context.DeadlineExceeded) {
		r.result.Broke = cause.Error()
	}
	r.result.Took = o.Now().Sub(r.result.Started)
	r.result.sort()
	return r.result, nil
}

// Append adds the result of a later run of other cases, as if both had been one run.
func (r *Result) Append(later *Result) {
	r.Took = later.Started.Add(later.Took).Sub(r.Started)
	r.Interrupted = r.Interrupted || later.Interrupted
	r.Stopped = cmp.Or(r.Stopped, later.Stopped)
	r.Broke = cmp.Or(r.Broke, later.Broke)
	r.Outcomes = append(r.Outcomes, later.Outcomes...)
	r.sort()
}

func (r *Result) sort() {
	slices.SortStableFunc(r.Outcomes, func(a, b Outcome) int {
		return cmp.Or(compareSections(a.Case.Section(), b.Case.Section()), cmp.Compare(a.Case.ID, b.Case.ID))
	})
}

// run is a run in progress.
type run struct {
	Options
	result *Result // each element of Outcomes is written by the goroutine that runs its case, and read after the end
	stop   context.CancelCauseFunc

	mu     sync.Mutex // held while Progress is called
	done   int        // guarded by mu
	silent int        // guarded by mu: consecutive cases without an answer
}

// runAll runs the cases with these indexes, parallel ones at a time.
func (r *run) runAll(ctx context.Context, indexes []int, parallel int) {
	queue := make(chan int)
	var workers sync.WaitGroup
	for range min(parallel, len(indexes)) {
		workers.Go(func() {
			for i := range queue {
				r.runOne(ctx, i)
			}
		})
	}
	for _, i := range indexes {
		queue <- i
	}
	close(queue)
	workers.Wait()
}

// runOne runs one case and keeps its outcome.
func (r *run) runOne(ctx context.Context, i int) {
	c, out := &r.Cases[i], &r.result.Outcomes[i]
	out.Case = c
	if reason := r.reasonToSkip(ctx, c); reason != "" {
		out.Finding.Skipped = reason
	} else {
		r.notify(Event{Case: c})
		out.Finding = r.evaluate(ctx, c)
		r.countSilence(&out.Finding)
	}
	out.Status, out.Reason = r.statusOf(c, &out.Finding)
	r.notify(Event{Case: c, Outcome: out})
}

func (r *run) notify(e Event) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if e.Outcome != nil {
		r.done++
	}
	e.Done, e.Total = r.done, len(r.Cases)
	if r.Progress != nil {
		r.Progress(e)
	}
}

// countSilence counts the consecutive cases in which the target gave no answer, and ends the run
// when there are too many. Failures of the suite itself, without a request to the target, are
// ignored.
func (r *run) countSilence(f *cases.Finding) {
	if f.Skipped != "" && !f.Untested {
		return
	}
	unanswered := 0
	for i := range f.Exchanges {
		if f.Exchanges[i].Unanswered {
			unanswered++
		}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	switch {
	case f.Passed || unanswered < len(f.Exchanges):
		r.silent = 0
	case unanswered > 0:
		r.silent++
	}
	if r.silent >= MaxSilent {
		r.stop(fmt.Errorf("the target gave no answer in %d cases in a row", r.silent))
	}
}

// whyStopped returns why the run ended early, which is also why a case did not run or did not
// finish.
func whyStopped(ctx context.Context) string {
	if cause := context.Cause(ctx); !errors.Is(cause, context.Canceled) {
		line, _, _ := strings.Cut(cause.Error(), "\n") // Result.Broke has the rest
		return line
	}
	return "the run was interrupted"
}

func (r *run) reasonToSkip(ctx context.Context, c *cases.Case) string {
	if ctx.Err() != nil {
		return whyStopped(ctx)
	}
	if unmet := Unmet(c, r.Offers); len(unmet) > 0 {
		return "the target does not offer " + strings.Join(unmet, ", ")
	}
	if r.target(c) == nil {
		return fmt.Sprintf("the target does not accept cases of the kind %s", c.Kind)
	}
	return ""
}

// Unmet returns the needs of a case that a target with these offers does not meet.
func Unmet(c *cases.Case, offers []cases.Need) []string {
	var unmet []string
	for _, need := range c.Needs {
		if slices.Contains(offers, need) || need == cases.NeedNodes2 && slices.Contains(offers, cases.NeedNodes3) {
			continue
		}
		unmet = append(unmet, string(need))
	}
	return unmet
}

// target returns the function that the case is passed to, or nil.
func (r *run) target(c *cases.Case) func(context.Context, *cases.Case) cases.Finding {
	switch {
	case c.Kind == cases.KindVerdict && r.Verifier != nil:
		return r.Verifier.Verify
	case c.Kind == cases.KindSigner && r.Signer != nil:
		return r.Signer.Sign
	case c.Kind == cases.KindScenario && r.Player != nil:
		return r.Player.Play
	}
	return nil
}

// evaluate passes the case to the target. A panic or a timeout is a finding like any other.
func (r *run) evaluate(ctx context.Context, c *cases.Case) cases.Finding {
	within, cancel := context.WithTimeout(ctx, r.CaseTimeout)
	defer cancel()
	began := r.Now()
	found := make(chan cases.Finding, 1) // buffered, for a result that arrives after the timeout
	go func() { found <- recovering(within, r.target(c), c) }()
	finding := cases.Finding{
		Message: fmt.Sprintf("the case did not end within %v, and could not be stopped", r.CaseTimeout) +
			patience.Advice(),
	}
	select {
	case finding = <-found:
	case <-within.Done():
		last := time.NewTimer(grace)
		defer last.Stop()
		select {
		case finding = <-found:
		case <-last.C:
		}
	}
	switch {
	case ctx.Err() != nil && !finding.Passed && finding.Skipped == "":
		finding.Skipped, finding.Untested = whyStopped(ctx), false
	case finding.Untested:
		finding.Skipped = "could not be tested, because " + finding.Cause
	case within.Err() != nil && !finding.Passed && finding.Skipped == "" && finding.Message == "":
		finding.Message = fmt.Sprintf("the case did not end within %v", r.CaseTimeout) + patience.Advice()
	}
	finding.Duration = r.Now().Sub(began)
	return finding
}

// recovering calls play, and turns a panic into a finding, so that one case cannot end the run.
func recovering(
	ctx context.Context, play func(context.Context, *cases.Case) cases.Finding, c *cases.Case,
) (finding cases.Finding) {
	defer func() {
		if p := recover(); p != nil {
			finding = cases.Finding{
				Message:   fmt.Sprintf("the suite itself failed: %v", p),
				Exchanges: []cases.Exchange{{What: "stack of the suite", Received: cases.Cut(debug.Stack())}},
			}
		}
	}()
	return play(ctx, c)
}

// statusOf returns the status of a finding, and the reason of an expected failure.
func (r *run) statusOf(c *cases.Case, f *cases.Finding) (Status, string) {
	reason, expected := r.Expected[c.ID]
	switch {
	case f.Skipped != "":
		return Skip, ""
	case !f.Passed && expected:
		return ExpectedFailure, reason
	case !f.Passed:
		return Fail, ""
	case expected:
		return UnexpectedPass, reason
	case c.Requirement.Level == cases.May:
		return Choice, ""
	}
	return Pass, ""
}
