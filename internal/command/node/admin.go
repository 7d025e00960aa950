package node

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"

	"github.com/spf13/cobra"

	"mirnode/internal/command/cli"
)

// NewAdminCommands returns `mir admin erase`, `block`, `forget`, `peer` and their like.
func NewAdminCommands() []*cobra.Command {
	erase := order("erase CLAIM-ID...", "Erase claims permanently, and notify the peers", "claims/%s/erase", "erased")
	erase.Flags().String("reason", "", "the reason; it is public, so do not name anybody")
	cli.RequireFlags(erase, "reason")
	return []*cobra.Command{
		erase,
		newBlockCommand(), newUnblockCommand(), newBlocksCommand(),
		newAcknowledgeCommand(), newTakeOverCommand(),
		order("forget DOMAIN...", "Make the node look up a domain's keys again", "domains/%s/forget", "forgotten"),
		cli.Group("peer", "Manage peers",
			newPeerAddCommand(), newPeerRemoveCommand(),
			order("retry DOMAIN...", "Clear a peer's failures, and contact it now", "peers/%s/retry", "is asked again"),
			newPeerBlockCommand(),
			order("unblock DOMAIN...", "End a block", "peers/%s/unblock", "unblocked")),
	}
}

// order returns a command that posts to one route for each argument.
func order(use, short, route, done string) *cobra.Command {
	cmd := &cobra.Command{Use: use, Short: short, Args: cobra.MinimumNArgs(1)}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		body := map[string]string{}
		if reason := cli.Flag(cmd, "reason"); reason != "" {
			body["reason"] = reason
		}
		operator, err := cli.NewOperatorClient(cmd)
		for i := 0; i < len(args) && err == nil; i++ {
			err = cli.Show(operator, http.MethodPost, "/admin/"+fmt.Sprintf(route, url.PathEscape(args[i])), body,
				func(*json.RawMessage) error { return cli.Print(cmd, "%s: %s\n", args[i], done) })
		}
		return err
	}
	cli.AddOperatorFlag(cmd)
	return cmd
}
