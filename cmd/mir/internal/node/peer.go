package node

import (
	"net/http"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
)

func newPeerAddCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "add DOMAIN",
		Short: "Add a peer to the settings and to the running node",
		Long: "Adds the domain to peers.domains in the node's settings. The node starts to mirror it without a\n" +
			"restart. The other operator has to add your domain too. On PostgreSQL, run the command for\n" +
			"each process of the node.",
		Args: cobra.ExactArgs(1),
		RunE: runPeerAdd,
	}
	cli.AddOperatorFlag(cmd)
	return cmd
}

// runPeerAdd asks the node first, so that the settings never get a peer with which it could not start.
func runPeerAdd(cmd *cobra.Command, args []string) error {
	domain, err := cli.DomainArgument(args[0])
	if err != nil {
		return err
	}
	file := cli.ConfigFile(cmd)
	if file == "" || cli.NamesOperator(cmd) {
		return cli.WithHint("a peer is kept in the node's settings, so this command needs their file",
			"Name the node with --config FILE or "+cli.EnvConfig+".")
	}
	config, err := cli.ReadConfig(cmd)
	if err != nil {
		return err
	}
	operator, err := cli.NewOperatorClient(cmd)
	if err != nil {
		return err
	}
	_, raw, err := cli.Send[client.PeerOrder](operator, http.MethodPost, "/admin/peers/"+domain+"/add", nil)
	if err != nil {
		return err
	}
	if err := addToSetting(file, "peers", "domains", domain); err != nil {
		return cli.WithHint("the node has the peer only until it stops: "+err.Error(),
			"Run the command again as root, or add the domain to peers.domains yourself.")
	}
	if config.Store.URL != "" {
		cli.Note(cmd, "Run this command for each of the other processes too, so that they keep the peer when they "+
			"take the lead.")
	}
	if cli.WantsJSON(cmd) {
		return cli.PrintRaw(cmd, raw)
	}
	return cli.Print(cmd, "%s is now a peer, and is listed in %s. Its operator has to add %s too.\n", domain, file,
		config.Domain)
}
