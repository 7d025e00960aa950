package conformance

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"mirnode/cluster"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/conformance"
	"mirnode/conformance/cases"
	"mirnode/conformance/peer"
	"mirnode/conformance/scenario"
	"mirnode/internal/base/amount"
	"mirnode/internal/base/patience"
	"mirnode/internal/base/seam"
	"mirnode/internal/stage/testnet"
	"mirnode/node"
)

// clusterKeysKept is the longest time that nodes under test cache keys.
const clusterKeysKept = time.Second

// tiersFlag gives nodes the tier of the plan "conformance". Releases without organisations and events
// lack it.
const tiersFlag = "--issuers-tiers"

// clusterTarget is a cluster that the suite starts. Its nodes use the suite's test network instead
// of the internet.
type clusterTarget struct {
	run      *conformanceRun
	accounts bool // people can log in at its nodes
	partners bool // its nodes have organisations, events and plans
	started  bool // an earlier group of cases has had a cluster
}

func newClusterTarget(r *conformanceRun) (*clusterTarget, error) {
	if r.cluster < 1 || r.cluster > cluster.MaxNodes {
		return nil, cli.WithHint(fmt.Sprintf("--cluster %d is not possible", r.cluster),
			fmt.Sprintf("A cluster has 1 to %d nodes.", cluster.MaxNodes))
	}
	r.nodeFlags = nodeFlagsOf(r.cmd.Context(), r.program)
	has := func(flag string) bool { return r.program == "" || strings.Contains(r.nodeFlags, flag+" ") }
	return &clusterTarget{run: r, accounts: has("--accounts-url"), partners: has(tiersFlag)}, nil
}

func (t *clusterTarget) findsKeys() {}

func (t *clusterTarget) name() string {
	name := "a cluster of " + amount.Count(t.run.cluster, "node")
	if n := t.run.programNodes; n > 0 && n < t.run.cluster {
		name += fmt.Sprintf(", with %s as %d of them", filepath.Base(t.run.program), n)
	}
	return name
}

func (t *clusterTarget) kinds() []cases.Kind {
	return []cases.Kind{cases.KindVerdict, cases.KindScenario}
}

func (t *clusterTarget) offers() []cases.Need {
	offers := []cases.Need{cases.NeedNames, cases.NeedOperator, cases.NeedIssuer, cases.NeedDefaults, cases.NeedOwnNode}
	if t.run.cluster >= 2 {
		offers = append(offers, cases.NeedNodes2, cases.NeedPeer)
	}
	if t.run.cluster >= 3 {
		offers = append(offers, cases.NeedNodes3)
	}
	if clientAddresses().IsValid() {
		offers = append(offers, cases.NeedAddresses)
		if t.run.cluster >= 2 {
			offers = append(offers, cases.NeedFaults)
		}
	}
	if t.accounts {
		offers = append(offers, cases.NeedAccounts)
	}
	if t.partners {
		offers = append(offers, cases.NeedPartners)
	}
	if t.run.privateAddresses {
		offers = append(offers, cases.NeedPrivateAddresses)
	}
	return offers
}

// helpTimeout bounds how long a program prints its help.
const helpTimeout = 10 * time.Second

// nodeFlagsOf returns the help of `PROGRAM node`, which lists its flags. An older release of this
// program lacks some, and refuses to start with them. It is "" if the nodes run this very program, or
// if the program's help lists no flags.
func nodeFlagsOf(ctx context.Context, program string) string {
	if program == "" {
		return ""
	}
	ctx, cancel := context.WithTimeout(ctx, helpTimeout)
	defer cancel()
	help := exec.CommandContext(ctx, program, "node", "--help")
	help.WaitDelay = time.Second
	text, err := help.Output()
	if err != nil || !bytes.Contains(text, []byte("--listen ")) {
		return "" // a program that does not run is reported when the cluster starts it
	}
	return string(text)
}

// clientPrefix has the addresses of the suite's clients. It does not overlap with 127.0.0.0/16,
// which the cluster's nodes and links use.
var clientPrefix = netip.MustParsePrefix("127.64.0.0/10")

// clientAddresses returns the addresses of this machine that requests can come from; the zero
// Prefix if there is only one, as on macOS.
func clientAddresses() netip.Prefix {
	listener, err := seam.Listen(context.Background(), netip.AddrPortFrom(clientPrefix.Addr().Next(), 0).String())
	if err != nil {
		return netip.Prefix{}
	}
	_ = listener.Close() // the test connection is not needed any more
	return clientPrefix
}

