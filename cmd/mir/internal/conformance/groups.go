package conformance

import (
	"context"
	"errors"
	"math"
	"time"

	"mirnode/conformance"
	"mirnode/conformance/cases"
	"mirnode/conformance/peer"
	"mirnode/conformance/vectors"
)

// peersPerCluster is about how many of the suite's peers one cluster gets. Nodes keep polling a peer
// after its case has ended, so the work of a cluster grows with the square of its cases.
const peersPerCluster = 40

// groups deals the cases out to as many clusters as their peers need. Without --split, there is one group.
func (r *conformanceRun) groups(chosen []cases.Case) [][]cases.Case {
	count := 1
	if r.split && r.cluster > 1 { // a single node has no peers
		peers := len(peer.Plans(chosen, r.suffix))
		count = min(max(1, (peers+peersPerCluster-1)/peersPerCluster), len(chosen))
	}
	groups := make([][]cases.Case, count)
	for i, c := range chosen {
		groups[i%count] = append(groups[i%count], c)
	}
	return groups
}

// groupsRun is a run that opens its target anew for each group of cases.
type groupsRun struct {
	*conformanceRun
	target   conformanceTarget
	plan     *conformancePlan
	progress *caseProgress
	stop     context.CancelCauseFunc // ends the run: the cases that are left are skipped
	limit    *time.Timer             // calls stop when the time is up; nil until the first group's target is open
	cleanup  error                   // what went wrong when the target was closed
}

// runGroups runs all cases of the plan, and returns one result for them. If a target cannot be closed,
// the result still holds, and cleanup says why.
func (r *conformanceRun) runGroups(
	ctx context.Context, target conformanceTarget, plan *conformancePlan,
) (result *conformance.Result, cleanup, err error) {
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	g := &groupsRun{conformanceRun: r, target: target, plan: plan, stop: stop}
	g.progress = newCaseProgress(r, plan.chosen, plan.offers)
	defer func() {
		if g.limit != nil {
			g.limit.Stop()
		}
	}()
	groups := r.groups(plan.chosen)
	result, err = g.runGroup(ctx, groups[0], 0)
	if err != nil {
		return nil, g.cleanup, err
	}
	for _, group := range groups[1:] {
		if result.Interrupted {
			stop(stopped(result.Stopped))
		}
		later, err := g.runGroup(ctx, group, len(result.Outcomes))
		if err != nil {
			return nil, g.cleanup, err
		}
		result.Append(later)
	}
	return result, g.cleanup, nil
}

// runGroup opens the target, runs a group of cases and closes the target. done is how many cases the
// earlier groups had. Once a case has run, a target that fails to open ends the run with a report.
func (g *groupsRun) runGroup(ctx context.Context, group []cases.Case, done int) (*conformance.Result, error) {
	defer g.progress.end()
	options := conformance.Options{
		Parallel: g.parallel, Expected: g.plan.expected, Offers: g.target.offers(), Progress: g.progress.event,
		Timeout: math.MaxInt64, // g.limit covers all groups
	}
	if done == 0 || ctx.Err() == nil {
		closeTarget, err := g.target.open(ctx, group, &options, g.stop)
		switch {
		case err == nil:
			defer func() { g.cleanup = errors.Join(g.cleanup, closeTarget()) }()
		case done == 0:
			return nil, err
		default:
			g.stop(err)
		}
	}
	var err error
	if options.Cases, err = g.preparedCases(group); err != nil {
		return nil, err
	}
	if options.Verifier != nil {
		options.Verifier = vectors.Fresh(options.Verifier, g.vectorOptions(), time.Now)
	}
	if done == 0 {
		g.limit = time.AfterFunc(g.timeout, func() { g.stop(stopped(g.overtime())) })
	}
	return conformance.Run(ctx, options)
}

// stopped is a reason for ending a run that does not mean that the target has broken down.
type stopped string

// Error returns the reason.
func (s stopped) Error() string { return string(s) }

// Is makes conformance.Run treat the reason like a deadline.
func (stopped) Is(target error) bool { return target == context.DeadlineExceeded }
