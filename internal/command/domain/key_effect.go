package domain

import (
	"slices"
	"time"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/internal/command/cli"
	"mirnode/protocol"
)

// noteEffect says whether a notice that was just logged counts, and warns if a revocation has ended the
// effect of its key's notices.
func noteEffect(cmd *cobra.Command, d protocol.Declaration) {
	switch r := d.(type) {
	case *protocol.KeyCompromise:
		noteReport(cmd, r)
	case *protocol.KeyRevocation:
		for _, f := range factsIfKnown(cmd, r.Domain) {
			flagged := slices.ContainsFunc(f.Compromises, client.CompromiseNotice.Counts)
			for _, n := range f.Compromises {
				if n.SignedBy != r.Fingerprint || !n.Linked || flagged {
					continue
				}
				cli.Note(cmd, "This key had reported the key %s as compromised, and that notice no longer flags any "+
					"claims. If the notice was right, repeat it with a published key that continues this one:",
					short(f.Fingerprint))
				cli.Note(cmd, "mir key compromised %s --stolen %s --since %s --key FILE%s", r.Domain,
					cli.ShellQuote(f.Fingerprint), n.Since.UTC().Format(time.RFC3339), sameTarget(cmd))
			}
		}
	}
}

// factsIfKnown returns what the command's node knows about a domain's keys. It returns nothing if the
// node does not answer, because the declaration is logged and the command has succeeded anyway.
func factsIfKnown(cmd *cobra.Command, domain string) []client.KeyFacts {
	node, err := cli.NewClient(cmd)
	if err != nil {
		return nil
	}
	report, _, err := cli.Get[client.KeyReport](node, "/domains/"+domain+"/keys")
	if err != nil {
		return nil
	}
	return slices.DeleteFunc(report.KeyFacts, func(f client.KeyFacts) bool {
		return !isFingerprint.MatchString(f.Fingerprint)
	})
}
