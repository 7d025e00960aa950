// Package issuers answers what this node knows about an issuer, whatever its home node is.
//
// # What is verified here, and what is the home's statement
//
// An issuer record is signed by the issuer's home node, which decides the issuer's name, keys and
// status. "VERIFIED by its domain" is a statement about DNS, which every node can check. So a node
// shows an issuer as verified by a domain only where it found the issuer's token at
// _mir-verify.{domain} itself. Until then the issuer is UNVERIFIED, and the detail reports what the
// home claims. In the same way, a key is anchored by the issuer's domain only where this node saw
// that the domain publishes it. Verification by activity cannot be checked by others; it is shown
// as the home's statement. docs/spec/domains.md has the rules.
//
// # The past, and namesakes
//
// An issuer's records say which domain it claimed at each position of its home's log. This node's
// sightings say when a domain really published the issuer's token, and they are kept after the
// token has gone. [State.HeldAt] combines the two. When an issuer verifies a domain, its other
// holders are checked again at once, because the domain may have been sold. Only confirmed issuers
// count as namesakes of others, since a name alone is free. A sighting resumes if its token returns
// soon (gaps.go), and a node that came late knows only bounds for a domain's age (age.go).
//
// # Protection against floods
//
// An issuer record can name any domain and any key, and a hostile home can log as many records as
// its log takes. So no request waits for a domain check: answers come from what is known, and
// checks run in the background. Their number and rate are limited in total, for each home, for each
// target (the registrable domain whose servers answer), and for each pair of home and target. Homes
// are served in turn, and domains that were confirmed once have budgets of their own. What is
// queued or remembered is bounded for each home and in total. Where a bound is reached, a home's
// issuers displace issuers of that home, or of the home that has most, whose checks are postponed
// until there is room (postponed.go). The homes that the operator has named share a larger budget,
// but have the same limits at each target (budgets.go).
//
// # API
//
// [New] returns a [Directory], [Directory.Issuer] answers, and [Directory.Run] checks domains.
// [Directory.Learned] is the store's hook for new records. On a shared database only the leader
// checks domains, and the other processes take the results through [Directory.Follow].
package issuers

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"strings"
	"sync"
	"time"

	lru "github.com/hashicorp/golang-lru/v2"

	"mirnode/client"
	"mirnode/internal/base/recent"
	"mirnode/internal/serving/moderation/withholding"
	"mirnode/internal/serving/trust/anchors"
	"mirnode/internal/serving/view"
	"mirnode/protocol"
	"mirnode/store"
)

// DNS reads the TXT records of a name, past any cache of this node.
type DNS interface {
	// TXT returns each record's strings, joined. The list is empty where the name has no such
	// records. A domain that does not answer is a *protocol.UnreachableError. TXT is called from
	// several goroutines.
	TXT(ctx context.Context, name string) ([]string, error)
}

// Keys finds the keys that domains publish. A *discovery.Discoverer is one.
type Keys interface {
	// FindKey returns the domain's key with the fingerprint. The error is a *protocol.Error where
	// the domain answered and has no such key, and a *protocol.UnreachableError where it did not
	// answer. FindKey is called from several goroutines.
	FindKey(ctx context.Context, domain, fingerprint string) (protocol.FoundKey, error)
	// Refresh asks the domain again. After a failure, the cache stays as it was.
	Refresh(ctx context.Context, domain string)
}

// Store keeps issuer records and the results of this node's domain checks. A *store.Store is one.
// It is called from several goroutines.
type Store interface {
	History

	// Issuer returns the issuer's record with the highest sequence, or store.ErrNotFound.
	Issuer(ctx context.Context, id string) (*protocol.Issuer, store.Record, error)
	// IssuerBefore returns the record that was in force at a log position, or store.ErrNotFound.
	IssuerBefore(ctx context.Context, id string, before store.LogPosition) (*protocol.Issuer, error)
	// Record returns the record with this hash, and Follow reads records in their order of arrival.
	Record(ctx context.Context, hash [32]byte) (store.Record, error)
	Follow(
		ctx context.Context, after uint64, limit int, wanted func(kind protocol.Kind, domain []byte) bool,
	) (records []store.Record, last uint64, err error)
	PutState(ctx context.Context, space, key string, value []byte) error
	State(space string) (map[string][]byte, error)
}