func (t *clusterTarget) open(
	ctx context.Context, chosen []cases.Case, o *conformance.Options, abort func(error),
) (func() error, error) {
	if !t.started {
		cli.Note(t.run.cmd, "Starting %s …", amount.Count(t.run.cluster, "node"))
	}
	t.started = true
	up, err := startTestCluster(ctx, t.run, peer.Plans(chosen, t.run.suffix), t.accounts, t.partners)
	if err != nil {
		return nil, err
	}
	go func() {
		if <-up.cluster.Done(); up.cluster.Err() != nil {
			abort(up.cluster.Err())
		}
	}()
	world := up.world()
	o.Player, o.Verifier = world, world.NodeVerifier()
	return func() error { world.Close(); return up.Close() }, nil
}

// testCluster is a cluster whose nodes use the suite's test network.
type testCluster struct {
	run      *conformanceRun
	accounts bool // people can log in
	partners bool // there are organisations, events and plans
	dir      string
	names    *testnet.Network
	peers    *peer.Peers
	cluster  *cluster.Cluster
	faults   *clusterFaults

	stopHints func() // nil if all nodes run the same program
}

// unnamedPeers is the room that a node has for further peers, however many the suite's cases name.
const unnamedPeers = 64

// startTestCluster starts the test network, the suite's peers and the nodes, in this order, and
// returns when every node answers.
func startTestCluster(
	ctx context.Context, r *conformanceRun, plans []peer.Plan, accounts, partners bool,
) (up *testCluster, err error) {
	up = &testCluster{run: r, accounts: accounts, partners: partners}
	defer func() {
		if err != nil {
			err = errors.Join(cli.Rejected(err), up.Close())
		}
	}()
	if up.dir, err = os.MkdirTemp("", "mir-conformance-"); err != nil {
		return up, err
	}
	log := cli.NewLogger(r.cmd.ErrOrStderr(), slog.LevelError)
	if up.names, err = testnet.Start(testnet.Options{Suffix: r.suffix, Logger: log}); err != nil {
		return up, err
	}
	if up.peers, err = peer.Start(up.names, plans, peer.Options{Seed: r.seed, Logger: log}); err != nil {
		return up, err
	}
	flags := up.nodeFlags(plans)
	up.cluster, err = cluster.Start(ctx, cluster.Options{
		Dir: filepath.Join(up.dir, "cluster"), Nodes: r.cluster, Program: r.program, Logger: log,
		Flags: func(i int) []string { return flags[i] }, Network: up.names, Accounts: accounts,
		ProgramNodes: r.programNodes, MorePeers: namedPeers(plans, 0),
	})
	if err != nil {
		return up, err
	}
	up.faults = &clusterFaults{cluster: up.cluster, flags: flags}
	for i, n := range up.cluster.State().Nodes {
		err := awaitReady(ctx, n.URL)
		if err != nil && r.programNodes > 0 && i >= r.programNodes {
			err = fmt.Errorf("%w. It waits for an answer from its peers, so it may be refusing the descriptor of %s",
				err, r.program)
		}
		if err != nil {
			return up, fmt.Errorf("%s: %w", n.Name, err)
		}
	}
	if r.cluster > 1 && len(plans) > 0 {
		up.awaitAdmission(ctx, plans)
	}
	if r.programNodes > 0 && r.programNodes < r.cluster {
		up.stopHints = passHints(up.cluster.State().Nodes)
	}
	return up, nil
}

// Limits of waiting for a node to accept claims. It does so after a peer has reported the end of
// its log.
const (
	readyTimeout = 30 * time.Second
	readyEvery   = 20 * time.Millisecond
)

// awaitReady waits until a node says that it accepts claims. For a node without the route /readyz, the
// ready file has said so.
func awaitReady(ctx context.Context, at string) error {
	ready := func(status int) bool { return status == http.StatusOK || status == http.StatusNotFound }
	if err := await(ctx, at+"/readyz", patience.Scale(readyTimeout), readyEvery, ready); err != nil {
		return fmt.Errorf("it accepts no claims, according to GET /readyz: %w", errors.Join(context.Cause(ctx), err))
	}
	return nil
}

