package mirror

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"mirnode/internal/serving/peers"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
)

// pinSpace is the state that holds the checkpoint by which a mirror's prefix was last proven, while
// the mirror is shorter than it. It is needed to prove a fork that shows meanwhile.
const pinSpace = "mirror-pins"

// pin stores the checkpoint that the mirror's prefix was proven with.
func (m *Mirror) pin(ctx context.Context, c translog.Checkpoint) error {
	return storeFailure("keeping a checkpoint", m.store.PutState(ctx, pinSpace, c.Origin, c.Note))
}

// pinned returns that checkpoint, if there is one.
func (m *Mirror) pinned(origin string) (translog.Checkpoint, bool) {
	key, ok := m.key(origin)
	if !ok {
		return translog.Checkpoint{}, false
	}
	all, err := m.store.State(pinSpace)
	if err != nil || all[origin] == nil {
		return translog.Checkpoint{}, false
	}
	c, err := translog.ParseCheckpoint(all[origin], key)
	return c, err == nil
}

// fork is called with a signed checkpoint that seems to contradict the mirror. It tries to prove
// the fork from the checkpoint's tiles or the local ones, and stores the proof, which freezes the
// origin; the error is then a *ForkError. Without a proof the error is the peer's: it went away, or
// has no tree for the checkpoint.
func (m *Mirror) fork(ctx context.Context, remote *remoteLog, c translog.Checkpoint) error {
	if m.isRetired(c.Origin) {
		return errOtherHistory
	}
	held, _ := m.store.LogStatus(c.Origin)
	var checkpoints []translog.Checkpoint
	if pin, ok := m.pinned(c.Origin); ok && pin.Size > held.Checkpoint.Size {
		checkpoints = append(checkpoints, pin)
	}
	if held.Checkpoint.Note != nil {
		checkpoints = append(checkpoints, held.Checkpoint)
	}
	var failed error
	for _, ours := range checkpoints {
		for _, tiles := range m.tileSources(remote, held, ours, c) {
			proof, err := translog.ProveFork(ctx, tiles, ours, c)
			if err == nil {
				return m.saveFork(ctx, proof, remote.peer.Domain)
			}
			if ctx.Err() != nil {
				return ctx.Err()
			}
			if errors.Is(err, translog.ErrConsistent) {
				break // with this checkpoint; another may prove it
			}
			failed = err
		}
	}
	if failed == nil {
		return ErrBehind
	}
	return fmt.Errorf("a checkpoint of %s that %s shows contradicts this node's copy, and no proof can be made yet: %w",
		c.Origin, remote.peer.Domain, failed)
}

// tileSources returns where to read the tiles of the larger of two checkpoints. Tiles are
// authenticated, wherever they come from.
func (m *Mirror) tileSources(
	remote *remoteLog, held store.LogStatus, ours, theirs translog.Checkpoint,
) []translog.TileReader {
	if theirs.Size >= ours.Size {
		return []translog.TileReader{remote}
	}
	if held.Size >= ours.Size {
		return []translog.TileReader{m.store.Tiles(held.Origin)}
	}
	var list []translog.TileReader // ours is pinned: peers that serve that history have its tree
	for _, p := range m.sources(peers.Peer{}, remote.origin) {
		if p.Domain != remote.peer.Domain {
			list = append(list, m.remote(p, remote.origin, remote.key))
		}
	}
	return list
}

// saveFork stores a proof, which freezes the origin.
func (m *Mirror) saveFork(ctx context.Context, f translog.Fork, foundBy string) error {
	if err := m.store.SaveFork(ctx, f, foundBy); err != nil {
		return storeFailure("keeping a fork proof", err)
	}
	if f.Origin == m.own.Origin.String() {
		m.log.Error("this node's local log has two histories, and accepts no more writes. Find the cause: most "+
			"often, the data folder was restored from a backup while peers held more entries. Then start the next "+
			"epoch (origin.epoch)", "origin", f.Origin, "shown_by", foundBy)
	} else {
		m.log.Error("an origin signed two histories: it is frozen here, and the proof is kept", "origin", f.Origin,
			"shown_by", foundBy)
	}
	return &ForkError{Origin: f.Origin}
}

// forksAnswer is the answer to GET /log/forks.
type forksAnswer struct {
	Forks []struct {
		Origin string          `json:"origin"`
		Proof  json.RawMessage `json:"proof"`
	} `json:"forks"`
}

// LearnForks reads the fork proofs that a peer keeps. It stores the valid ones about the local log
// and admitted origins that are not frozen yet, and returns how many were new. It ignores invalid
// proofs.
func (m *Mirror) LearnForks(ctx context.Context, p peers.Peer) (int, error) {
	data, err := m.get(ctx, p, "/log/forks", maxForksBytes)
	if err != nil {
		return 0, fmt.Errorf("reading the fork proofs of %s: %w", p.Domain, err)
	}
	var answer forksAnswer
	if json.Unmarshal(data, &answer) != nil {
		return 0, m.invalid(p.Domain, "its list of fork proofs is malformed")
	}
	taken := 0
	for i, item := range answer.Forks {
		if i == maxForks {
			break
		}
		key, ok := m.key(item.Origin)
		if origin, err := protocol.ParseOrigin(item.Origin); err == nil && !ok {
			key, ok = m.originKey(origin) // an earlier log of this node
		}
		held, known := m.store.LogStatus(item.Origin)
		if !ok || known && held.Frozen || m.isRetired(item.Origin) {
			continue
		}
		var proof translog.Fork
		if json.Unmarshal(item.Proof, &proof) != nil || proof.Origin != item.Origin || proof.Verify(key) != nil {
			continue
		}
		if origin, err := protocol.ParseOrigin(item.Origin); err == nil && !known {
			if err := m.store.OpenMirror(ctx, origin); err != nil {
				return taken, storeFailure("opening a mirror", err)
			}
		}
		err := m.saveFork(ctx, proof, p.Domain)
		if isStore(err) {
			return taken, err
		}
		taken++
	}
	return taken, nil
}
