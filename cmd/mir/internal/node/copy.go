package node

import (
	"net/http"
	"path/filepath"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/node"
)

// forInspection makes the node a copy for inspection. Only flags can choose its folder, its database and its
// listeners, because those in the settings belong to the original.
func forInspection(cmd *cobra.Command, c *node.Config) error {
	if !cmd.Flags().Changed("data-dir") {
		return cli.WithHint("--inspect needs --data-dir, so that it does not open the node's own data",
			"Restore a backup into another folder first: MIR_DATA_DIR=FOLDER mir restore BACKUP")
	}
	c.Inspect = true
	if !cmd.Flags().Changed("store-url") {
		c.Store.URL = ""
	}
	if !cmd.Flags().Changed("listen") {
		c.Listen = "127.0.0.1:0"
	}
	if !cmd.Flags().Changed("operator-listen") {
		c.OperatorListen = "unix:" + filepath.Join(c.DataDir, "operator.sock")
	}
	return nil
}

func newTakeOverCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "take-over",
		Short: "Let a waiting copy replace its original, which you have stopped permanently",
		Long: "A node that has met another process with its key waits until it alone has answered at its public\n" +
			"address for a minute. This command skips that minute. It is the only way for a copy that cannot reach\n" +
			"itself there, as behind a load balancer's probe. It refuses while it hears an active process. If the\n" +
			"original runs unseen, or starts again, the two can fork the log.",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			operator, err := cli.NewOperatorClient(cmd)
			if err != nil {
				return err
			}
			return cli.Show(operator, http.MethodPost, "/admin/restore/take-over", struct{}{},
				func(answer *client.Acknowledgement) error {
					if !answer.Acknowledged {
						return cli.Print(cmd, "This node was not waiting for another process.\n")
					}
					return cli.Print(cmd, "This copy is now the node. Make sure that the original stays off.\n"+
						"`mir status` shows whether its log has opened.\n")
				})
		},
	}
	cli.AddOperatorFlag(cmd)
	return cmd
}
