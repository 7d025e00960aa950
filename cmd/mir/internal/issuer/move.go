package issuer

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/protocol"
)

func newMoveCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "move --node URL",
		Short: "Set the new URL of the issuer's home node",
		Long: "Asks the node at the new URL for its domain, and writes the URL to the identity if it is the domain\n" +
			"of the issuer's home, from which the issuer's ID is derived. The home and the keys stay the same.",
		Example: "  mir issuer move --node https://mir.example.com",
		Args:    cobra.NoArgs,
		RunE:    func(cmd *cobra.Command, _ []string) error { return runMove(cmd) },
	}
	cli.AddNodeFlags(cmd, cli.ActsForIssuer)
	cmd.Flags().Lookup(cli.FlagNode).Usage = "the new URL of the issuer's home node, or its domain"
	cli.MarkOtherMeaning(cmd, cli.FlagNode)
	cli.RequireFlags(cmd, cli.FlagNode)
	return cmd
}

func runMove(cmd *cobra.Command) error {
	id, err := ReadIdentity(cmd)
	if err != nil {
		return err
	}
	before := id.File.Node
	node, err := id.Connect() // without the API key, until it is known whose node this is
	if err != nil {
		return err
	}
	domain, err := sameHome(node, id.IssuerID)
	if err != nil {
		return err
	}
	id.File.Node = id.Node
	if err := id.File.Write(cmd); err != nil {
		return err
	}
	if cli.WantsJSON(cmd) {
		return cli.PrintJSON(cmd, map[string]string{"identity": id.File.Path(), "issuerId": id.IssuerID, "home": domain,
			"node": id.Node, "before": before})
	}
	err = cli.Print(cmd, "node  %s\nhome  %s\n", id.Node, domain)
	cli.Note(cmd, "%s named %s before.", id.File.Path(), before)
	return err
}

// parseRecord returns the signed record in a node's answer about an issuer.
func parseRecord(answer *client.IssuerRecord) (*protocol.Issuer, error) {
	if answer.Record == "" && answer.Issuer.Withheld != nil {
		return nil, cli.Rejected(cli.WithHint("the node withholds the issuer's name, and so its signed record",
			"Ask another node, or contact the operator of this one."))
	}
	record, err := protocol.ParseIssuer([]byte(answer.Record))
	if err != nil {
		return nil, cli.WrongAnswer("its issuer record is invalid: %w", err)
	}
	return record, nil
}

// sameHome returns the domain of the issuer's home if the given node has that domain. The home in
// an issuer's record cannot be forged: the ID is the record's hash.
func sameHome(node *cli.Client, issuer string) (string, error) {
	answer, _, err := cli.Get[client.IssuerRecord](node, "/issuers/"+issuer)
	if err != nil {
		return "", err
	}
	record, err := parseRecord(answer)
	if err != nil {
		return "", err
	}
	if record.ID != issuer {
		return "", cli.WrongAnswer("it is about %s", record.ID)
	}
	about, _, err := cli.Get[struct {
		Domain string `json:"domain" answer:"required"`
	}](node, "/node")
	if err != nil {
		return "", err
	}
	if !strings.EqualFold(about.Domain, record.Home) {
		return "", cli.Rejected(cli.WithHint(fmt.Sprintf(
			"this is a different node: its domain is %s, and the issuer's home is %s", cli.OrDash(about.Domain),
			record.Home),
			"Nothing was changed. To move the issuer to another home, use `mir issuer migrate`."))
	}
	return record.Home, nil
}
