// Package cluster has `mir cluster`: it runs a federation on one machine, with a demo of a claim
// and an assertion. Package clusterpage serves the page at which the demo ends.
package cluster

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"mirnode/cluster"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/clusterpage"
	"mirnode/node"
)

// demoDomain is the domain that signs the demo's claim. The top-level domain .test is reserved (RFC
// 2606).
const demoDomain = "demo.test"

// NewCommand returns `mir cluster`.
func NewCommand() *cobra.Command {
	var run clusterOptions
	cmd := &cobra.Command{
		Use:   "cluster",
		Short: "Run a federation on this machine, and show it at work",
		Long: "Runs several nodes, each as a process with its own domain and data. A DNS server, an HTTPS server\n" +
			"and links between the nodes stand in for the internet. Everything listens on free loopback ports. A\n" +
			"demo follows one claim through the cluster, and ends with the address of a page that shows the\n" +
			"cluster live. The cluster then runs until interrupted, and prints log-in links as they arrive. The\n" +
			"file cluster.json in its folder tells other programs where everything is. The commands below cause\n" +
			"faults.\n\n" +
			"Exit code 0: it ran, and was stopped. 1: a step of the demo failed, a node exited unexpectedly, or\n" +
			"another cluster uses the folder. 2: the folder cannot be used for a cluster.",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if run.nodes < 1 || run.nodes > cluster.MaxNodes {
				return fmt.Errorf("--nodes %d: a cluster has 1 to %d", run.nodes, cluster.MaxNodes)
			}
			run.json = cli.WantsJSON(cmd)
			return runCluster(cmd, run)
		},
	}
	cmd.Flags().IntVar(&run.nodes, "nodes", 3, fmt.Sprintf("how many nodes, up to %d", cluster.MaxNodes))
	cmd.Flags().StringVar(&run.dir, "dir", "",
		"keep everything in this folder, which may be from an earlier cluster (default: a temporary folder that is "+
			"removed at the end)")
	cmd.Flags().BoolVar(&run.once, "once", false,
		"show the demo in detail and exit, with exit code 1 if a step failed")
	cmd.Flags().BoolVar(&run.verbose, "verbose", false, "show the requests and answers of each step of the demo")
	cmd.AddCommand(newPublishCommand(), newUnpublishCommand(), newEnvCommand(), newStatusCommand(), newNamesCommand(),
		newMailCommand())
	cmd.AddCommand(newControlCommands()...)
	return cmd
}

// clusterOptions has the options of `mir cluster`.
type clusterOptions struct {
	dir        string // "": a temporary one
	temporary  bool   // the folder is removed with the cluster
	nodes      int
	once, json bool
	verbose    bool
}

// detailed reports whether the demo prints more than the name of each step.
func (o clusterOptions) detailed() bool { return o.verbose || o.once }

// staleAfter returns the nodes' peers.stale_after. Nobody waits two minutes on the page for a node to
// notice that it is cut off, so a temporary cluster notices sooner, as far as its size allows. A cluster
// with a folder of its own keeps the default, on which scripts rely.
func (o clusterOptions) staleAfter() time.Duration {
	usual := node.Default().Peers.StaleAfter
	if !o.temporary {
		return usual
	}
	return min(usual, max(time.Minute, time.Duration(o.nodes)*12*time.Second))
}

// runCluster starts a cluster, runs the demo, waits for the end, and stops the cluster. An
// interrupt is a success, unless --once had a demo to finish.
func runCluster(cmd *cobra.Command, run clusterOptions) (err error) {
	cli.EndOnHangup(cmd)
	ctx := cmd.Context()
	if run.dir == "" {
		if run.dir, err = os.MkdirTemp("", "mir-cluster-"); err != nil {
			return cli.Misuse(err)
		}
		run.temporary = true
		defer func() { err = cli.JoinCleanup(err, os.RemoveAll(run.dir)) }()
	}
	examples, err := filepath.Abs(filepath.Join(run.dir, examplesFolder))
	if err != nil {
		return cli.Misuse(err)
	}
	c, err := cluster.Start(ctx, cluster.Options{
		Dir: run.dir, Nodes: run.nodes, Demo: demoDomain, Accounts: true,
		Flags: func(int) []string {
			return []string{"--examples-dir", examples, "--peers-stale-after", run.staleAfter().String()}
		},
		Logger: cli.NewLogger(cmd.ErrOrStderr(), slog.LevelWarn),
	})
	if err != nil {
		code := cli.ExitRejected
		if errors.Is(err, cluster.ErrFolder) {
			code = cli.ExitMisuse
		}
		return interruptedOr(ctx, run, &cli.Exit{Code: code, Err: err})
	}
	defer func() { err = cli.JoinCleanup(err, c.Close()) }()

	w, err := newDemo(cmd.OutOrStdout(), c.State(), run)
	if err != nil {
		return cli.Rejected(err)
	}
	defer func() { err = cli.JoinCleanup(err, w.Close()) }()
	if err := errors.Join(clusterpage.Forget(run.dir), c.SetDemoRunning(true), c.Announce()); err != nil {
		return cli.Rejected(err)
	}
	if err := w.runDemo(ctx); err != nil {
		return interruptedOr(ctx, run, cli.Rejected(err))
	}
	if run.once {
		return nil
	}
	return stayUp(ctx, c, w)
}

