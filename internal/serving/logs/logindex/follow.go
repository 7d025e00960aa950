package logindex

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/format/vindex"
)

// A follower builds the same trees as the leader, from the same records. It signs the heads of the
// node's own logs itself, so that its proofs have every acknowledged write. What only peers can supply
// comes from the leader: the heads of mirrored logs, checks, faults, and the keys of missing records.

// announcedSpace has a savedState under each origin, like stateSpace. The leader writes it at once,
// whether or not the rows are saved.
const announcedSpace = "index-announced"

var errDisagrees = errors.New("this process has computed another root of the index than its leader")

// announcement returns what followers need to know of a log. The caller holds mu.
func (l *log) announcement() savedState {
	if l.own && len(l.checks) == 0 {
		return savedState{Fault: l.fault}
	}
	return savedState{Head: l.note, Checks: l.checks, Fault: l.fault}
}

// mustAnnounce reports whether followers lack something. The caller holds mu and the turn.
func (s *Service) mustAnnounce(l *log) bool {
	if !s.o.Shared || s.o.Follower {
		return false
	}
	now, told := l.announcement(), &l.announced
	return now.Fault != told.Fault || now.Head != "" && (now.Head != told.Head || !slices.Equal(now.Checks, told.Checks))
}

// announce tells the followers of a new head, check or fault. The caller has the turn.
func (s *Service) announce(ctx context.Context, l *log) error {
	l.mu.RLock()
	due, state := s.mustAnnounce(l), l.announcement()
	l.mu.RUnlock()
	if !due {
		return nil
	}
	value, err := json.Marshal(state)
	if err == nil {
		err = s.o.Store.PutState(ctx, announcedSpace, l.name, value)
	}
	if err == nil {
		l.announced = state
	}
	return err
}

// readAnnounced starts from the latest heads, which can be newer than the saved ones.
func (s *Service) readAnnounced() error {
	if !s.o.Shared {
		return nil
	}
	announced, err := readSaved(s.o.Store, announcedSpace)
	for origin, state := range announced {
		s.take(origin, state)
	}
	return err
}

// takeAnnounced takes what the leader has announced about a log.
func (s *Service) takeAnnounced(_, origin string, value []byte) {
	var state savedState
	if json.Unmarshal(value, &state) == nil {
		s.take(origin, state)
	}
}

func (s *Service) take(origin string, state savedState) {
	l := find(s.all(), origin)
	if l == nil {
		return
	}
	head, _, malformed := vindex.ReadHead([]byte(state.Head)) // the leader has verified it
	l.mu.Lock()
	defer l.mu.Unlock()
	if state.Fault != nil && (l.fault == nil || l.fault.Epoch < state.Fault.Epoch) {
		l.fault = state.Fault
	}
	if malformed != nil {
		return
	}
	if l.head != nil && l.head.SameIndex(head) {
		l.checks = state.Checks
	}
	offered := offer{head: head, checks: state.Checks, at: time.Now(), trusted: true}
	if l.own {
		l.led = &offered
	} else {
		l.offers = append(l.offers[:min(len(l.offers), 1)], offered)
	}
}

// keysFromLeader sets the keys of rows whose bodies the store lacks, once the leader has saved them.
func (s *Service) keysFromLeader(ctx context.Context, l *log, lacking []*row) error {
	var saved []row
	var end uint64
	for _, r := range lacking {
		if r.Index >= end {
			segments, err := s.o.Store.IndexRows(ctx, l.name, r.Index, 1)
			if err != nil {
				return err
			}
			if saved = nil; len(segments) > 0 {
				_, end, saved, _ = decodeRows(segments[0]) // a damaged segment has no rows
			}
		}
		at := slices.IndexFunc(saved, func(other row) bool { return other.Item == r.Item })
		if at < 0 {
			return fmt.Errorf("entry %d: %w", r.Index, errNoKeys)
		}
		r.keys, r.borrowed = saved[at].keys, saved[at].borrowed
	}
	return nil
}

// leaveToLeader handles a wrong root at a follower, which blames nobody. Unless the leader has found
// the fault too, the tree is built again, because the leader may have corrected borrowed keys.
func (l *log) leaveToLeader() error {
	l.mu.RLock()
	defer l.mu.RUnlock()
	if l.fault != nil {
		return nil
	}
	l.loaded = false
	return errDisagrees
}

// CatchingUp reports whether a log has no proofs yet although it has a head. That is so for a while
// after a start. A nil Service has nothing to catch up with.
func (s *Service) CatchingUp() bool {
	return s != nil && slices.ContainsFunc(s.all(), func(l *log) bool {
		l.mu.RLock()
		defer l.mu.RUnlock()
		return s.unproved(l) == client.UnprovedCatchingUp
	})
}
