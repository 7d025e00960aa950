package mirror

import (
	"context"
	"crypto/ed25519"
	"errors"
	"math"

	"golang.org/x/mod/sumdb/note"

	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
)

// checkCheckpoints verifies the signed checkpoints that the store read from its disk, before
// anybody sees them, and has it forget those that are damaged.
func (m *Mirror) checkCheckpoints(ctx context.Context) error {
	statuses, _ := m.store.LogStatuses(0, math.MaxInt)
	for _, status := range statuses {
		err := errors.Join(m.checkStored(status.Origin, status.Checkpoint.Note),
			m.checkStored(status.Origin, status.Cosigned.Note), m.checkStored(status.Origin, status.Witnessed.Note))
		if err == nil {
			continue
		}
		m.log.Warn("a stored checkpoint is damaged, and will be fetched again", "origin", status.Origin, "error", err)
		if err := m.store.ForgetCheckpoints(ctx, status.Origin); err != nil && !errors.Is(err, store.ErrReadOnly) {
			return storeFailure("forgetting a damaged checkpoint", err)
		}
	}
	return nil
}

// checkStored returns an error for a stored note that is malformed, or that has an invalid signature
// by a known key. A signature by another key is no damage: a node may have replaced its key.
func (m *Mirror) checkStored(name string, signed []byte) error {
	if signed == nil {
		return nil
	}
	if _, err := translog.NoteOrigin(signed); err != nil {
		return err
	}
	origin, err := protocol.ParseOrigin(name)
	if err != nil {
		return err
	}
	key, ok := m.ownKey, origin == m.own.Origin
	if !ok {
		key, ok = m.originKey(origin)
	}
	if !ok {
		return nil
	}
	c, err := translog.ParseCheckpoint(signed, key)
	if err != nil {
		_, err = note.Open(signed, note.VerifierList(key))
		if _, other := errors.AsType[*note.UnverifiedNoteError](err); other {
			return nil
		}
		return err
	}
	_, _, err = c.CheckCosigners(c.CosignerVerifiers(m.cosignerKey))
	return err
}

// cosignerKey is peerKey, but also knows this node's key.
func (m *Mirror) cosignerKey(name string) ed25519.PublicKey {
	if name == m.own.Origin.String() && m.own.Key != nil {
		return m.own.Key.Public().(ed25519.PublicKey)
	}
	return m.peerKey(name)
}

// peerKey returns the key that a peer signs and cosigns with, by the name of its log; nil if it is
// unknown.
func (m *Mirror) peerKey(name string) ed25519.PublicKey {
	origin, err := protocol.ParseOrigin(name)
	if err != nil {
		return nil
	}
	p, _ := m.registry.Peer(origin.Domain)
	return p.LogKey
}
