// Package conformance has `mir conformance`: it runs the suite against a cluster, running nodes or
// programs.
package conformance

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"runtime/debug"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/conformance"
	"mirnode/conformance/cases"
	"mirnode/conformance/report"
	"mirnode/conformance/vectors"
	"mirnode/internal/base/amount"
	"mirnode/internal/base/patience"
	"mirnode/protocol"
)

// defaultClusterNodes is how many nodes are started without a target: the smallest number with a
// majority.
const defaultClusterNodes = 3

// The flag that allows cases which can make a faulty node connect to other machines, and its warning.
const (
	privateAddressesFlag = "risk-private-addresses"
	privateAddressesRisk = "A node that fails them connects to other machines in its network, such as a " +
		"cloud's metadata service, so use this only where that network is yours or the node is isolated"
)

// conformanceRun has the options of `mir conformance`.
type conformanceRun struct {
	cmd *cobra.Command
	chosenCases
	chosen                      string // the target's flag
	flags                       string // that a run of a single case needs too: see repeatedFlags
	cluster                     int
	attach                      string // the folder of a running cluster
	program                     string
	programNodes                int    // 0: all
	nodeFlags                   string // of that program: see nodeFlagsOf
	nodes                       []string
	verifier, signer, canonical string
	suffix, seed                string
	targetName                  string
	operators                   []string
	issuer, apiKeyFile          string
	expected                    string
	vectors                     string
	dnsListen, httpsListen      string
	caOut                       string
	static, verbose             bool
	split                       bool
	privateAddresses            bool
	parallel                    int
	wait, timeout               time.Duration
	output                      conformanceOutput
	chaos                       chaosRun
}

// NewCommand returns `mir conformance`.
func NewCommand() *cobra.Command {
	var run conformanceRun
	cmd := &cobra.Command{
		Use:   "conformance",
		Short: "Test a node, a cluster or a program against the protocol, and report the results",
		Long: "Runs the cases of the conformance suite against a target and reports which of the protocol's\n" +
			"requirements it meets. The target is a black box:\n\n" +
			"  --cluster N      nodes that the suite starts on this machine (the default, with 3)\n" +
			"  --attach DIR     the running mir cluster that has this folder\n" +
			"  --node URL       running nodes; with --dns-listen and --https-listen the suite serves the domains " +
			"that they look up\n" +
			"  --verifier CMD   a program that verifies the claim on its standard input; {keys} in CMD becomes the " +
			"path of the domain's mir.json\n" +
			"  --signer CMD     a program that signs the draft on its standard input; {key} becomes the path of the " +
			"private key in PEM\n" +
			"  --canonical CMD  a program that prints the canonical bytes of the claim on its standard input\n\n" +
			"Progress goes to standard error, the report to standard output or to --out.\n\n" +
			"Exit code 0: no MUST and no SHOULD failed. 1: a MUST failed, or a case passed that is expected to\n" +
			"fail. 4: only SHOULDs failed. 2: misuse. 3: the target was not reached or stopped answering, the run\n" +
			"was interrupted or timed out, a case could not be tested, or nothing was tested; the report of what ran\n" +
			"is still written.",
		Example: "  mir conformance\n" +
			"  mir conformance --node https://node.example --only registry\n" +
			"  mir conformance --verifier \"node verify.js {keys}\" --format html --out report.html",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := run.complete(cmd); err != nil {
				return err
			}
			run.seed = seedOrRandom(cmd, run.seed)
			return runConformance(&run)
		},
	}
	run.addFlags(cmd)
	cmd.AddCommand(newListCommand(), newShowCommand(), newExportCommand(), newPublishCommand())
	return cmd
}