// Defaults of Options.
const (
	DefaultRecheckEvery = 24 * time.Hour
	DefaultCache        = 16_384
)

// Options are the settings of a Directory. The first four are required; the others have defaults.
type Options struct {
	Store Store
	DNS   DNS
	Keys  Keys
	// Home is this node's domain. Its issuers have no limit per home, since this node makes them.
	Home string

	// Named reports whether the operator has named a home. Its issuers then have the same limits as
	// this node's own. It must neither wait nor call the store, and may be nil.
	Named func(home string) bool
	// Anchors is told which keys the domains publish. Default: a registry that is kept in memory only.
	Anchors *anchors.Registry
	// RecheckEvery is the time between checks of a confirmed domain. It varies by a tenth, so that
	// nodes do not all ask at once.
	RecheckEvery time.Duration
	// Cache bounds the issuer states that are kept in memory, about 5 KiB each.
	Cache int

	// Lost is called when a domain no longer confirms one of this node's own issuers. It must not
	// wait, and may be nil.
	Lost func(id string)
	// Unanchored is called with one of this node's own issuers, its domain, and the fingerprints of
	// the keys that have just lost their anchors because the domain has removed a key. It is called
	// from several goroutines, and may be nil.
	Unanchored func(id, domain string, fingerprints []string)
	// Namesake is called with one of this node's own issuers and a domain-verified namesake that came
	// later. It is called again after each check of the namesake's domain, from several goroutines,
	// and may be nil.
	Namesake func(id string, later client.Namesake)
	// Attestations may be nil. The node then relies on its own sightings alone.
	Attestations *Attestations
	// LoggedAt returns when a record that the store holds was logged, as far as this node believes its
	// log. If it is nil, the record's own time counts.
	LoggedAt func(ctx context.Context, record *protocol.Issuer) (time.Time, error)
	// Withheld has the issuers whose names are not shown, and may be nil. See [Directory.Refresh].
	Withheld *withholding.List

	// Shared is set if other processes follow the store's state. All checks that found no token are then
	// saved, because answers mention them.
	Shared bool
	// AskLeader is set in a process that follows: see [Directory.Follow]. It is called with an issuer
	// that the leader should look up, because the leader may have to check a domain. It must not wait.
	AskLeader func(id string)
	// Unprompted is set at a mirror. Only new records and the schedule then cause checks, so that no domain
	// learns which issuer somebody reads about.
	Unprompted bool

	Logger *slog.Logger     // nil: silent
	Now    func() time.Time // nil: time.Now
}

// Directory answers what this node knows about issuers. It may be used from several goroutines.
type Directory struct {
	options Options
	budgets *budgets
	wake    view.Signal // tells Run that a check may be due earlier
	tables  *view.Tables
	ledger  ledger
	parties recent.Cache[string, *party] // by the issuer's first ID

	unattested    *view.Pending[string] // issuers with sightings that the log may lack
	wakeAttest    view.Signal           // of unattested
	wakeWitnesses view.Signal           // of unwitnessed

	mu    sync.Mutex // guards all below, except reads of the cache; never held during I/O
	cache recent.Cache[string, *State]
	past  pastSightings
	domainChecks
	keyChecks uint64 // see Progress
	// unwitnessed has the checks of hidden domains, with the number of named nodes that could be heard.
	unwitnessed map[*domainCheck]int
	unanchored  map[string]bool // the homes with issuers whose anchors have had no room
}

