package cli

import (
	"context"
	"net/url"
	"sync"

	"github.com/spf13/cobra"

	"mirnode/internal/base/address"
)

// contacts is what all clients of one run know about nodes.
type contacts struct {
	found     sync.Map   // the URL of each domain's node
	answered  sync.Map   // the hosts that have answered
	confirmed sync.Map   // the URLs at which GET /node has succeeded
	warned    sync.Map   // the hosts that got a credential without TLS
	announced sync.Map   // the hosts for which the command has said whom it acts for
	unchecked sync.Map   // the hosts that cannot say whose API key they get, once the user is warned
	noting    sync.Mutex // keeps the notes of parallel requests apart

	asking  sync.Mutex // guards ownKeys, and is held while a node is asked
	ownKeys map[keyAtNode]ownKeyAnswer
}

type contactsKey struct{}

// WithContacts returns the context for one run of a command. The clients of that run share what they
// learn, such as whether a node has answered.
func WithContacts(ctx context.Context) context.Context {
	return context.WithValue(ctx, contactsKey{}, new(contacts))
}

func contactsOf(cmd *cobra.Command) *contacts {
	if ctx := cmd.Context(); ctx != nil {
		if shared, ok := ctx.Value(contactsKey{}).(*contacts); ok {
			return shared
		}
	}
	return new(contacts)
}

// hasAnswered reports whether a node has answered in this run. node may be nil.
func (c *contacts) hasAnswered(node *url.URL) (answered bool) {
	if node != nil {
		_, answered = c.answered.Load(node.Host)
	}
	return answered
}

// note writes a message for the user. It is safe for concurrent use.
func (c *Client) note(format string, args ...any) {
	c.contacts.noting.Lock()
	defer c.contacts.noting.Unlock()
	Note(c.cmd, format, args...)
}

// warnOfPlainText warns once if the client's credential leaves this machine without TLS. It does not
// refuse, because closed networks rely on plain HTTP.
func (c *Client) warnOfPlainText() {
	local := address.NamesLoopback(c.Base.Host) || isUnderLocalhost(c.Base.Hostname())
	if local || c.Base.Scheme == "https" || c.APIKey+c.Token == "" {
		return
	}
	credential := "the API key"
	if c.APIKey == "" {
		credential = "your session's token"
	}
	if _, warned := c.contacts.warned.LoadOrStore(c.Base.Host, true); !warned {
		c.note("warning: %s and your requests are sent to %s unencrypted. Unless you trust the network, use a URL "+
			"with https://.", credential, c.Base)
	}
}
