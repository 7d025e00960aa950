package logindex

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"time"

	"mirnode/client"
	"mirnode/internal/format/vindex"
	"mirnode/translog"
)

// accusationPause is the least time between two examinations of a log's past. Each builds a second
// tree, and any peer can ask for one by reporting an old head.
const accusationPause = 10 * time.Minute

var errBorrowed = errors.New("the keys that a peer gave for missing records do not lead to the signed root")

// fault is the proof of a wrong root.
type fault struct {
	client.IndexFault
	Epoch int `json:"epoch"` // of the key that signed it
}

// wrongHead handles a head whose root differs from the recomputed one.
func (s *Service) wrongHead(ctx context.Context, l *log, head *vindex.Head, right vindex.Hash) error {
	return s.blame(ctx, l, &fault{client.IndexFault{Head: string(head.Note)}, signerEpoch(head)}, right)
}

// wrongEntry handles an index-root entry whose root differs from the recomputed one.
func (s *Service) wrongEntry(ctx context.Context, l *log, index uint64, right vindex.Hash) error {
	status, _ := s.o.Store.LogStatus(l.name)
	f := &fault{Epoch: l.origin.Epoch}
	if index < status.Checkpoint.Size { // a mirror that is catching up has no checkpoint for it yet
		_, receipt, err := s.o.Store.ProveEntry(ctx, status.Checkpoint, index)
		if err != nil {
			return err
		}
		f.Receipt = string(receipt.Marshal())
	} else if !l.borrowed {
		l.loaded = false // the entry is met again after the tree has been rebuilt
		return fmt.Errorf("entry %d has a wrong root of the index, and no checkpoint covers it yet", index)
	}
	return s.blame(ctx, l, f, right)
}

// blame records a fault. If the tree has keys that a peer has stated, that peer may be the liar, so
// it rebuilds the tree instead.
//
// Unlike a fork, a fault does not freeze the log. Its entries are still one history, and readers are
// better off with its denials and revocations than without them.
func (s *Service) blame(ctx context.Context, l *log, f *fault, right vindex.Hash) error {
	if s.o.Follower {
		return l.leaveToLeader()
	}
	if l.borrowed {
		l.loaded, l.distrust = false, true
		l.source++
		return errBorrowed
	}
	return s.keepFault(ctx, l, f, right)
}

func (s *Service) keepFault(ctx context.Context, l *log, f *fault, right vindex.Hash) error {
	if l.fault != nil && l.fault.Epoch >= f.Epoch {
		return nil
	}
	f.Origin, f.Root = l.name, hex.EncodeToString(right[:])
	f.FoundAt, f.FoundBy = s.o.Now().UTC().Truncate(time.Millisecond), s.o.Origin.Domain
	l.mu.Lock()
	l.fault = f
	l.mu.Unlock()
	s.o.Logger.Error("a log has signed a wrong root of its index, so no answer from it can be proved complete until "+
		"its node begins a new log; GET /log/index/faults has the proof", "log", l.name)
	if s.o.Registry != nil {
		s.o.Registry.Complain(l.origin.Domain, fmt.Errorf("it has signed a wrong root of the index of %s", l.name))
	}
	return s.saveState(context.WithoutCancel(ctx), l) // a stop must not lose a proof that readers have seen
}

// noteAccusation remembers a head that a peer reports as wrong, unless this node knows of the fault.
func (s *Service) noteAccusation(l *log, signed string) {
	if signed == "" || l.own {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.accused != nil {
		return
	}
	if head, ok := s.verify(l, signed); ok && (l.fault == nil || l.fault.Epoch < signerEpoch(head)) {
		l.accused = head
	}
}

// examineAccusation recomputes the root of a head that a peer reports as wrong. The log may have shown
// that head to nobody else, and nobody's word is taken for it.
func (s *Service) examineAccusation(ctx context.Context, l *log) error {
	l.mu.Lock()
	head := l.accused
	l.accused = nil
	l.mu.Unlock()
	status, _ := s.o.Store.LogStatus(l.name)
	if head == nil || !l.loaded || head.Size > status.Processed || time.Since(l.accusedAt) < accusationPause {
		return nil
	}
	l.accusedAt = time.Now()
	if root, err := translog.Root(ctx, s.o.Store.Tiles(l.name), head.Size); err != nil || root != head.LogRoot {
		return err
	}
	if err := s.scan(ctx, l, head.Size, 0); err != nil {
		return err
	}
	if err := s.saveRows(ctx, l); err != nil {
		return err
	}
	past := log{tree: vindex.Tree{Folder: s.folder}}
	defer past.tree.Clear()
	err := s.eachSegment(ctx, l, 0, func(end uint64, rows []row) bool {
		past.pending = rows
		past.apply(min(end, head.Size), nil)
		return end < head.Size
	})
	if err != nil || past.applied != head.Size || past.borrowed || past.tree.Root() == head.Root {
		return err
	}
	return s.keepFault(ctx, l, &fault{client.IndexFault{Head: string(head.Note)}, signerEpoch(head)}, past.tree.Root())
}

// Faults returns the proofs of wrong roots, at most one for each log. A nil Service has none.
func (s *Service) Faults() client.IndexFaults {
	answer := client.IndexFaults{Faults: []client.IndexFault{}}
	if s == nil {
		return answer
	}
	for _, l := range s.all() {
		if l.mu.RLock(); l.fault != nil {
			answer.Faults = append(answer.Faults, l.fault.IndexFault)
		}
		l.mu.RUnlock()
	}
	return answer
}
