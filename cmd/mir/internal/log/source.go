package log

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	sumdb "golang.org/x/mod/sumdb/note"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/keysource"
	"mirnode/protocol"
	"mirnode/translog"
)

const (
	// logReaders is how many resources of a log are read in parallel.
	logReaders = 8
	// Patience is the default of --retry-for when reading a log, which is costly to begin again.
	Patience = 5 * time.Minute
	// maxNamedLogs is how many logs a hint names.
	maxNamedLogs = 20
	// faultMissing is the fault of a report where the node lacks the log, or a part of it.
	faultMissing = "missing"
)

// source reads a log from a node, and turns errors into those that end a command. It is a
// translog.LogSource.
type source struct {
	client *cli.Client
	node   *client.Client
	log    *client.Log
	mirror string // the origin of a mirrored log; "" for the node's local log
	prefix string // of the log's resources, for errors
	signed []byte // the checkpoint that was read
}

// newSource returns the node's local log, or the one of --mirror.
func newSource(cmd *cobra.Command, c *cli.Client) (*source, error) {
	if transport, ok := c.HTTP.Transport.(*http.Transport); ok {
		transport.MaxIdleConnsPerHost = logReaders + 1 // with the default, most connections are used once
	}
	node, err := c.Node()
	if err != nil {
		return nil, err
	}
	s := &source{client: c, node: node, log: node.Log(), prefix: "log/"}
	if mirror := cli.Flag(cmd, flagMirror); mirror != "" {
		origin, err := protocol.ParseOrigin(mirror)
		if err != nil {
			return nil, cli.AboutFlag(flagMirror, mirror, err)
		}
		s.useMirror(origin)
	}
	return s, nil
}

func (s *source) useMirror(origin protocol.Origin) {
	s.mirror = origin.String()
	s.log, s.prefix = s.node.Mirror(s.mirror), fmt.Sprintf("mirror/%x/", origin.Hash())
}

// checkpoint reads the checkpoint and verifies it with the log's key.
func (s *source) checkpoint(
	ctx context.Context, keys *keysource.LogKeys,
) (keysource.LogKey, sumdb.Verifier, translog.Checkpoint, error) {
	none := func(err error) (keysource.LogKey, sumdb.Verifier, translog.Checkpoint, error) {
		return keysource.LogKey{}, nil, translog.Checkpoint{}, err
	}
	signed, err := s.Checkpoint(ctx)
	if gone, ok := errors.AsType[*missingError](err); ok {
		return none(s.noLog(ctx, gone))
	} else if err != nil {
		return none(err)
	}
	origin, err := translog.NoteOrigin(signed)
	switch {
	case err != nil && s.isNoNode(ctx):
		return none(cli.Unreachable(cli.WithHint("the node's answer makes no sense: it is not a checkpoint",
			s.client.IsNode())))
	case err != nil:
		return none(&cli.Rejection{Fault: "checkpoint", Message: err.Error()})
	case s.mirror != "" && origin != s.mirror:
		return none(&cli.Rejection{
			Fault: "checkpoint", Message: fmt.Sprintf("the node returned a checkpoint of %s", origin),
		})
	}
	return keys.Verify(ctx, origin, signed)
}

// Checkpoint reads the signed checkpoint, once.
func (s *source) Checkpoint(ctx context.Context) ([]byte, error) {
	if s.signed != nil {
		return s.signed, nil
	}
	signed, err := s.log.Checkpoint(ctx)
	s.signed = signed
	return signed, s.explain(ctx, err, "checkpoint")
}

// ReadTile reads a tile.
func (s *source) ReadTile(ctx context.Context, t translog.Tile) ([]byte, error) {
	data, err := s.log.ReadTile(ctx, t)
	return data, s.explain(ctx, err, t.Path())
}

// ReadEntries reads a bundle of entries.
func (s *source) ReadEntries(ctx context.Context, t translog.Tile) ([]byte, error) {
	data, err := s.log.ReadEntries(ctx, t)
	return data, s.explain(ctx, err, t.EntriesPath())
}

// noLog explains why there is no checkpoint.
func (s *source) noLog(ctx context.Context, gone *missingError) error {
	missing := &cli.Rejection{Fault: faultMissing, Message: gone.Error(), Hint: s.client.IsNode()}
	if s.mirror == "" {
		if about, err := s.node.Node(ctx); err == nil && about.Domain == nil {
			missing.Message = "this node has no domain, so it keeps no log"
			missing.Hint = "`mir node --domain` gives it one; --" + flagMirror + " reads its mirror of another " +
				"node's log."
		}
		return missing
	}
	missing.Message = "the node has no mirror of " + s.mirror
	if held, err := s.node.Logs(ctx, ""); err == nil {
		missing.Hint = "It has no mirror."
		if len(held.Logs) > 0 {
			names := make([]string, len(held.Logs))
			for i, log := range held.Logs {
				names[i] = log.Origin
			}
			slices.Sort(names)
			missing.Hint = "It has the logs " + strings.Join(names[:min(len(names), maxNamedLogs)], ", ") + "."
		}
	}
	return missing
}

// isNoNode reports whether something else than a node answers.
func (s *source) isNoNode(ctx context.Context) bool {
	_, err := s.node.Node(ctx)
	return errors.Is(err, client.ErrAnswer)
}

// missingError is the error for a resource that is missing although the checkpoint covers it.
type missingError struct{ path string }

func (e *missingError) Error() string { return "the node has no " + e.path }

// explain returns the error that ends a command when a resource of the log cannot be read.
func (s *source) explain(ctx context.Context, err error, path string) error {
	refusal, refused := errors.AsType[*client.Error](err)
	switch {
	case err == nil:
		return nil
	case ctx.Err() != nil:
		return ctx.Err()
	case refused && refusal.Status == http.StatusNotFound:
		return cmp.Or[error](s.client.ConfirmNode(refusal), &missingError{s.prefix + path})
	case errors.Is(err, client.ErrAnswer) && !errors.As(err, new(*client.ForeignError)):
		return &cli.Rejection{Fault: "size", Message: err.Error()}
	}
	return s.client.Explain(err)
}
