package anchors

import (
	"context"
	"errors"
	"time"

	"golang.org/x/time/rate"

	"mirnode/store"
)

// Package issuers checks the domain that an issuer's record names now. That is not enough, because
// a home can drop the domain before this node has ever asked it. So when another key ends an
// assertion, the registry asks the domain that the record named when the assertion was logged. It
// also goes on asking the domains that it remembers.

const (
	maxInquiries = 256    // that wait; further ones are dropped, and the next look-up repeats them
	maxInquired  = 10_000 // that are remembered, so that they are not repeated at once
	// inquireEvery is the least time between two inquiries about the same two keys.
	inquireEvery = time.Hour
	// staleAfter is how long a remembered domain goes unasked. It is longer than the time between
	// the checks of package issuers, so that a present domain is not asked twice.
	staleAfter = 30 * time.Hour

	inquiriesPerSecond, inquiryBurst = 1, 10
	inquiryTimeout                   = 15 * time.Second
)

// inquiryName identifies the inquiries that would have the same result.
type inquiryName struct {
	issuer, signer, ender, domain string
	keys                          int // how many the issuer's record lists, because a domain is asked only about those
}

// inquiry is about an assertion that another key has ended, or about a domain.
type inquiry struct {
	issuer    string
	assertion [32]byte
	domain    string // "" if it is about the assertion
}

// MayEnd is [Set.MayEnd] in the form that the store calls while it reads. It does not wait.
func (r *Registry) MayEnd(a *store.AssertionState, e store.Ending) bool {
	name := inquiryName{issuer: string(a.Issuer), signer: string(a.KeyFingerprint), ender: string(e.KeyFingerprint)}
	isAssertion := a.IDHash != [32]byte{} // a content code has no ID
	if name.signer != name.ender && isAssertion && !r.o.Unprompted {
		r.queue(name, inquiry{issuer: name.issuer, assertion: a.IDHash})
	}
	return r.Of(name.issuer).MayEnd(
		Signature{Key: name.signer, Logged: a.HomeIngestedAt}, Signature{Key: name.ender, Logged: e.At})
}

func (r *Registry) queue(name inquiryName, i inquiry) {
	now := r.o.Now()
	r.mu.Lock()
	defer r.mu.Unlock()
	if last, ok := r.inquired.Get(name); ok && now.Sub(last) < inquireEvery {
		return
	}
	select {
	case r.inquiries <- i:
		r.inquired.Add(name, now)
	default:
	}
}

// askSoon has a domain asked about an issuer's keys. If too many wait, that happens once it is stale.
func (r *Registry) askSoon(issuer, domain string) {
	select {
	case r.inquiries <- inquiry{issuer: issuer, domain: domain}:
	default:
	}
}

// inquire asks domains, one at a time, until the context ends.
func (r *Registry) inquire(ctx context.Context) {
	budget := rate.NewLimiter(inquiriesPerSecond, inquiryBurst)
	tick := time.NewTicker(staleAfter / 4)
	defer tick.Stop()
	var stale chan issuerDomain
	for budget.Wait(ctx) == nil {
		var err error
		select {
		case <-ctx.Done():
		case i := <-r.inquiries:
			err = r.askAbout(ctx, i)
		case <-tick.C:
			stale = r.stale()
		case of := <-nonEmpty(stale):
			err = r.ask(ctx, of)
		}
		if err != nil && !errors.Is(err, store.ErrNotFound) && ctx.Err() == nil {
			r.o.Logger.Warn("cannot check the anchors of an issuer's keys", "error", err)
		}
	}
}

// nonEmpty returns a channel if it has a value, and otherwise one that never has any.
func nonEmpty[T any](c chan T) chan T {
	if len(c) == 0 {
		return nil
	}
	return c
}

// stale returns the remembered domains that have not answered for a long time.
func (r *Registry) stale() chan issuerDomain {
	now := r.o.Now()
	r.mu.RLock()
	defer r.mu.RUnlock()
	var due []issuerDomain
	for issuer, set := range r.sets {
		for _, p := range set.facts.Domains {
			if of := (issuerDomain{issuer, p.Domain}); now.Sub(r.checked[of]) > staleAfter {
				due = append(due, of)
			}
		}
	}
	stale := make(chan issuerDomain, len(due))
	for _, of := range due {
		stale <- of
	}
	return stale
}

// askAbout asks an inquiry's domain, or the one that the issuer's record named when the assertion was
// logged.
func (r *Registry) askAbout(ctx context.Context, i inquiry) error {
	if i.domain != "" {
		return r.ask(ctx, issuerDomain{i.issuer, i.domain})
	}
	a, err := r.o.Store.Assertion(ctx, i.assertion)
	if err != nil || len(a.Positions) == 0 {
		return err
	}
	record, err := r.o.Store.IssuerBefore(ctx, i.issuer, a.Positions[0])
	if err != nil || record.Domain == "" {
		return err
	}
	return r.ask(ctx, issuerDomain{i.issuer, record.Domain})
}

// ask records which of an issuer's keys a domain publishes.
func (r *Registry) ask(ctx context.Context, of issuerDomain) error {
	ctx, cancel := context.WithTimeout(ctx, inquiryTimeout)
	defer cancel()
	record, _, err := r.o.Store.Issuer(ctx, of.issuer)
	if err != nil {
		return err
	}
	r.Answered(record.ID, record.Home, of.domain, Ask(ctx, r.o.Keys, of.domain, record, r.o.Now()))
	return nil
}
