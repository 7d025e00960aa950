// Package roll decides who has a vote. It is the only place that does, and package quorum counts the votes.
//
// The observers of a node are:
//
//	named      the node itself, and the peers that its operator names, with or without a descriptor
//	past       named peers that were removed or have closed, for what their logs held at that moment
//	inherited  the observers that a quorum of the named peers marks in their lists of logs
//
// Observers vote together only if the node once named them together, or if a quorum of its named peers each
// counts them as a quorum. Otherwise two liars from different years could add up to one.
//
// A [Roll] saves who was named and who has marked what, and derives the electorate from that. A block or a
// fork therefore takes a vote away only for as long as it lasts.
//
// named.go follows the operator's choices, inherit.go and groups.go the peers' marks, and derive.go applies
// blocks and forks. marks.go writes this node's own marks, and saved.go keeps the record.
package roll

import (
	"context"
	"math"
	"reflect"
	"strings"
	"sync"

	"mirnode/internal/serving/trust/quorum"
	"mirnode/store"
)

// Store is what a Roll needs of the store.
type Store interface {
	LogStatuses(since uint64, limit int) (statuses []store.LogStatus, next uint64)
	State(space string) (map[string][]byte, error)
	PutStates(ctx context.Context, values []store.StateValue) error
}

// Peers has the operator's choices. It must answer from memory.
type Peers interface {
	// NamedDomains returns the named peers. The value is false for one that has closed.
	NamedDomains() map[string]bool
	Blocked(domain string) bool
}

// Options configure a Roll. Store and Peers are required.
type Options struct {
	Node   string // this node's domain; "" at a mirror
	Quorum int    // how many owners must agree, and at least quorum.MinSize
	Store  Store
	Peers  Peers
}

// Roll has a node's observers. It is safe for concurrent use, but the store's hooks must not call it.
type Roll struct {
	o Options

	mu       sync.Mutex
	current  *quorum.Current
	record   record
	facts    facts           // from which the electorate was derived
	outdated bool            // the record has changed since then
	unsaved  bool            // the record has changed since it was last encoded
	sameKey  map[string]bool // by origin, whether an inherited log is held under the key that was marked

	saving sync.Mutex
	pieces int // owned by saving; how many values the store may have
}

// facts are the circumstances on which the electorate depends, apart from the record.
type facts struct {
	named    map[string]bool // as from Peers.NamedDomains
	held     map[string]bool // the logs that have entries, and whether they have a checkpoint yet
	excluded map[string]bool // the domains that are blocked, or have signed two histories
}

// heldLogs has the logs that have entries, by their node's domain.
type heldLogs map[string][]store.LogStatus

// Open reads the saved observers. The error is the store's, or wraps [ErrUnreadable].
func Open(o Options) (*Roll, error) {
	o.Quorum = max(o.Quorum, quorum.MinSize)
	r := &Roll{
		o: o, current: quorum.NewCurrent(quorum.From(quorum.Description{})), outdated: true, sameKey: map[string]bool{},
	}
	return r, r.load()
}

// Electorate returns the observers as of now. It does no I/O, and returns the same pointer until they change.
func (r *Roll) Electorate() *quorum.Electorate {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.refresh()
}

// Publish keeps the electorate in a place that the store's hooks can read without a lock. It changes there
// before anybody else gets it.
func (r *Roll) Publish(to *quorum.Current) {
	r.mu.Lock()
	defer r.mu.Unlock()
	to.Set(r.refresh())
	r.current = to
}

// refresh brings the record and the electorate up to date. The caller holds mu.
func (r *Roll) refresh() *quorum.Electorate {
	now := facts{named: r.o.Peers.NamedDomains(), held: map[string]bool{}}
	held := heldLogs{}
	statuses, _ := r.o.Store.LogStatuses(0, math.MaxInt)
	for _, status := range statuses {
		if status.Size > 0 || status.Frozen {
			held[domainOf(status.Origin)] = append(held[domainOf(status.Origin)], status)
			now.held[status.Origin] = status.Checkpoint.Size > 0
		}
	}
	r.noteNamed(now.named, held)
	now.excluded = r.excluded(now.named, held)
	if r.outdated || !reflect.DeepEqual(now, r.facts) {
		r.facts = now
		r.noteTogether()
		r.current.Set(r.derive(held))
		r.outdated = false
	}
	return r.current.Get()
}

// changed notes a change of the record. The caller holds mu.
func (r *Roll) changed() {
	r.outdated = true
	r.unsaved = true
}

// domainOf returns the domain of a log's node.
func domainOf(origin string) string {
	domain, _, _ := strings.Cut(origin, "/")
	return domain
}
