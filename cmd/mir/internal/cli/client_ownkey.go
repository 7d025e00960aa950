package cli

import (
	"errors"
	"net/http"
	"slices"
	"strings"

	"mirnode/client"
	"mirnode/internal/format/reply"
)

type keyAtNode struct{ key, node string }

// ownKeyAnswer is a result of OwnKey that asking again would not change.
type ownKeyAnswer struct {
	key *client.OwnAPIKey
	err error
}

// OwnKey returns whose API key the client has. It asks the node only once in a run. It returns nil
// for a node before 1.0, which cannot tell.
func (c *Client) OwnKey() (*client.OwnAPIKey, error) {
	c.contacts.asking.Lock()
	defer c.contacts.asking.Unlock()
	question := keyAtNode{c.APIKey, c.Base.String()}
	if answer, asked := c.contacts.ownKeys[question]; asked {
		return answer.key, answer.err
	}
	key, err := c.askOwnKey()
	if err != nil && !isUnknownKey(err) {
		return nil, err
	}
	if c.contacts.ownKeys == nil {
		c.contacts.ownKeys = map[keyAtNode]ownKeyAnswer{}
	}
	c.contacts.ownKeys[question] = ownKeyAnswer{key, err}
	return key, err
}

// isUnknownKey reports whether an error is a node's refusal of an API key that is not valid there.
func isUnknownKey(err error) bool {
	fault, ok := errors.AsType[*Fault](err)
	return ok && fault.Refusal != nil && fault.Refusal.Status == http.StatusUnauthorized
}

func (c *Client) askOwnKey() (*client.OwnAPIKey, error) {
	asker := *c
	asker.public = false // the question makes no sense without the key
	asker.asksOwnKey = true
	request := reply.Request{Method: http.MethodGet, Target: "/api-key"}
	answer, err := asker.Ask(request.Method, request.Target, "", nil)
	if err != nil || answer.Status == http.StatusNotFound { // a proxy may pass on only the routes that it knows
		return nil, err
	}
	key, _, err := decodeAnswer[client.OwnAPIKey](&asker, request, answer, reply.Decode)
	if err != nil {
		return nil, err
	}
	if key.IssuerID, err = IssuerArgument(key.IssuerID); err != nil {
		return nil, WrongAnswer("%w", err)
	}
	return key, nil
}

// ownKeyOrWarning is OwnKey, but it warns once in a run if the node cannot tell.
func (c *Client) ownKeyOrWarning() (*client.OwnAPIKey, error) {
	key, err := c.OwnKey()
	if key != nil || err != nil {
		return key, err
	}
	if _, warned := c.contacts.unchecked.LoadOrStore(c.Base.Host, true); !warned {
		c.note("warning: the command cannot check whose API key this is. The node at %s probably runs an "+
			"older version.", c.Base.Host)
	}
	return nil, nil //nolint:nilnil // as with OwnKey
}

// HasScope reports whether the client's API key has one of some scopes, and whether the node has said
// so. It is for choosing a hint, so it does not wait for a busy node.
func (c *Client) HasScope(scopes ...string) (has, known bool) {
	impatient := *c
	impatient.Patience = 0
	key, err := impatient.OwnKey()
	if err != nil || key == nil {
		return false, false
	}
	return slices.ContainsFunc(scopes, func(scope string) bool { return slices.Contains(key.Scopes, scope) }), true
}

// judgeKey decides whether the hint of a refusal may repeat the user's --api-key-file. The commands below
// `mir issuer` need the scope manage, which the key of a shop's server lacks. c may be nil.
func (c *Client) judgeKey(fault *Fault) {
	// Unless the node says otherwise, a key that needs a new one beside it cannot create that one.
	fault.needsOtherKey = strings.Contains(fault.Hint, reply.RouteOf(http.MethodPost, "/issuers/*/api-keys").Command)
	gaveKey := c != nil && !c.asksOwnKey && c.APIKey != "" && c.cmd.Flags().Changed(FlagAPIKeyFile)
	if !gaveKey || fault.Refusal.Status != http.StatusForbidden || !strings.Contains(fault.Hint, "mir issuer ") {
		return
	}
	if manages, known := c.HasScope("manage"); known {
		fault.needsOtherKey = !manages
	}
}
