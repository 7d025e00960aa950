package node

import (
	"cmp"
	"errors"
	"io/fs"
	"net/http"
	"time"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/secret"
	"mirnode/internal/base/wait"
	"mirnode/internal/serving/peers"
	"mirnode/internal/serving/rules/problems"
	"mirnode/node"
)

func newPeerAddCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "add DOMAIN",
		Short: "Add a peer to the settings and to the running node",
		Long: "Adds the domain to peers.domains in the node's settings. The node starts to mirror it without a\n" +
			"restart. The other operator has to add your domain too. On PostgreSQL, the node stores the peer\n" +
			"for all of its processes instead, and their settings stay as they are.\n\n" +
			"The command says whether the peer's node was found, but adds the peer and exits with 0 either way.\n" +
			"It also gives a closed peer its vote back, even if that peer now has another key.",
		Args: cobra.ExactArgs(1),
		RunE: runPeerAdd,
	}
	addPeerChangeFlags(cmd)
	return cmd
}

// addPeerChangeFlags adds the flags of a command that edits the settings, and so cannot work with --operator.
func addPeerChangeFlags(cmd *cobra.Command) {
	cli.AddOperatorFlag(cmd)
	cli.MarkOtherMeaning(cmd, "operator")
}

func newPeerRemoveCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "remove DOMAIN",
		Short: "Remove a peer from the settings and from the running node",
		Long: "Removes the domain from peers.domains in the node's settings. The node stops waiting for it without\n" +
			"a restart, and keeps the records that it already has. On PostgreSQL, the node stores the removal\n" +
			"for all of its processes instead, and their settings stay as they are.\n\n" +
			"What the peer has observed so far keeps its vote. If you distrust the peer, use\n" +
			"`mir admin peer block`. You do not have to remove a peer that has closed.",
		Args: cobra.ExactArgs(1),
		RunE: runPeerRemove,
	}
	addPeerChangeFlags(cmd)
	return cmd
}

// envPeers overrides peers.domains in the file.
const envPeers = "MIR_PEERS_DOMAINS"

// peerChange is what a command needs in order to add or remove a peer.
type peerChange struct {
	domain   string
	file     string // of the settings; "" if the peers do not come from a file that can be edited
	config   node.Config
	operator *cli.Client
}

