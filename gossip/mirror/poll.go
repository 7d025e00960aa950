package mirror

import (
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"

	"mirnode/gossip/planner"
	"mirnode/internal/serving/peers"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
)

// logsAnswer is the answer to GET /log/heads.
type logsAnswer struct {
	Logs []logAnswer `json:"heads"`
	Next string      `json:"next"`
}

type logAnswer struct {
	Origin     string `json:"origin"`
	Checkpoint string `json:"checkpoint"`
	Frozen     bool   `json:"frozen"`
}

// LogStatuses polls a peer: it reads the checkpoints that changed there since the cursor ("" for
// all) and returns the signed ones as hints, with the next cursor. Nothing else that the peer says
// of a log counts, and logs that are not mirrored are ignored.
//
// A checkpoint that contradicts the mirror is a fork: the proof is kept and the origin frozen. The
// peer that showed it did nothing wrong.
//
// A checkpoint of the local log that is ahead of it closes that log until Confirm has recovered the
// rest.
//
// A checkpoint that is invalid or cannot be compared fails the poll, but only after all others have
// been compared, so that one log cannot hide the fork of another. After an error the cursor is since.
func (m *Mirror) LogStatuses(ctx context.Context, p peers.Peer, since string) ([]planner.Hint, string, error) {
	var hints []planner.Hint
	var failed error // the first
	next, began := since, m.now()
	before, _ := m.store.LogStatus(p.Origin.String())
	for range maxLogPages {
		data, err := m.get(ctx, p, "/log/heads?since="+url.QueryEscape(next), maxLogsBytes)
		if err != nil {
			return hints, since, fmt.Errorf("reading the checkpoints that %s holds: %w", p.Domain, err)
		}
		var answer logsAnswer
		if err := json.Unmarshal(data, &answer); err != nil || len(answer.Logs) > maxLogs ||
			len(answer.Next) > maxCursor {
			return hints, since, m.invalid(p.Domain, "its list of logs is malformed or too long")
		}
		frozen := false // the peer has a frozen log that is not frozen here
		for i := range answer.Logs {
			hint, ok, err := m.checkLog(ctx, p, &answer.Logs[i])
			if err != nil && failed == nil {
				failed = err
				m.noteInvalid(err)
			}
			if ok {
				if hint.Origin == planner.OriginID(before.Hash) && hint.Size < before.Checkpoint.Size {
					m.noteRollback(p.Origin, before.Checkpoint.Size, hint.Size)
				}
				hints = append(hints, hint)
				frozen = frozen || answer.Logs[i].Frozen
			}
		}
		if frozen {
			if _, err := m.LearnForks(ctx, p); err != nil {
				return hints, since, err
			}
		}
		last := answer.Next == next || len(answer.Logs) == 0
		if next = answer.Next; last {
			break
		}
	}
	if failed != nil {
		return hints, since, failed
	}
	m.polled(ctx, p, hints, since == "", before.Size, began)
	return hints, next, nil
}

// invalid makes an InvalidDataError and records it.
func (m *Mirror) invalid(domain, format string, args ...any) error {
	err := invalidData(domain, format, args...)
	m.noteInvalid(err)
	return err
}

// checkLog checks one log's checkpoint. It returns false if the planner learns nothing from it.
func (m *Mirror) checkLog(ctx context.Context, p peers.Peer, h *logAnswer) (planner.Hint, bool, error) {
	if m.noteNextLog(p, h.Origin) {
		// A successful poll is evidence that the peer's next log has not begun, so its entries would look backdated.
		return planner.Hint{}, false, fmt.Errorf("the descriptor for the log %s has not arrived yet", h.Origin)
	}
	origin, err := protocol.ParseOrigin(h.Origin)
	key, ok := m.key(h.Origin)
	if err != nil || !ok {
		if owner, admitted := m.registry.Peer(origin.Domain); admitted {
			m.noteNextLog(owner, h.Origin)
		}
		return planner.Hint{}, false, nil // not mirrored, or a name of a later version
	}
	if m.isRetired(h.Origin) {
		return planner.Hint{}, false, nil // its key no longer says how long it is
	}
	c, err := translog.ParseCheckpoint([]byte(h.Checkpoint), key)
	if err != nil && origin != m.own.Origin && underOtherKey(p, []byte(h.Checkpoint), key) {
		return planner.Hint{}, false, nil
	}
	if own, _ := m.store.LogStatus(h.Origin); errors.Is(err, translog.ErrSignature) && origin == m.own.Origin &&
		(own.Size == 0 || m.store.OtherKey()) {
		return planner.Hint{}, false, nil // this node may have lost its key, which is not the peer's fault
	}
	if err != nil {
		return planner.Hint{}, false, invalidData(p.Domain, "its checkpoint of %s: %v", origin, err)
	}
	hint := planner.Hint{Origin: planner.OriginID(origin.Hash()), Size: c.Size, Root: [4]byte(c.Root[:4])}
	held, ok := m.store.LogStatus(h.Origin)
	if ok && held.Frozen {
		return planner.Hint{}, false, nil
	}
	if !held.Own {
		m.signed.note(h.Origin, c.Size)
	}
	remote := m.remote(p, origin, key)
	switch {
	case held.Own && c.Size > held.Size:
		m.ownAhead(ctx, remote, held, c)
		return planner.Hint{}, false, nil
	case ok && c.Size <= held.Size:
		if err := m.compare(ctx, remote, held, c); err != nil {
			if _, forked := errors.AsType[*ForkError](err); forked {
				return planner.Hint{}, false, nil // the fork is logged and kept; go on with the other logs
			}
			return planner.Hint{}, false, err
		}
	default:
		m.ahead.note(h.Origin, aheadCheckpoint{peer: p, c: c})
	}
	return hint, true, nil
}

// compare checks that a signed checkpoint, of at most the size that is held, is on the history that
// is held. If it is not, it proves and keeps the fork and returns a *ForkError.
func (m *Mirror) compare(ctx context.Context, remote *remoteLog, held store.LogStatus, c translog.Checkpoint) error {
	root, err := m.heldRoot(ctx, held, c.Size)
	if err != nil {
		return storeFailure("reading our tiles", err)
	}
	if root == c.Root {
		return nil
	}
	return m.fork(ctx, remote, c)
}

// ownAhead is called when a peer holds a signed checkpoint of the local log that is ahead of it.
// The data folder is then an older copy, and a write would fork the log. The log takes no more
// entries, and Confirm recovers the rest.
func (m *Mirror) ownAhead(ctx context.Context, remote *remoteLog, held store.LogStatus, c translog.Checkpoint) {
	if _, forked := errors.AsType[*ForkError](m.fork(ctx, remote, c)); forked {
		return
	}
	if err := m.store.RequireCheckpoint(ctx, c, remote.peer.Domain); err != nil {
		m.log.Error("a peer holds more of this node's local log than this node", "peer", remote.peer.Domain,
			"size", c.Size, "held", held.Size, "error", err)
	}
}

// hashPath is an origin's path below /mirror/.
func hashPath(origin protocol.Origin) string {
	hash := origin.Hash()
	return "/mirror/" + hex.EncodeToString(hash[:])
}
