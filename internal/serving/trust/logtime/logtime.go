// Package logtime answers the question "when was this entry logged?".
//
// A log writes the time of each entry itself, so a dishonest log could date a forged record into a
// time at which its key was still good. The log's time therefore counts only as far as no evidence
// contradicts it.
//
// # Evidence
//
// Whenever this node polls a peer, it notes how many entries the peer's own log has. If the next
// entry turns out to be dated before that poll, the log has backdated it. That entry and all later
// ones then count as logged no earlier than the poll. An unreachable peer shows nothing, so an
// outage never makes honest entries look late.
//
// A log that nobody named can appear at any time with a made-up past. If this node has been polling
// for an hour when it first sees such a log, the entries count as logged no earlier than that.
//
// The node logs each finding as a [protocol.LateEntries]. Its own findings count at once. Those of
// other nodes count when a quorum of observers agrees, which is how a node that joins later learns
// of them. Honest logs cause no findings, so there is usually nothing to keep or to look up.
//
// A node also keeps findings that it cannot log (private.go). They rest on a poll before its last start,
// on its peers' news of a relayed log, or on the polls of a mirror, which has no log.
// absences.go has the evidence against declarations that an ended key has backdated.
//
// # Which time applies
//
//	Times.FirstLogged   claims, and declarations about a domain's keys: any log, and the logged findings
//	Times.AtHome        what only an issuer's home can log: that log, and all findings
//	Times.Dates         withdrawals, moves and erasure requests at any node: trusted logs, and all findings
package logtime

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"mirnode/internal/serving/trust/quorum"
	"mirnode/internal/serving/view"
	"mirnode/protocol"
	"mirnode/store"
)

const (
	// maxFloors bounds the findings of one observer about one log. Further ones raise the last.
	maxFloors = 16
	// maxStrangersLogs bounds the logs about which findings are kept of a node that is no observer.
	// It may become one later.
	maxStrangersLogs = 32
)

// Options configure [Times]. Observers, Now and Logger are required. A node without a log of its
// own leaves out Node and Key.
type Options struct {
	Node string             // this node's domain
	Key  ed25519.PrivateKey // this node's key, which signs its findings
	// Observers has the nodes whose findings count once a quorum of them agrees.
	Observers *quorum.Current
	// Named, if set, reports whether the operator names a domain as a peer. Such a peer's log dates
	// records even while a fork has suspended its vote. It must not block.
	Named func(domain string) bool
	// Clock, if set, returns an error while this node's clock is known to be wrong.
	Clock  func() error
	Now    func() time.Time
	Logger *slog.Logger
}

// floor says that the entries from an index on were not logged before a time.
type floor struct {
	from      uint64
	notBefore time.Time
}

// Times has the evidence about all logs, in memory. It is safe for concurrent use.
type Times struct {
	options Options
	store   *store.Store // takes this node's findings; set by Load

	mu     sync.RWMutex
	floors map[string]map[string][]floor // owned by mu; by log and observer, sorted by index
	logs   map[string]int                // owned by mu; by observer, the logs that it has findings about

	learned atomic.Uint64 // counts the changes of floors
	wake    view.Signal   // of the job that reads them again

	polls    polls
	private  private
	absences absences
}

// Version changes whenever the result of [Times.LoggedAt] may have changed. It is comparable.
type Version struct {
	learned   uint64
	observers *quorum.Electorate
}

// Version returns the present version of the evidence.
func (t *Times) Version() Version { return Version{t.learned.Load(), t.options.Observers.Get()} }

// New returns Times without any evidence. Call [Times.Load] before the first poll.
func New(o Options) *Times {
	return &Times{
		options: o, floors: make(map[string]map[string][]floor), logs: make(map[string]int),
		polls:    polls{nodes: make(map[string]*followed)},
		private:  private{polls: polls{nodes: make(map[string]*followed)}, floors: make(map[string][]floor)},
		absences: absences{complete: map[string]bool{}, appeared: map[string]bool{}, ofLog: map[string][]absence{}},
	}
}

// Load reads the findings that a store holds. This node's new findings go to that store's log.
func (t *Times) Load(ctx context.Context, s *store.Store) error {
	t.store = s
	if err := t.loadPrivate(); err != nil {
		return err
	}
	return t.Reread(ctx)
}

// LoggedAt returns when the entry at a position was logged: the time that its log gives it, or a
// later one if the log is known to have backdated it. The result can move later when evidence
// arrives.
func (t *Times) LoggedAt(p store.LogPosition) time.Time { return t.loggedAt(p, 0) }

// loggedAt applies those of the logged findings to an entry that start at the index first or later.
func (t *Times) loggedAt(p store.LogPosition, first uint64) time.Time {
	t.mu.RLock()
	suspect := t.floors[p.Origin] != nil
	t.mu.RUnlock()
	if !suspect {
		return p.IngestedAt
	}
	t.mu.RLock()
	defer t.mu.RUnlock()
	votes := make(map[string]time.Time)
	for observer, floors := range t.floors[p.Origin] {
		votes[observer] = notBefore(floors, first, p.Index)
	}
	believed := later(votes[t.options.Node], t.options.Observers.Get().Latest(votes))
	return later(p.IngestedAt, believed)
}

// FirstLogged returns the earliest [Times.LoggedAt] of a record's positions, or zero without any.
func (t *Times) FirstLogged(positions []store.LogPosition) (first time.Time) {
	for i, p := range positions {
		if at := t.LoggedAt(p); i == 0 || at.Before(first) {
			first = at
		}
	}
	return first
}

// Learned takes a verified finding of any node into account, and ignores other records. It does not
// block.
func (t *Times) Learned(r protocol.Record) {
	late, ok := r.(*protocol.LateEntries)
	switch {
	case !ok:
	case t.options.Observers.Get().Limited(late.Observer):
		t.wake.Send()
	default:
		t.mu.Lock()
		defer t.mu.Unlock()
		t.addFloor(late.Observer, late.Log.String(), floor{late.From, late.NotBefore})
	}
}

// addFloor adds an observer's finding about a log, if there is room for it. The caller holds mu.
func (t *Times) addFloor(observer, log string, f floor) {
	most := maxStrangersLogs
	if t.options.Observers.Get().Has(observer) || observer == t.options.Node {
		most = store.MaxMirrors
	}
	if t.floors[log][observer] == nil {
		if t.logs[observer] >= most {
			return
		}
		t.logs[observer]++
	}
	if t.floors[log] == nil {
		t.floors[log] = make(map[string][]floor)
	}
	t.floors[log][observer] = raise(t.floors[log][observer], f)
	t.learned.Add(1)
}

// raise adds a floor. If there is no room, the nearest one before it gets its time, so that a log
// gains nothing by using the room up.
func raise(floors []floor, f floor) []floor {
	i, found := slices.BinarySearchFunc(floors, f, func(a, b floor) int { return cmp.Compare(a.from, b.from) })
	if !found && len(floors) < maxFloors {
		return slices.Insert(floors, i, f)
	}
	if !found {
		i = max(i-1, 0)
	}
	floors[i] = floor{min(floors[i].from, f.from), later(floors[i].notBefore, f.notBefore)}
	return floors
}

// notBefore returns the latest of the floors that start between two indexes, or zero.
func notBefore(floors []floor, first, index uint64) (at time.Time) {
	for _, f := range floors {
		if first <= f.from && f.from <= index {
			at = later(at, f.notBefore)
		}
	}
	return at
}

func later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}
