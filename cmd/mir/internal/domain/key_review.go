package domain

import (
	"crypto"
	"time"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/reading/words"
	"mirnode/internal/signing/disown"
	"mirnode/protocol"
)

// Declarations are permanent, so this file looks at the domain's keys before one is sent.

const (
	flagYes = "yes"
	// reviewPatience keeps a node that is too busy for look-ups from holding up an urgent declaration.
	reviewPatience = 5 * time.Second
)

func addYesFlag(cmd *cobra.Command) {
	cmd.Flags().Bool(flagYes, false, "print any warnings, but ask no questions at a terminal")
}

// review warns if a declaration may do harm, and then asks a person at a terminal whether to send it. It
// returns an error if they decline. key has signed the declaration, and is nil if it is not at hand.
func review(cmd *cobra.Command, d protocol.Declaration, key crypto.Signer) error {
	node, err := cli.NewClient(cmd)
	if err != nil {
		return err
	}
	node.Patience = min(node.Patience, reviewPatience)
	switch r := d.(type) {
	case *protocol.KeyRevocation:
		return reviewRevocation(cmd, node, r, key)
	case *protocol.KeyCompromise:
		return reviewReport(cmd, node, r)
	}
	return nil
}

// reviewReport warns about a mistyped fingerprint, and about a key that a colleague may be using.
func reviewReport(cmd *cobra.Command, node *cli.Client, notice *protocol.KeyCompromise) error {
	const question = "Send the report anyway?"
	k, err := askNodeAboutKey(cmd, node, notice.Domain, notice.Compromised)
	if err != nil {
		return confirmUnchecked(cmd, question)
	}
	cli.WarnOfCoverage(cmd, node)
	_, signer := notice.Signer()
	switch {
	case k.isUnknown():
		k.warnOfUnknown()
	case !disown.IsPublished(k.KeyReport, k.fingerprint), k.isContinuedBy(signer), !k.vouchedUntil(signer).IsZero():
		return nil
	default:
		cli.Note(cmd, "warning: the key that signs the report has no link to the key %s.", short(k.fingerprint))
		cli.Note(cmd, "%s", words.Text("not-ours.ask.published"))
	}
	cli.Note(cmd, "%s", words.Text("not-ours.ask"))
	return confirm(cmd, question)
}

// confirm returns an error if a person answers a question with no. A script is not asked.
func confirm(cmd *cobra.Command, question string) error {
	if !cli.MayAsk(cmd) {
		return nil
	}
	agreed, err := cli.Confirm(cmd, question)
	if err != nil || agreed {
		return err
	}
	return cli.Rejected(cli.WithHint("the record was not sent", "To send it without questions, add --"+flagYes+"."))
}

// confirmUnchecked is confirm for a declaration about whose keys the node has given no answer.
func confirmUnchecked(cmd *cobra.Command, question string) error {
	if cmd.Context().Err() != nil {
		return cli.ErrInterrupted
	}
	if !cli.WantsJSON(cmd) { // an error in JSON is likely to follow
		cli.Note(cmd, "warning: the node did not describe the domain's keys, so the effect of this record is unchecked.")
	}
	return confirm(cmd, question)
}
