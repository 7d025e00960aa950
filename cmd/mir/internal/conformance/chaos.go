package conformance

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/conformance"
	"mirnode/conformance/cases"
	"mirnode/conformance/chaos"
	"mirnode/internal/base/amount"
	"mirnode/internal/base/seam"
	"mirnode/internal/stage/testnet"
	"mirnode/protocol"
)

// chaosRun has the options of `mir conformance --chaos`.
type chaosRun struct {
	on   bool
	time time.Duration
}

// defaultChaosTime is how long faults are caused: enough for each kind to occur.
const defaultChaosTime = time.Minute

func (c *chaosRun) addFlags(cmd *cobra.Command) {
	cmd.Flags().BoolVar(&c.on, "chaos", false,
		"kill, stop, freeze and isolate a cluster's nodes, set their clocks wrong and send them forged data, as "+
			"--seed decides; then check that they kept their promises")
	cmd.Flags().DurationVar(&c.time, "chaos-time", defaultChaosTime,
		fmt.Sprintf("how long to cause faults, from %v to %v", chaos.MinDuration, chaos.MaxDuration))
}

func (c *chaosRun) complete(cmd *cobra.Command, r *conformanceRun) error {
	switch {
	case !c.on && cmd.Flags().Changed("chaos-time"):
		return cli.WithHint("--chaos-time has no effect without --chaos", "")
	case !c.on:
		return nil
	case r.cluster == 0:
		return cli.WithHint("--chaos needs a --cluster", "The suite breaks only nodes that it has started.")
	case !clientAddresses().IsValid():
		return cli.WithHint("--chaos needs several loopback addresses, as on Linux", "")
	}
	if _, err := chaos.Draw(c.settings(r)); err != nil {
		return cli.WithHint("--chaos: "+err.Error(), "")
	}
	return nil
}

func (c *chaosRun) settings(r *conformanceRun) chaos.Settings {
	s := chaos.Settings{Seed: r.seed, Nodes: r.cluster, Duration: c.time}
	if r.cluster > 1 {
		s.FaultyPeers = chaos.FaultyPeers() // a single node has no peers
	}
	return s
}

// runChaos starts a cluster, causes the faults that the seed selects, and reports which promises
// held.
func runChaos(ctx context.Context, r *conformanceRun) (err error) {
	plan, err := chaos.Draw(r.chaos.settings(r))
	if err != nil {
		return err
	}
	all := chaos.Cases()
	chosen, err := r.choose(all)
	if err != nil {
		return err
	}
	expected, err := r.expectedFailures(all)
	if err != nil {
		return err
	}
	out, err := r.output.open(r.cmd.OutOrStdout())
	if err != nil {
		return err
	}
	cli.Note(r.cmd, "Starting %s, with faults for %v by the seed %q: %s, %s.", amount.Count(r.cluster, "node"),
		r.chaos.time, r.seed, amount.Count(len(plan.Events), "event"),
		amount.Count(len(plan.Submissions), "submission"))
	began := time.Now()
	within, over := context.WithTimeoutCause(ctx, r.timeout, errors.New(r.overtime()))
	defer over()
	r.nodeFlags = nodeFlagsOf(ctx, r.program)
	up, err := startTestCluster(within, r, chaos.PeerPlans(r.suffix), false, false)
	if err != nil {
		out.discard()
		return err
	}
	defer func() { err = cli.JoinCleanup(err, up.Close()) }()
	report, err := up.runPlan(within, plan)
	ended, early := errors.AsType[*incompleteInput](err)
	if err != nil && !early {
		out.discard()
		return err
	}
	options := conformance.Options{
		Cases: chosen, Player: ended, Offers: cases.Needs(), Expected: expected, Parallel: 1,
		Progress: newCaseProgress(r, chosen, cases.Needs()).event,
	}
	if report != nil {
		cli.Note(r.cmd, "%d claims acknowledged, %d refused, %d without an answer, of %d.",
			report.Counts.Acknowledged, report.Counts.Refused, report.Counts.Unanswered, report.Counts.Submitted)
		options.Player = report
	}
	result, err := conformance.Run(ctx, options)
	if err != nil {
		out.discard()
		return err
	}
	if early {
		ended.result(result, report != nil)
	}
	result.Started, result.Took = began, time.Since(began)
	return r.report(ctx, out, result, cmp.Or(r.targetName,
		fmt.Sprintf("a cluster of %s, with faults for %v", amount.Count(r.cluster, "node"), r.chaos.time)))
}

// incompleteInput is the reason why a run ended before its checks. As a player, it marks all their
// cases as not run.
type incompleteInput struct {
	cause error
	died  bool // a node ended by itself
}

// Error returns the cause.
func (e *incompleteInput) Error() string { return e.cause.Error() }

// why returns the cause in one line.
func (e *incompleteInput) why() string {
	if errors.Is(e.cause, context.Canceled) {
		return "the run was interrupted"
	}
	line, _, _ := strings.Cut(e.cause.Error(), "\n")
	return line
}

// Play implements conformance.Player.
func (e *incompleteInput) Play(context.Context, *cases.Case) cases.Finding {
	return cases.Finding{Skipped: e.why()}
}

// result adds the cause to the result. A node may also have died after all checks.
func (e *incompleteInput) result(result *conformance.Result, checked bool) {
	if !checked {
		result.Interrupted, result.Stopped = true, e.why()
	}
	if e.died {
		result.Broke = e.cause.Error()
	}
}

// runPlan carries out the plan and the checks. If the checks were not reached, or a node died
// meanwhile, the error is an *incompleteInput.
func (up *testCluster) runPlan(ctx context.Context, plan *chaos.Plan) (*chaos.Report, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	r := up.run
	go func() {
		if <-up.cluster.Done(); up.cluster.Err() != nil {
			cancel(&incompleteInput{cause: up.cluster.Err(), died: true})
		}
	}()
	// no connection outlives its node
	client := &http.Client{Transport: &http.Transport{DialContext: seam.DialContext, DisableKeepAlives: true}}
	o := chaos.Options{
		Plan: plan, Faults: up.faults, Suffix: r.suffix, Client: client,
		Publish: func(domain string, key ed25519.PublicKey) error {
			return up.names.Publish(domain, testnet.Domain{
				TTL: 3600, Keys: []testnet.Key{{Public: protocol.EncodePublicKey(key),
					Fingerprint: protocol.Fingerprint(key)}},
			})
		},
		Report: func(at time.Duration, what string) { cli.Note(r.cmd, "%7.1fs  %s", at.Seconds(), what) },
	}
	for _, n := range up.cluster.State().Nodes {
		o.Nodes = append(o.Nodes, chaos.Node{URL: n.URL, Domain: n.Domain})
	}
	if len(plan.Settings.FaultyPeers) > 0 {
		var err error
		if o.FaultyPeers, err = chaos.PlayFaultyPeers(up.peers, r.seed, r.suffix,
			chaos.Audience{Client: client, Nodes: o.Nodes, Now: time.Now}); err != nil {
			return nil, err
		}
	}
	report, err := chaos.Run(ctx, o)
	cause := context.Cause(ctx)
	if died, ok := errors.AsType[*incompleteInput](cause); ok {
		return report, died
	}
	if err != nil && cause != nil {
		return nil, &incompleteInput{cause: cause}
	}
	return report, err
}