func newPeerChange(cmd *cobra.Command, argument string) (c peerChange, err error) {
	if c.domain, err = cli.DomainArgument(argument); err != nil {
		return c, err
	}
	if !cli.HasSettings(cmd) || cli.NamesOperator(cmd) {
		return c, cli.WithHint("a peer is kept in the node's settings, so this command needs their file or variables",
			"Name the node with --config FILE or "+cli.EnvConfig+", or set MIR_OPERATOR_LISTEN.")
	}
	if file := cli.ConfigFile(cmd); cli.Getenv(cmd, envPeers) == "" && !secret.Fixed(file) {
		c.file = file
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
	order, raw, err := cli.Send[client.PeerOrder](c.operator, http.MethodPost, "/admin/peers/"+c.domain+"/add", nil)
	if err != nil {
		return err
	}
	listed := ""
	if !order.Stored && c.file != "" {
		if err := addToSetting(c.file, "peers", "domains", c.domain); err != nil {
			return cli.WithHint("the node has the peer only until it stops: "+err.Error(),
				editAdvice(err, "add the domain to"))
		}
		listed = ", and is listed in " + c.file
	}
	result := c.domain + " is now a peer" + listed + ". "
	switch peer := awaitFirstContact(cmd, c.domain); {
	case peer.Admitted:
		result += "Its node was found at " + cli.Printable(peer.URL) + ". Its operator has to add " +
			cmp.Or(c.config.Domain, "your domain") + " too."
	case problems.WhyUnfound(&peer) == "":
		result += cli.Suggested(cmd, "Its node has not answered yet, so check it with: mir status")
	default:
		result = c.domain + " was added" + listed + ", but this node cannot follow it yet."
		cli.Note(cmd, "warning: no usable node was found for %s: %s", c.domain, problems.WhyUnfound(&peer))
		cli.Note(cmd, "This node keeps trying, and meanwhile tells readers that it may lack records. If the name is "+
			"wrong, run: mir admin peer remove %s", c.domain)
	}
	if !order.Stored && c.file == "" {
		return printUnsaved(cmd, raw, result, "add it to")
	}
	if cli.WantsJSON(cmd) {
		return cli.PrintRaw(cmd, raw)
	}
	return cli.Print(cmd, "%s\n", result)
}

// contactPatience is how long `mir admin peer add` waits for the node's first contact with the peer.
const contactPatience = 15 * time.Second

// awaitFirstContact returns the state of a new peer once the node has found it, or has failed to. The result is the
// zero value if neither happens in time.
func awaitFirstContact(cmd *cobra.Command, domain string) client.Peer {
	for end := time.Now().Add(contactPatience); time.Now().Before(end); {
		_, status, _, err := askStatus(cmd)
		if err != nil {
			break
		}
		for _, peer := range status.Peers {
			if peer.Domain == domain && (peer.Admitted || problems.WhyUnfound(&peer) != "") {
				return peer
			}
		}
		if !wait.For(cmd.Context(), time.Second/10) {
			break
		}
	}
	return client.Peer{}
}

func runPeerRemove(cmd *cobra.Command, args []string) error {
	c, err := newPeerChange(cmd, args[0])
	if err != nil {
		return err
	}
	order, raw, err := cli.Send[client.PeerOrder](c.operator, http.MethodPost, "/admin/peers/"+c.domain+"/remove", nil)
	if err != nil {
		return err
	}
	from := "the peers"
	if !order.Stored {
		if c.file == "" {
			return printUnsaved(cmd, raw, "The node no longer names "+c.domain+" as a peer.", "remove it from")
		}
		if err := c.removeFromFile(); err != nil {
			return err
		}
		from += " in " + c.file
	}
	if admission := peers.Admission(c.config.Peers.Admission); admission == peers.Transitive || admission == peers.Open {
		cli.Note(cmd, "Because peers.admission is %s, the node may still mirror the log of %s. To prevent that, "+
			"and to take away its vote, run: mir admin peer block %[2]s", admission, c.domain)
	}
	if cli.WantsJSON(cmd) {
		return cli.PrintRaw(cmd, raw)
	}
	return cli.Print(cmd, "Removed %s from %s. The node keeps the records that it already has.\n"+
		"If that peer is silent, answers go on mentioning it for ten minutes.\n"+
		"What it has observed so far keeps its vote. If you distrust it, run: mir admin peer block %[1]s\n",
		c.domain, from)
}

func (c peerChange) removeFromFile() error {
	switch err := removeFromSetting(c.file, "peers", "domains", c.domain); {
	case errors.Is(err, errNotListed):
		return cli.Rejected(cli.WithHint("peers.domains in "+c.file+" does not list "+c.domain,
			"`mir status` lists the peers. If a flag or an environment variable names this one, remove it there too."))
	case err != nil:
		return cli.WithHint("the peer will return when the node restarts: "+err.Error(),
			editAdvice(err, "remove the domain from"))
	}
	return nil
}

// printUnsaved reports a change that only the running node has, and the edit that makes it last.
func printUnsaved(cmd *cobra.Command, answer []byte, result, edit string) error {
	cli.Note(cmd, "warning: the change to this peer lasts only until the node stops. To keep the change, %s %s, "+
		"or wherever else you set peers.domains.", edit, envPeers)
	if cli.WantsJSON(cmd) {
		return cli.PrintRaw(cmd, answer)
	}
	return cli.Print(cmd, "%s\n", result)
}

// editAdvice says what to do after an edit of the settings has failed.
func editAdvice(err error, edit string) string {
	if errors.Is(err, fs.ErrPermission) {
		return "Run the command again as root, or " + edit + " peers.domains yourself."
	}
	return "You have to " + edit + " peers.domains yourself. If the file is mounted, change its source."
}
