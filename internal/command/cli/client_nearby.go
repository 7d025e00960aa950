package cli

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/internal/reading/nearby"
)

// This file lets a command that only reads name a domain, or several nodes.

// AddReaderFlags gives a command the flags that NewReader reads.
func AddReaderFlags(cmd *cobra.Command) {
	AddNodeListFlags(cmd)
	AddOwnMirrorFlag(cmd)
}

// AddNodeListFlags gives a command the flags with which NewReader chooses among nodes, but not
// --own-mirror. Use it for a question that a mirror cannot answer.
func AddNodeListFlags(cmd *cobra.Command) {
	AddNodeFlags(cmd)
	cmd.Flags().Lookup(FlagNode).Usage = "URL or domain of the node, or several with commas between them (env " +
		EnvNode + "; the flag takes precedence)"
}

// NewReader is NewClient for a command that only reads. If several nodes are named, each request goes to
// the best one, without credentials, and Base is the node that answered last. A declared mirror takes
// the place of all nodes.
func NewReader(cmd *cobra.Command) (*Client, error) {
	if HasOwnMirror(cmd) {
		return OwnMirror(cmd)
	}
	list := Setting(cmd, FlagNode, EnvNode)
	if !strings.Contains(list, ",") {
		return FindNode(cmd, list)
	}
	if cmd.Flags().Changed(FlagAPIKeyFile) || Flag(cmd, "note") == "true" {
		return nil, WithHint("an API key is sent only to its own node, and several nodes are named",
			"Name only that node with --"+FlagNode+".")
	}
	settings, err := DiscoveryConfig(cmd)
	if err != nil {
		return nil, err
	}
	c, _, err := newUnaddressed(cmd)
	if err != nil {
		return nil, err
	}
	c.HTTP.Timeout = nearby.Timeout
	c.HTTP.CheckRedirect = refuseRedirect
	if c.nodes, err = nearby.New(list, c.HTTP, settings); err != nil {
		return nil, fmt.Errorf("--%s: %w", FlagNode, err)
	}
	// An empty question sets Base to the fastest node.
	_, err = AskAny(c, func(*Client) (nearby.Reply[bool], error) { return nearby.Reply[bool]{}, nil })
	return c, err
}

func refuseRedirect(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }

// FindNode is NewClientOf for one URL or domain.
func FindNode(cmd *cobra.Command, name string) (*Client, error) {
	if !nearby.IsDomain(name) {
		return NewClientOf(cmd, name)
	}
	settings, err := DiscoveryConfig(cmd)
	if err != nil {
		return nil, err
	}
	node, err := nearby.Find(cmd.Context(), name, settings)
	if err != nil {
		return nil, Unreachable(WithHint(err.Error(), "If you know the node's URL, write it with https://."))
	}
	c, err := NewClientOf(cmd, node.URL)
	if err == nil {
		c.HTTP.CheckRedirect = refuseRedirect
	}
	return c, err
}

// Several reports whether the client chooses among several nodes.
func (c *Client) Several() bool { return c.nodes != nil }

// attemptError shows package nearby the refusal behind the error that would end the command.
type attemptError struct{ error }

// Unwrap returns the node's refusal, or nil if the node has not answered.
func (e attemptError) Unwrap() error {
	if refusal := FaultOf(e.error).Refusal; refusal != nil {
		return refusal
	}
	return nil
}

// AskAny puts a question of one or more requests to the best of a client's nodes. It waits for a
// busy node only if no other node has answered.
func AskAny[T any](c *Client, question func(one *Client) (nearby.Reply[T], error)) (value T, _ error) {
	if !c.Several() {
		reply, err := question(c)
		return reply.Value, err
	}
	attempt := func(node nearby.Node) (reply nearby.Reply[T], err error) {
		one := Client{cmd: c.cmd, HTTP: c.HTTP, CAFile: c.CAFile}
		if one.Base, err = nodeURL(node.URL); err == nil {
			reply, err = question(&one)
		}
		if err != nil {
			return reply, attemptError{err}
		}
		return reply, nil
	}
	for patience := (Retries{c.Patience}); ; {
		reply, err := nearby.Ask(c.cmd.Context(), c.nodes, attempt)
		if err == nil {
			c.Base, err = nodeURL(reply.Node.URL)
			return reply.Value, err
		}
		refusal, refused := errors.AsType[*client.Error](err)
		if !refused || !client.Busy(refusal.Status) || !patience.Wait(c.cmd, refusal.RetryAfter, refusal.Message) {
			return value, c.explainFailure(err)
		}
	}
}

// explainFailure returns the most useful node's error, and notes those of the others.
func (c *Client) explainFailure(err error) error {
	failure, failed := errors.AsType[*nearby.Failure](err)
	if !failed || errors.Is(err, context.Canceled) {
		return ErrInterrupted
	}
	var first error
	for i, a := range failure.Attempts {
		var explained error = Unreachable(a.Err)
		if attempt, asked := errors.AsType[attemptError](a.Err); asked {
			explained = attempt.error
		}
		if i == 0 {
			first = explained
		} else {
			Note(c.cmd, "%s was tried too: %s", a.Name, Printable(FaultOf(explained).Message))
		}
	}
	return first
}

// askSeveral is Ask for a client of several nodes. If they all refuse, that is an error.
func (c *Client) askSeveral(method, path, contentType string, body []byte) (*Answer, error) {
	return AskAny(c, func(one *Client) (nearby.Reply[*Answer], error) {
		answer, err := one.Ask(method, path, contentType, body)
		if err == nil {
			err = answer.Err()
		}
		if err != nil {
			return nearby.Reply[*Answer]{}, err
		}
		var gaps struct {
			Coverage *client.Coverage `json:"coverage"`
			Blocked  []client.Block   `json:"blocked"`
		}
		// Anything but a JSON object is probably a proxy's page, so another node gets its turn.
		lacks := json.Unmarshal(answer.Body, &gaps) != nil || len(gaps.Blocked) > 0
		//nolint:nilerr // the caller reports a malformed answer if no node has a better one
		return nearby.Reply[*Answer]{Value: answer, Coverage: gaps.Coverage, Lacks: lacks}, nil
	})
}
