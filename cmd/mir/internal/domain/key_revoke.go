package domain

import (
	"crypto"
	"fmt"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/signing/disown"
	"mirnode/protocol"
)

// This file says what a revocation will cost, while the owner can still avoid that.

// reviewRevocation warns of what a revocation will cost, and offers a person a spare key.
func reviewRevocation(
	cmd *cobra.Command, node *cli.Client, r *protocol.KeyRevocation, key crypto.Signer,
) (risk, error) {
	report, _, err := cli.Get[client.KeyReport](node, "/domains/"+r.Domain+"/keys")
	if err != nil {
		return warnOfUnchecked(cmd), nil //nolint:nilerr // the revocation may be urgent
	}
	if !disown.FactsOf(report, r.Fingerprint).RevokedAt.IsZero() {
		return harmless, nil
	}
	cli.WarnOfCoverage(cmd, node)
	cancels := warnOfCancelled(cmd, report, r)
	found := warnOfNoSuccessor(cmd, report, r)
	if found != harmless && key != nil && cli.MayAsk(cmd) {
		linked, err := offerSpare(cmd, r, key)
		if err != nil {
			return found, err
		}
		if linked {
			found = harmless
		}
	}
	if cancels {
		return harmful, nil
	}
	return found, nil
}

// warnOfCancelled names the notices that the node says a revocation will cancel. It reports
// whether there are any.
func warnOfCancelled(cmd *cobra.Command, report *client.KeyReport, r *protocol.KeyRevocation) (warned bool) {
	warn := func(stolen string, since time.Time, effect string) {
		warned = true
		date := since.UTC().Format(time.RFC3339)
		cli.Note(cmd, "warning: this key has reported the key %s as compromised since %s. %s", short(stolen), date,
			effect)
		cli.Note(cmd, "If the notice is right, repeat it with a published key that continues the reported key, or "+
			"that vouches for it if it has signed no claims:")
		cli.Note(cmd, "  %s %s --stolen %s --since %s --key FILE", cli.Suggested(cmd, "mir key compromised", flagNetwork),
			r.Domain, cli.ShellQuote(stolen), date)
	}
	for _, f := range report.KeyFacts {
		for _, theft := range f.Thefts {
			switch {
			case theft.SignedBy != r.Fingerprint, theft.RevocationCancels == "":
			case theft.RevocationCancels == client.CancelsPart:
				warn(f.Fingerprint, theft.Since, "The revocation cancels that notice, except for the statements of "+
					"issuers in which a later key vouches for this one. It will flag no claims.")
			default:
				warn(f.Fingerprint, theft.Since, "The revocation cancels that notice.")
			}
		}
	}
	return warned
}

// warnOfNoSuccessor says what is lost if the owner has no key that continues the revoked one. A successor
// that is neither published nor here leaves a doubt: it may be the owner's offline spare, or a thief's key.
func warnOfNoSuccessor(cmd *cobra.Command, report *client.KeyReport, r *protocol.KeyRevocation) risk {
	successors := disown.Successors(report, r.Fingerprint)
	for _, next := range successors {
		if disown.IsPublished(report, next) || findKeyFile(next, ".", keyFolder(cmd)) != "" {
			return harmless
		}
	}
	found := doubtful
	if len(successors) == 0 {
		found = harmful
		cli.Note(cmd, "warning: this node knows of no key that continues the key %s.", short(r.Fingerprint))
	}
	for _, next := range successors {
		cli.Note(cmd, "The unpublished key %s continues this key. Check that it is yours.", short(next))
	}
	cli.Note(cmd, "A revoked key can no longer sign a link. Without a key of your own that `mir key rotate` has "+
		"linked to it, you cannot erase its claims, and no newer key can flag those that a thief has signed.")
	return found
}

// keyFolder returns the folder of the file that --key names, or the current one.
func keyFolder(cmd *cobra.Command) string {
	file, _ := cmd.Flags().GetString("key") // `mir key submit` has no such flag
	return filepath.Dir(file)
}

// offerSpare links a new key to the one that is about to be revoked, if the person agrees.
func offerSpare(cmd *cobra.Command, r *protocol.KeyRevocation, key crypto.Signer) (linked bool, _ error) {
	file := filepath.Join(keyFolder(cmd), "spare.pem")
	for n := 2; cli.Exists(file); n++ {
		file = filepath.Join(keyFolder(cmd), fmt.Sprintf("spare-%d.pem", n))
	}
	agreed, err := cli.Confirm(cmd, "Create a spare key in "+cli.Printable(file)+", and link it first?")
	if err != nil || !agreed {
		return false, err
	}
	// The link is reported on standard error, because the command's output is the revocation.
	link := func(cmd *cobra.Command, _ crypto.Signer, sign signing) error {
		d, err := sign(r.Network())
		if err != nil {
			return cli.WithoutCode(err)
		}
		if _, err := sendDeclaration(cmd, d); err != nil {
			return err
		}
		cli.Note(cmd, "%s", effectOf(d))
		return nil
	}
	if err := rotate(cmd, r.Domain, key, file, link); err != nil {
		cli.Note(cmd, "The key is not revoked yet. Correct the error, and repeat the command. To revoke it without a "+
			"spare, add --%s, but a revoked key can no longer link a new one.", cli.FlagYes)
		return false, err
	}
	return true, nil
}