func (r *conformanceRun) addFlags(cmd *cobra.Command) {
	f := cmd.Flags()
	f.IntVar(&r.cluster, "cluster", 0, fmt.Sprintf(
		"start this many nodes and test them (default: %d, if no other target is named)", defaultClusterNodes))
	f.StringVar(&r.program, "program", "",
		"test this program as a node of the --cluster: another build of mir, or a wrapper that reads the settings "+
			"in the file $CONFORMANCE_SETTINGS (default: this program)")
	f.IntVar(&r.programNodes, "program-nodes", 0,
		"how many nodes run the --program, while this program runs the others (default: 1 with --profile, otherwise all)")
	f.BoolVar(&r.split, "split", false,
		"split the cases among several small clusters, which start one after the other with new data "+
			"(default: true, but false with --program)")
	f.StringVar(&r.attach, "attach", "",
		"test the running mir cluster that has this folder, without changing its settings")
	f.StringSliceVar(&r.nodes, "node", nil, "test the node at this URL; may be repeated for nodes of one federation")
	f.StringVar(&r.verifier, "verifier", "", "test this verifier: a command line, run once for each case")
	f.StringVar(&r.signer, "signer", "", "test this signer: a command line, run once for each case")
	f.StringVar(&r.canonical, "canonical", "", "test the canonical bytes that this program prints: a command "+
		"line, run once for each case")
	r.chosenCases.addTo(cmd)
	f.StringVar(&r.suffix, "domain", "",
		"the parent domain of the cases' domains, which running nodes must not know from an earlier run "+
			"(default: a new one with --attach, or with --node unless --static is given; otherwise "+
			vectors.DefaultSuffix+")")
	f.StringVar(&r.seed, "seed", vectors.DefaultSeed,
		"seed of the suite's keys, and with --chaos also of the faults; "+randomSeed+
			": a random one, which is printed")
	f.StringVar(&r.targetName, "target-name", "",
		"the target's name in reports, instead of its URLs or its command line")
	f.StringSliceVar(&r.operators, "operator", nil, "the operator's URL of each --node, in the same order")
	f.StringVar(&r.issuer, "issuer", "", "the ID of an issuer at the first --node, for cases that need one where "+
		"there is no --operator; it must have no verified domain")
	f.StringVar(&r.apiKeyFile, "api-key-file", "", "the file with that issuer's API key")
	cli.MarkOtherMeaning(cmd, "node", "operator", "issuer", "api-key-file")
	f.StringVar(&r.expected, "expected-failures", "",
		"a file with lines SECTION/NAME: REASON; the run fails if these cases pass, not if they fail")
	f.StringVar(&r.vectors, "vectors", "",
		"also test with the vectors in this folder, in the layout of the protocol's public draft")
	f.StringVar(&r.dnsListen, "dns-listen", "", "serve the --node's names here, HOST:PORT over UDP and TCP: set "+
		"this as its resolver")
	f.StringVar(&r.httpsListen, "https-listen", "", "serve the domains' documents here, HOST:PORT: the port must "+
		"be the --node's well-known port")
	f.StringVar(&r.caOut, "ca-out", "", "write the certificate of the authority behind --https-listen to this "+
		"file, for the --node to trust")
	f.BoolVar(&r.static, "static", false,
		"test verdicts with the domains that mir conformance publish wrote, which you have published below --domain")
	f.BoolVar(&r.privateAddresses, privateAddressesFlag, false,
		"also run the cases that lead nodes to private and link-local addresses. "+privateAddressesRisk)
	f.DurationVar(&r.wait, "wait", 0, "wait for the --node to answer, for up to this long, such as 30s")
	f.DurationVar(&r.timeout, "timeout", conformance.DefaultTimeout,
		"end the run after this long, and report what ran; "+patience.Variable+" multiplies the default")
	f.IntVar(&r.parallel, "parallel", conformance.DefaultParallel,
		fmt.Sprintf("how many cases run in parallel, up to %d", conformance.MaxParallel))
	f.BoolVarP(&r.verbose, "verbose", "v", false, "print every case when it ends")
	r.output.addFlags(cmd)
	r.chaos.addFlags(cmd)
}

