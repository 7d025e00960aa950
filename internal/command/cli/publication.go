package cli

import (
	"context"
	"errors"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"mirnode/client"
	"mirnode/internal/base/lazyregexp"
)

// A command that has added records to a node's log ends with a warning if no other node has them. The
// warning never changes the exit code, because the node has accepted the records.

// loggingRoute matches the paths of the requests that log a signer's records.
var loggingRoute = lazyregexp.New(
	`^/((claims|assertions)(/batch)?|declarations/[^/]+|(assertions|issuers)/.+/(revoke|supersede|content-code))(\?|$)`)

const (
	// publicationTimeout is longer than a node waits for its peers.
	publicationTimeout = 12 * time.Second
	// noPeersFile is created beside an identity once its owner has been told that the node has no peers.
	noPeersFile = ".no-peers"
)

// writerKey finds, in a command's context, the client through which the command last logged a record.
type writerKey struct{}

// watchWrites returns the context for a command, and the function to call after the command.
func watchWrites(ctx context.Context) (_ context.Context, report func()) {
	writer := new(atomic.Pointer[Client])
	return context.WithValue(ctx, writerKey{}, writer), func() {
		if c := writer.Load(); c != nil {
			c.notePublication(ctx)
		}
	}
}

// Wrote notes that the command has logged a record at the client's node. Ask calls it by itself.
func (c *Client) Wrote() {
	if writer, ok := c.cmd.Context().Value(writerKey{}).(*atomic.Pointer[Client]); ok {
		writer.Store(c)
	}
}

// logsRecord reports whether a request with that answer has added a record to the node's log.
func logsRecord(method, path string, status int) bool {
	return method == http.MethodPost && status/100 == 2 && loggingRoute.MatchString(path)
}

// notePublication warns if no other node has the records of the client's node. It says nothing if the
// node cannot tell.
func (c *Client) notePublication(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, publicationTimeout)
	defer cancel()
	node, err := client.New(c.Base.String(), client.Options{HTTP: c.HTTP, UserAgent: "mir"})
	if err != nil {
		return
	}
	p, err := node.Publication(ctx)
	if err != nil {
		return
	}
	switch p.State {
	case client.PublicationNoPeers:
		if c.firstNoPeersNote() {
			Note(c.cmd, "%s has no peers, so people who ask other nodes will not find what you sign there.", c.Base.Host)
		}
	case client.PublicationFailed, client.PublicationPending:
		Note(c.cmd, "warning: %s has saved what you sent, but no other node has confirmed receiving it, so people "+
			"who ask other nodes may not find it yet.", c.Base.Host)
		for _, reason := range p.Reasons {
			Note(c.cmd, "  %s", reason)
		}
		Note(c.cmd, "You do not need to send it again. If this continues, tell the node's operator. To check again, "+
			"open %s", c.Base.JoinPath("log", "publication"))
	}
}

// firstNoPeersNote reports whether the issuer has yet to hear that its home has no peers, and remembers
// that it has now.
func (c *Client) firstNoPeersNote() bool {
	if c.IdentityFolder == "" {
		return false
	}
	file, err := os.OpenFile(filepath.Join(c.IdentityFolder, noPeersFile), os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	if err == nil {
		_ = file.Close() // it is empty
	}
	return !errors.Is(err, fs.ErrExist)
}