// mailPoll is how often a running cluster looks for log-in links.
const mailPoll = 250 * time.Millisecond

// stayUp serves the cluster's page and prints log-in links, until the context or the cluster ends.
func stayUp(ctx context.Context, c *cluster.Cluster, d *demo) (err error) {
	page, err := clusterpage.Start(c, clusterpage.Options{
		Program: ownName(), Customer: d.customer,
		WarnsAfter: d.run.staleAfter() / 5, // docs/spec/federation.md derives the limit of silence
		Newsroom:   clusterpage.Newsroom{Name: demoIssuer, Editor: "editor@" + demoDomain, APIKey: d.apiKey},
	})
	if err != nil {
		return cli.Rejected(err)
	}
	defer func() { err = cli.JoinCleanup(err, page.Close()) }()
	if err := c.SetDemoRunning(false); err != nil {
		return cli.Rejected(err)
	}
	d.invite(page.URL())
	tick := time.NewTicker(mailPoll)
	defer tick.Stop()
	for {
		select {
		case <-tick.C:
			mails, _ := page.Mails() // the page and `mir cluster mail` report an unreadable email
			d.printLinks(mails)
		case <-ctx.Done():
			d.print("\nStopped.")
			return nil
		case <-c.Done():
			return cli.Rejected(c.Err())
		}
	}
}

// interruptedOr returns err, or nil if the user interrupted a cluster that was to stay up, which
// caused err.
func interruptedOr(ctx context.Context, run clusterOptions, err error) error {
	if ctx.Err() != nil && !run.once {
		return nil
	}
	return err
}

func newEnvCommand() *cobra.Command {
	var at clusterAddress
	cmd := &cobra.Command{
		Use:   "env",
		Short: "Print the settings that point other commands at a cluster: eval \"$(mir cluster env --dir DIR)\"",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			state, err := at.running(cmd.Context())
			if err != nil {
				return err
			}
			environment := append(state.Environment(), [2]string{cli.EnvClusterDir, state.Dir})
			if cli.WantsJSON(cmd) {
				variables := map[string]string{}
				for _, v := range environment {
					variables[v[0]] = v[1]
				}
				return cli.PrintJSON(cmd, variables)
			}
			for _, v := range environment {
				// for a shell, which needs each byte of a path
				if _, err := fmt.Fprintf(cmd.OutOrStdout(), "export %s=%s\n", v[0], cli.ShellQuote(v[1])); err != nil {
					return err
				}
			}
			return nil
		},
	}
	at.addTo(cmd)
	return cmd
}

// addClusterDirFlag adds --dir to a command that works on an existing cluster.
func addClusterDirFlag(cmd *cobra.Command, dir *string) {
	cmd.Flags().StringVar(dir, "dir", "", "the cluster's folder (env "+cli.EnvClusterDir+")")
	cmd.PreRunE = func(cmd *cobra.Command, _ []string) error {
		if cmd.Flags().Changed("dir") {
			return nil
		}
		if *dir = cli.Getenv(cmd, cli.EnvClusterDir); *dir == "" {
			return cli.WithHint("give --dir", `or name the folder once, with: eval "$(mir cluster env --dir DIR)"`)
		}
		return nil
	}
}

// clusterAddress names a cluster that runs, or will soon.
type clusterAddress struct {
	dir  string
	wait time.Duration
}

func (a *clusterAddress) addTo(cmd *cobra.Command) {
	addClusterDirFlag(cmd, &a.dir)
	cmd.Flags().DurationVar(&a.wait, "wait", 0,
		"wait for the cluster to start and to finish its demo, for up to this long, such as 30s")
}

// clusterPoll is how often --wait looks for cluster.json.
const clusterPoll = 50 * time.Millisecond

// running reads cluster.json of a running cluster. If there is none, the exit code is 3. A cluster
// whose demo takes longer than the wait counts as running.
func (a *clusterAddress) running(ctx context.Context) (*cluster.State, error) {
	ctx, cancel := context.WithTimeout(ctx, a.wait)
	defer cancel()
	tick := time.NewTicker(clusterPoll)
	defer tick.Stop()
	for {
		state, err := cluster.ReadState(a.dir)
		switch {
		case err == nil && !state.DemoRunning:
			return state, nil
		case errors.Is(err, syscall.ENOTDIR):
			return nil, fmt.Errorf("--dir %s is not a folder", a.dir)
		case err != nil && !errors.Is(err, cluster.ErrNotRunning):
			return nil, cli.Rejected(err)
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			if err == nil {
				return state, nil
			}
			return nil, cli.Unreachable(fmt.Errorf("%w (start one with: mir cluster --dir %s)", err,
				cli.ShellQuote(a.dir)))
		}
	}
}

// ownName returns how the user called this program, to be pasted into a shell.
func ownName() string {
	program, err := os.Executable()
	if err != nil || !strings.Contains(filepath.ToSlash(program), "/go-build") {
		return cli.ShellQuote(os.Args[0])
	}
	return "go run -tags nomsgpack ./cmd/mir" // its own executable is a temporary one
}
