package cli

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/internal/base/retry"
	"mirnode/internal/reading/nearby"
)

// This file lets a command that only reads name several nodes.

// chooseAmong returns a client that sends each request to the best node of a list. Errors name
// source as the place where the user has written the list.
func chooseAmong(cmd *cobra.Command, list, source string) (*Client, error) {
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
		return nil, fmt.Errorf("%s: %w", source, err)
	}
	// An empty question sets Base to the fastest node.
	_, err = AskAny(c, func(*Client) (nearby.Reply[bool], error) { return nearby.Reply[bool]{}, nil })
	return c, err
}

// Pinned returns a client that stays with the node at Base. Use it where a request depends on an
// earlier answer, as with a feed's cursor or a log's tiles.
func (c *Client) Pinned() *Client {
	if !c.Several() {
		return c
	}
	sender := *c.HTTP
	sender.Timeout = client.DefaultTimeout
	one := *c
	one.HTTP = &sender
	one.nodes = nil
	return &one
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

// AskAny puts a question of one or more requests to the best of a client's nodes. It waits only
// after it has tried all of them.
func AskAny[T any](c *Client, question func(one *Client) (nearby.Reply[T], error)) (value T, _ error) {
	if !c.Several() {
		reply, err := question(c)
		return reply.Value, err
	}
	attempt := func(node nearby.Node) (reply nearby.Reply[T], err error) {
		one := Client{cmd: c.cmd, contacts: c.contacts, HTTP: c.HTTP}
		if one.Base, err = nodeURL(node.URL); err == nil {
			reply, err = question(&one)
		}
		if err != nil {
			return reply, attemptError{err}
		}
		return reply, nil
	}
	var (
		reply nearby.Reply[T]
		err   error
	)
	interrupted := c.Policy().Request(c.cmd.Context(), func() retry.Outcome {
		reply, err = nearby.Ask(c.cmd.Context(), c.nodes, attempt)
		if failed, asked := errors.AsType[attemptError](err); asked || err == nil {
			return outcomeOf(failed.error)
		}
		return outcomeOfSearch(err)
	})
	if err := cmp.Or(interrupted, err); err != nil {
		return value, c.explainFailure(err)
	}
	c.Base, err = nodeURL(reply.Node.URL)
	return reply.Value, err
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
