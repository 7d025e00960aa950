package node

import (
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"time"

	"github.com/gofrs/flock"

	"mirnode/internal/base/atomicfile"
	"mirnode/internal/base/wait"
	"mirnode/store"
)

// readyInfo is the content of the ready file.
type readyInfo struct {
	URL      string `json:"url"`
	Operator string `json:"operator"` // "" if there is none
	Gossip   string `json:"gossip"`   // "" if there is none
	PID      int    `json:"pid"`
}

// settleWithin bounds AwaitStart. A node needs that long only if it waits for a peer that is silent.
const settleWithin = 15 * time.Second

// AwaitStart returns once the node accepts claims, or has found that it must wait for its peers or its
// operator. It returns after 15 seconds at the latest, or when ctx ends. Run must have been started.
func (n *Node) AwaitStart(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, settleWithin)
	defer cancel()
	for !n.backend.settled() {
		if !wait.For(ctx, 5*time.Millisecond) {
			return
		}
	}
}

// settled is false from the start until the node knows whether its log may take entries.
func (p *parts) settled() bool {
	if p.sharing.follows() {
		return p.leader.hasStarted()
	}
	err := p.store.Ready()
	_, explained := errors.AsType[*store.StoppedError](err)
	return explained || !errors.Is(err, store.ErrNotConfirmed)
}

func (p *process) settled() bool {
	s, r := p.current()
	return s == failed || r != nil && r.parts.settled()
}

// WriteReady writes the ready file, if one is configured, in one step, so that nobody reads a part
// of it. It may be called from New's return on, but only after AwaitStart does the file mean that the
// node has finished starting. The file stays locked until RemoveReady or the end of the process, so a
// reader can tell it from one that a killed node has left.
func (n *Node) WriteReady() error {
	if n.config.ReadyFile == "" {
		return nil
	}
	note, err := json.Marshal(readyInfo{
		URL: n.URL(), Operator: n.Operator(), Gossip: n.GossipAddress(), PID: os.Getpid(),
	})
	if err != nil {
		return err
	}
	pending, err := atomicfile.Begin(n.config.ReadyFile, 0o644)
	if err != nil {
		return err
	}
	defer pending.Discard()
	if _, err := pending.Write(append(note, '\n')); err != nil {
		return err
	}
	n.readyLock = flock.New(pending.Name(), flock.SetFlag(os.O_RDONLY))
	_, _ = n.readyLock.TryLock() // some file systems have no locks
	return pending.Commit()
}

// RemoveReady removes the ready file.
func (n *Node) RemoveReady() error {
	if n.config.ReadyFile == "" {
		return nil
	}
	if n.readyLock != nil {
		defer n.readyLock.Unlock() //nolint:errcheck // the end of the process unlocks it too
	}
	if err := os.Remove(n.config.ReadyFile); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// removeStaleReady removes a ready file that no running node has locked.
func removeStaleReady(path string) {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return
	}
	lock := flock.New(path, flock.SetFlag(os.O_RDONLY))
	defer lock.Unlock() //nolint:errcheck // the lock was only tried
	if locked, _ := lock.TryRLock(); locked {
		_ = os.Remove(path) // WriteReady reports a folder that cannot be written
	}
}
