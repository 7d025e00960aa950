package cli

import (
	"net/http"
	"slices"
	"strings"

	"mirnode/client"
)

// OwnKey asks the node whose API key the client has. It returns nil for a node before 1.0, which cannot
// tell.
func (c *Client) OwnKey() (*client.OwnAPIKey, error) {
	key, _, err := Get[client.OwnAPIKey](c, "/api-key")
	switch {
	case err != nil && lacksRoute(FaultOf(err).Refusal):
		return nil, nil //nolint:nilnil // see above
	case err != nil:
		return nil, err
	}
	if key.IssuerID, err = IssuerArgument(key.IssuerID); err != nil {
		return nil, WrongAnswer("%w", err)
	}
	return key, nil
}

// HasScope reports whether the client's API key has a scope, and whether the node has said so. It is
// for choosing a hint, so it does not wait for a busy node.
func (c *Client) HasScope(scope string) (has, known bool) {
	impatient := *c
	impatient.Patience = 0
	key, err := impatient.OwnKey()
	if err != nil || key == nil {
		return false, false
	}
	return slices.Contains(key.Scopes, scope), true
}

// judgeKey decides whether the hint of a refusal may repeat the user's --api-key-file. The commands below
// `mir issuer` need the scope manage, which the key of a shop's server lacks. c may be nil.
func (c *Client) judgeKey(fault *Fault) {
	// Unless the node says otherwise, a key that needs a new one beside it cannot create that one.
	fault.needsOtherKey = strings.Contains(fault.Hint, commandOfRoute["POST /issuers/*/api-keys"])
	gaveKey := c != nil && c.APIKey != "" && c.cmd.Flags().Changed(FlagAPIKeyFile)
	if !gaveKey || fault.Refusal.Status != http.StatusForbidden || !strings.Contains(fault.Hint, "mir issuer ") {
		return
	}
	if manages, known := c.HasScope("manage"); known {
		fault.needsOtherKey = !manages
	}
}
