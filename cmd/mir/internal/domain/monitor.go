package domain

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/discovery"
	"mirnode/internal/base/pemfile"
	"mirnode/protocol"
	"mirnode/verifier"
)

const (
	// minWatch and maxWatch bound the interval of --watch.
	minWatch = time.Second
	maxWatch = 7 * 24 * time.Hour
	// maxMonitored bounds the nodes of one command line.
	maxMonitored = 64
	// maxReported bounds the unexpected keys that one run reports. A malicious node can invent any
	// number.
	maxReported = 10_000
)

type monitorFlags struct {
	expect, fingerprints []string
	since, webhook       string
	erasuresSince        string
	watch                time.Duration
}

func newKeyMonitorCommand() *cobra.Command {
	var flags monitorFlags
	cmd := &cobra.Command{
		Use:   "monitor DOMAIN (--expect FILE | --fingerprint HEX)",
		Short: "Warn of a key of your domain that you did not publish",
		Long: "Asks nodes which keys they have ever seen your domain publish, and reports those that are not yours.\n" +
			"Each observation is signed by the node that made it, and verified with the key that this node's\n" +
			"domain publishes. Observations that cannot be verified are marked.\n\n" +
			"It also reports your domain's erasure requests, because a thief can sign one with your own key.\n\n" +
			"Exit code 0: nothing to report. 1: an unexpected key or an erasure request. 3: a node did not\n" +
			"answer or is out of date, or the evidence for an unexpected key could not be verified.",
		Example: "  mir key monitor shop.example.com --expect mir.json " +
			"--node https://node1.example --node https://node2.example\n" +
			"  mir key monitor shop.example.com --fingerprint 3475… --watch 1h --webhook " +
			"https://alerts.example.com/mir",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			m, err := newMonitor(cmd, args[0], flags)
			if err != nil {
				return err
			}
			return errors.Join(m.run(cmd), m.keys.Close())
		},
	}
	f := cmd.Flags()
	f.StringArray(cli.FlagNode, nil,
		"URL or domain of a node to ask; may be repeated "+cli.NodeDefault(cli.AsksAnyNode))
	cli.DeclareKind(cmd, cli.AsksAnyNode)
	cli.AddRetryFlagWithDefault(cmd, busyPatience)
	f.StringArrayVar(&flags.expect, "expect", nil,
		"file with your keys, including retired ones: a mir.json, a map of names to entries, or the PEM file\n"+
			"of one key; may be repeated")
	f.StringArrayVar(&flags.fingerprints, "fingerprint", nil, "fingerprint of one of your keys; may be repeated")
	f.StringVar(&flags.since, "since", "",
		"ignore keys that were last seen before this time, like 2026-02-16 or 2026-02-16T15:30:00Z")
	f.StringVar(&flags.erasuresSince, "erasures-since", "",
		"ignore erasure requests that were logged before this time (default: that of --since)")
	f.StringVar(&flags.webhook, "webhook", "",
		"POST unexpected keys and erasure requests to this https:// URL, each once")
	f.DurationVar(&flags.watch, "watch", 0,
		"repeat the check at this interval until interrupted, and report each unexpected key once")
	cli.AddDiscoveryFlags(cmd)
	return cmd
}

// monitor has the options of a run, and the keys that it has reported.
type monitor struct {
	domain   string
	own      map[string]bool // fingerprints
	since    time.Time
	nodes    []*cli.Client
	keys     *discovery.Discoverer
	verifier *verifier.Verifier
	webhook  *webhook // nil: none
	watch    time.Duration
	reported map[string]bool // the unexpected keys and erasure requests that were printed

	erasuresSince time.Time
}

func newMonitor(cmd *cobra.Command, name string, flags monitorFlags) (*monitor, error) {
	domain, err := cli.DomainArgument(name)
	if err != nil {
		return nil, err
	}
	m := &monitor{domain: domain, own: make(map[string]bool), watch: flags.watch, reported: make(map[string]bool)}
	if m.watch != 0 && (m.watch < minWatch || m.watch > maxWatch) {
		return nil, fmt.Errorf("--watch %v: give an interval of %v to %v", m.watch, minWatch, maxWatch)
	}
	if err := cli.ParseTime(&m.since, "since", flags.since); err != nil {
		return nil, err
	}
	if err := cli.ParseTime(&m.erasuresSince, "erasures-since", cmp.Or(flags.erasuresSince, flags.since)); err != nil {
		return nil, err
	}
	if err := m.readOwn(cmd, flags); err != nil {
		return nil, err
	}
	cfg, err := cli.DiscoveryConfig(cmd)
	if err != nil {
		return nil, err
	}
	if flags.webhook != "" {
		if m.webhook, err = newWebhook(cmd, flags.webhook); err != nil {
			return nil, err
		}
	}
	urls, err := cli.ReadContext(cmd).Nodes()
	if err != nil {
		return nil, err
	}
	if len(urls) > maxMonitored {
		return nil, fmt.Errorf("%d nodes: the maximum is %d", len(urls), maxMonitored)
	}
	for _, text := range urls {
		node, err := cli.NewClientOf(cmd, text)
		if err != nil {
			return nil, err
		}
		m.nodes = append(m.nodes, node)
	}
	if m.keys, err = discovery.New(cfg); err != nil {
		return nil, err
	}
	m.verifier = verifier.New(m.keys, verifier.Options{})
	return m, nil
}

