package logtime

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"mirnode/protocol"
)

// This file keeps the private evidence across restarts.

const (
	// Space is the space of the store's state that has the private findings, under the origin of each log.
	Space = "log-times"
	// pollsKey is the key in Space that has the last poll that each peer has answered.
	pollsKey = "polls"
	// maxSavedPolls keeps that value within store.MaxStateBytes.
	maxSavedPolls = 192
	// silentAfter is how long a peer must have been silent for its last poll to be worth a write.
	silentAfter = 30 * time.Minute
)

// savedFloor is the stored form of a floor.
type savedFloor struct {
	From      uint64 `json:"from"`
	NotBefore int64  `json:"notBefore"` // in Unix milliseconds
}

func (f floor) saved() savedFloor { return savedFloor{f.from, f.notBefore.UnixMilli()} }

func (f savedFloor) floor() floor { return floor{f.From, time.UnixMilli(f.NotBefore).UTC()} }

func (t *Times) loadPrivate() error {
	values, err := t.store.State(Space)
	if err != nil {
		return fmt.Errorf("reading the evidence about the times of logs: %w", err)
	}
	for key, value := range values {
		t.Follow(key, value)
	}
	var last map[string]savedFloor
	_ = json.Unmarshal(values[pollsKey], &last) // without them, the node only has less evidence
	for name, poll := range last {
		if log, err := protocol.ParseOrigin(name); err == nil {
			t.private.polls.note(log, poll.From, true, 0, poll.floor().notBefore)
		}
	}
	t.private.saved = t.options.Now()
	_ = json.Unmarshal(values[currentKey], &t.absences.current) // likewise
	t.absences.saved = t.absences.current.Last
	return nil
}

// Follow takes a value of [Space] that this node, or its leader, has saved.
func (t *Times) Follow(key string, value []byte) {
	if log, found := strings.CutPrefix(key, absencesPrefix); found {
		t.absences.follow(log, value)
		return
	}
	var saved []savedFloor
	if key == pollsKey || key == currentKey || json.Unmarshal(value, &saved) != nil {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, f := range saved {
		t.private.floors[key] = raise(t.private.floors[key], f.floor())
	}
}

func (t *Times) saveFloors(ctx context.Context, log string) error {
	var saved []savedFloor
	t.mu.RLock()
	for _, f := range t.private.floors[log] {
		saved = append(saved, f.saved())
	}
	t.mu.RUnlock()
	return t.save(ctx, log, saved)
}

// SavePolls saves the last poll that each peer has answered, if the node is stopping or a peer has fallen
// silent. Otherwise it only saves once a day that the node is current. The error is the store's.
func (t *Times) SavePolls(ctx context.Context, stopping bool) error {
	if err := t.saveCurrency(ctx, stopping); err != nil {
		return err
	}
	now := t.options.Now()
	due := now.Add(-silentAfter)
	if stopping {
		due = now
	}
	last, unsaved := t.lastPolls(due)
	if !unsaved {
		return nil
	}
	if err := t.save(ctx, pollsKey, last); err != nil {
		return err
	}
	t.private.polls.mu.Lock()
	defer t.private.polls.mu.Unlock()
	t.private.saved = now
	return nil
}

// lastPolls returns the latest sight of each polled log, with named peers first if there are too many. It
// reports whether any of them is unsaved, and not later than due.
func (t *Times) lastPolls(due time.Time) (last map[string]savedFloor, unsaved bool) {
	p := &t.private.polls
	p.mu.Lock()
	defer p.mu.Unlock()
	last = make(map[string]savedFloor)
	for _, named := range []bool{true, false} {
		for domain, n := range p.nodes {
			if n.at.IsZero() || len(n.sights) == 0 || t.Named(domain) != named || len(last) == maxSavedPolls {
				continue
			}
			s := n.sights[len(n.sights)-1]
			last[s.log.String()] = s.saved()
			unsaved = unsaved || (n.at.After(t.private.saved) && !n.at.After(due))
		}
	}
	return last, unsaved
}

func (t *Times) save(ctx context.Context, key string, value any) error {
	encoded, err := json.Marshal(value)
	if err != nil {
		return err
	}
	return t.store.PutState(ctx, Space, key, encoded)
}
