package log

import (
	"context"
	"errors"
	"fmt"
	"net/http"

	sumdb "golang.org/x/mod/sumdb/note"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/keysource"
	"mirnode/translog"
)

const unwitnessedHint = "Witnesses cosign every few minutes, and only if the node's operator has asked them to. " +
	"Try again later, at the log's own node."

// witnessedNote reads the newest checkpoint that independent witnesses have cosigned. It returns
// nil if the node has none, or if the command was given no policy.
func (s *source) witnessedNote(ctx context.Context, keys *keysource.LogKeys) ([]byte, error) {
	if keys.Policy == nil {
		return nil, nil
	}
	signed, err := s.log.WitnessedCheckpoint(ctx)
	// A node need not support the parameter, and may then refuse it with 400.
	if refusal, ok := errors.AsType[*client.Error](err); ok &&
		(refusal.Status == http.StatusNotFound || refusal.Status == http.StatusBadRequest) {
		return nil, nil
	}
	return signed, s.explain(ctx, err, "checkpoint")
}

// checkWitnessed checks that a witnessed checkpoint satisfies the policy, and that the newest one
// extends it. If the node has none, the newest one itself must satisfy the policy.
func (s *source) checkWitnessed(
	ctx context.Context, keys *keysource.LogKeys, signed []byte, v sumdb.Verifier, newest translog.Checkpoint,
) (translog.Checkpoint, error) {
	if signed == nil {
		return newest, keys.CheckPolicy(newest, unwitnessedHint)
	}
	c, err := translog.ParseCheckpoint(signed, v)
	if err != nil {
		return c, &cli.Rejection{Fault: "checkpoint", Message: "the witnessed checkpoint: " + err.Error()}
	}
	if c.Size > newest.Size {
		return c, &cli.Rejection{Fault: "checkpoint", Message: fmt.Sprintf(
			"the witnessed checkpoint has %s, but the newest one has only %d", cli.EntryCount(c.Size), newest.Size)}
	}
	root, err := translog.AuthenticatedRoot(ctx, s, newest, c.Size)
	if errors.Is(err, translog.ErrProof) || err == nil && root != c.Root {
		return c, &cli.Rejection{Fault: "policy", Message: "the log that the node serves does not contain the " +
			"checkpoint that the witnesses cosigned"}
	} else if err != nil {
		return c, err
	}
	return c, keys.CheckPolicy(c, unwitnessedHint)
}
