package logindex

import (
	"context"
	"errors"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/base/contain"
	"mirnode/internal/format/vindex"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
)

const (
	// maxChecks bounds the checks that are kept with a head.
	maxChecks = 3
	// clockSlack is how far a head's time may be ahead of this node's clock, or of an entry that the
	// head does not cover.
	clockSlack = 5 * time.Minute
)

// offer is a verified head that waits until the log is scanned that far.
type offer struct {
	head   vindex.Head
	checks []string
	at     time.Time
	// trusted is set if a process of this node has verified the checks.
	trusted bool
}

// serve makes a head the one that proofs refer to. The caller holds mu.
func (l *log) serve(head *vindex.Head, checks []string) {
	if l.head, l.checks, l.note = head, checks, ""; head != nil {
		l.note, l.signer = string(head.Note), signerEpoch(head)
	}
}

// signerEpoch returns the epoch of the log whose key has signed a head.
func signerEpoch(head *vindex.Head) int {
	signer, _ := protocol.ParseOrigin(vindex.HeadSigner(head.Note)) // ReadHead has parsed it
	return signer.Epoch
}

// discredited returns the latest epoch whose key no longer speaks for a log, or zero. A node recovers
// from a fork or a wrong root by signing the head with its next key. The caller holds mu.
func (l *log) discredited(status *store.LogStatus) (epoch int) {
	if status.Frozen {
		epoch = l.origin.Epoch
	}
	if l.fault != nil {
		epoch = max(epoch, l.fault.Epoch)
	}
	return epoch
}

// sign brings the index of one of the node's own logs up to date, and signs a head if the log has
// changed or a heartbeat is due.
func (s *Service) sign(ctx context.Context, l *log) error {
	now := s.o.Now() // read first, so that the log has no entries before this time that the head lacks
	status, _ := s.o.Store.LogStatus(l.name)
	if err := s.scan(ctx, l, status.Processed, status.Processed); err != nil || !l.loaded {
		return err
	}
	if !s.knowsEnd(l, &status) {
		return nil
	}
	old := l.head
	if old != nil && old.Size == status.Size && s.sameBeat(old.Time, now) && l.signer == s.o.Origin.Epoch {
		return nil
	}
	l.mu.RLock()
	checks := l.checks
	l.mu.RUnlock()
	var failed error
	err := s.advance(ctx, l, status.Size, func(root vindex.Hash) {
		head := vindex.Head{Origin: l.name, Size: status.Size, LogRoot: status.Root, Root: root, Time: now}
		if head, failed = vindex.SignHead(s.o.Signer, head); failed != nil {
			return
		}
		if old == nil || !old.SameIndex(head) {
			checks = nil
		}
		if l.led != nil && l.led.head.SameIndex(head) {
			checks = l.led.checks
		}
		l.serve(&head, checks)
	})
	return errors.Join(err, failed)
}

// knowsEnd reports whether the node can state where one of its logs ends. After a restore it cannot,
// until its peers have answered.
func (s *Service) knowsEnd(l *log, status *store.LogStatus) bool {
	if status.Size != l.scanned || status.Checkpoint.Size != status.Size || s.o.Store.Ready() != nil {
		return false
	}
	if status.Own || s.o.Registry == nil {
		return true
	}
	retired, _ := s.o.Registry.Retired(l.name)
	return status.Size > 0 && status.Size >= retired.Checkpoint.Size
}

// logRoot appends the root to the local log, if it has changed and an entry is due.
func (s *Service) logRoot(ctx context.Context, l *log) error {
	open := s.o.Store.Ready() == nil
	if !open || l.origin != s.o.Origin || l.head == nil || l.head.Root == l.logged || time.Now().Before(l.rootDue) {
		return nil
	}
	switch err := s.o.Store.AppendIndexRoot(ctx, l.head.Root, l.head.Size, vindex.Covers); {
	case errors.Is(err, store.ErrConflict): // the index has changed meanwhile, so the next tick tries again
		return nil
	case err != nil:
		return err
	}
	l.logged, l.rootDue = l.head.Root, time.Now().Add(s.o.RootEvery)
	return nil
}

