// Package keyhistory says what has become of the key of a claim, and whether the claim was logged
// while the key was still good.
//
// # When a key ends
//
// This package collects what nodes have seen of a key, and package timeline says when the key ended.
// A claim that was first logged after that is flagged, and no history counts it. The claim's own
// timestamp plays no part, since a thief writes that too.
//
// Claims are judged when they are read, not when they arrive. The answer therefore does not depend
// on the order in which a node got the records, and it changes if a domain publishes a key again.
//
// # Memory
//
// A key's timeline is kept until its evidence changes. Reading a claim never waits for DNS. It only has
// the key's domain looked up in the background, through discovery's cache, so that a withdrawal is
// noticed even if no new claim arrives.
//
// observed.go and look.go collect the evidence, reader.go has the facts about a claim, and counts.go
// those about a subject.
package keyhistory

import (
	"context"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"mirnode/discovery"
	"mirnode/internal/base/dormant"
	"mirnode/internal/serving/trust/keystatus"
	"mirnode/internal/serving/trust/logtime"
	"mirnode/internal/serving/trust/quorum"
	"mirnode/internal/serving/trust/timeline"
	"mirnode/protocol"
	"mirnode/store"
)

const (
	// maxKeys bounds the keys in memory, at about 500 bytes each.
	maxKeys = 50_000
	// recheckEvery is how often a domain whose claims are being read is looked up in discovery's
	// cache.
	recheckEvery = 2 * time.Second
	// maxWaiting bounds the domains that wait for that, and workers the look-ups that run at a
	// time.
	maxWaiting, workers = 256, 4
)

// Options configure a [History]. All fields are required, but a node without a log has no Node.
type Options struct {
	Node      string // this node's domain
	Network   protocol.Network
	Observers *quorum.Current // the nodes whose observations count
	Times     *logtime.Times
	Status    *keystatus.Index
	// LookUp returns what a domain publishes, from a cache while that is fresh.
	LookUp func(ctx context.Context, domain string) (*discovery.Report, error)
	Now    func() time.Time
}

// History has the facts about the keys whose claims were read lately. It is safe for concurrent
// use.
type History struct {
	// Store must be set before any call but those of the hooks, which the store needs when it
	// opens.
	Store *store.Store

	options Options
	waiting chan string // domains to look up

	mu        sync.RWMutex
	domains   map[string]*domainKeys // owned by mu
	keys      int                    // owned by mu; of all domains
	observers *quorum.Electorate     // owned by mu; those that the facts were read with
}

// domainKeys is what is known about one domain. History.mu guards all but asked.
type domainKeys struct {
	name  string
	keys  map[string]*knownKey // by fingerprint
	look  look                 // this node's latest
	asked atomic.Int64         // when it last joined the queue, in Unix nanoseconds
}

// knownKey is what is known about one key.
type knownKey struct {
	past     timeline.Key
	channels []protocol.Channel // in which the key was last seen
	declared *keystatus.Dated   // the declarations from which past was derived
	loaded   bool               // past has all sightings
	loadedAt time.Time
	changes  int       // counts the reasons to read it again
	missedAt time.Time // since when this node's look-ups have lacked the key
}

// New returns a History. Without [History.Run] it learns of withdrawals only from its hooks.
func New(o Options) *History {
	return &History{
		options: o, waiting: make(chan string, maxWaiting), domains: make(map[string]*domainKeys),
		observers: o.Observers.Get(),
	}
}

// Learned is the store's hook for new records. It does not block.
func (h *History) Learned(r protocol.Record) {
	switch r := r.(type) {
	case *protocol.Observation:
		h.mu.Lock()
		defer h.mu.Unlock()
		h.outdateKey(r.Domain, r.Key.Fingerprint)
	case *protocol.Confirmation:
		h.mu.Lock()
		defer h.mu.Unlock()
		if h.observers.Has(r.Log.Domain) {
			h.confirmed(r)
		}
	case *protocol.LateEntries: // an observer may have backdated a withdrawal
		h.mu.Lock()
		defer h.mu.Unlock()
		if h.observers.Has(r.Log.Domain) {
			h.outdateAll()
		}
	}
}

func (k *knownKey) outdate() {
	k.loaded = false
	k.changes++
}

// mayHaveBeenSeen reports whether the key's last sight is old enough for answers to mention it, and should be
// read again first. Further sights of a published key do not otherwise have it read again.
func (k *knownKey) mayHaveBeenSeen(now time.Time) bool {
	return dormant.Is(k.past.LastSeen, now) && now.Sub(k.loadedAt) > time.Hour
}

// outdateKey has a key read again, if it is in memory. The caller holds mu.
func (h *History) outdateKey(domain, fingerprint string) {
	if d := h.domains[domain]; d != nil && d.keys[fingerprint] != nil {
		d.keys[fingerprint].outdate()
	}
}

// confirmed has the keys read again whose facts a confirmation can change: those that it lists, and
// those with an end that a later sight can make void. The caller holds mu.
func (h *History) confirmed(c *protocol.Confirmation) {
	for i := range c.Keys {
		h.outdateKey(c.Keys[i].Domain, c.Keys[i].Key.Fingerprint)
	}
	if len(c.Seen) == 0 {
		return
	}
	for _, d := range h.domains {
		for _, k := range d.keys {
			if k.hasEnd() || !k.loaded {
				k.outdate()
			}
		}
	}
}

