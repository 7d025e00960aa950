package seniority

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"mirnode/discovery"
	"mirnode/internal/serving/trust/timeline"
	"mirnode/internal/serving/view"
	"mirnode/protocol"
)

const (
	// reviewEvery is how often all circumstances are derived again, because an expiry or a long absence takes
	// effect without any new record.
	reviewEvery = time.Hour
	// retryEvery is the pause after the store has failed, or a domain's rate limit was reached.
	retryEvery = 5 * time.Second
)

// reported is a domain with a compromise notice.
type reported struct {
	settling sync.Mutex                       // held while its circumstances are derived
	settled  atomic.Bool                      // no evidence has arrived since then
	open     atomic.Bool                      // a verdict depends on its present keys
	look     atomic.Pointer[discovery.Report] // this node's latest look-up that got an answer, or nil
}

// Part derives the circumstances, and keeps them up to date. It must follow the parts that have the evidence.
func (j *Judge) Part() view.Part {
	settleAll := func(ctx context.Context) error { return j.outdated.Drain(ctx, j.Settle) }
	askAll := func(ctx context.Context) error { return j.doubted.Drain(ctx, j.ask) }
	review := view.Infallible(func(context.Context) { j.ReconsiderAll() })
	return view.Part{
		Load: settleAll, Learned: j.learned,
		Jobs: []view.Job{
			{
				Failure: "cannot decide whether a report about a key counts",
				Step:    view.Once(settleAll), Wake: &j.wakeSettler, Retry: retryEvery,
			},
			{
				Failure: "cannot ask a domain about a reported key", Level: slog.LevelDebug,
				Step: view.Once(askAll), Wake: &j.wakeAsker, Retry: retryEvery,
			},
			{Step: view.Every(reviewEvery, review), Delay: reviewEvery},
		},
	}
}

func (j *Judge) find(domain string) *reported {
	j.mu.RLock()
	defer j.mu.RUnlock()
	return j.domains[domain]
}

// Declared takes note of a declaration about a domain's keys. It does not block.
func (j *Judge) Declared(domain string, kind protocol.Kind) {
	if kind != protocol.KindKeyCompromise {
		j.Reconsider(domain)
		return
	}
	j.mu.Lock()
	if j.domains[domain] == nil {
		j.domains[domain] = new(reported)
	}
	j.mu.Unlock()
	j.Reconsider(domain)
	j.doubted.Add(domain) // the cache may still have the reported key
}

// IssuerChanged takes note of new facts about one of a domain's issuers. It does not block.
func (j *Judge) IssuerChanged(domain string) {
	if j.find(domain) != nil {
		j.o.Status.VouchesChanged(domain)
		j.Reconsider(domain)
	}
}

// Reconsider has a domain's circumstances derived again, because their evidence has changed. It does not block.
func (j *Judge) Reconsider(domain string) {
	if r := j.find(domain); r != nil {
		r.settled.Store(false)
		j.outdated.Add(domain)
	}
}

// ReconsiderAll has the circumstances of all domains derived again. It does not block.
func (j *Judge) ReconsiderAll() {
	j.mu.RLock()
	defer j.mu.RUnlock()
	for domain, r := range j.domains {
		r.settled.Store(false)
		j.outdated.Add(domain)
	}
}

// learned has the circumstances derived again when the store gains an observer's evidence. It does not block.
func (j *Judge) learned(record protocol.Record) {
	observers := j.o.Observers.Get()
	switch r := record.(type) {
	case *protocol.Observation:
		if observers.Has(r.Observer) {
			j.observed(r)
		}
	case *protocol.Confirmation:
		if observers.Has(r.Log.Domain) {
			j.ReconsiderAll()
		}
	case *protocol.LateEntries:
		if observers.Has(r.Observer) {
			j.ReconsiderAll()
		}
	}
}

// observed takes new evidence, and has the domain asked again if an observer contradicts this node.
func (j *Judge) observed(o *protocol.Observation) {
	r := j.find(o.Domain)
	if r == nil {
		return
	}
	j.Reconsider(o.Domain)
	isObserved := func(key protocol.DomainKey) bool { return key.Fingerprint == o.Key.Fingerprint }
	if look := r.look.Load(); look == nil || slices.ContainsFunc(look.Keys, isObserved) == o.Gone {
		j.doubted.Add(o.Domain)
	}
}

// LookedUp is discovery's hook for the result of each look-up. It does not block.
func (j *Judge) LookedUp(look *discovery.Report) {
	r := j.find(look.Domain)
	if r == nil || (len(look.Keys) == 0 && look.Silence() != nil) {
		return
	}
	for known := r.look.Load(); known == nil || look.FetchedAt.After(known.FetchedAt); known = r.look.Load() {
		if r.look.CompareAndSwap(known, look) {
			j.Reconsider(look.Domain)
		}
	}
}

// Settle brings a domain's circumstances up to date now, which a job does in a moment. The error is the store's.
func (j *Judge) Settle(ctx context.Context, domain string) error {
	r := j.find(domain)
	if r == nil {
		return nil
	}
	r.settling.Lock()
	defer r.settling.Unlock()
	if r.settled.Swap(true) {
		return nil
	}
	var c timeline.Circumstances
	err := j.examine(ctx, domain, r.look.Load(), func(d *timeline.Domain) { c = d.Circumstances(j.o.Vouches(domain)) })
	if err != nil {
		j.Reconsider(domain)
		return err
	}
	j.o.Status.SetCircumstances(domain, c)
	if j.o.Status.DateLateDeclarations(domain) {
		j.ReconsiderAll()
	}
	if wasOpen := r.open.Swap(c.Watched()); !wasOpen && c.Watched() {
		j.doubted.Add(domain)
	}
	return nil
}

// ask looks a domain up if one of its reports depends on the answer. It fails only if that is worth repeating.
func (j *Judge) ask(ctx context.Context, domain string) error {
	if !j.find(domain).open.Load() {
		return nil
	}
	began := j.o.Now()
	if cached, err := j.o.LookUp(ctx, domain); err == nil { // a mirror has this even without a network
		j.LookedUp(cached)
		if !cached.FetchedAt.Before(began) {
			return nil
		}
	}
	_, err := j.o.Refresh(ctx, domain) // the result arrives through LookedUp
	if _, limited := errors.AsType[*protocol.UnreachableError](err); limited {
		return err
	}
	return nil
}
