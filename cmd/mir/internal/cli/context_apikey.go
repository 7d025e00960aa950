package cli

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"strings"

	"github.com/spf13/cobra"

	"mirnode/internal/base/pemfile"
)

// This file gives a client the API key of a command's context.

// MaxAPIKeyBytes bounds an API key. Those of this project have less than 100 bytes.
const MaxAPIKeyBytes = 512

// addAPIKey gives a client the API key for its node, if there is one. The key of the flag is for
// any node. The key in the variable is only for the node in MIR_NODE, or without that for the node
// of --node. The identity's key is only for the identity's home.
func (c *Context) addAPIKey(node *Client) (err error) {
	switch {
	case c.cmd.Flags().Changed(FlagAPIKeyFile):
		node.APIKeyFile, c.APIKeyFrom = Flag(c.cmd, FlagAPIKeyFile), FromFlag
	case c.HasVariableKey() && node.IsAt(c.variableKeyNode):
		c.APIKeyFrom = FromVariable
		node.APIKey, err = cleanAPIKey("env "+EnvAPIKey, c.variableKey)
		return err
	case node.IsAt(c.File.Node):
		c.APIKeyFrom = FromIdentity
		if node.APIKeyFile, err = c.File.Resolve(c.File.APIKeyFile); err != nil {
			return err
		}
	case c.HasVariableKey() && node.Domain != "" && node.Domain == c.variableKeyNode && !node.public:
		return WithHint(EnvAPIKey+" needs the node's URL, and "+node.Domain+" is a domain",
			"If "+node.Base.String()+" is the node that created the key, set "+EnvNode+" to that URL.")
	}
	if node.APIKeyFile != "" {
		node.APIKey, err = ReadAPIKey(c.cmd, node.APIKeyFile)
	}
	return err
}

// OfferAPIKeyToRead is OfferAPIKey for public data. If the node refuses the key, the client repeats
// its request without it. A client of several nodes gets no key.
func (c *Client) OfferAPIKeyToRead() error {
	if c.Several() {
		return nil
	}
	c.public = true
	return c.OfferAPIKey()
}

// OfferAPIKey adds the API key for the client's node, for requests that may also work without one.
// A key that was only found, and cannot be read, gives a warning instead of an error. At the
// identity's home, a key of another issuer in MIR_API_KEY is misuse. After an error, the client has
// no key.
func (c *Client) OfferAPIKey() error {
	context := ReadContext(c.cmd)
	if context.File.ignored {
		Note(c.cmd, "%s is not used: %s. If it is yours, name it with --%s.",
			context.File.path, whyUntrusted(c.cmd), FlagIdentity)
	}
	err := context.File.err
	if err == nil {
		err = context.addAPIKey(c)
	}
	if err == nil {
		if err = context.checkOfferedKey(c); err != nil {
			c.APIKey = ""
		}
		return err
	}
	named := c.cmd.Flags().Changed(FlagAPIKeyFile) || c.cmd.Flags().Changed(FlagIdentity) ||
		(context.HasVariableKey() && !c.public)
	if named || errors.Is(err, ErrInterrupted) {
		return err
	}
	c.APIKey = ""
	Note(c.cmd, "warning: the request was sent without the API key: %s", FaultOf(err).Message)
	return nil
}

// ReadAPIKey reads the API key in a file, in a pipe, in env:NAME, or in standard input for "-".
func ReadAPIKey(cmd *cobra.Command, path string) (string, error) {
	data, err := ReadText(cmd, path, MaxAPIKeyBytes)
	if errors.Is(err, fs.ErrNotExist) {
		return "", WithHint("there is no API key at "+path,
			"Name its file with --"+FlagAPIKeyFile+", or set "+EnvAPIKey+
				". A lost key is not shown again: the node's operator creates a new one (mir admin issuer api-key "+
				"new), and `mir issuer api-key use FILE` installs it.")
	} else if err != nil {
		return "", err
	}
	WarnOfReaders(cmd, path)
	key := string(bytes.TrimSpace(data))
	if key == "" {
		return "", fmt.Errorf("%s is empty, so it contains no API key", path)
	}
	return cleanAPIKey(path, key)
}

// cleanAPIKey refuses characters that are not allowed in a header. The key is never printed: it may
// be valid but for a typing mistake.
func cleanAPIKey(from, key string) (string, error) {
	key = strings.TrimSpace(FlagText(key))
	if strings.IndexFunc(key, func(r rune) bool { return r <= ' ' || r > '~' }) >= 0 {
		return "", WithHint(from+" contains no API key: it has spaces, line breaks or other characters that no key has",
			"An API key is one word that starts with mir_.")
	}
	return key, nil
}

// WarnOfReaders warns if others can read a file with a secret.
func WarnOfReaders(cmd *cobra.Command, path string) {
	if path != StdinName && pemfile.ReadableByOthers(path) {
		Note(cmd, "warning: %s can be read by other users; fix it with: chmod %s %s", path,
			pemfile.PrivateMode(path), ShellQuote(path))
	}
}
