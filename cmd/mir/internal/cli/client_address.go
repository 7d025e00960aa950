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

// NewClientOf returns a client of the one node at an address. The user chose it, so a URL may lead to
// any network. A domain whose node cannot be found gives exit code 3, and other errors are misuse.
func NewClientOf(cmd *cobra.Command, address string) (*Client, error) {
	source := "the address"
	if context := ReadContext(cmd); slices.Contains(SplitNodes(context.Node), address) {
		source = context.nodeSource()
	}
	return newClientAt(cmd, address, source)
}

// newClientAt is NewClientOf. Its errors name source as the place where the user has written the
// address.
func newClientAt(cmd *cobra.Command, address, source string) (*Client, error) {
	if strings.Contains(address, ",") {
		return nil, WithHint("this command works with one node, and "+source+" names several",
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
		return nil, fmt.Errorf("%s %w", source, err)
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

// IsAt reports whether a URL has the scheme and the host of the client's node.
func (c *Client) IsAt(address string) bool {
	u, err := url.Parse(address)
	return address != "" && err == nil && u.Scheme == c.Base.Scheme && strings.EqualFold(u.Host, c.Base.Host)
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
