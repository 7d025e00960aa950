// Package seniority gathers the evidence for the rules that compare several keys of a domain: which
// compromise notices count, and how far back a node's erasure notice reaches.
//
// Package timeline has the rules. This package reads their evidence from keystatus, keyhistory and anchors,
// and gives keystatus the circumstances of each domain's notices. Nothing is stored, so every start derives
// the circumstances again.
//
// watch.go keeps them up to date.
package seniority

import (
	"context"
	"fmt"
	"sync"
	"time"

	"mirnode/discovery"
	"mirnode/internal/serving/trust/keyhistory"
	"mirnode/internal/serving/trust/keystatus"
	"mirnode/internal/serving/trust/quorum"
	"mirnode/internal/serving/trust/timeline"
	"mirnode/internal/serving/view"
)

// Options are what a [Judge] needs. All fields are required, but a node without a log has no Node.
type Options struct {
	Node      string // this node's domain
	Observers *quorum.Current
	Status    *keystatus.Index
	History   *keyhistory.History
	// Issued returns what the issuers of a domain have signed about its keys. The error is the store's.
	Issued func(ctx context.Context, domain string) (timeline.Issued, error)
	// Vouches returns which keys vouch for which within a domain's issuers, from memory.
	Vouches func(domain string) []timeline.Vouch
	// CaughtUp reports whether the node has had the chance to read its observers' logs since it started.
	CaughtUp func(ctx context.Context) bool
	// LookUp returns what a domain publishes, from a cache while that is fresh. Refresh asks the domain.
	LookUp, Refresh func(ctx context.Context, domain string) (*discovery.Report, error)
	Now             func() time.Time
}

// Judge compares the ages of keys. It is safe for concurrent use. All domains are in lower case.
type Judge struct {
	o                      Options
	outdated, doubted      *view.Pending[string] // the domains to settle, and those to ask again
	wakeSettler, wakeAsker view.Signal

	mu      sync.RWMutex
	domains map[string]*reported // those with a compromise notice
}

// New returns a Judge, which keystatus then informs of each declaration. Open [Judge.Part] before reading keys.
func New(o Options) *Judge {
	j := &Judge{o: o, domains: map[string]*reported{}}
	j.outdated = view.NewPending[string](&j.wakeSettler)
	j.doubted = view.NewPending[string](&j.wakeAsker)
	o.Status.Reports = j
	return j
}

// examine lets a function question the evidence about a domain, which includes a look-up unless that is nil.
// After an error, which is the store's, the function's answers are void.
func (j *Judge) examine(ctx context.Context, domain string, look *discovery.Report, ask func(*timeline.Domain)) error {
	if err := j.o.Status.Settle(ctx); err != nil {
		return fmt.Errorf("dating the declarations about keys: %w", err)
	}
	issued, err := j.o.Issued(ctx, domain)
	if err != nil {
		return fmt.Errorf("reading what the issuers of %s have signed: %w", domain, err)
	}
	ask(timeline.OfDomain(timeline.DomainEvidence{
		Node: j.o.Node, Observers: j.o.Observers.Get(), Declared: j.o.Status.Declared(domain).Declarations,
		Domain: domain, Issued: issued, Now: j.o.Now(),
		Sightings: func(fingerprint string) (seen []timeline.Sighting) {
			if err == nil {
				seen, err = j.o.History.Sightings(ctx, domain, fingerprint, look)
			}
			return seen
		},
		Keys: func() (keys []string) {
			if err == nil {
				keys, _, err = j.o.History.RecentKeys(ctx, domain)
			}
			return keys
		},
	}))
	return err
}

// Reaches reports whether a domain's key is old enough to act on a record that another of its keys has
// signed, and that was logged at a time. known is false while the evidence is missing. The error is the store's.
func (j *Judge) Reaches(
	ctx context.Context, domain, key, signer string, logged time.Time,
) (reaches, known bool, _ error) {
	caughtUp := j.o.CaughtUp(ctx)
	ask := func(d *timeline.Domain) { reaches, known = d.Reaches(key, signer, logged, caughtUp) }
	if err := j.examine(ctx, domain, nil, ask); err != nil {
		return false, false, err
	}
	return reaches, known, nil
}

// Disowned reports whether an older key of a domain has disowned a key. It answers from memory.
func (j *Judge) Disowned(domain, key string) bool {
	return j.o.Status.Status(domain, key).Disowned()
}

// Vouches returns which keys vouch for which within a domain's issuers, unless the domain has no notices.
func (j *Judge) Vouches(domain string) []timeline.Vouch {
	if j.find(domain) == nil {
		return nil
	}
	return j.o.Vouches(domain)
}
