package cli

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
)

// This file turns a command's context into a client.

// NewClient returns a client of the command's node, without an API key. A list of nodes is misuse.
func NewClient(cmd *cobra.Command) (*Client, error) { return ReadContext(cmd).Connect() }

// NewReader returns the client for a command that only reads public data. If several nodes are
// named, each request goes to the best one, without credentials, and Base is the node that answered
// last. A declared mirror takes the place of all nodes.
func NewReader(cmd *cobra.Command) (*Client, error) {
	c := ReadContext(cmd)
	switch {
	case c.NodeFrom == FromMirror:
		return OwnMirror(cmd)
	case strings.Contains(c.Node, ","):
		return chooseAmong(cmd, c.Node, c.nodeSource())
	}
	node, err := c.Connect()
	if err != nil {
		return nil, err
	}
	node.isReader = true
	return node, nil
}

// Nodes returns the URLs and domains of the command's nodes. It fails if they depend on an identity
// that cannot be read.
func (c *Context) Nodes() ([]string, error) {
	names := SplitNodes(c.Node)
	if len(names) == 0 { // the user has given only commas
		names = []string{DefaultNode}
	}
	return names, c.nodeError()
}

// nodeError returns the identity's error if the node may depend on that file.
func (c *Context) nodeError() error {
	wantsHome := c.kind != LooksUp && c.NodeFrom == FromDefault && c.File.named
	if c.kind == ActsForIssuer || wantsHome {
		return c.File.err
	}
	return nil
}

// Connect returns a client of the node, without an API key. It replaces a domain in Node by the
// node's URL, so that no later change in DNS can redirect the API key of a saved identity.
func (c *Context) Connect() (*Client, error) {
	if err := c.nodeError(); err != nil {
		return nil, err
	}
	node, err := newClientAt(c.cmd, c.Node, c.nodeSource())
	if err != nil {
		return nil, err
	}
	if node.Domain != "" {
		c.Node = node.Base.String()
	}
	node.context = c
	return node, nil
}

// NeedIssuer returns an error unless the identity or a flag names the issuer.
func (c *Context) NeedIssuer() error {
	if c.File.err != nil || c.IssuerID != "" {
		return c.File.err
	}
	path := c.File.path
	if c.File.ignored {
		return WithHint(fmt.Sprintf("which issuer? There is a %s, but %s", path, whyUntrusted(c.cmd)),
			c.nearbyIdentity())
	}
	message := "which issuer? There is no " + path
	hint := "Name the issuer's file with --" + FlagIdentity + ", or set up the issuer in this folder with " +
		"`mir issuer new`."
	if c.cmd.Flags().Lookup(FlagIssuer) != nil {
		message += ", and no --" + FlagIssuer
		hint = "Give the issuer's ID with --" + FlagIssuer + ", or set up the issuer in this folder with " +
			"`mir issuer new`. The operator of your node gives you the ID and an API key (mir admin issuer new)."
	}
	return WithHint(message, cmp.Or(c.nearbyIdentity(), hint))
}

// nearbyIdentity says how to use an identity that the user has probably meant, but that does not
// count: an unknown one in this folder, or their own in a parent folder. It returns "" if there is
// none.
func (c *Context) nearbyIdentity() string {
	if c.File.ignored {
		return fmt.Sprintf("If %s is yours, and did not come with somebody else's folder, name it: --%s %s, or %s.",
			c.File.path, FlagIdentity, ShellQuote(c.File.path), EnvIdentity)
	}
	if c.File.IssuerID != "" {
		return ""
	}
	folder, path := identityAbove(c.cmd)
	if folder == "" {
		return ""
	}
	return fmt.Sprintf("You have set up an issuer in %s. Run the command there, or add --%s %s.",
		ShellQuote(folder), FlagIdentity, ShellQuote(path))
}

// Home returns a client of the node for a command that needs to know the issuer's ID. With
// keyNeeded it is [Context.HomeOfKey], and a key that the user has given may name the issuer.
// Otherwise the client has an API key only if there is one, and nobody is contacted.
func (c *Context) Home(keyNeeded bool) (*Client, error) {
	keyMayName := keyNeeded && c.NamesAPIKey() && !c.File.ignored
	if err := c.NeedIssuer(); err != nil && !keyMayName {
		return nil, err
	}
	if !keyNeeded {
		return c.connectWithKey()
	}
	home, err := c.HomeOfKey()
	if err != nil || c.keyMustMatch() {
		return home, err
	}
	key, err := c.checkAPIKey(home)
	if err != nil {
		return nil, err
	}
	if key != nil && key.IssuerID != c.IssuerID {
		c.IssuerID, c.IssuerFrom = key.IssuerID, FromAPIKey
	}
	return home, c.NeedIssuer()
}

// HomeOfKey returns a client of the node with the issuer's API key. A missing key is misuse, and so
// is a key of another issuer. If the identity's key is only withheld because the node is not the
// home, the client has no key, and that node's answer will name the home.
func (c *Context) HomeOfKey() (*Client, error) {
	node, err := c.connectWithKey()
	if err != nil {
		return nil, err
	}
	switch {
	case node.APIKey != "":
		return node, c.checkGivenKey(node)
	case c.File.Node != "" && !node.IsAt(c.File.Node):
		Note(c.cmd, "warning: the API key belongs to %s, so it is not sent to %s; use --%s to send one",
			c.File.Node, c.Node, FlagAPIKeyFile)
		return node, nil
	case c.HasVariableKey():
		return nil, WithHint(
			fmt.Sprintf("this needs the issuer's API key, and the key in %s is not for %s", EnvAPIKey, c.Node),
			"It is sent to the node that "+EnvNode+" names by its URL, or --"+FlagNode+
				" if that is not set, and to no other. --"+FlagAPIKeyFile+" sends one to any node.")
	}
	hint := "Name its file with --" + FlagAPIKeyFile + ", or set " + EnvAPIKey +
		". The node's operator creates one: mir admin issuer api-key new. In the portal: API keys."
	return nil, WithHint("this needs the issuer's API key", cmp.Or(c.nearbyIdentity(), hint))
}

// connectWithKey returns a client of the node, with the API key if there is one for this node.
func (c *Context) connectWithKey() (*Client, error) {
	node, err := c.Connect()
	if err != nil {
		return nil, err
	}
	node.identityFolder = c.File.Folder()
	return node, c.addAPIKey(node)
}
