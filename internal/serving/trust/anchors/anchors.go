// Package anchors remembers which signing keys an issuer's domain vouches for.
//
// An issuer's home decides which keys its record lists, so a listed key alone proves only what the
// home says. A key is anchored if the issuer's domain publishes it, or if an anchored key has
// endorsed it. An assertion that an anchored key signed can only be ended by an anchored key.
//
// The protection must hold against the home. So a [Registry] keeps what it has seen apart from the
// issuer's record, and never forgets it: it does not matter if the home later revokes the key, drops
// the domain, or logs thousands of other issuers. Only the domain ends an anchor, by removing the
// key, and then only for later signatures. docs/design has the reasons.
//
// Package position has the rules, and set.go applies them. This file keeps the facts,
// endorsements.go accepts what an issuer's keys declare, with predecessors.go for replaced keys and
// changes.go for replaced domains, and inquiry.go asks the domains that an issuer's record no longer
// names. witnessed.go adds the keys that only other nodes have seen, ends.go takes the end of each key
// from its timeline, and direct.go dates what an issuer signs without its home. issued.go says which
// keys inherit an age, and thefts.go applies the domain's notices. part.go saves the facts and passes them
// to followers.
package anchors

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"reflect"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	lru "github.com/hashicorp/golang-lru/v2"
	"github.com/hashicorp/golang-lru/v2/simplelru"

	"mirnode/internal/base/recent"
	"mirnode/internal/serving/trust/logtime"
	"mirnode/internal/serving/trust/timeline"
	"mirnode/internal/serving/view"
	"mirnode/protocol"
	"mirnode/store"
)

// Bounds of what is remembered. When one is reached, nothing old makes room for something new.
const (
	maxIssuers        = 50_000
	maxIssuersPerHome = 10_000 // of one other home, unless it is named
	reservedIssuers   = 10_000 // places that a named home leaves free once it has exceeded its share
	maxDomains        = 8      // of one issuer
	maxChanges        = 16     // of one issuer's domain
	maxPredecessors   = 64     // of one issuer
	maxEndorsements   = 96     // of one issuer; with these, its facts fit into store.MaxStateBytes
)

// Keys finds the keys that domains publish. A *discovery.Discoverer is one.
type Keys interface {
	// FindKey returns a *protocol.Error if the domain answers that it has no such key. Any other
	// error means that it did not answer.
	FindKey(ctx context.Context, domain, fingerprint string) (protocol.FoundKey, error)
}

// Options are the settings of a Registry.
type Options struct {
	Store *store.Store // nil: the facts are kept in memory only, and Part must not be used
	Keys  Keys
	Home  string // this node's domain
	// Named reports whether the operator has named a home. It must neither wait nor call the store, and may be nil.
	Named func(home string) bool
	// Declared has the domains' revocations and compromise notices. Nil: there are none.
	Declared Declared
	// Timeline returns the past of a domain's key, given when this node last found it, which may be zero.
	// Nil: only this node's own checks end a key.
	Timeline func(ctx context.Context, domain, fingerprint string, seenHere time.Time) (timeline.Key, error)
	// Changed is called with each domain of an issuer whose facts have changed. It must not wait, and may be nil.
	Changed func(domain string)
	// Times says when entries were logged. It is required with a Store.
	Times *logtime.Times
	// Left returns the move by which an issuer has left an ID, or nil. It must not wait, and may be nil.
	Left func(issuer []byte) *protocol.Move
	// AskLeader is called at a follower, which asks no domains, with the ID of each assertion or issuer
	// whose look-up would make the leader ask one. It must not wait.
	AskLeader func(id string)
	// Unprompted is set at a mirror. Former domains are then asked when an issuer's record arrives, and never
	// because somebody reads a statement.
	Unprompted bool

	Logger *slog.Logger     // nil: silent
	Now    func() time.Time // nil: time.Now
}

// Registry has the anchors of all issuers. It is safe for concurrent use. Only its [Registry.Part]
// and its [Registry.Rule] use the store or the network.
type Registry struct {
	o         Options
	inquiries chan inquiry
	tables    *view.Tables
	unsaved   *view.Pending[string]
	unread    *view.Pending[string] // issuers that may have endorsements which their Set lacks; added under mu
	untimed   *view.Pending[string] // issuers whose keys may have other timelines by now; added under mu
	wake      view.Signal           // of unread and untimed
	changes   atomic.Uint64
	searched  recent.Cache[search, searchResult]

	mu         sync.RWMutex
	sets       map[string]*Set
	ofHome     map[string]int
	ofDomain   map[string][]string        // the issuers whose keys each domain has published
	movedFrom  map[string]string          // the ID from which an issuer has moved, by its next one
	renouncing map[string]bool            // the issuers that have signed the revocation of a key
	checked    map[issuerDomain]time.Time // when each remembered domain last answered
	inquired   recent.Unlocked[inquiryName, time.Time]
}

type issuerDomain struct{ issuer, domain string }

