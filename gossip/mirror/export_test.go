package mirror

import (
	"context"

	"mirnode/internal/serving/peers"
	"mirnode/protocol"
	"mirnode/translog"
)

// PullCheckpoint is the pull that a request for a cosignature starts.
func (m *Mirror) PullCheckpoint(
	ctx context.Context, from peers.Peer, origin protocol.Origin, c translog.Checkpoint,
) error {
	_, err := m.pullTo(ctx, from, origin, upTo(c))
	return err
}
