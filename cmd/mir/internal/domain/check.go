package domain

import (
	"context"
	"crypto/ed25519"
	"errors"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/keyfile"
	"mirnode/discovery"
	"mirnode/protocol"
)

// NewCommand returns `mir domain`.
func NewCommand() *cobra.Command {
	return cli.Group("domain", "Check what domains publish", newDomainCheckCommand())
}

func newDomainCheckCommand() *cobra.Command {
	var key string
	var wait time.Duration
	cmd := &cobra.Command{
		Use:   "check DOMAIN",
		Short: "Check what a domain publishes, and print the exact record or document that fixes a mistake",
		Long: "Reads a domain's keys from DNS and from its well-known document as every verifier does, and checks\n" +
			"names at which keys are often published by mistake. Each finding is a pass, a warning or a failure,\n" +
			"with the record or document that fixes it. The command also compares up to eight of the domain's\n" +
			"addresses and eight of its name servers. On a node's server, it uses the node's resolvers " +
			"by default.\n" +
			"It fails if the domain's website serves a private key or an API key from /.mir/.\n\n" +
			"Exit code 0: pass, or warn: claims verify, though perhaps through only one channel. 1: something is\n" +
			"wrong. 3: no answer, and so no result.",
		Example: "  mir domain check shop.example.com\n  mir domain check shop.example.com --key .mir/key.pem " +
			"--wait 10m",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := cli.CheckWait(wait); err != nil {
				return err
			}
			c, err := newDomainCheck(cmd, args[0], key)
			if err != nil {
				return err
			}
			result, err := c.checkUntil(cmd, wait)
			if err != nil {
				return err
			}
			if result.nodeSilent != nil {
				cli.Note(cmd, "warning: the node could not say which keys are revoked: %s",
					cli.Printable(result.nodeSilent.Error()))
			}
			cli.NoteCoverage(cmd, result.coverage)
			var end *cli.Exit
			switch result.Result {
			case checkFailed:
				end = cli.Rejected(nil)
			case checkUnanswered:
				end = cli.Unreachable(nil)
			}
			return cli.Finish(cmd, end, result, result.page)
		},
	}
	cmd.Flags().StringVar(&key, "key", "", "check that this key is published; give its 43 characters, or a PEM file")
	keyfile.AddPassphraseFileFlag(cmd)
	cmd.Flags().DurationVar(&wait, "wait", 0,
		"repeat until both channels answer and nothing is wrong, for up to this long, such as 10m")
	cmd.Flags().String(cli.FlagNode, "",
		"URL or domain of a node to ask which keys are revoked or linked (env "+cli.EnvNode+"; default: ask none)")
	cli.DeclareKind(cmd, cli.LooksUp)
	cli.AddRetryFlag(cmd)
	cli.AddDiscoveryFlags(cmd)
	return cmd
}

// domainCheck has the options of a check.
type domainCheck struct {
	domain   string
	settings discovery.Config
	public   ed25519.PublicKey  // the key to look for; nil: none
	private  ed25519.PrivateKey // its private key, if that was given
	now      func() time.Time
	node     *client.Client // knows revocations and links; nil: none is named

	servedHere []protocol.DomainKey // in the document that a node on this machine serves for the domain
	nodeKey    ed25519.PublicKey    // the key of that node, if this user can read it
}

func newDomainCheck(cmd *cobra.Command, name, key string) (*domainCheck, error) {
	domain, err := cli.DomainArgument(name)
	if err != nil {
		return nil, err
	}
	c := &domainCheck{domain: domain, now: time.Now}
	if c.settings, err = cli.DiscoveryConfig(cmd); err != nil {
		return nil, err
	}
	c.useNodeSettings(cmd)
	if cli.NamesNode(cmd) {
		named, err := cli.NewReader(cmd)
		if err != nil {
			return nil, err
		}
		if c.node, err = named.Node(); err != nil {
			return nil, err
		}
	}
	if key == "" {
		return c, nil
	}
	if c.public, err = keyfile.PublicArgument(cmd, key); err != nil {
		return nil, err
	}
	if held, err := keyfile.Read(key); err == nil {
		c.private, _ = held.(ed25519.PrivateKey)
	}
	return c, nil
}

// checkUntil repeats the check until all is well or the time is over, and returns the last result.
func (c *domainCheck) checkUntil(cmd *cobra.Command, wait time.Duration) (*checkResult, error) {
	deadline := time.Now().Add(wait)
	for pause := cli.FirstPoll; ; pause = min(pause*3/2, cli.SlowestPoll) {
		result, err := c.checkOnce(cmd.Context())
		left := time.Until(deadline)
		if err != nil || result.complete() || left <= 0 {
			return result, err
		}
		if pause == cli.FirstPoll {
			cli.Note(cmd, "not ready (%s); checking again for up to %v", result.summary(), wait)
		}
		if !cli.Sleep(cmd.Context(), min(pause, left)) {
			return result, cmd.Context().Err()
		}
	}
}

// checkOnce checks the domain once. Each check uses a new discoverer, so that no cached answer is
// shown.
func (c *domainCheck) checkOnce(ctx context.Context) (_ *checkResult, err error) {
	discoverer, err := discovery.New(c.settings)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, discoverer.Close()) }()
	report, err := discoverer.Keys(ctx, c.domain)
	if _, ok := errors.AsType[*protocol.UnreachableError](err); ok {
		return nil, cli.Unreachable(err)
	} else if err != nil {
		return nil, err
	}
	dropChangedKeys(report)
	findings := c.misplacedRecords(ctx, discoverer, report)
	if len(report.WellKnown.Problems) > 0 || report.WellKnown.Status == discovery.StatusInvalid {
		findings = append(findings, c.documentMistakes(ctx, report.WellKnown.Where)...)
	}
	findings = append(findings, c.servedKeys(ctx, report)...)
	var servers discovery.Comparison
	if report.DNS.Status != discovery.StatusUnreachable { // otherwise their names would not resolve either
		servers = discoverer.Compare(ctx, report)
	}
	for _, f := range servers.Findings {
		findings = append(findings, finding{Finding: f})
	}
	findings = append(findings, c.lifetimes(report, servers.TTL)...)
	findings = append(findings, c.ownKey(report)...)
	findings = append(findings, c.closedNetwork(report)...)
	facts, coverage, silent := c.askNode(ctx)
	keys := keyLines(slices.Concat(c.keyPlaces(report), c.keyTimes(report), c.keyFacts(report, facts)))
	result := c.result(report, slices.Concat(
		findings, keys, c.allExpired(report), c.reports(report, facts), c.offerReport(report.Keys)))
	result.KeyFacts, result.nodeSilent = facts, silent
	result.coverage = coverage
	return result, nil
}
