package cli

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"mirnode/internal/base/retry"
	"mirnode/internal/reading/nearby"
)

// This file turns an address into a client. An address is a URL, a domain, or a list of them with commas.

// NewClient returns a client of the one node that --node or MIR_NODE names.
func NewClient(cmd *cobra.Command) (*Client, error) {
	return NewClientOf(cmd, Setting(cmd, FlagNode, EnvNode))
}

// NamesNode reports whether the user has chosen a node or a mirror, by a flag or a variable.
func NamesNode(cmd *cobra.Command) bool {
	return cmd.Flags().Changed(FlagNode) || Getenv(cmd, EnvNode) != "" || HasOwnMirror(cmd)
}

// NewReader returns the client for a command that only reads public data. If several nodes are named,
// each request goes to the best one, without credentials, and Base is the node that answered last. A
// declared mirror takes the place of all nodes.
func NewReader(cmd *cobra.Command) (*Client, error) {
	if HasOwnMirror(cmd) {
		return OwnMirror(cmd)
	}
	if list := Setting(cmd, FlagNode, EnvNode); strings.Contains(list, ",") {
		return chooseAmong(cmd, list)
	}
	c, err := NewClient(cmd)
	if err != nil {
		return nil, err
	}
	c.isReader = true
	return c, nil
}

// NewClientOf returns a client of the one node at an address. The user chose it, so a URL may lead to
// any network. A domain whose node cannot be found gives exit code 3, and other errors are misuse.
func NewClientOf(cmd *cobra.Command, address string) (*Client, error) {
	if strings.Contains(address, ",") {
		return nil, WithHint("this command works with one node, and "+sourceOf(cmd, address)+" names several",
			"Give the URL or the domain of that node with --"+FlagNode+".")
	}
	c, _, err := newUnaddressed(cmd)
	if err != nil {
		return nil, err
	}
	if nearby.IsDomain(address) {
		c.Domain = address
		c.HTTP.CheckRedirect = refuseRedirect
		if address, err = c.find(address); err != nil {
			return nil, err
		}
	}
	if c.Base, err = nodeURL(address); err != nil {
		return nil, fmt.Errorf("%s %w", sourceOf(cmd, address), err)
	}
	return c, nil
}

// SplitNodes returns the different URLs and domains in some addresses, in their order.
func SplitNodes(addresses ...string) (names []string) {
	for name := range strings.SplitSeq(strings.Join(addresses, ","), ",") {
		if name = strings.TrimSpace(name); name != "" && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// sourceOf says where the user has written an address, for an error.
func sourceOf(cmd *cobra.Command, address string) string {
	switch {
	case cmd.Flags().Changed(FlagNode):
		return "--" + FlagNode
	case strings.Contains(Getenv(cmd, EnvNode), address):
		return EnvNode
	}
	return "the address"
}

// find returns the URL of a domain's node. It looks each domain up once in a run.
func (c *Client) find(domain string) (string, error) {
	if found, ok := c.contacts.found.Load(domain); ok {
		return found.(string), nil
	}
	settings, err := DiscoveryConfig(c.cmd)
	if err != nil {
		return "", err
	}
	var node nearby.Node
	interrupted := c.Policy().Request(c.cmd.Context(), func() retry.Outcome {
		node, err = nearby.Find(c.cmd.Context(), domain, settings)
		return outcomeOfSearch(err)
	})
	if interrupted != nil {
		return "", ErrInterrupted
	}
	if err != nil {
		return "", Unreachable(WithHint(err.Error(), "If you know the node's URL, write it with https://."))
	}
	c.contacts.found.Store(domain, node.URL)
	return node.URL, nil
}

// outcomeOfSearch returns the outcome of an attempt to find a domain's node.
func outcomeOfSearch(err error) retry.Outcome {
	if err == nil {
		return retry.Outcome{}
	}
	if status, ok := errors.AsType[nearby.StatusError](err); ok {
		return retry.Outcome{Status: int(status), Reason: err.Error()}
	}
	return retry.Outcome{Err: err, Reason: err.Error()}
}

// nodeURL parses the URL of a node. An error reads well after the name of a flag, and shows no password.
func nodeURL(text string) (*url.URL, error) {
	u, err := url.Parse(text)
	if err == nil && u.User != nil {
		return nil, errors.New("is not a node's URL: leave the user name and the password out of the URL")
	}
	isWeb := err == nil && (u.Scheme == "http" || u.Scheme == "https")
	if !isWeb || u.Host == "" || u.RawQuery != "" || u.Fragment != "" {
		return nil, fmt.Errorf("%q is not a node's URL: write it like %s", text, DefaultNode)
	}
	return u, nil
}

func refuseRedirect(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
