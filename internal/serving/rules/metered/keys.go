// Package metered looks up keys and verifies signatures on behalf of a client.
//
// Anybody can make a node ask a domain for its keys, simply by naming that domain. So one rule
// applies wherever a request needs a key: a key that is in the cache is free, and any other costs
// the client one look-up from its budget. Work that waits for a domain also has slots of its own,
// so that slow domains do not hold up the verifications that need no network.
package metered

import (
	"context"
	"errors"
	"net/netip"
	"time"

	"mirnode/discovery"
	"mirnode/protocol"
)

// Discovery finds what domains publish: a *discovery.Discoverer.
type Discovery interface {
	// Known reports whether the key can be found, or be refused, without a look-up.
	Known(domain, fingerprint string) bool
	FindKey(ctx context.Context, domain, fingerprint string) (protocol.FoundKey, error)
	Keys(ctx context.Context, domain string) (*discovery.Report, error)
}

// Budget counts the look-ups of each client. Its errors say that a budget is used up.
type Budget interface {
	Spend(client netip.Addr, n int) error
	// Borrow takes one look-up, which giveBack returns.
	Borrow(client netip.Addr) (giveBack func(), err error)
}

// Slots bound how much work of one kind is under way.
type Slots interface {
	// Acquire waits for a slot, or returns why there is none. After nil, Release must be called.
	Acquire(ctx context.Context) error
	Release()
}

// Keys looks up keys for clients. All fields must be set. It is safe for concurrent use.
type Keys struct {
	Discovery Discovery
	Budget    Budget
	Slots     Slots // for work that waits for a domain
	Now       func() time.Time
}

// charge counts a look-up against the client's budget, unless the key is in the cache.
func (k *Keys) charge(client netip.Addr, domain, fingerprint string) (cached bool, err error) {
	if k.Discovery.Known(domain, fingerprint) {
		return true, nil
	}
	return false, k.Budget.Spend(client, 1)
}

// Publishes reports whether a domain publishes a key. The error is set if that cannot be found out.
func (k *Keys) Publishes(ctx context.Context, client netip.Addr, domain, fingerprint string) (bool, error) {
	cached, err := k.charge(client, domain, fingerprint)
	if err != nil {
		return false, err
	}
	if !cached {
		if err := k.Slots.Acquire(ctx); err != nil {
			return false, err
		}
		defer k.Slots.Release()
	}
	_, err = k.Discovery.FindKey(ctx, domain, fingerprint)
	if verdict, ok := errors.AsType[*protocol.Error](err); ok && verdict.Code == protocol.KeyNotFound {
		return false, nil
	}
	return err == nil, err
}

// Report returns a report on all keys of a domain. Only the report itself shows whether it came
// from the cache, so the client pays first and gets the look-up back afterwards.
func (k *Keys) Report(ctx context.Context, client netip.Addr, domain string) (*discovery.Report, error) {
	asked := k.Now()
	giveBack, err := k.Budget.Borrow(client)
	if err != nil {
		return nil, err
	}
	if err := k.Slots.Acquire(ctx); err != nil {
		return nil, err
	}
	defer k.Slots.Release()
	report, err := k.Discovery.Keys(ctx, domain)
	if err == nil && report.FetchedAt.Before(asked) {
		giveBack()
	}
	return report, err
}
