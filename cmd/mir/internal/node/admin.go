package node

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
)

// NewAdminCommands returns `mir admin erase`, `block`, `forget`, `peer` and their like.
func NewAdminCommands() []*cobra.Command {
	erase := order[client.Erased]("erase CLAIM-ID...", "Erase claims permanently, and notify the peers",
		"claims/%s/erase", "erased")
	erase.Flags().String("reason", "", "the reason; it is public, so do not name anybody")
	cli.RequireFlags(erase, "reason")
	return []*cobra.Command{
		erase,
		newBlockCommand(), newUnblockCommand(), newBlocksCommand(),
		newAcknowledgeCommand(), newTakeOverCommand(),
		order[client.Forgotten]("forget DOMAIN...", "Make the node look up a domain's keys again",
			"domains/%s/forget", "forgotten"),
		cli.Group("peer", "Manage peers",
			newPeerAddCommand(), newPeerRemoveCommand(),
			order[client.PeerOrder]("retry DOMAIN...", "Clear a peer's failures, and contact it now",
				"peers/%s/retry", "is asked again"),
			newPeerBlockCommand(),
			order[client.PeerOrder]("unblock DOMAIN...", "End a block", "peers/%s/unblock", "unblocked")),
	}
}

// order returns a command that posts to one route for each argument. T is the node's confirmation.
func order[T any](use, short, route, done string) *cobra.Command {
	cmd := &cobra.Command{Use: use, Short: short, Args: cobra.MinimumNArgs(1)}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		body := map[string]string{}
		if reason := cli.Flag(cmd, "reason"); reason != "" {
			body["reason"] = reason
		}
		return orderEach(cmd, args, func(operator *cli.Client, item string) error {
			return cli.Show(operator, http.MethodPost, "/admin/"+fmt.Sprintf(route, url.PathEscape(item)), body,
				func(*T) error { return cli.Print(cmd, "%s: %s\n", item, done) })
		})
	}
	cli.AddOperatorFlag(cmd)
	return cmd
}

// orderEach calls send for each item. If the node refuses one of several, it reports that item and
// continues, so that a repeated command gets past the work of an earlier run. The exit code is then 1.
// Any other error ends the command.
func orderEach(cmd *cobra.Command, items []string, send func(operator *cli.Client, item string) error) error {
	operator, err := cli.NewOperatorClient(cmd)
	if err != nil {
		return err
	}
	var result error
	for _, item := range items {
		err := send(operator, item)
		if err == nil {
			continue
		}
		exit, ok := errors.AsType[*cli.Exit](err)
		if !ok || exit.Code != cli.ExitRejected || len(items) == 1 {
			return err
		}
		refusal := *cli.FaultOf(err)
		refusal.Message = item + ": " + refusal.Message
		cli.PrintError(cmd, &refusal)
		result = cli.Rejected(nil)
	}
	return result
}
