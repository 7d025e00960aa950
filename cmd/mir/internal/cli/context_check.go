package cli

import (
	"cmp"
	"fmt"
	"strings"

	"mirnode/client"
	"mirnode/internal/format/reply"
)

// This file keeps a command from acting for the wrong issuer. If the API key and the issuer
// disagree, neither wins, because either may be the mistake: a stale variable, or a script in the
// wrong folder.

// keyMustMatch reports whether the API key has to be one of IssuerID. Only an explicit
// --api-key-file may override an identity that was merely found in the folder.
func (c *Context) keyMustMatch() bool {
	overrides := c.APIKeyFrom == FromFlag && c.IssuerFrom == FromIdentity && !c.File.named
	return c.IssuerID != "" && !overrides
}

// checkAPIKey asks the node whose API key a client has, and refuses a key of the wrong issuer. If
// the node cannot tell, it warns and returns nil. It also returns nil for a key that the node does
// not know, if the issuer is known: the node will refuse the request itself, and can then name the
// issuer's home.
func (c *Context) checkAPIKey(node *Client) (*client.OwnAPIKey, error) {
	if node.APIKey == "" {
		return nil, nil //nolint:nilnil // there is no key to ask about
	}
	if c.keyMustMatch() {
		if _, err := IssuerArgument(c.IssuerID); err != nil {
			return nil, err
		}
	}
	key, err := node.ownKeyOrWarning()
	switch {
	case isUnknownKey(err) && c.IssuerID != "":
		return nil, nil //nolint:nilnil // see above
	case key != nil && c.keyMustMatch() && !strings.EqualFold(key.IssuerID, c.IssuerID):
		return nil, c.disagreement(node, key)
	case key != nil && c.contradictsUnused(node, key):
		return nil, Misuse(WithHint(
			fmt.Sprintf("the API key in %s belongs to %s, but %s names %s", EnvAPIKey, cmp.Or(key.Domain, key.IssuerID),
				c.File.path, Printable(c.File.unused.IssuerID)),
			"Nothing was changed. To use that file, unset "+EnvAPIKey+". "+c.nearbyIdentity()))
	}
	return key, err
}

// contradictsUnused reports whether the key in the variable is not that of an identity in this folder which
// does not count, such as one whose folder was renamed.
func (c *Context) contradictsUnused(node *Client, key *client.OwnAPIKey) bool {
	unused := c.File.unused
	if unused == nil || c.APIKeyFrom != FromVariable || c.IssuerID != "" {
		return false
	}
	return node.IsAt(unused.Node) && !strings.EqualFold(key.IssuerID, unused.IssuerID)
}

// checkGivenKey is checkAPIKey for a command that may only read. It spares the request if the key
// and the issuer both come from the identity.
func (c *Context) checkGivenKey(node *Client) error {
	bothSaved := c.APIKeyFrom == FromIdentity && c.IssuerFrom == FromIdentity
	if bothSaved || !c.keyMustMatch() {
		return nil
	}
	_, err := c.checkAPIKey(node)
	return err
}

// checkOfferedKey is checkAPIKey for a key that a request does not need. The identity says nothing
// about the keys for other nodes, and the request itself deals with a key that the node refuses.
func (c *Context) checkOfferedKey(node *Client) error {
	if c.APIKeyFrom != FromVariable || !node.IsAt(c.File.Node) {
		return nil
	}
	_, err := c.checkAPIKey(node)
	if err != nil && FaultOf(err).Refusal != nil && !FaultOf(err).Refusal.Temporary() {
		return nil
	}
	return err
}

// disagreement returns the error for an API key of another issuer.
func (c *Context) disagreement(node *Client, key *client.OwnAPIKey) error {
	owner := key.IssuerID
	if key.Domain != "" {
		owner = key.Domain + " (" + key.IssuerID + ")"
	}
	issuerSource := c.File.path
	if c.IssuerFrom == FromFlag {
		issuerSource = "--" + c.issuerFlag
	}
	keySource := InputName(node.APIKeyFile)
	remedy := "name one of its API keys with --" + FlagAPIKeyFile
	switch {
	case c.APIKeyFrom == FromVariable:
		keySource = EnvAPIKey
		remedy = "unset " + EnvAPIKey + ", or " + remedy
	case c.APIKeyFrom != FromFlag && c.IssuerFrom == FromIdentity:
		remedy = "install one of its API keys with `mir issuer api-key use FILE`"
	}
	return Misuse(WithHint(
		fmt.Sprintf("the API key in %s belongs to %s, but %s names %s", keySource, owner, issuerSource, c.IssuerID),
		"Nothing was changed. To act for the issuer that "+issuerSource+" names, "+remedy+"."))
}

// CheckAPIKey returns what the node says about the client's API key. It fails if the key is not
// valid, or belongs to another issuer than the command's. If the node cannot tell, it warns and
// returns nil. The client must come from a [Context].
func (c *Client) CheckAPIKey() (*client.OwnAPIKey, error) {
	if _, err := c.OwnKey(); err != nil {
		return nil, err
	}
	return c.context.checkAPIKey(c)
}

// actsForIssuer reports whether the client belongs to a command of the kind ActsForIssuer.
func (c *Client) actsForIssuer() bool { return c.context != nil && c.context.kind == ActsForIssuer }

// BeforeWriting checks the API key, and says once in a run for whom and where the command acts. Ask
// calls it by itself. Call it before a write through [Client.Node], and before asking for a
// confirmation.
func (c *Client) BeforeWriting() error {
	if !c.actsForIssuer() {
		return nil
	}
	key, err := c.context.checkAPIKey(c)
	if err != nil {
		return err
	}
	whom := "the issuer of the API key"
	switch {
	case key != nil:
		whom = cmp.Or(key.Domain, key.IssuerID)
	case c.context.keyMustMatch() && c.context.APIKeyFrom != FromVariable: // an unchecked variable may be stale
		whom = c.context.IssuerID
	}
	if _, said := c.contacts.announced.LoadOrStore(c.Base.Host, true); !said {
		c.note("Acting for %s at %s.", whom, c.Base.Host)
		if c.context.File.trusted { // an earlier release may have created the folder
			_ = KeepOutOfGit(c.context.File.Folder()) // a read-only folder must not stop the command
		}
	}
	return nil
}

// guard runs the checks that must precede a request. Its error never counts as a lost answer.
func (c *Client) guard(method, path string) (err error) {
	switch {
	case !c.actsForIssuer() || c.asksOwnKey:
	case reply.RouteOf(method, path).Effect == reply.Reads:
		err = c.context.checkGivenKey(c)
	default:
		err = c.BeforeWriting()
	}
	if err != nil {
		return notSentError{err}
	}
	return nil
}

// notSentError is the failure of a check, after which the request itself was not sent.
type notSentError struct{ error }

// Unwrap returns the error of the check.
func (e notSentError) Unwrap() error { return e.error }
