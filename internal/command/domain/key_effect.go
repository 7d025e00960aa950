package domain

import (
	"slices"
	"time"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/internal/command/cli"
	"mirnode/protocol"
)

// flagsClaims reports whether a compromise notice has an effect on claims, or is only listed.
func flagsClaims(n client.CompromiseNotice) bool { return n.Linked && !n.SignerRevoked }

// noteIdleNotices warns if a declaration that was just logged leaves a stolen key's claims unflagged.
// That happens when a notice's signer does not continue the key, and when the signer is revoked.
func noteIdleNotices(cmd *cobra.Command, d protocol.Declaration) {
	switch r := d.(type) {
	case *protocol.KeyCompromise:
		_, signer := r.Signer()
		unlinked := func(n client.CompromiseNotice) bool { return n.SignedBy == signer && !n.Linked }
		for _, f := range factsIfKnown(cmd, r.Domain) {
			if f.Fingerprint == r.Compromised && slices.ContainsFunc(f.Compromises, unlinked) {
				cli.Note(cmd, "This notice flags no claims, because the key that signed it does not continue the "+
					"stolen key. To flag claims, sign with a key that continues the stolen one.")
				cli.Note(cmd, "For an issuer's assertions, the notice counts if its key has vouched for the stolen one, "+
					"which `mir issuer key list` shows.")
			}
		}
	case *protocol.KeyRevocation:
		for _, f := range factsIfKnown(cmd, r.Domain) {
			for _, n := range f.Compromises {
				if n.SignedBy != r.Fingerprint || !n.Linked || slices.ContainsFunc(f.Compromises, flagsClaims) {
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