// follow brings the index of a mirrored log up to the latest head that the store has the entries for.
// It does not scan a log without a head, so the logs of nodes without an index cost nothing.
func (s *Service) follow(ctx context.Context, l *log) error {
	status, _ := s.o.Store.LogStatus(l.name)
	l.mu.RLock()
	offers := slices.Clone(l.offers)
	l.mu.RUnlock()
	if l.head == nil && len(offers) == 0 {
		return s.examineAccusation(ctx, l)
	}
	goal := uint64(0)
	for _, o := range offers {
		if goal == 0 || o.head.Size <= status.Processed {
			goal = o.head.Size
		}
	}
	// Even if the scan fails further on, it may have got far enough for a head.
	failed := s.scan(ctx, l, min(status.Processed, max(goal, l.applied)+maxAhead), goal)
	for _, o := range slices.Backward(offers) {
		if !l.loaded || o.head.Size > l.scanned {
			continue
		}
		if err := s.adopt(ctx, l, &o, &status); err != nil {
			return err
		}
		l.drop(&o)
	}
	if len(offers) > 0 && offers[0].head.Size > status.Size && time.Since(offers[0].at) > s.o.Heartbeat {
		l.drop(&offers[0]) // the log may never get that far here, so the next offer takes its place
	}
	return errors.Join(failed, s.examineAccusation(ctx, l))
}

func (l *log) drop(done *offer) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.offers = slices.DeleteFunc(l.offers, func(o offer) bool { return o.at.Equal(done.at) })
}

// newer reports whether a head supersedes another, which may be nil.
func newer(head, than *vindex.Head) bool {
	if than == nil {
		return true
	}
	if a, b := signerEpoch(head), signerEpoch(than); a != b {
		return a > b
	}
	return head.Size > than.Size || head.Size == than.Size && head.Time.After(than.Time)
}

// adopt recomputes the root of an offered head, and serves the head if the root is right.
func (s *Service) adopt(ctx context.Context, l *log, o *offer, status *store.LogStatus) error {
	head := &o.head
	l.mu.RLock()
	discredited := l.discredited(status)
	l.mu.RUnlock()
	if head.Size < l.applied || !newer(head, l.head) || signerEpoch(head) <= discredited {
		return nil
	}
	if fits, err := s.fitsLog(ctx, head); err != nil || !fits {
		return err
	}
	var checks []string
	if l.mu.RLock(); l.head != nil && l.head.SameIndex(*head) {
		checks = l.checks
	}
	l.mu.RUnlock()
	right := head.Root
	var failed error
	err := s.advance(ctx, l, head.Size, func(root vindex.Hash) {
		if right = root; root != head.Root {
			return
		}
		if o.trusted {
			checks = o.checks
		} else if !l.borrowed && len(checks) == 0 && s.o.Signer != nil {
			var own string
			if own, failed = head.SignCheck(s.o.Signer); failed == nil {
				checks = []string{own}
			}
		}
		l.serve(head, checks)
	})
	if err != nil || failed != nil {
		return errors.Join(err, failed)
	}
	if right != head.Root {
		return s.wrongHead(ctx, l, head, right)
	}
	l.asking.pause = askPause
	l.lostAt = time.Time{}
	if !o.trusted {
		s.addChecks(l, head, o.checks)
	}
	return nil
}

// fitsLog reports whether a head is about the history that this node holds, and does not claim a
// time at which the log already had further entries.
func (s *Service) fitsLog(ctx context.Context, head *vindex.Head) (bool, error) {
	root, err := translog.Root(ctx, s.o.Store.Tiles(head.Origin), head.Size)
	if err != nil || root != head.LogRoot {
		return false, err
	}
	next, err := s.o.Store.Entries(ctx, head.Origin, head.Size, head.Size+1)
	return len(next) == 0 || next[0].IngestedAt.Add(clockSlack).After(head.Time), err
}

// verify returns a head of a log if the right key has signed it.
func (s *Service) verify(l *log, signed string) (*vindex.Head, bool) {
	key, known := s.o.Registry.OriginKey(vindex.HeadSigner([]byte(signed)))
	if !known {
		return nil, false
	}
	head, err := contain.Value(s.o.Logger, func() (vindex.Head, error) { return vindex.ParseHead([]byte(signed), key) })
	return &head, err == nil && head.Origin == l.name
}

