package domain

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/discovery"
	"mirnode/protocol"
)

// mistakesTimeout bounds the look-ups of [RecordMistakes], which its callers can do without.
const mistakesTimeout = 15 * time.Second

// RecordMistakes returns what `mir domain check` finds wrong with a domain's TXT records for keys, as
// sentences that are safe to print. value is the record that the domain should publish. The result is empty
// if that record is merely absent, or if this machine cannot look it up.
func RecordMistakes(cmd *cobra.Command, domain, value string) (mistakes []string) {
	c := &domainCheck{domain: domain, now: time.Now}
	var err error
	if c.public, _, err = protocol.ParseKeyRecord(value); err != nil {
		return nil
	}
	if c.settings, err = cli.DiscoveryConfig(cmd); err != nil {
		return nil
	}
	c.useNodeSettings(cmd)
	discoverer, err := discovery.New(c.settings)
	if err != nil {
		return nil
	}
	defer func() { _ = discoverer.Close() }() // it has only read
	ctx, cancel := context.WithTimeout(cmd.Context(), mistakesTimeout)
	defer cancel()
	report, err := discoverer.Keys(ctx, domain)
	if err != nil {
		return nil
	}
	dropChangedKeys(report)
	for _, f := range c.misplacedRecords(ctx, discoverer, report) {
		// A misplaced key is only a warning if the domain has other keys, but this one is needed.
		if f.Level == discovery.Fail || strings.Contains(f.Fix, value) {
			mistakes = append(mistakes, cli.Printable(f.Message))
		}
	}
	return slices.Compact(mistakes)
}
