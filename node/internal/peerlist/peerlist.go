// Package peerlist knows which domains a node's operator has named as peers.
//
// The list is peers.domains, together with the stored changes. On a database, each process has its own
// settings, so the node stores what `mir admin peer add` and `remove` change. On files, those commands
// edit the settings instead, and stored changes exist only if the data came from a database.
//
// Only a difference from some process's settings is stored, so deleting a name from them still removes
// the peer. A stored change outweighs the settings until the opposite command undoes it.
//
// The changes are entries of the journal of revocations. They are therefore in the store, which all
// processes share and every copy contains, and a restore does not undo them. The state of an entry is
// [restore.Ended] once it has been undone, and otherwise this JSON:
//
//	{"domain":"peer.example","named":false}
package peerlist

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	"mirnode/internal/serving/moderation/restore"
)

// Change says that a domain was added to the peers, or removed from them. Its JSON is a stored format.
type Change struct {
	Domain string `json:"domain"`
	Named  bool   `json:"named"`
}

// List is a node's list of named peers. It is safe for concurrent use, and its readers take no lock.
type List struct {
	settings []string
	shared   bool
	stored   atomic.Pointer[map[string]bool] // Change.Named by domain; replaced, and never changed

	mu      sync.Mutex // is held while stored changes, and guards version
	version uint64     // of the journal, when it was last read
}

// New returns a list that has only the domains of the settings, until [List.Read] is called. shared
// means that the node's data is in a database.
func New(settings []string, shared bool) *List {
	l := &List{settings: settings, shared: shared}
	l.stored.Store(&map[string]bool{})
	return l
}

// Has reports whether the operator names a domain.
func (l *List) Has(domain string) bool { return l.has(*l.stored.Load(), domain) }

func (l *List) has(stored map[string]bool, domain string) bool {
	if named, found := stored[domain]; found {
		return named
	}
	return slices.Contains(l.settings, domain)
}

// Domains returns the named domains, beginning with those of the settings.
func (l *List) Domains() []string {
	stored := *l.stored.Load()
	domains := slices.Clone(l.settings)
	for _, domain := range slices.Sorted(maps.Keys(stored)) {
		if !slices.Contains(l.settings, domain) {
			domains = append(domains, domain)
		}
	}
	return slices.DeleteFunc(domains, func(domain string) bool { return !l.has(stored, domain) })
}

// Removed returns the domains that the settings list, but that a stored change has removed.
func (l *List) Removed() []string { return slices.DeleteFunc(slices.Clone(l.settings), l.Has) }

// Read takes in the journal's changes, and returns how they have altered the list.
func (l *List) Read(journal *restore.Journal) (altered []Change) {
	l.mu.Lock()
	defer l.mu.Unlock()
	version := journal.Version()
	if version == l.version || !journal.Has(restore.Peer) {
		return nil
	}
	l.version = version
	stored := decode(journal.All(restore.Peer))
	before := *l.stored.Swap(&stored)
	mentioned := maps.Clone(before)
	maps.Copy(mentioned, stored)
	for domain := range mentioned {
		if named := l.has(stored, domain); named != l.has(before, domain) {
			altered = append(altered, Change{domain, named})
		}
	}
	return altered
}

func decode(states restore.States) map[string]bool {
	stored := make(map[string]bool)
	for _, state := range states {
		var c Change
		if json.Unmarshal([]byte(state), &c) == nil { // otherwise it has been undone
			stored[c.Domain] = c.Named
		}
	}
	return stored
}

// Named returns the domains that the settings and the journal's entries of the kind [restore.Peer] name together.
func Named(settings []string, states restore.States) []string {
	l := List{settings: settings}
	l.stored.Store(new(decode(states)))
	return l.Domains()
}

// Store makes a change permanent. It reports false, and stores nothing, if that is left to the
// settings. othersDiffer means that another process has other settings. The errors are those of the journal.
func (l *List) Store(ctx context.Context, journal *restore.Journal, c Change, othersDiffer bool) (bool, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	stored := maps.Clone(*l.stored.Load())
	_, wasStored := stored[c.Domain]
	agrees := !othersDiffer && c.Named == slices.Contains(l.settings, c.Domain)
	if !wasStored && (agrees || !l.shared) {
		return false, nil
	}
	state := restore.Ended
	if agrees {
		delete(stored, c.Domain)
	} else {
		text, _ := json.Marshal(c) // a string and a boolean cannot fail
		state = string(text)
		stored[c.Domain] = c.Named
	}
	if err := journal.Record(ctx, restore.States{restore.Peer.Key(c.Domain): state}); err != nil {
		return false, err
	}
	l.stored.Store(&stored)
	return true, nil
}
