package cli

import (
	"errors"
	"net/http"
	"strings"

	"mirnode/client"
	"mirnode/internal/base/lazyregexp"
)

// This file tells a node that lacks a route from a URL that does not lead to a node's routes at all.

// IsNode is the hint for an answer that seems to come from something else than a node.
func (c *Client) IsNode() string {
	if c.what != "" {
		return c.hint
	}
	return "Is " + c.Base.Redacted() + " the URL of a node? The URL must end before /claims, /log and the other routes."
}

// routeAtEnd matches the path of a URL that ends with a route of a node.
var routeAtEnd = lazyregexp.New(`/(claims|assertions|issuers|log|node|peers|verify|domains|docs)(/batch)?/?$`)

// doubtNode sets the hint of a refusal that comes from a wrong URL of the node.
func (c *Client) doubtNode(e *client.Error) {
	unknown := e.Status == http.StatusNotFound || e.Status == http.StatusMethodNotAllowed
	if unknown && c.what != "" && pointsToRoutes(e) {
		e.Message, e.Hint = c.Base.Redacted()+" is the node's public API, not the operator's listener", c.hint
	}
	if unknown && e.Hint == "" || e.Status >= 400 && e.Status < 500 && routeAtEnd.MatchString(c.Base.Path) {
		e.Hint = c.IsNode()
	}
}

// pointsToRoutes reports whether a refusal names the list of routes, as the public listener of every
// release does for a route that it lacks.
func pointsToRoutes(e *client.Error) bool { return strings.Contains(e.Hint, "/openapi.json") }

// lacksRoute reports whether a refusal means that the node has no such route, which says nothing
// about a record. e may be nil.
func lacksRoute(e *client.Error) bool {
	return e != nil && e.Status == http.StatusNotFound && pointsToRoutes(e)
}

// ConfirmNode asks GET /node after a refusal for an unknown route, and returns an error with exit code 3
// if that fails too. A proxy that changes the path would otherwise make the node seem to lack a
// feature or a record.
func (c *Client) ConfirmNode(refusal *client.Error) error {
	if !lacksRoute(refusal) || c.what != "" { // the operator's listener has no GET /node
		return nil
	}
	if _, confirmed := c.contacts.confirmed.Load(c.Base.String()); confirmed {
		return nil
	}
	anybody := *c
	anybody.APIKey = ""
	anybody.Token = ""
	node, err := anybody.Node()
	if err != nil {
		return err
	}
	_, err = node.Node(c.cmd.Context())
	if err == nil {
		c.contacts.confirmed.Store(c.Base.String(), true)
		return nil
	}
	if again, refused := errors.AsType[*client.Error](err); refused && !again.Temporary() {
		return c.noRoute()
	}
	return c.Explain(err)
}

// ErrNoRoutes is wrapped by the error for a URL that lacks a route which every node has.
var ErrNoRoutes = errors.New("there is no such route")

// noRoute returns an error that wraps ErrNoRoutes, with exit code 3.
func (c *Client) noRoute() error {
	message := c.Base.Redacted() + " does not have the routes of a node"
	return Unreachable(noRoutesError{WithHint(message, c.IsNode())})
}

type noRoutesError struct{ error }

// Unwrap returns the explanation and ErrNoRoutes.
func (e noRoutesError) Unwrap() []error { return []error{e.error, ErrNoRoutes} }