// nodeFlags returns the flags of each node, which override the cluster's: the suite's addresses,
// keys cached for as long as their domains allow, and the limits of nodeLimits.
func (up *testCluster) nodeFlags(plans []peer.Plan) [][]string {
	flags := make([][]string, up.run.cluster)
	for i := range flags {
		flags[i] = append([]string{
			// only the servers' addresses: cases listen at other addresses of this machine
			"--allow-range=" + up.names.HTTPS().Addr().String() + "/32",
			"--discovery-min-ttl=" + clusterKeysKept.String(), "--discovery-max-ttl=1h", "--discovery-default-ttl=1h",
			"--discovery-negative-ttl=1s", "--discovery-failure-ttl=100ms",
			// One case can exhaust this quota without affecting others. It refills too slowly to
			// matter to a case that counts look-ups, even on a busy machine.
			"--discovery-refetch-age=1ms", "--discovery-refetch-every=10s", "--discovery-refetch-burst=60",
			// The cases share a registrable domain, which gets a 64th of this once it counts as
			// slow. The cases whose domains hang must not take all of that.
			"--discovery-max-lookups=4096",
		}, up.run.nodeLimits()...)
		var peers []string
		for j := range flags {
			if j != i {
				peers = append(peers, fmt.Sprintf("node%d.test", j+1))
			}
		}
		peers = append(peers, namedPeers(plans, i)...)
		if i == 0 && up.run.canRelay() && slices.ContainsFunc(plans, func(p peer.Plan) bool { return p.Relays != "" }) {
			flags[i] = append(flags[i], "--peers-admission="+relayingPolicy)
		}
		if up.partners {
			flags[i] = append(flags[i], tiersFlag+"=conformance=lookups=2/day")
		}
		switch {
		case up.accounts && i == 1:
			flags[i] = append(flags[i], "--accounts-signup=invited")
		case up.accounts && i > 1:
			flags[i] = append(flags[i], "--accounts-url=", "--accounts-signup=closed", "--accounts-mail-dir=") // no accounts
		}
		if len(flags) > 1 {
			flags[i] = append(flags[i], "--peers-domains="+strings.Join(peers, ","),
				fmt.Sprintf("--peers-max=%d", 2*len(peers)+unnamedPeers)) // strangers' logs get half of the places
		}
	}
	return flags
}

// relayingPolicy makes a node follow the logs that its named peers list. A wrapper may lack it.
const relayingPolicy = "transitive"

// canRelay reports whether the first node's program has that policy.
func (r *conformanceRun) canRelay() bool {
	return r.program == "" || strings.Contains(r.nodeFlags, relayingPolicy)
}

// namedPeers returns the domains of the suite's peers that a node is configured with. The first
// node has the index 0.
func namedPeers(plans []peer.Plan, index int) (domains []string) {
	for _, plan := range plans {
		if !plan.Stranger && (index == 0 || !plan.Exclusive) {
			domains = append(domains, plan.Domain)
		}
	}
	return domains
}

// world describes the cluster to scenarios.
func (up *testCluster) world() *scenario.World {
	w := &scenario.World{
		Names: up.names, Suffix: up.run.suffix, Seed: up.run.seed, Addresses: clientAddresses(),
		KeysKept: clusterKeysKept, Partners: up.partners, PrivateAddresses: up.run.privateAddresses,
		Defaults: true,
	}
	for i, n := range up.cluster.State().Nodes {
		address := scenario.NodeAddress{URL: n.URL, Operator: n.Operator, Domain: n.Domain}
		if up.run.programNodes > 0 && i >= up.run.programNodes {
			address.ReferenceAddress = n.Source
		}
		w.Nodes = append(w.Nodes, address)
	}
	if up.accounts {
		w.Mails = up.mails
	}
	if len(w.Nodes) > 1 {
		w.Peers = up.peers
		if w.Addresses.IsValid() {
			w.Faults = up.faults
		}
	}
	return w
}

// mails returns the mails that the nodes wrote to an address.
func (up *testCluster) mails(to string) ([]scenario.Mail, error) {
	written, err := cluster.ReadMails(cluster.MailDir(up.cluster.State().Dir), to)
	mails := make([]scenario.Mail, len(written))
	for i, m := range written {
		mails[i] = scenario.Mail{Subject: m.Subject, Text: m.Text}
	}
	return mails, err
}

// Close stops the nodes and the servers, and removes the folder.
func (up *testCluster) Close() error {
	var failed error
	if up.stopHints != nil {
		up.stopHints()
	}
	if up.cluster != nil {
		failed = up.cluster.Close()
	}
	if up.names != nil {
		failed = errors.Join(failed, up.names.Close())
	}
	if up.dir != "" {
		failed = errors.Join(failed, os.RemoveAll(up.dir))
	}
	return failed
}

// The limit on each client's reads while cases run. A busy machine cannot send faster than the
// default rate, so the cases about 429 would never reach that limit.
const (
	caseReadsPerSecond = 5
	caseReadBurst      = 500
)

// nodeLimits returns the flags that restore a node's default limits, which a cluster lifts. It
// lowers the limit on reads if each case is a client of its own, and leaves out flags that the
// program lacks.
func (r *conformanceRun) nodeLimits() []string {
	var flags []string
	defaults := node.Default()
	if !r.chaos.on && clientAddresses().IsValid() {
		defaults.Limits.ReadPerSecond, defaults.Limits.ReadBurst = caseReadsPerSecond, caseReadBurst
	}
	for _, setting := range defaults.Settings() {
		lacking := r.nodeFlags != "" && !strings.Contains(r.nodeFlags, "--"+setting.Flag()+" ")
		if strings.HasPrefix(setting.Key, "limits.") && !lacking {
			flags = append(flags, "--"+setting.Flag()+"="+setting.Value())
		}
	}
	return flags
}