// New returns an empty Registry. Its [Registry.Part] loads what earlier runs have learned.
func New(o Options) (*Registry, error) {
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	if o.Now == nil {
		o.Now = time.Now
	}
	if o.Named == nil {
		o.Named = func(string) bool { return false }
	}
	if o.Left == nil {
		o.Left = func([]byte) *protocol.Move { return nil }
	}
	inquired, err := simplelru.NewLRU[inquiryName, time.Time](maxInquired, nil)
	if err != nil {
		return nil, err
	}
	searched, err := lru.New[search, searchResult](maxSearches)
	if err != nil {
		return nil, err
	}
	r := &Registry{
		o: o, inquiries: make(chan inquiry, maxInquiries), inquired: inquired, tables: view.NewTables(o.Store),
		sets: map[string]*Set{}, ofHome: map[string]int{}, checked: map[issuerDomain]time.Time{},
		ofDomain: map[string][]string{}, renouncing: map[string]bool{}, searched: searched,
		movedFrom: map[string]string{},
	}
	r.unsaved = r.tables.Add(view.Table{Space: stateSpace, Load: r.load, Encode: r.encode})
	r.unread = view.NewPending[string](&r.wake)
	r.untimed = view.NewPending[string](&r.wake)
	return r, nil
}

// Of returns an issuer's anchors, which are nil if no domain has published one of its keys.
func (r *Registry) Of(issuer string) *Set {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.sets[issuer]
}

// Answered records what a domain says now about an issuer's keys. An undecided key keeps its state.
func (r *Registry) Answered(issuer, home, domain string, answer Answer) {
	r.mu.Lock()
	defer r.mu.Unlock()
	now := r.o.Now()
	if r.sets[issuer] == nil && len(answer.Published) == 0 || !r.makeRoom(issuer, home) {
		return
	}
	r.unread.Add(issuer)
	r.change(issuer, func(f *facts) {
		i := slices.IndexFunc(f.Domains, func(p publisher) bool { return p.Domain == domain })
		if i < 0 {
			if len(answer.Published) == 0 || len(f.Domains) == maxDomains {
				return
			}
			i, f.Domains = len(f.Domains), append(f.Domains, publisher{Domain: domain, Keys: map[string]int64{}})
		}
		if len(answer.Undecided) == 0 {
			r.checked[issuerDomain{issuer, domain}] = now
		}
		for key, gone := range f.Domains[i].Keys {
			if gone == 0 && slices.Contains(answer.Gone, key) {
				f.Domains[i].Keys[key] = now.UnixMilli()
			}
		}
		for _, key := range answer.Published {
			f.Domains[i].found(key, cmp.Or(answer.FetchedAt[key], now))
		}
	})
	r.retime(issuer)
}

// makeRoom gives an issuer a Set if it has none, and reports whether it has one now. The caller holds mu.
func (r *Registry) makeRoom(issuer, home string) bool {
	if r.sets[issuer] != nil {
		return true
	}
	if !r.hasRoom(home) {
		return false
	}
	r.put(issuer, facts{Home: home})
	return true
}

// HasRoom reports whether one more issuer of a home can have anchors. This node's own issuers always can.
func (r *Registry) HasRoom(home string) bool {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.hasRoom(home)
}

func (r *Registry) hasRoom(home string) bool {
	switch free := maxIssuers - len(r.sets); {
	case home == r.o.Home:
		return true
	case r.ofHome[home] < maxIssuersPerHome:
		return free > 0
	default:
		return free > reservedIssuers && r.o.Named(home)
	}
}

// IsFull reports whether there is no room for the issuers of any other home.
func (r *Registry) IsFull() bool {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return len(r.sets) >= maxIssuers
}

// put gives an issuer a new Set. The caller holds mu.
func (r *Registry) put(issuer string, f facts) {
	before := r.sets[issuer]
	if before == nil {
		r.ofHome[f.Home]++
	}
	for _, p := range f.Domains {
		if before == nil || before.indexOf(p.Domain) < 0 {
			r.ofDomain[p.Domain] = append(r.ofDomain[p.Domain], issuer)
		}
	}
	r.sets[issuer] = r.newSet(issuer, f)
	r.announce(issuer)
}

// change replaces an issuer's Set if edit changes its facts. The caller holds mu.
func (r *Registry) change(issuer string, edit func(*facts)) {
	before := r.sets[issuer]
	after := before.facts.clone()
	edit(&after)
	if reflect.DeepEqual(before.facts, after) {
		return
	}
	r.put(issuer, after)
	r.unsaved.Add(issuer)
	r.changes.Add(1)
}

// Changes returns how often any issuer's facts have changed since the start.
func (r *Registry) Changes() uint64 { return r.changes.Load() }

// read brings an issuer's facts up to date with the records that the store holds.
func (r *Registry) read(ctx context.Context, issuer string) error {
	if err := r.askFormerDomains(ctx, issuer); err != nil || r.Of(issuer) == nil {
		return err
	}
	if err := errors.Join(r.ReadRevocations(ctx, issuer), r.readNamings(ctx, issuer)); err != nil {
		return err
	}
	if err := r.readEndorsements(ctx, issuer); err != nil {
		return err
	}
	r.askAboutSigners(issuer)
	return nil
}
