package assertion

import (
	"encoding/hex"
	"fmt"
	"net/url"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/amount"
	"mirnode/internal/format/reply"
	"mirnode/internal/serving/rules/checklist"
	"mirnode/protocol"
)

func newSignAgainCommand() *cobra.Command {
	var flags assertFlags
	cmd := &cobra.Command{
		Use:   "sign-again",
		Short: "Add your domain to the assertions that you signed before it was verified",
		Long: "Supersedes each of those assertions with an identical one. Its codes stay in force, and the links\n" +
			"that you have already sent then name your domain. With --dry-run, it only lists them.\n\n" +
			"It repeats only what your own key has signed, so that your home cannot put words into your mouth.\n" +
			"It names any others, which you can read and then pass to `mir assertion supersede`.",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			signer, err := newAssertionSigner(cmd, &flags)
			if err != nil {
				return err
			}
			return signer.signAgain()
		},
	}
	flags.addSendingFlags(cmd)
	return cmd
}

// signAgain supersedes the assertions that this key has signed before the domain was verified.
func (signer *assertionSigner) signAgain() error {
	early, err := signer.signedBeforeDomain()
	switch {
	case err != nil:
		return err
	case signer.flags.dryRun && cli.WantsJSON(signer.cmd):
		return cli.PrintJSON(signer.cmd, early)
	case len(early.Assertions) == 0:
		cli.Note(signer.cmd, "There is nothing to sign again: no active assertion is older than a verified domain.")
		return nil
	case signer.flags.dryRun:
		table, _, _ := rows(early) // the IDs have been checked
		return cli.PrintTable(signer.cmd, listHeader, table)
	}
	defer signer.noteReceipts()
	left := 0
	for i := range early.Assertions {
		id := early.Assertions[i].ID
		before, record, err := askAssertion(signer.home, id)
		if err != nil {
			return err
		}
		if !signer.hasSigned(record) {
			cli.Note(signer.cmd, "Another key has signed this one. If it is right, run: mir assertion supersede %s", id)
			left++
			continue
		}
		draft, beside := unchangedSuccessor(record, before)
		if _, err := signer.replace(id, draft, beside, hex.EncodeToString(draft.Artifact[:]), ""); err != nil {
			return err
		}
	}
	if left > 0 {
		return cli.Rejected(fmt.Errorf("your domain is still missing from %s", amount.Count(left, "assertion")))
	}
	return nil
}

// signedBeforeDomain reads the issuer's whole list, and returns the assertions that lack its domain.
func (signer *assertionSigner) signedBeforeDomain() (*client.AssertionPage, error) {
	early := &client.AssertionPage{IssuerID: signer.id.IssuerID, Assertions: []client.Assertion{}}
	query := url.Values{"limit": {"200"}}
	used := reply.Cursors{}
	for {
		path := "/issuers/" + signer.id.IssuerID + "/assertions?" + query.Encode()
		page, _, err := cli.Get[client.AssertionPage](signer.home, path)
		if err != nil {
			return nil, err
		}
		for i := range page.Assertions {
			if one := &page.Assertions[i]; checklist.SignedBeforeDomain(one) {
				one.Note = "" // it is for the team, and not for the output
				if cli.WantsJSON(signer.cmd) {
					one.OriginalFilename = ""
				}
				early.Assertions = append(early.Assertions, *one)
			}
		}
		if page.NextCursor == "" {
			return early, checkIDs(early.Assertions...)
		}
		if err := used.Advance(query.Get("cursor"), page.NextCursor); err != nil {
			return nil, cli.WrongAnswer("%w", err)
		}
		query.Set("cursor", page.NextCursor)
	}
}

// hasSigned reports whether a record has a valid signature of the signer's key.
func (signer *assertionSigner) hasSigned(record *protocol.Assertion) bool {
	public, err := signer.key.Public()
	key := protocol.IssuerKey{Algorithm: signer.key.Algorithm(), Public: public}
	return err == nil && key.Verify(record.Signed, record.Signature())
}
