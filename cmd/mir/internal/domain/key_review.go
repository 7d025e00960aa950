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

// reviewPatience keeps a node that is too busy for look-ups from holding up an urgent declaration.
const reviewPatience = 5 * time.Second

// risk is what the node's answer shows about a declaration.
type risk int

const (
	harmless risk = iota
	doubtful      // the effect could not be checked
	harmful
)

func addYesFlag(cmd *cobra.Command) {
	cmd.Flags().Bool(cli.FlagYes, false, "print any warnings, but send the record anyway and ask no questions")
}

// Review warns if a key's revocation or a notice may do harm, and returns an error if it must not be sent.
// The command must have the flag --yes. key has signed the declaration, and is nil if it is not at hand.
func Review(cmd *cobra.Command, node *cli.Client, d protocol.Declaration, key crypto.Signer) error {
	hasty := *node
	hasty.Patience = min(node.Patience, reviewPatience)
	switch r := d.(type) {
	case *protocol.KeyRevocation:
		found, err := reviewRevocation(cmd, &hasty, r, key)
		if err != nil {
			return err
		}
		return confirm(cmd, found, "revocation", "A revocation cannot be undone. Revoke the key anyway?")
	case *protocol.KeyCompromise:
		return confirm(cmd, reviewReport(cmd, &hasty, r), "report", "Send the report anyway?")
	}
	return nil
}

// confirm returns an error unless a record may be sent. A person is asked about any risk. A script is
// stopped only by harm, because a record that could not be checked may be an emergency.
func confirm(cmd *cobra.Command, found risk, record, question string) error {
	const hint = "To send it in spite of the warning, repeat the command with --" + cli.FlagYes + "."
	switch {
	case cmd.Context().Err() != nil:
		return cli.ErrInterrupted
	case found == harmless, cli.SaidYes(cmd):
		return nil
	case cli.MayAsk(cmd):
		if agreed, err := cli.Confirm(cmd, question); err != nil || agreed {
			return err
		}
		return cli.Rejected(cli.WithHint("the "+record+" was not sent", hint))
	case found == harmful:
		return cli.Rejected(cli.WithHint(
			"the "+record+" was not sent, because it can do permanent harm and nobody is there to confirm it", hint))
	}
	return nil
}

// reviewReport warns about a mistyped fingerprint, and about a key that a colleague may be using.
func reviewReport(cmd *cobra.Command, node *cli.Client, notice *protocol.KeyCompromise) risk {
	k, err := askNodeAboutKey(cmd, node, notice.Domain, notice.Compromised)
	if err != nil {
		return warnOfUnchecked(cmd)
	}
	cli.WarnOfCoverage(cmd, node)
	_, signer := notice.Signer()
	if k.isUnknown() { // another node may know the key
		k.warnOfUnknown()
		cli.Note(cmd, "%s", words.Text("not-ours.ask"))
		return doubtful
	}
	isRelated := k.isContinuedBy(signer) || k.isReportedBy(signer, notice.Since)
	if isRelated || !disown.IsPublished(k.KeyReport, k.fingerprint) || !k.vouchedUntil(signer).IsZero() {
		return harmless
	}
	cli.Note(cmd, "warning: the key that signs the report has no link to the key %s.", short(k.fingerprint))
	cli.Note(cmd, "%s", words.Text("not-ours.ask.published"))
	cli.Note(cmd, "%s", words.Text("not-ours.ask"))
	return harmful
}

// warnOfUnchecked says that the node has given no answer about the domain's keys.
func warnOfUnchecked(cmd *cobra.Command) risk {
	// A script that wants JSON is likely to get an error in JSON next.
	if cmd.Context().Err() == nil && (cli.Attended(cmd) || !cli.WantsJSON(cmd)) {
		cli.Note(cmd, "warning: the node did not describe the domain's keys, so the effect of this record is unchecked.")
	}
	return doubtful
}
