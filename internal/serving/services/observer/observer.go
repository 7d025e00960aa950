// Package observer logs which keys domains publish.
//
// # What is logged
//
// A node looks up the keys of domains to verify claims. The observer makes a history of the
// results: signed key observations ([protocol.Observation]) in the node's local log, which anybody
// can mirror and verify. It logs an observation
//
//   - when a key is new, or published again after it was gone;
//   - when its data change: the channels that have it, DNSSEC, created, expires;
//   - when it is gone, as [discovery.Report.Gone] decides;
//   - when it is seen again and its last logged observation is a day old.
//
// A look-up with the same result as the last one therefore logs nothing. If a channel does not
// answer, its last answer still counts. A node's own [Log] also defers the observations that say
// nothing new, and confirms them together once a day.
//
// # Limits
//
// Anybody can make a node look up domains, and the owner of one domain has any number of
// subdomains. The observer therefore observes only domains that the operator lists or from which
// the node has accepted a claim or an issuer's anchored key. Their reports have precedence over
// those of other domains. The observations a day are limited, for one domain and for all, and so is
// the queue. What exceeds a limit is dropped and counted; the next look-up finds it again.
//
// # API
//
// [New] returns an [Observer], and [Observer.Run] does its work. [Observer.Observe] is a hook for
// discovery and [Observer.Accepted] one for the verifier; neither blocks. The store returns the
// observations of all nodes.
package observer

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"hash/maphash"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	lru "github.com/hashicorp/golang-lru/v2"

	"mirnode/discovery"
	"mirnode/internal/base/recent"
	"mirnode/protocol"
	"mirnode/store"
)

// Defaults of Options, and fixed limits.
const (
	// DefaultMaxDomains equals the number of domains that discovery caches.
	DefaultMaxDomains = 10_000
	// DefaultPerDomain allows a domain several key changes a day, including mistakes.
	DefaultPerDomain = 24
	// DefaultPerDay limits what many domains with claims can add to the log in a day to about 20
	// MB.
	DefaultPerDay = 100_000

	// MaxListed bounds the domains that an operator may list.
	MaxListed = 10_000

	// shards is the number of domains that are processed concurrently. Concurrent appends share one
	// sync of the disk.
	shards = 8
	// queue bounds the waiting tasks, each a pointer to a report that discovery caches anyway.
	queue = 128 * shards
	// retryEvery is the interval for retrying observations that could not be logged.
	retryEvery = 5 * time.Second
	// maxRetry bounds the domains to retry in a shard.
	maxRetry = 128
	// lookEvery is the interval between look-ups of the listed domains, and lookAgain the interval
	// if one of them did not answer.
	lookEvery, lookAgain = time.Hour, time.Minute
)

// Keys is the source of reports: discovery.
type Keys interface {
	Keys(ctx context.Context, domain string) (*discovery.Report, error)
}

// Log stores observations. Package confirmation provides one, which is called from several goroutines.
type Log interface {
	// AppendStatement adds an observation to the node's local log, and returns when it is durable.
	AppendStatement(ctx context.Context, st protocol.Statement) (store.Appended, error)
	// Observed calls visit for what the observers logged about a domain's keys, or about one of
	// them, until visit returns false. The order is by observer, newest first.
	Observed(ctx context.Context, domain, fingerprint string, observers []string,
		visit func(o *protocol.Observation) (more bool)) error
	// Defer reports whether the observation need not be logged now, because one record will confirm
	// many. It may move LastSeen forward. changed is false for a repeated observation, and for the
	// first look at a domain.
	Defer(ctx context.Context, draft *protocol.ObservationDraft, changed bool) (bool, error)
}

// Options are the settings of an Observer. The first five are required; the zero values of the
// others mean the defaults.
type Options struct {
	Node    string // the node's domain
	Network protocol.Network
	Key     ed25519.PrivateKey // the node's key, which signs
	Log     Log
	Keys    Keys

	// Domains are observed even without a claim from them, and looked up every hour. There are at
	// most MaxListed.
	Domains []string
	// MaxDomains bounds the domains whose last observations are cached, at about 500 bytes a key.
	// Others are read from the log.
	MaxDomains int
	// PerDomain limits the observations of one domain's keys in a UTC day, PerDay those of all
	// domains.
	PerDomain, PerDay int
	// Refresh is the age of a key's last logged observation after which it is logged again; 0 means
	// protocol.ObservationRefresh, which is also the maximum.
	Refresh time.Duration

	// Logged, if set, is called for each logged observation, from several goroutines. It must not
	// block.
	Logged func(domain, fingerprint string)

	Logger *slog.Logger     // nil: no logging
	Now    func() time.Time // nil: time.Now. It must be discovery's clock
}

// Observer logs the results of discovery as key observations. It is safe for concurrent use. A nil
// Observer does nothing.
type Observer struct {
	options Options
	listed  map[string]bool // immutable
	used    recent.Cache[string, struct{}]
	seed    maphash.Seed
	shards  [shards]*shard
	day     budget // of all domains
	stats   counters

	unfinished atomic.Int64 // the tasks that are queued, running or waiting for a retry
}