// receive takes what a peer has of a log's index, and reports whether its head is a new one. The error
// says why the head is invalid.
func (s *Service) receive(l *log, from *client.IndexHead) (isNew bool, _ error) {
	s.noteAccusation(l, from.Fault)
	if from.Head == "" {
		return false, nil
	}
	head, _, err := vindex.ReadHead([]byte(from.Head))
	if err != nil {
		return false, err
	}
	s.addChecks(l, &head, from.Checks)
	status, _ := s.o.Store.LogStatus(l.name)
	l.mu.Lock()
	defer l.mu.Unlock()
	latest := l.head
	if len(l.offers) > 0 {
		latest = &l.offers[len(l.offers)-1].head
	}
	if l.own || !newer(&head, latest) || head.Time.After(s.o.Now().Add(clockSlack)) ||
		signerEpoch(&head) <= l.discredited(&status) {
		return false, nil
	}
	if _, ok := s.verify(l, from.Head); !ok {
		if _, known := s.o.Registry.OriginKey(vindex.HeadSigner(head.Note)); !known {
			return false, nil // the descriptor with that key may not have arrived yet
		}
		return false, errors.New("the log's key has not signed it")
	}
	// The oldest offer stays, because a log that keeps growing might never reach the latest.
	checks := slices.Clone(from.Checks[:min(len(from.Checks), maxChecks)])
	l.offers = append(l.offers[:min(len(l.offers), 1)], offer{head: head, checks: checks, at: time.Now()})
	return true, nil
}

// addChecks keeps the valid checks of other mirrors, if they are about the head that is served.
func (s *Service) addChecks(l *log, head *vindex.Head, lines []string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.head == nil || !l.head.SameIndex(*head) {
		return
	}
	for _, line := range lines[:min(len(lines), maxChecks)] {
		signer, err := protocol.ParseOrigin(vindex.CheckSigner(line))
		if err != nil || len(l.checks) >= maxChecks || signer.Domain == l.origin.Domain ||
			slices.ContainsFunc(l.checks, func(c string) bool { return vindex.CheckSigner(c) == signer.String() }) {
			continue
		}
		if key, known := s.o.Registry.OriginKey(signer.String()); known && head.VerifyCheck(line, key) == nil {
			l.checks = append(slices.Clip(l.checks), line)
		}
	}
}

// unproved returns why a log has no proofs, or "". The caller holds mu.
func (s *Service) unproved(l *log) string {
	status, _ := s.o.Store.LogStatus(l.name)
	switch epoch := l.discredited(&status); {
	// The head of a forked log has one branch, so it proves nothing while another may have more.
	case status.Frozen && (!status.Merged || status.Unindexed):
		return client.UnprovedFault
	case epoch > 0 && (l.head == nil || l.signer <= epoch):
		return client.UnprovedFault
	case l.head != nil:
		return ""
	case l.own || len(l.offers) > 0 || s.saved[l.name].Head != "":
		return client.UnprovedCatchingUp
	default:
		return client.UnprovedNoHead
	}
}

// Heads returns the heads of the named logs, or of all logs if none is named. It leaves out logs
// that have neither a head nor a fault. A nil Service has none.
func (s *Service) Heads(ctx context.Context, origins []string) client.IndexHeads {
	answer := client.IndexHeads{Heads: []client.IndexHead{}}
	logs, _ := s.choose(ctx, origins)
	for _, l := range logs {
		l.mu.RLock()
		head := client.IndexHead{Origin: l.name}
		if s.unproved(l) == "" {
			head.Head, head.Checks = l.note, l.checks
		}
		if l.fault != nil {
			head.Fault = l.fault.Head
		}
		l.mu.RUnlock()
		if head.Head != "" || head.Fault != "" {
			answer.Heads = append(answer.Heads, head)
		}
	}
	return answer
}

// choose returns the named logs, or all, sorted by origin, and the names of those that are not held.
// It brings the local log's head up to date if that is among them.
func (s *Service) choose(ctx context.Context, origins []string) (logs []*log, unknown []string) {
	var all []*log
	if s != nil {
		all = s.all()
	}
	if len(origins) == 0 {
		logs = all
	}
	for _, origin := range slices.Compact(slices.Sorted(slices.Values(origins))) {
		if l := find(all, origin); l != nil {
			logs = append(logs, l)
		} else {
			unknown = append(unknown, origin)
		}
	}
	for _, l := range logs {
		if l.origin == s.o.Origin {
			s.freshen(ctx, l)
		}
	}
	return logs, unknown
}
