package cli

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"mirnode/client"
	"mirnode/internal/base/retry"
	"mirnode/internal/format/reply"
)

// A command that has added records to a node's log ends with a warning if no other node has them. The
// warning never changes the exit code, because the node has accepted the records.

const (
	// publicationTimeout is longer than a node waits for its peers.
	publicationTimeout = 12 * time.Second
	// noPeersFile is created beside an identity once its owner has been told that the node has no peers.
	noPeersFile = ".no-peers"
)

// writes records what a command has changed at nodes.
type writes struct {
	accepted   atomic.Bool            // whether a node has accepted any change
	unanswered atomic.Bool            // whether the answer to any change is missing
	logger     atomic.Pointer[Client] // through which the command last logged a record
}

type writesKey struct{}

// writesOf returns the record in a command's context. Outside Run, it returns one that nobody reads.
func writesOf(ctx context.Context) *writes {
	if w, ok := ctx.Value(writesKey{}).(*writes); ok {
		return w
	}
	return new(writes)
}

// ChangeUnanswered reports whether the command with this context has sent a change and missed the
// answer. It stays true even if a later attempt succeeds.
func ChangeUnanswered(ctx context.Context) bool { return writesOf(ctx).unanswered.Load() }

// watchWrites returns the context for a command, and the function to call after the command.
func watchWrites(ctx context.Context) (_ context.Context, report func()) {
	w := new(writes)
	return context.WithValue(ctx, writesKey{}, w), func() {
		if c := w.logger.Load(); c != nil {
			c.notePublication(ctx)
		}
	}
}

// Wrote notes that the command has logged a record at the client's node. Ask calls it by itself.
func (c *Client) Wrote() {
	w := writesOf(c.cmd.Context())
	w.accepted.Store(true)
	w.logger.Store(c)
}

// noteEffect notes whether an attempt has changed anything at the client's node, or may have.
func (c *Client) noteEffect(o retry.Outcome) {
	switch {
	case reply.RouteOf(o.Method, o.Path).Effect == reply.Reads:
	case o.Status/100 == 2:
		writesOf(c.cmd.Context()).accepted.Store(true)
	case reply.IsLost(o):
		writesOf(c.cmd.Context()).unanswered.Store(true)
	}
}

// notePublication warns if no other node has the records of the client's node. It says nothing if the
// node cannot tell.
func (c *Client) notePublication(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, publicationTimeout)
	defer cancel()
	node, err := client.New(c.Base.String(), client.Options{HTTP: c.HTTP, UserAgent: "mir", Patience: client.NoRetries})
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
	if c.identityFolder == "" {
		return false
	}
	file, err := os.OpenFile(filepath.Join(c.identityFolder, noPeersFile), os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	if err == nil {
		_ = file.Close() // it is empty
	}
	return !errors.Is(err, fs.ErrExist)
}