// New returns an observer, which does nothing until Run is called. The error reports invalid
// options.
func New(o Options) (*Observer, error) {
	if o.Log == nil || o.Keys == nil {
		return nil, errors.New("observer: Log and Keys are required")
	}
	if len(o.Domains) > MaxListed {
		return nil, fmt.Errorf("observer: %d domains are listed; at most %d are allowed", len(o.Domains), MaxListed)
	}
	o.MaxDomains = orDefault(o.MaxDomains, DefaultMaxDomains)
	o.PerDomain, o.PerDay = orDefault(o.PerDomain, DefaultPerDomain), orDefault(o.PerDay, DefaultPerDay)
	if o.Refresh <= 0 || o.Refresh > protocol.ObservationRefresh {
		o.Refresh = protocol.ObservationRefresh
	}
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	if o.Now == nil {
		o.Now = time.Now
	}
	if err := trySigning(o); err != nil {
		return nil, fmt.Errorf("observer: %w", err)
	}
	ob := &Observer{options: o, listed: make(map[string]bool), seed: maphash.MakeSeed(), day: budget{most: o.PerDay}}
	for _, name := range o.Domains {
		domain, err := protocol.ParseDomain(name)
		if err != nil {
			return nil, fmt.Errorf("observer: a listed domain: %w", err)
		}
		ob.listed[domain] = true
	}
	var err error
	if ob.used, err = lru.New[string, struct{}](o.MaxDomains); err != nil {
		return nil, fmt.Errorf("observer: creating the list of domains: %w", err)
	}
	for i := range ob.shards {
		if ob.shards[i], err = newShard(ob); err != nil {
			return nil, fmt.Errorf("observer: %w", err)
		}
	}
	return ob, nil
}

func orDefault(n, otherwise int) int {
	if n <= 0 {
		return otherwise
	}
	return n
}

// trySigning signs an observation, to find an invalid node name, network or key at the start.
func trySigning(o Options) error {
	draft := protocol.ObservationDraft{
		Observer: o.Node, Network: o.Network, Domain: o.Node, FirstSeen: o.Now(), LastSeen: o.Now(),
	}
	if len(o.Key) == ed25519.PrivateKeySize {
		draft.Key = protocol.DomainKey{
			Public: o.Key.Public().(ed25519.PublicKey), Channels: []protocol.Channel{protocol.DNS},
		}
	}
	_, err := draft.Sign(o.Key)
	return err
}

// Run processes tasks until the context ends, and then returns nil. It must be called only once.
func (o *Observer) Run(ctx context.Context) error {
	if o == nil {
		<-ctx.Done()
		return nil
	}
	var running sync.WaitGroup
	for _, s := range o.shards {
		running.Go(func() { s.run(ctx) })
	}
	running.Go(func() { o.lookUpListed(ctx) })
	running.Wait()
	return nil
}

// lookUpListed looks up the listed domains at the start, and then every lookEvery, or lookAgain if
// one of them did not answer.
func (o *Observer) lookUpListed(ctx context.Context) {
	for len(o.listed) > 0 {
		wait := lookEvery
		for domain := range o.listed {
			report, err := o.options.Keys.Keys(ctx, domain)
			if ctx.Err() != nil {
				return
			}
			if err != nil || report.Silence() != nil {
				wait = lookAgain
			}
			if err == nil {
				o.Observe(report) // no change if discovery's hook has already done so
			}
		}
		timer := time.NewTimer(wait)
		select {
		case <-timer.C:
		case <-ctx.Done():
			timer.Stop()
			return
		}
	}
}

// Observe queues the result of a new look-up, for [discovery.Config.Observed]. It never blocks: if
// the queue is full, it drops the report and counts it. Reports of domains that are not observed
// are ignored, unless this node has observed the domain before, for example before a restart. The
// report is not changed.
func (o *Observer) Observe(r *discovery.Report) {
	if o == nil {
		return
	}
	known := o.listed[r.Domain] || o.used.Contains(r.Domain)
	o.shardOf(r.Domain).put(task{domain: r.Domain, report: r, unknown: !known})
}

// Accepted starts observing the domain of an accepted claim, for the verifier's option of that name. It
// never blocks.
func (o *Observer) Accepted(found *protocol.FoundKey) {
	if o == nil || o.used.Contains(found.Domain) || o.listed[found.Domain] {
		return
	}
	domain := strings.Clone(found.Domain) // it may be a substring of a whole document
	if _, known, _ := o.used.PeekOrAdd(domain, struct{}{}); known {
		return
	}
	if !o.shardOf(domain).put(task{domain: domain}) {
		o.used.Remove(domain) // the next claim retries
	}
}

// Idle reports whether the observer has finished all its tasks, so that a stop would lose none.
func (o *Observer) Idle() bool { return o == nil || o.unfinished.Load() == 0 }

func (o *Observer) shardOf(domain string) *shard {
	return o.shards[maphash.String(o.seed, domain)%shards]
}
