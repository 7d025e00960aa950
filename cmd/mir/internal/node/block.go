package node

import (
	"net/http"
	"net/url"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
)

func newBlockCommand() *cobra.Command {
	var order client.BlockOrder
	cmd := &cobra.Command{
		Use:   "block DOMAIN-OR-ISSUER",
		Short: "Refuse the records of a domain or an issuer",
		Long: "The node refuses new records of the domain and its subdomains, or of the issuer, and no longer\n" +
			"copies them from peers. It still accepts revocations. The block and its reason are published in\n" +
			"the node's log, and other nodes decide for themselves.\n\n" +
			"With --purge, the node also removes the records that it holds. A purge is permanent.",
		Example: `  mir admin block spam.example --reason "Floods the node with invented orders" --purge`,
		Args:    cobra.ExactArgs(1),
		RunE:    func(cmd *cobra.Command, args []string) error { return runBlock(cmd, args[0], order) },
	}
	cmd.Flags().StringVar(&order.Reason, "reason", "", "the reason; it is public, so do not name anybody")
	cmd.Flags().BoolVar(&order.Purge, "purge", false, "also remove the stored records, permanently")
	cli.RequireFlags(cmd, "reason")
	cli.AddOperatorFlag(cmd)
	return cmd
}

// runBlock repeats the order until the purge is finished. The node waits some seconds each time.
func runBlock(cmd *cobra.Command, target string, order client.BlockOrder) error {
	operator, err := cli.NewOperatorClient(cmd)
	if err != nil {
		return err
	}
	for {
		result, raw, err := cli.Send[client.BlockResult](operator, http.MethodPost, blockPath(target), order)
		switch {
		case err != nil:
			return err
		case result.Purging:
			cli.Note(cmd,
				"Removed %d records so far. The purge continues even if you stop this command.", result.Removed)
		case cli.WantsJSON(cmd):
			return cli.PrintRaw(cmd, raw)
		case result.Block.Purged:
			return cli.Print(cmd, "%s is blocked and purged. Records removed: %d.\n"+
				"The node reuses their space. To shrink its files, stop it and run `mir store compact`.\n",
				result.Block.Target, result.Removed)
		default:
			return cli.Print(cmd, "%s is blocked. The node still serves the records that it holds; add --purge "+
				"to remove them.\n", result.Block.Target)
		}
	}
}

func blockPath(target string) string { return "/admin/blocks/" + url.PathEscape(target) }

func newUnblockCommand() *cobra.Command {
	var order client.BlockOrder
	cmd := &cobra.Command{
		Use:   "unblock DOMAIN-OR-ISSUER",
		Short: "Accept the records of a domain or an issuer again",
		Long: "The node accepts new records again, and fetches those that its peers logged during the block.\n" +
			"Purged records do not come back.",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			operator, err := cli.NewOperatorClient(cmd)
			if err != nil {
				return err
			}
			return cli.Show(operator, http.MethodPost, blockPath(args[0])+"/lift", order,
				func(result *client.BlockResult) error { return printUnblocked(cmd, result) })
		},
	}
	cmd.Flags().StringVar(&order.Reason, "reason", "", "the reason; it is public")
	cli.AddOperatorFlag(cmd)
	return cmd
}

func printUnblocked(cmd *cobra.Command, result *client.BlockResult) error {
	target := result.Block.Target
	switch result.CoveredBy {
	case "":
	case target:
		return cli.Print(cmd, "The block is lifted, but %s is also in the node's blocklist file.\n", target)
	default:
		return cli.Print(cmd, "The block is lifted, but the block of %s still covers %s.\n", result.CoveredBy, target)
	}
	purged := ""
	if result.Block.Purged {
		purged = " Purged records do not come back."
	}
	return cli.Print(cmd, "%s is no longer blocked. The node will fetch what its peers logged meanwhile.%s\n",
		target, purged)
}

func newBlocksCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "blocks",
		Short: "List the blocked domains and issuers",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			operator, err := cli.NewOperatorClient(cmd)
			if err != nil {
				return err
			}
			return cli.Show(operator, http.MethodGet, "/admin/blocks", nil,
				func(list *client.Blocks) error { return printBlocks(cmd, list.Blocks) })
		},
	}
	cli.AddOperatorFlag(cmd)
	return cmd
}

func printBlocks(cmd *cobra.Command, blocks []client.Block) error {
	if len(blocks) == 0 {
		return cli.Print(cmd, "Nothing is blocked.\n")
	}
	rows := make([][]string, len(blocks))
	for i, b := range blocks {
		since, purged := "(blocklist file)", "no"
		if !b.At.IsZero() {
			since = cli.FormatTime(b.At)
		}
		if b.Purged {
			purged = "yes"
		}
		rows[i] = []string{b.Target, since, purged, b.Reason}
	}
	return cli.PrintTable(cmd, "BLOCKED\tSINCE\tPURGED\tREASON", rows)
}

// newPeerBlockCommand returns `mir admin peer block`, which passes on the node's note about a domain
// that is no peer.
func newPeerBlockCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use: "block DOMAIN...", Short: "Stop exchanging logs with a peer", Args: cobra.MinimumNArgs(1),
		Long: "The node no longer exchanges logs with the peer. To refuse the claims of a domain, use\n" +
			"`mir admin block` instead.",
		RunE: func(cmd *cobra.Command, args []string) error {
			return orderEach(cmd, args, func(operator *cli.Client, domain string) error {
				return cli.Show(operator, http.MethodPost, "/admin/peers/"+url.PathEscape(domain)+"/block", struct{}{},
					func(done *client.PeerOrder) error {
						if done.Note != "" {
							defer cli.Note(cmd, "%s", done.Note)
						}
						return cli.Print(cmd, "%s: blocked\n", domain)
					})
			})
		},
	}
	cli.AddOperatorFlag(cmd)
	return cmd
}