// New loads the results of earlier checks and returns a Directory. Domains are checked while Run
// runs.
func New(o Options) (*Directory, error) {
	if o.Store == nil || o.DNS == nil || o.Keys == nil || o.Home == "" {
		return nil, errors.New("issuers: the store, DNS, the key source or the node's domain is missing")
	}
	if o.RecheckEvery <= 0 {
		o.RecheckEvery = DefaultRecheckEvery
	}
	if o.Cache <= 0 {
		o.Cache = DefaultCache
	}
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	if o.Now == nil {
		o.Now = time.Now
	}
	var err error
	if o.Anchors == nil {
		if o.Anchors, err = anchors.New(anchors.Options{Home: o.Home, Named: o.Named, Now: o.Now}); err != nil {
			return nil, err
		}
	}
	d := &Directory{options: o, domainChecks: newDomainChecks(o.Home, o.Named, o.Now), past: newPastSightings()}
	d.unwitnessed = make(map[*domainCheck]int)
	d.unanchored = make(map[string]bool)
	d.unattested = view.NewPending[string](&d.wakeAttest)
	if d.cache, err = lru.New[string, *State](o.Cache); err != nil {
		return nil, fmt.Errorf("issuers: making the cache: %w", err)
	}
	if d.parties, err = lru.New[string, *party](cachedParties); err != nil {
		return nil, fmt.Errorf("issuers: making the cache: %w", err)
	}
	if d.budgets, err = newBudgets(d.isNamed); err != nil {
		return nil, fmt.Errorf("issuers: making the budgets: %w", err)
	}
	if d.follows() { // the leader keeps the bounds, and chooses what to evict
		d.confirmed, d.unconfirmed = newGroup(math.MaxInt, math.MaxInt), newGroup(math.MaxInt, math.MaxInt)
	}
	if err := d.loadTables(); err != nil {
		return nil, fmt.Errorf("issuers: loading domain checks: %w", err)
	}
	if !d.follows() {
		d.awaitAgain()
		d.closeEarlierGaps()
		d.attestAgain()
	}
	return d, nil
}

// maxCacheAge is how long the cache is trusted without asking the store for a later record. It
// bounds the effect of a race between the two.
const maxCacheAge = time.Minute

// Issuer returns the issuer's state as this node knows it. It reads memory or the store, and never
// waits for the network: a check that is needed runs in the background, and a later call shows its
// result. Errors are store.ErrNotFound and those of reading.
func (d *Directory) Issuer(ctx context.Context, id string) (*State, error) {
	if d.ledger.concerns(id) {
		return d.joined(ctx, id)
	}
	return d.alone(ctx, id)
}

