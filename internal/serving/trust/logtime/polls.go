package logtime

import (
	"context"
	"slices"
	"sync"
	"time"

	"mirnode/protocol"
	"mirnode/store"
)

const (
	// firstTolerance is how much earlier than a poll the next entry may be dated, since clocks
	// differ and a commit takes time. It doubles with each finding about a log, up to
	// protocol.ClockSkew, so that an honest node whose clock is a little slow causes only a few
	// findings.
	firstTolerance = 15 * time.Second
	// settledAfter is how long a node must have been polling to have found the logs that exist.
	settledAfter = time.Hour
	// maxSights bounds the polls of one node that wait for their next entry.
	maxSights = 16
	// maxUnlogged bounds the findings that wait for the local log.
	maxUnlogged = 256
)

// polls is what peers have shown of their own logs.
type polls struct {
	mu       sync.Mutex
	since    time.Time               // owned by mu; of the first poll
	nodes    map[string]*followed    // owned by mu; by domain, at most store.MaxMirrors
	unlogged []*protocol.LateEntries // owned by mu
}

// followed is what one node has shown.
type followed struct {
	log    protocol.Origin // its current log
	size   uint64          // of that log at the last poll
	at     time.Time       // of the last poll
	sights []sight         // oldest first
}

// sight says that a log had no entry at an index yet.
type sight struct {
	log protocol.Origin
	floor
}

// Polled notes the size that a node has shown of its current log, in answer to a request that was
// sent at a time. If listed is false, the answer left the log out because it has not changed. held
// is the size of this node's mirror before the request.
func (t *Times) Polled(ctx context.Context, log protocol.Origin, size uint64, listed bool, held uint64, at time.Time) {
	if t.options.Clock != nil && t.options.Clock() != nil {
		return
	}
	if held == 0 && size > 0 && t.Named(log.Domain) {
		t.absences.widen()
	}
	t.polls.note(log, size, listed, held, at)
	t.private.polls.note(log, size, listed, held, at)
	t.logFindings(ctx)
}

func (p *polls) note(log protocol.Origin, size uint64, listed bool, held uint64, at time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.since.IsZero() {
		p.since = at
	}
	n := p.nodes[log.Domain]
	switch {
	case !listed && (n == nil || n.log != log):
		return
	case !listed:
		size = n.size
	case n == nil && len(p.nodes) >= store.MaxMirrors:
		return
	case n == nil:
		n = &followed{log: log}
		p.nodes[log.Domain] = n
	}
	n.move(log)
	n.size, n.at = size, at
	if size >= held { // a node that shows less is being restored, and gets its old entries back
		n.add(sight{log, floor{size, at}})
	}
}

// move notes a node's next log, which cannot have begun while the node still showed the last one.
func (n *followed) move(log protocol.Origin) {
	if log.Epoch > n.log.Epoch {
		n.log, n.size = log, 0
		n.add(sight{log, floor{0, n.at}})
	}
}

func (n *followed) add(s sight) {
	n.sights = slices.DeleteFunc(n.sights, func(o sight) bool { return o.log == s.log && o.from == s.from })
	if len(n.sights) == maxSights { // the oldest says something about most entries, so it stays
		n.sights = slices.Delete(n.sights, 1, 2)
	}
	n.sights = append(n.sights, s)
}

// Arrived compares new entries of another node's log, from the index start on, with what that node
// has shown before. The entries must be proven to belong to the log, and their records must not
// have been judged yet. named reports whether the operator named the log's node.
func (t *Times) Arrived(ctx context.Context, log protocol.Origin, named bool, start uint64, entries []protocol.Entry) {
	if len(entries) == 0 {
		return
	}
	defer t.findPrivately(ctx, log, start, entries) // for what the logged findings leave over
	if !named {
		t.findAbsence(ctx, log.String(), start, entries)
	}
	if t.options.Key == nil {
		return
	}
	for _, f := range t.polls.reached(log, named, start, start+uint64(len(entries)), t.options.Now()) {
		dated := entries[f.from-start].IngestedAt
		logged := t.LoggedAt(store.LogPosition{Origin: log.String(), Index: f.from, IngestedAt: dated})
		if f.notBefore.Sub(logged) > t.tolerance(log) {
			t.found(log, f, dated)
		}
	}
	t.logFindings(ctx)
}

// reached removes and returns the sights about the entries from start to end.
func (p *polls) reached(log protocol.Origin, named bool, start, end uint64, now time.Time) (floors []floor) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if n := p.nodes[log.Domain]; n != nil {
		n.move(log)
		n.sights = slices.DeleteFunc(n.sights, func(s sight) bool {
			if s.log == log && start <= s.from && s.from < end {
				floors = append(floors, s.floor)
			}
			return s.log == log && s.from < end
		})
	}
	watched := len(floors) > 0 && floors[0].from == 0
	if start == 0 && !named && !watched && !p.since.IsZero() && now.Sub(p.since) > settledAfter {
		return []floor{{0, now}}
	}
	return floors
}

func (t *Times) tolerance(log protocol.Origin) time.Duration {
	t.mu.RLock()
	defer t.mu.RUnlock()
	findings := len(t.floors[log.String()][t.options.Node]) + len(t.private.floors[log.String()])
	return min(firstTolerance<<min(findings, maxFloors), protocol.ClockSkew)
}

// found makes a finding of this node, which counts even before it is in the local log.
func (t *Times) found(log protocol.Origin, f floor, dated time.Time) {
	draft := protocol.LateEntriesDraft{Observer: t.options.Node, Log: log, From: f.from, NotBefore: f.notBefore}
	finding, err := draft.Sign(t.options.Key)
	if err != nil {
		t.options.Logger.Error("cannot sign a statement about late entries", "log", log.String(), "error", err)
		return
	}
	t.options.Logger.Warn("a log has dated entries earlier than it could have received them, so the later time counts",
		"log", log.String(), "index", f.from, "dated", dated, "not_before", finding.NotBefore)
	t.Learned(finding)
	t.polls.postpone(finding)
}

func (p *polls) postpone(findings ...*protocol.LateEntries) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.unlogged = append(p.unlogged, findings[:min(len(findings), maxUnlogged-len(p.unlogged))]...)
}

// logFindings appends the waiting findings to the local log. If the log takes no entries now, the
// next poll tries again.
func (t *Times) logFindings(ctx context.Context) {
	t.polls.mu.Lock()
	waiting := t.polls.unlogged
	t.polls.unlogged = nil
	t.polls.mu.Unlock()
	for i, finding := range waiting {
		if _, err := t.store.AppendStatement(ctx, finding); err != nil {
			t.options.Logger.Debug("cannot log a statement about late entries yet", "error", err)
			t.polls.postpone(waiting[i:]...)
			return
		}
	}
}