// readOwn reads the owner's keys.
func (m *monitor) readOwn(cmd *cobra.Command, flags monitorFlags) error {
	for _, fingerprint := range flags.fingerprints {
		if !cli.SubjectPattern.MatchString(fingerprint) {
			return cli.WithHint(fmt.Sprintf("--fingerprint %q is not a fingerprint: 64 lower-case hex digits",
				fingerprint),
				"`mir key publish` prints a key's fingerprint.")
		}
		m.own[fingerprint] = true
	}
	for _, path := range flags.expect {
		keys, err := readExpected(cmd, path)
		if err != nil {
			return fmt.Errorf("--expect: %w", err)
		}
		for _, fingerprint := range keys {
			m.own[fingerprint] = true
		}
	}
	if len(m.own) == 0 {
		return cli.WithHint("which keys are yours? Give --expect FILE or --fingerprint HEX",
			"The keys that your domain publishes now prove nothing: an attacker who controls it publishes there "+
				"too. Keep your mir.json in a safe place.")
	}
	return nil
}

// readExpected returns the fingerprints of a file of keys.
func readExpected(cmd *cobra.Command, path string) ([]string, error) {
	data, err := cli.ReadText(cmd, path, protocol.MaxKeyDocumentBytes)
	if err != nil {
		return nil, err
	}
	file, err := protocol.ParseKeyFile(data)
	if (err != nil || len(file.Keys) == 0) && pemfile.HasKey(data) {
		public, err := pemfile.ReadPublicKey(path)
		if err != nil {
			return nil, err
		}
		return []string{protocol.Fingerprint(public)}, nil
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	for _, problem := range file.Problems {
		cli.Note(cmd, "warning: %s: %s", path, problem)
	}
	var fingerprints []string
	for _, k := range file.Keys {
		fingerprints = append(fingerprints, k.Key.Fingerprint)
	}
	if len(fingerprints) == 0 {
		return nil, cli.WithHint(path+" contains no keys",
			"Give a mir.json, as `mir key publish` prints it, or a PEM file.")
	}
	return fingerprints, nil
}

// run checks once, or with --watch until interrupted.
func (m *monitor) run(cmd *cobra.Command) error {
	ctx := cmd.Context()
	unexpected := false
	for first := true; ; first = false {
		result := m.checkOnce(ctx)
		if ctx.Err() != nil {
			break
		}
		news, erasures := m.newKeys(result), m.newErasures(result)
		unexpected = unexpected || result.Result == monitorUnexpected || result.Result == monitorErasure
		if err := m.printResult(cmd, result, first || len(news) > 0 || erasures); err != nil {
			return err
		}
		m.report(ctx, cmd, result)
		if m.watch == 0 {
			return result.exit()
		}
		if !cli.Sleep(ctx, m.watch) {
			break
		}
	}
	switch {
	case m.watch == 0:
		return cli.ErrInterrupted
	case unexpected:
		return cli.Rejected(nil)
	}
	return nil
}

// newKeys marks and returns the unexpected keys that were not reported before.
func (m *monitor) newKeys(r *monitorResult) []*unexpectedKey {
	var unreported []*unexpectedKey
	for _, k := range r.Strange {
		if k.New = !m.reported[k.Fingerprint] && len(m.reported) < maxReported; k.New {
			m.reported[k.Fingerprint] = true
			unreported = append(unreported, k)
		}
	}
	return unreported
}

// report sends new keys to the webhook. Failed deliveries are repeated after the next check.
func (m *monitor) report(ctx context.Context, cmd *cobra.Command, r *monitorResult) {
	if m.webhook == nil {
		return
	}
	if err := m.webhook.send(ctx, r); err != nil {
		cli.Note(cmd, "warning: the webhook at %s was not reached: %v", m.webhook.url.Host, err)
	}
}
