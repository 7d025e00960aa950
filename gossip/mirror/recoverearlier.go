package mirror

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"

	"golang.org/x/mod/sumdb/note"

	"mirnode/internal/base/contain"
	"mirnode/internal/serving/peers"
	"mirnode/protocol"
	"mirnode/translog"
)

// RecoverEarlier copies from peers what they hold of this node's earlier logs beyond its own
// copies. A node that lost data and began its next log would otherwise lack claims that others
// still have. It returns the first error other than invalid data: the caller then asks again later.
func (m *Mirror) RecoverEarlier(ctx context.Context) error {
	var failed error
	for epoch := m.own.Origin.Epoch - 1; epoch >= 1; epoch-- {
		origin := m.own.Origin
		origin.Epoch = epoch
		if m.isRetired(origin.String()) {
			continue // it has another key, and package past fetches it
		}
		for _, p := range m.registry.Admitted() {
			if err := m.recoverEarlierFrom(ctx, p, origin); err != nil && failed == nil {
				failed = fmt.Errorf("this node's earlier log %s at %s: %w", origin, p.Domain, err)
			}
			if ctx.Err() != nil {
				return ctx.Err()
			}
		}
	}
	return failed
}

func (m *Mirror) recoverEarlierFrom(ctx context.Context, p peers.Peer, origin protocol.Origin) error {
	key, _ := m.originKey(origin)
	remote := m.remote(p, origin, key)
	c, err := contain.Value(m.log, func() (translog.Checkpoint, error) { return remote.checkpoint(ctx) })
	// it has none, or one that a lost key signed
	if errors.Is(err, ErrBehind) || isInvalidData(err) {
		return nil
	}
	for err == nil {
		held, _ := m.store.LogStatus(origin.String())
		unsigned := held.Checkpoint.Note == nil && held.Size == c.Size // it was damaged
		if held.Frozen || held.Processed >= c.Size && !unsigned {
			return nil
		}
		if _, err = m.pullTo(ctx, p, origin, upTo(c)); err != nil {
			break
		}
		now, _ := m.store.LogStatus(origin.String())
		if now.Processed <= held.Processed && now.Checkpoint.Size <= held.Checkpoint.Size {
			return ErrBehind
		}
	}
	return err
}

// originKey returns the verifier for the checkpoints of a log that may be mirrored: a peer's log,
// a retired log, or an earlier one of this node.
func (m *Mirror) originKey(origin protocol.Origin) (note.Verifier, bool) {
	own := m.own
	if origin.Domain != own.Origin.Domain || m.isRetired(origin.String()) {
		return m.registry.OriginKey(origin.String())
	}
	if origin.Network != own.Origin.Network || origin.Epoch >= own.Origin.Epoch {
		return nil, false
	}
	v, err := translog.NewVerifier(origin.String(), own.Key.Public().(ed25519.PublicKey))
	return v, err == nil
}
