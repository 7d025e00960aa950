package assertion

import (
	"errors"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/issuer"
	"mirnode/cmd/mir/internal/runs"
	"mirnode/internal/base/strictjson"
	"mirnode/protocol"
)

func newRevokeCommand() *cobra.Command {
	var r revoking
	cmd := &cobra.Command{
		Use:   "revoke (ASSERTION-ID | --run RUN)",
		Short: "Revoke an assertion with a signed statement",
		Long: "Revokes an assertion with a signed statement, which no node can forge. Nothing is deleted: look-ups\n" +
			"still show it, as revoked. It cannot be undone, but `mir assert` can make the same assertion again.\n\n" +
			"If your home node is gone or refuses you, name any other node with --node. It needs no API key, as\n" +
			"long as your domain vouches for your signing key.\n\n" +
			"With --run, it revokes every assertion that one run has made, and no others, wherever that run was\n" +
			"made. `mir issuer runs` lists the runs. The command shows the run, and asks at a terminal. That needs\n" +
			"your home node.",
		Args: func(cmd *cobra.Command, args []string) error {
			if r.run == "" {
				return cobra.MatchAll(runs.RefuseID, cobra.ExactArgs(1))(cmd, args)
			}
			if len(args) > 0 {
				return errors.New("give either ASSERTION-ID or --run, not both")
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			r.cmd = cmd
			if r.run != "" {
				return r.undoRun()
			}
			if r.assertion, err = assertionArgument(args[0]); err != nil {
				return err
			}
			if r.flags.dryRun {
				return r.atHome()
			}
			return issuer.Revoker{AtHome: r.atHome, Direct: r.directly}.Run(cmd)
		},
	}
	cmd.Flags().StringVar(&r.reason, "reason", "", "the reason, which is public; signed")
	cmd.Flags().StringVar(&r.run, "run", "", "the ID of the run to undo, or last for the latest one if it is yours")
	cmd.Flags().Bool(cli.FlagYes, false, "do not ask before a run is undone")
	r.flags.addSendingFlags(cmd)
	return cmd
}

// revoking is one run of `mir assertion revoke`.
type revoking struct {
	cmd               *cobra.Command
	flags             assertFlags
	assertion, reason string
	run               string
	signer            *assertionSigner // kept, so that a passphrase is asked for only once
}

// atHome sends the revocation to the issuer's home.
func (r *revoking) atHome() (err error) {
	if r.signer, err = readSigner(r.cmd, &r.flags); err != nil {
		return err
	}
	request, err := r.signer.revocation(protocol.ActionRevoke, r.assertion, r.reason)
	if err != nil {
		return err
	}
	path := "/assertions/" + r.assertion + "/revoke"
	if r.flags.dryRun {
		return r.signer.printDry(path, "", "", request.Payload, request)
	}
	written, body, kept, err := r.signer.submit(path, request, r.assertion)
	if err != nil {
		return err
	}
	if written.Assertion.ReportedRevocation != nil {
		return stillActive(r.assertion)
	}
	return r.print(&written.Assertion, written.Duplicate, body, kept)
}

// directly sends the revocation as a record that any node accepts.
func (r *revoking) directly(id *issuer.Identity, node *cli.Client) error {
	if err := r.flags.check(r.cmd); err != nil {
		return err
	}
	before, assertion, err := askAssertion(node, r.assertion)
	if err != nil {
		return err
	}
	if r.signer == nil {
		key, err := id.Key(r.cmd)
		if err != nil {
			return err
		}
		r.signer = &assertionSigner{cmd: r.cmd, flags: &r.flags, id: id, key: key}
	}
	r.signer.home = node
	request, err := r.signer.revocation(protocol.ActionRevoke, r.assertion, r.reason)
	if err != nil {
		return err
	}
	revocation, err := issuer.SignRecord(r.signer.key, request.Payload, protocol.NewRevocation)
	if err != nil {
		return err
	}
	record, err := protocol.NewDirectRevocation(revocation, assertion.Payload.IssuerID)
	if err != nil {
		return err
	}
	after := before
	if !before.Assertion.Revoked || before.Assertion.SupersededBy != "" {
		if _, err := issuer.Declare(node, record); err != nil {
			return withCommands(err)
		}
		issuer.NoteLogged(r.cmd, node)
		if after, _, err = askAssertion(node, r.assertion); err != nil {
			return err
		}
	}
	body, err := strictjson.Marshal(struct {
		Assertion client.Assertion `json:"assertion"`
		Duplicate bool             `json:"duplicate,omitzero"`
	}{after.Assertion, before.Assertion.Revoked})
	if err != nil {
		return err
	}
	return r.print(&after.Assertion, before.Assertion.Revoked, body, r.signer.keepReceipt(r.assertion, after.Raw))
}

// print prints the revoked assertion. kept is the file of its receipt, or "".
func (r *revoking) print(revoked *client.Assertion, duplicate bool, body []byte, kept string) error {
	if !revoked.Revoked {
		return cli.WrongAnswer("it does not say that the assertion is revoked")
	}
	if cli.WantsJSON(r.cmd) {
		return cli.PrintRaw(r.cmd, body)
	}
	page := cli.NewPage(r.cmd.OutOrStdout())
	ended := *revoked
	ended.RevocationReason = "" // on a line of its own, since the first is long
	page.Line(append([]cli.Span{cli.Trusted(r.assertion + ": ")}, endLine(&ended)...)...)
	page.Fact("reason", cli.Untrusted(revoked.RevocationReason))
	if duplicate {
		cli.Note(r.cmd, "It was already revoked, so nothing changed and the first reason stays.")
	}
	if kept != "" {
		noteProof(r.cmd, r.signer.home, cli.ShellQuote(kept))
	}
	return page.Print()
}
