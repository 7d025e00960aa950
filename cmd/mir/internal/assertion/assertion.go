// Package assertion has the commands that sign, look up and verify assertions about files: `mir
// assert`, `mir assertion`, `mir lookup` and `mir hash`.
package assertion

import (
	"cmp"
	"fmt"
	"net/url"
	"strings"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/issuer"
	"mirnode/protocol"
)

// NewCommand returns `mir assertion`.
func NewCommand() *cobra.Command {
	return cli.Group("assertion", "Get, list, revoke, supersede, edit and verify assertions about files",
		newGetCommand(), newListCommand(), newRevokeCommand(), newSupersedeCommand(), newSignAgainCommand(),
		newEditCommand(), newMatchCommand(), newVerifyCommand())
}

// askAssertion gets one assertion, and checks that its signed record hashes to the requested ID.
func askAssertion(node *cli.Client, id string) (*client.ProvenAssertion, *protocol.Assertion, error) {
	proven, raw, err := cli.GetSigned[client.ProvenAssertion](node, "/assertions/"+id)
	if err != nil {
		return nil, nil, err
	}
	proven.Raw = raw
	record, err := protocol.ParseAssertion([]byte(proven.Proof.Record))
	if err != nil {
		return nil, nil, cli.WrongAnswer("its record is invalid: %w", err)
	}
	if record.ID() != id {
		return nil, nil, cli.Rejected(fmt.Errorf("the node answered with another assertion, %s", record.ID()))
	}
	return proven, record, checkIDs(proven.Assertion)
}

func newGetCommand() *cobra.Command {
	var withNote bool
	cmd := &cobra.Command{
		Use:   "get ASSERTION-ID",
		Short: "Show one assertion, or with --json its proof for `mir assertion verify`",
		Long: "Shows a node's answer about one assertion. With --json, it prints the whole answer, with everything\n" +
			"needed to verify it. You can keep that file or pass it on, and verify it anywhere with\n" +
			"`mir assertion verify FILE`.\n\n" +
			"The issuer's note is only for its team. It is shown when you ask the issuer's home with the issuer's\n" +
			"API key. JSON output includes it only with --note.",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			id, err := assertionArgument(args[0])
			if err != nil {
				return err
			}
			node, err := cli.NewReader(cmd)
			if err != nil {
				return err
			}
			// the proof is kept and passed on, so it must not contain the private values
			if withNote || !cli.WantsJSON(cmd) {
				if err := node.OfferAPIKeyToRead(); err != nil {
					return err
				}
			}
			proven, record, err := askAssertion(node, id)
			switch {
			case err != nil:
				return err
			case cli.WantsJSON(cmd) && withNote:
				return cli.PrintRaw(cmd, proven.Raw)
			case cli.WantsJSON(cmd):
				body, err := withoutPrivate(proven.Raw)
				if err != nil {
					return err
				}
				return cli.PrintRaw(cmd, body)
			}
			proven.Assertion.Note = cmp.Or(proven.Assertion.Note, proven.Note)
			proven.Assertion.OriginalFilename = proven.OriginalFilename
			page := cli.NewPage(cmd.OutOrStdout())
			page.Text(fmt.Sprintf("%x\n", record.Payload.Artifact))
			describe(page, &proven.Assertion, node.Base.Host)
			cli.NoteCoverage(cmd, proven.Coverage)
			issuer.NoteNode(cmd, node)
			return page.Print()
		},
	}
	addReadFlags(cmd)
	cmd.Flags().BoolVar(&withNote, "note", false, "with --json: include the issuer's private note and file name")
	return cmd
}

// addReadFlags adds the flags that choose the node for a look-up.
func addReadFlags(cmd *cobra.Command) {
	cli.AddReaderFlags(cmd, cli.LooksUp)
	cli.AddAPIKeyFlags(cmd)
}

func newListCommand() *cobra.Command {
	var withNotes bool
	list := cli.List{Noun: "assertion", Header: listHeader}
	cmd := &cobra.Command{
		Use:   "list [--issuer ISSUER-ID]",
		Short: "List an issuer's assertions, newest first",
		Long: "Lists the assertions of the issuer that is set up here, or of the one that --issuer names,\n" +
			"including revoked ones. With --json, it prints each page of the node's answer on a line.",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			id, err := issuer.ReadIdentity(cmd)
			if err != nil {
				return err
			}
			issuerID, err := cli.IssuerArgument(id.IssuerID)
			if err != nil {
				return err
			}
			node, err := cli.NewReader(cmd)
			if err != nil {
				return err
			}
			if withNotes || !cli.WantsJSON(cmd) { // the table shows the files' names, if it can get them
				if err := node.OfferAPIKeyToRead(); err != nil && withNotes {
					return err
				}
			}
			if err := cli.PrintList(&list, node, "/issuers/"+issuerID+"/assertions", url.Values{}, rows); err != nil {
				return err
			}
			issuer.NoteNode(cmd, node)
			return nil
		},
	}
	cli.AddReaderFlags(cmd, cli.AsksAnyNode)
	cli.AddAPIKeyFlags(cmd)
	cmd.Flags().String(cli.FlagIssuer, "", "the issuer (default: the one that is set up here)")
	list.AddFlags(cmd)
	cmd.Flags().BoolVar(&withNotes, "note", false, "with --json: include the issuer's private notes and file names")
	return cmd
}

// listHeader names the columns of [rows].
const listHeader = "SINCE\tTYPE\tSTATE\tNAME\tHASH\tASSERTION"

// rows returns a page of a list as the rows of a table.
func rows(page *client.AssertionPage) (rows [][]string, next string, err error) {
	for _, a := range page.Assertions {
		state := "active"
		if a.Revoked {
			state = strings.ToLower(a.Revocation)
		}
		title := cmp.Or(a.Metadata, &client.Metadata{}).DisplayName
		name := shortened(cmp.Or(title, fileNameOf(&a, a.OriginalFilename)))
		rows = append(rows, []string{a.CreatedAt.Format(cli.AnswerTime), string(a.Type), state, name,
			fmt.Sprintf("%.12s…", a.ArtifactHash), a.ID})
	}
	return rows, page.NextCursor, checkIDs(page.Assertions...)
}

// shortened cuts an issuer's name for a file to the width of its column.
func shortened(name string) string {
	const most = 40
	if name = cli.OneLine(name); name == "" {
		return ""
	}
	if runes := []rune(name); len(runes) > most {
		name = string(runes[:most-1]) + "…"
	}
	return "“" + name + "”"
}

// revocation returns the signed statement that ends an assertion.
func (signer *assertionSigner) revocation(action protocol.RevocationAction, id, reason string) (*signedPart, error) {
	cleanTexts(nil, &reason)
	if err := checkLengths(nil, flagText{"reason", reason, protocol.MaxContext}); err != nil {
		return nil, err
	}
	payload := (&protocol.RevocationPayload{
		Action: action, AssertionID: id, IssuerID: signer.id.IssuerID, Timestamp: timestampNow(), Reason: reason,
	}).Encode()
	if _, err := protocol.ParseRevocationPayload(payload); err != nil {
		return nil, cli.WithoutCode(err)
	}
	return signer.sign(payload)
}

// stillActive is the error for a revocation that the home has logged, but that does not count.
func stillActive(id string) error {
	return cli.Rejected(cli.WithHint(
		"the revocation was logged, but "+id+" is still active: an anchored key signed it, and this key is not anchored",
		"Revoke it with an anchored key, or have one endorse this key: mir issuer key endorse FINGERPRINT"))
}