// complete sets defaults and refuses options that exclude each other.
func (r *conformanceRun) complete(cmd *cobra.Command) error {
	r.cmd = cmd
	var targets []string
	for _, name := range []string{"cluster", "attach", "node", "verifier", "signer", "canonical"} {
		if cmd.Flags().Changed(name) {
			targets = append(targets, "--"+name)
		}
	}
	switch {
	case len(targets) > 1:
		return cli.WithHint(strings.Join(targets, " and ")+" are different targets",
			"A run tests one target. Start a separate run for the other.")
	case len(targets) == 0:
		r.cluster, targets = defaultClusterNodes, []string{"--cluster"}
	}
	r.chosen, r.flags = targets[0], repeatedFlags(cmd)
	if r.program != "" && r.cluster == 0 {
		return cli.WithHint("--program has no effect without --cluster", cmd.Flags().Lookup("program").Usage)
	}
	if r.program != "" && r.profile != "" && !cmd.Flags().Changed("program-nodes") {
		r.programNodes = 1 // among real nodes, so that it cannot merely agree with copies of itself
	}
	if cmd.Flags().Changed("split") && r.cluster == 0 {
		return cli.WithHint("--split has no effect without --cluster", "The suite restarts only nodes that it has started.")
	}
	if !cmd.Flags().Changed("split") {
		r.split = r.cluster > 0 && r.program == "" // another program may keep data outside the cluster's folder
	}
	if r.programNodes < 0 || r.programNodes > r.cluster {
		return cli.WithHint(fmt.Sprintf("--program-nodes %d is not possible", r.programNodes),
			fmt.Sprintf("The cluster has %s.", amount.Count(r.cluster, "node")))
	}
	for _, only := range []struct{ flag, of string }{
		{"program-nodes", "program"},
		{"operator", "node"}, {"issuer", "node"}, {"api-key-file", "issuer"}, {"issuer", "api-key-file"},
		{"dns-listen", "node"}, {"https-listen", "node"},
		{"ca-out", "https-listen"}, {"dns-listen", "https-listen"}, {"https-listen", "dns-listen"},
		{"static", "node"}, {"wait", "node"},
	} {
		if cmd.Flags().Changed(only.flag) && !cmd.Flags().Changed(only.of) {
			return cli.WithHint(fmt.Sprintf("--%s has no effect without --%s", only.flag, only.of),
				fmt.Sprintf("--%s: %s", only.of, cmd.Flags().Lookup(only.of).Usage))
		}
	}
	if !cmd.Flags().Changed("domain") {
		r.suffix = r.defaultSuffix()
	}
	suffix, err := protocol.ParseDomain(r.suffix)
	if err != nil {
		return cli.WithHint(fmt.Sprintf("--domain %q: %v", r.suffix, err),
			"Give a domain such as conformance.example.com.")
	}
	r.suffix = suffix
	if r.parallel < 1 || r.parallel > conformance.MaxParallel {
		return cli.WithHint(fmt.Sprintf("--parallel %d is not possible", r.parallel),
			fmt.Sprintf("Give a number from 1 to %d.", conformance.MaxParallel))
	}
	if r.timeout <= 0 {
		return cli.WithHint(fmt.Sprintf("--timeout %v is not possible", r.timeout), "Give a duration such as 10m.")
	}
	if !cmd.Flags().Changed("timeout") {
		r.timeout = patience.Scale(r.timeout)
	}
	if len(r.targetName) > maxTargetName {
		return cli.WithHint("--target-name is too long", fmt.Sprintf("The maximum is %d bytes.", maxTargetName))
	}
	if len(r.operators) > len(r.nodes) {
		return cli.WithHint(fmt.Sprintf(
			"there are %d --operator flags for %d --node flags", len(r.operators), len(r.nodes)),
			"Give one for each --node, in the same order.")
	}
	if r.vectors != "" && r.verifier == "" && r.canonical == "" {
		return cli.WithHint("--vectors only applies to --verifier and --canonical",
			"Such vectors contain a verifier's keys; nodes look them up. Try --verifier \"mir claim verify --json "+
				"--keys {keys}\".")
	}
	if r.static && r.dnsListen != "" {
		return cli.WithHint(
			"--static and --dns-listen cannot be used together", "Either the domains are published, or the "+
				"suite serves them.")
	}
	if r.static && r.seed == randomSeed {
		return cli.WithHint("--static and --seed "+randomSeed+" cannot be used together",
			"The published keys come from one seed. Give the seed that you used with mir conformance publish.")
	}
	if r.static && cmd.Flags().Changed("domain") && !cmd.Flags().Changed("seed") {
		return cli.WithHint("--static needs the seed of the keys that you have published",
			"Add the --seed that mir conformance publish has printed. If you no longer have it, publish new records.")
	}
	if cli.WantsJSON(cmd) && !cmd.Flags().Changed("format") {
		r.output.format = string(report.JSON)
	}
	return errors.Join(r.chaos.complete(cmd, r), r.output.complete(r.caOut))
}

// defaultSuffix returns the parent domain of a run for which the user has named none. Nodes that outlive
// a run remember its domains and their keys, so they get a new parent each time. It is a registrable
// domain of its own, because nodes keep their budgets by registrable domain. It does not come from the
// seed, and the command that repeats a case leaves it out, since a repeated run needs a new one too.
func (r *conformanceRun) defaultSuffix() string {
	outlivesRun := r.chosen == "--attach" || r.chosen == "--node"
	if !outlivesRun || r.static {
		return vectors.DefaultSuffix
	}
	return "run-" + randomHex(6) + ".test"
}

// overtime says why a run ends at its time limit.
func (r *conformanceRun) overtime() string {
	reason := fmt.Sprintf("its time limit of %v was reached", r.timeout)
	if r.cmd.Flags().Changed("timeout") {
		return reason
	}
	return reason + patience.Advice()
}