// alone returns the state of an ID without regard to moves and to signed revocations of keys.
func (d *Directory) alone(ctx context.Context, id string) (*State, error) {
	now := d.options.Now()
	cached, ok := d.cache.Get(id)
	fresh := ok && now.Sub(cached.readAt) < maxCacheAge
	if fresh && cached.generation == d.generation.Load() && cached.anchors == d.options.Anchors.Of(id) {
		return cached, nil
	}
	var record *protocol.Issuer
	var periods []period
	readAt := now
	if fresh {
		record, periods, readAt = cached.Record, cached.periods, cached.readAt
	} else {
		var err error
		if record, periods, err = d.read(ctx, id, cached); err != nil {
			return nil, err
		}
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if s, ok := d.cache.Peek(id); ok && s.Record.Sequence > record.Sequence {
		return s, nil // arrived while the store was read
	}
	if !d.options.Unprompted {
		d.updateCheck(record, now)
	}
	d.adoptAttestation(id, periods)
	if !fresh {
		d.askLeader(record, periods)
	}
	s := d.render(record, periods, readAt)
	if check := d.byIssuer[id]; check == nil || check.latest <= record.Sequence {
		d.cache.Add(id, s) // unless a later record arrived while the store was read
	}
	return s, nil
}

// read returns an issuer's latest record and its periods. It takes the periods from the cached
// state, which may be nil, if no record has arrived since.
func (d *Directory) read(ctx context.Context, id string, cached *State) (*protocol.Issuer, []period, error) {
	record, kept, err := d.options.Store.Issuer(ctx, id)
	if err != nil {
		return nil, nil, err
	}
	var periods []period
	if cached != nil && !cached.readAt.IsZero() && cached.Record.Sequence == record.Sequence {
		periods = cached.periods
	} else if periods, err = d.readPeriods(ctx, record, kept.Seq); err != nil {
		return nil, nil, err
	}
	if periods, err = d.withAttestations(ctx, id, periods); err != nil {
		return nil, nil, err
	}
	return record, periods, d.adoptAnchors(ctx, record, periods)
}

// Learned takes a record that the store newly holds, verified and in log order, and ignores all but
// issuer records, sightings, observations, predecessors and changes of domain. It is the store's hook,
// so it does no I/O and does not wait.
func (d *Directory) Learned(r protocol.Record) {
	observer, sightings := sightingsIn(r)
	for _, s := range sightings {
		d.reread(s.IssuerID)
		d.sightingLogged(observer, s)
	}
	switch declared := r.(type) {
	case *protocol.DomainChange:
		d.handedOver(declared.IssuerID)
	case *protocol.Predecessor:
		d.handedOver(declared.IssuerID)
	case *protocol.Observation:
		d.keyObserved(declared)
	}
	record, ok := r.(*protocol.Issuer)
	if !ok {
		return
	}
	d.options.Anchors.Revocations(record)
	now := d.options.Now()
	d.mu.Lock()
	defer d.mu.Unlock()
	d.updateCheck(record, now)
	// A record that nobody asked for is not cached: a flood of records must not evict what is in
	// use.
	if s, ok := d.cache.Peek(record.ID); ok && s.Record.Sequence < record.Sequence {
		// The record's place in the store is not known here, so the next call of Issuer reads it.
		d.cache.Add(record.ID, d.render(record, extend(s.periods, record, 0), time.Time{}))
	} else if ok && s.Record.Sequence > record.Sequence {
		d.cache.Add(record.ID, s.outdated()) // the record is from an earlier log
	}
}

// reread makes the next call of Issuer read an issuer's records and their attestations again.
func (d *Directory) reread(id string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if s, ok := d.cache.Peek(id); ok {
		d.cache.Add(id, s.outdated())
	}
}

// Confirmed records that this node, as the issuer's home, just found the token with this nonce at
// the domain, so that it is not looked up again. It is called after the record that says so was
// appended, and does no I/O.
func (d *Directory) Confirmed(id, domain, nonce string, at time.Time) {
	d.mu.Lock()
	defer d.mu.Unlock()
	check := d.byIssuer[id]
	if check == nil || check.domain != domain || check.nonce != nonce {
		if check != nil {
			d.endSighting(check, at)
		}
		check = &domainCheck{id: id, home: d.options.Home, domain: domain, nonce: nonce, verifiedAt: at}
		d.add(check)
	}
	d.tokenFound(check, at)
	check.due = at // the published keys are still to be checked
	d.reorder(check)
	d.applyChange(check)
	d.wake.Send()
}

// updateCheck schedules the domain check that a record needs, and drops one that it no longer
// needs. The caller holds mu.
func (d *Directory) updateCheck(record *protocol.Issuer, now time.Time) {
	check := d.byIssuer[record.ID]
	if postponed := d.postponed.byKey[record.ID]; postponed != nil {
		check = d.revive(postponed)
	}
	if check != nil && record.Sequence < check.latest {
		return
	}
	if d.outlives(check, record) {
		d.doubtDropped(check, record)
		return
	}
	everSeen := len(d.sightings(record.ID, record.Domain)) > 0 ||
		check != nil && check.everSeen && check.domain == record.Domain
	if check != nil && (check.domain != record.Domain || check.nonce != record.DomainNonce) {
		d.lookOnceMore(check, record, now)
		d.endSighting(check, now)
		d.setAwaited(check, false)
		d.drop(check)
		if record.Domain != "" {
			d.lookBack(record, period{domain: check.domain, nonce: check.nonce, verifiedAt: check.verifiedAt}, now)
		}
		check = nil
	}
	switch {
	case record.VerifiedBy != protocol.ByDomain, check == nil && d.follows():
		return
	case check == nil:
		check = &domainCheck{
			// The record's own texts would keep its whole document in memory.
			id: strings.Clone(record.ID), home: strings.Clone(record.Home), domain: strings.Clone(record.Domain),
			nonce:    strings.Clone(record.DomainNonce),
			everSeen: everSeen, due: now,
		}
		d.add(check)
	case record.Sequence > check.sequence && check.due.After(now) && check.isConfirmed():
		check.due = now // its keys may have changed
		d.reorder(check)
	}
	renamed := check.name != record.Name && record.Name != record.ID
	if check.isConfirmed() && (renamed || !check.verifiedAt.Equal(record.VerifiedAt)) {
		d.unsaved.Add(check.id)
	}
	if check.dropped { // the home has restored the verification
		check.dropped, check.due = false, now
		check.failures = 0
		d.reorder(check)
	}
	check.overtaken = check.overtaken || record.Sequence > check.latest
	check.latest, check.verifiedAt = record.Sequence, record.VerifiedAt
	check.keys = fingerprintsOf(record)
	check.takeName(record, now)
	if check.isConfirmed() {
		d.list(check)
	}
	d.wake.Send()
}