// Reconsider has all keys read again, because the observers or their findings have changed. It does not block.
func (h *History) Reconsider() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.outdateAll()
}

// outdateAll has all keys read again. The caller holds mu.
func (h *History) outdateAll() {
	for _, d := range h.domains {
		for _, k := range d.keys {
			k.outdate()
		}
	}
}

// LookedUp is discovery's hook for the result of each look-up. It does not block.
func (h *History) LookedUp(r *discovery.Report) {
	h.mu.Lock()
	defer h.mu.Unlock()
	d := h.domains[r.Domain]
	if d == nil || !r.FetchedAt.After(d.look.at) {
		return
	}
	d.look = lookOf(r)
	for fingerprint, k := range d.keys {
		if k.compare(d.look, fingerprint) {
			k.outdate()
		}
	}
}

// Run looks up the domains whose claims are being read, until ctx ends.
func (h *History) Run(ctx context.Context) {
	var running sync.WaitGroup
	defer running.Wait()
	for range workers {
		running.Go(func() {
			for {
				select {
				case <-ctx.Done():
					return
				case domain := <-h.waiting:
					h.currentObservers()
					if report, err := h.options.LookUp(ctx, domain); err == nil {
						h.LookedUp(report)
					}
				}
			}
		})
	}
}

// currentObservers returns the observers. If they have changed, all keys are read again.
func (h *History) currentObservers() *quorum.Electorate {
	observers := h.options.Observers.Get()
	h.mu.Lock()
	defer h.mu.Unlock()
	if !observers.Equal(h.observers) {
		h.observers = observers
		h.outdateAll()
	}
	return observers
}

// cached returns the timeline of a key if it is in memory.
func (h *History) cached(domain, fingerprint string, now time.Time) (_ timeline.Key, ok bool) {
	declared := h.options.Status.Declared(domain)
	h.mu.RLock()
	defer h.mu.RUnlock()
	d := h.domains[domain]
	if d == nil {
		return timeline.Key{}, false
	}
	k := d.keys[fingerprint]
	if k == nil || !k.loaded || k.declared != declared || k.mayHaveBeenSeen(now) {
		return timeline.Key{}, false
	}
	h.recheck(d, now)
	return k.past, true
}

// recheck has a domain looked up soon, unless that was asked for a moment ago or the queue is full.
func (h *History) recheck(d *domainKeys, now time.Time) {
	asked := d.asked.Load()
	if time.Duration(now.UnixNano()-asked).Abs() < recheckEvery || !d.asked.CompareAndSwap(asked, now.UnixNano()) {
		return
	}
	select {
	case h.waiting <- d.name:
	default:
	}
}

// load returns the timeline of a key, from memory or from the store.
func (h *History) load(ctx context.Context, domain, fingerprint string, now time.Time) (timeline.Key, error) {
	if past, ok := h.cached(domain, fingerprint, now); ok {
		return past, nil
	}
	h.currentObservers()
	d, k, changes := h.reserve(domain, fingerprint)
	evidence, channels, err := h.readObserved(ctx, domain, fingerprint)
	if err != nil {
		return timeline.Key{}, err
	}
	logged := timeline.Of(evidence)
	declared := h.options.Status.Declared(domain)
	evidence.Declared, evidence.Verdict = declared.Declarations, declared.Verdicts()[fingerprint]

	h.mu.Lock()
	defer h.mu.Unlock()
	k.past = logged
	k.channels = channels
	k.declared = declared
	k.loaded = k.changes == changes
	k.loadedAt = now
	k.compare(d.look, fingerprint) // what the latest look-up means depends on what the logs have
	evidence.Sightings = append(evidence.Sightings, k.sighting(evidence.Node, d.look, fingerprint))
	k.past = timeline.Of(evidence)
	h.recheck(d, now)
	return k.past, nil
}

// reserve makes room for a key before it is read, so that no observation is missed meanwhile.
func (h *History) reserve(domain, fingerprint string) (d *domainKeys, k *knownKey, changes int) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for name, other := range h.domains { // in random order
		if h.keys < maxKeys {
			break
		}
		h.keys -= len(other.keys)
		delete(h.domains, name)
	}
	if d = h.domains[domain]; d == nil {
		d = &domainKeys{name: strings.Clone(domain), keys: make(map[string]*knownKey)}
		h.domains[d.name] = d
	}
	if k = d.keys[fingerprint]; k == nil {
		k = new(knownKey)
		d.keys[strings.Clone(fingerprint)] = k
		h.keys++
	}
	return d, k, k.changes
}

// WithdrawnAt returns when a key was first found to be gone, or zero. The error is the store's.
func (h *History) WithdrawnAt(ctx context.Context, domain, fingerprint string) (time.Time, error) {
	now := h.options.Now()
	past, err := h.load(ctx, domain, fingerprint, now)
	return past.Reported(now).Withdrawn, err
}

// RevokedAt returns when a key's revocation was first logged, or zero.
func (h *History) RevokedAt(domain, fingerprint string) time.Time {
	return h.options.Status.Status(domain, fingerprint).Revoked
}

// IsReported reports whether a domain has declared a key stolen. It reads only memory, and a nil History knows
// of no such key.
func (h *History) IsReported(domain, fingerprint string) bool {
	return h != nil && !h.options.Status.Status(domain, fingerprint).Stolen.IsZero()
}