// conformanceTarget is what the suite tests.
type conformanceTarget interface {
	// name describes the target.
	name() string
	// kinds are the kinds of cases that it takes.
	kinds() []cases.Kind
	// offers are the requirements that it meets.
	offers() []cases.Need
	// open prepares the target for these cases and for the run. It calls abort if the target breaks
	// down. close releases it.
	open(ctx context.Context, chosen []cases.Case, o *conformance.Options, abort func(error)) (close func() error,
		err error)
}

func (r *conformanceRun) target() (conformanceTarget, error) {
	switch r.chosen {
	case "--node":
		return newNodesTarget(r)
	case "--attach":
		return newAttachedTarget(r)
	case "--cluster":
		return newClusterTarget(r)
	}
	return newProgramTarget(r)
}

// runConformance selects the cases, prints the plan, opens the target, runs and reports. If the
// context ends, the run ends, and the report is still written.
func runConformance(r *conformanceRun) (err error) {
	cli.EndOnHangup(r.cmd)
	ctx := r.cmd.Context()
	if r.chaos.on {
		return runChaos(ctx, r)
	}
	target, err := r.target()
	if err != nil {
		return err
	}
	plan, err := r.plan(target)
	if err != nil {
		return err
	}
	plan.target = cmp.Or(r.targetName, plan.target)
	plan.report(r.cmd)
	out, err := r.output.open(r.cmd.OutOrStdout())
	if err != nil {
		return err
	}
	result, cleanup, err := r.runGroups(ctx, target, plan)
	if err != nil {
		out.discard()
		return errors.Join(err, cleanup)
	}
	defer func() { err = cli.JoinCleanup(err, cleanup) }()
	if program, ok := target.(*programTarget); ok && r.targetName != "" {
		program.hide(result, r.targetName)
	}
	result.Selection, result.Repeat = r.selection(plan), r.again()
	return r.report(ctx, out, result, plan.target)
}

// report writes the report of a run, and returns its exit code as an error.
func (r *conformanceRun) report(
	ctx context.Context, out *conformanceFiles, result *conformance.Result, target string,
) error {
	result.Target, result.Seed, result.Suffix, result.Version = target, r.shownSeed(), r.suffix, suiteVersion()
	if err := out.write(result); err != nil {
		return cli.Misuse(err)
	}
	return runVerdict(ctx, result)
}

// vectorOptions are the options with which the cases' claims are generated.
func (r *conformanceRun) vectorOptions() vectors.Options {
	return vectors.Options{Suffix: r.suffix, Seed: r.seed, Now: time.Now()}
}

// preparedCases returns the cases for this target: with its domain, seed and time, and with the
// requirements from the plan.
func (r *conformanceRun) preparedCases(chosen []cases.Case) ([]cases.Case, error) {
	made, err := vectors.Remake(chosen, r.vectorOptions())
	if err != nil {
		return nil, cli.WithHint("--domain: "+err.Error(), "")
	}
	for i := range made {
		made[i].Needs = chosen[i].Needs
	}
	return made, nil
}

// runVerdict returns the exit code of a run as an error.
func runVerdict(ctx context.Context, result *conformance.Result) error {
	switch {
	case result.Broke != "":
		return cli.Rejected(errors.New(result.Broke))
	case result.Interrupted && ctx.Err() != nil:
		return cli.ErrInterrupted
	case result.Interrupted:
		return cli.Unreachable(cli.WithHint("the run did not finish: "+result.Stopped,
			"The report has the cases that ran."))
	case result.Counts().Ran() == 0 && result.Untested() == 0:
		return cli.Unreachable(cli.WithHint("nothing was tested: all cases were skipped",
			"The report says what each case needs."))
	}
	if code := result.Code(); code != conformance.CodeConforms {
		return &cli.Exit{Code: code} // the report says why
	}
	return nil
}

// randomSeed returns a random seed, so that no target can know the answers in advance.
const randomSeed = "random"

// maxTargetName bounds --target-name, in bytes: it is the title of reports.
const maxTargetName = 200

// seedOrRandom returns the seed of a run. A random one is printed, since it is needed to repeat the
// run.
func seedOrRandom(cmd *cobra.Command, seed string) string {
	if seed != randomSeed {
		return seed
	}
	seed = randomHex(8)
	cli.Note(cmd, "The random seed is %s; --seed %[1]s repeats the run.", seed)
	return seed
}

// randomHex returns that many random bytes as hexadecimal digits.
func randomHex(bytes int) string {
	drawn := make([]byte, bytes)
	_, _ = rand.Read(drawn) // never fails
	return hex.EncodeToString(drawn)
}

// suiteVersion returns the version of the program, which is the suite's too.
func suiteVersion() string { return cli.ReadVersion(debug.ReadBuildInfo()).Version }
