package node

import (
	"errors"
	"net/http"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/gossip/peers"
	"mirnode/internal/command/cli"
	"mirnode/node"
)

func newPeerAddCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "add DOMAIN",
		Short: "Add a peer to the settings and to the running node",
		Long: "Adds the domain to peers.domains in the node's settings. The node starts to mirror it without a\n" +
			"restart. The other operator has to add your domain too. On PostgreSQL, run the command for\n" +
			"each process of the node.\n\n" +
			"The command also gives a closed peer its vote back, even if that peer now has another key.",
		Args: cobra.ExactArgs(1),
		RunE: runPeerAdd,
	}
	cli.AddOperatorFlag(cmd)
	return cmd
}

func newPeerRemoveCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "remove DOMAIN",
		Short: "Remove a peer from the settings and from the running node",
		Long: "Removes the domain from peers.domains in the node's settings. The node stops waiting for it without\n" +
			"a restart, and keeps the records that it already has. On PostgreSQL, run the command for each\n" +
			"process of the node.\n\n" +
			"What the peer has observed so far keeps its vote. If you distrust the peer, use\n" +
			"`mir admin peer block`. You do not have to remove a peer that has closed.",
		Args: cobra.ExactArgs(1),
		RunE: runPeerRemove,
	}
	cli.AddOperatorFlag(cmd)
	return cmd
}

// peerChange is what a command needs in order to add or remove a peer.
type peerChange struct {
	domain   string
	file     string // of the settings
	config   node.Config
	operator *cli.Client
}

func newPeerChange(cmd *cobra.Command, argument string) (c peerChange, err error) {
	if c.domain, err = cli.DomainArgument(argument); err != nil {
		return c, err
	}
	if c.file = cli.ConfigFile(cmd); c.file == "" || cli.NamesOperator(cmd) {
		return c, cli.WithHint("a peer is kept in the node's settings, so this command needs their file",
			"Name the node with --config FILE or "+cli.EnvConfig+".")
	}
	if c.config, err = cli.ReadConfig(cmd); err != nil {
		return c, err
	}
	c.operator, err = cli.NewOperatorClient(cmd)
	return c, err
}

// runPeerAdd asks the node first, so that the settings never get a peer with which it could not start.
func runPeerAdd(cmd *cobra.Command, args []string) error {
	c, err := newPeerChange(cmd, args[0])
	if err != nil {
		return err
	}
	_, raw, err := cli.Send[client.PeerOrder](c.operator, http.MethodPost, "/admin/peers/"+c.domain+"/add", nil)
	if err != nil {
		return err
	}
	if err := addToSetting(c.file, "peers", "domains", c.domain); err != nil {
		return cli.WithHint("the node has the peer only until it stops: "+err.Error(),
			"Run the command again as root, or add the domain to peers.domains yourself.")
	}
	if c.config.Store.URL != "" {
		cli.Note(cmd, "Run this command for each of the other processes too, so that they keep the peer when they "+
			"take the lead.")
	}
	if cli.WantsJSON(cmd) {
		return cli.PrintRaw(cmd, raw)
	}
	return cli.Print(cmd, "%s is now a peer, and is listed in %s. Its operator has to add %s too.\n", c.domain,
		c.file, c.config.Domain)
}

func runPeerRemove(cmd *cobra.Command, args []string) error {
	c, err := newPeerChange(cmd, args[0])
	if err != nil {
		return err
	}
	_, raw, err := cli.Send[client.PeerOrder](c.operator, http.MethodPost, "/admin/peers/"+c.domain+"/remove", nil)
	if err != nil {
		return err
	}
	switch err := removeFromSetting(c.file, "peers", "domains", c.domain); {
	case errors.Is(err, errNotListed):
		return cli.Rejected(cli.WithHint("peers.domains in "+c.file+" does not list "+c.domain,
			"`mir status` lists the peers. If a flag or an environment variable names this one, remove it there too."))
	case err != nil:
		return cli.WithHint("the peer will return when the node restarts: "+err.Error(),
			"Run the command again as root, or remove the domain from peers.domains yourself.")
	}
	if c.config.Store.URL != "" {
		cli.Note(cmd, "Run this command for each of the other processes too, so that the peer does not return when "+
			"they take the lead.")
	}
	if admission := peers.Admission(c.config.Peers.Admission); admission == peers.Transitive || admission == peers.Open {
		cli.Note(cmd, "Because peers.admission is %s, the node may still mirror the log of %s. To prevent that, "+
			"and to take away its vote, run: mir admin peer block %[2]s", admission, c.domain)
	}
	if cli.WantsJSON(cmd) {
		return cli.PrintRaw(cmd, raw)
	}
	return cli.Print(cmd, "Removed %s from the peers in %s. The node keeps the records that it already has.\n"+
		"If that peer is silent, answers go on mentioning it for ten minutes.\n"+
		"What it has observed so far keeps its vote. If you distrust it, run: mir admin peer block %[1]s\n",
		c.domain, c.file)
}
