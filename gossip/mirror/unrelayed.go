package mirror

import (
	"cmp"
	"context"
	"math"
	"slices"

	"mirnode/internal/base/contain"
	"mirnode/internal/serving/peers"
	"mirnode/protocol"
	"mirnode/store"
)

// A node keeps no body that it refuses, so nobody relays one. Behind the relays, such a record would
// stay missing, and hold back its issuer's records or all of its home's. The log's own node has the body.
//
// That node is never asked for a claim. A missing claim holds nothing back, and the request would show
// which claims this node keeps.

const (
	// relayAttempts is how often the peers are asked again before the log's own node is. That gives a
	// relay about 20 seconds to verify the record.
	relayAttempts = 3
	// unrelayedBatch bounds the bodies that the log's own node is asked for at once.
	unrelayedBatch = 256
)

// LacksUnrelayed reports whether FetchUnrelayed may have work for a domain. It answers from memory.
func (m *Mirror) LacksUnrelayed(domain string) bool {
	_, lacks := m.unrelayed.Load(domain)
	return lacks
}

// recallUnrelayed finds the logs that may have had such work when the node stopped.
func (m *Mirror) recallUnrelayed() {
	statuses, _ := m.store.LogStatuses(0, math.MaxInt)
	for _, s := range statuses {
		if s.Missing > 0 {
			m.unrelayed.Store(domainOf(s.Origin), true)
		}
	}
}

// FetchUnrelayed asks the node of a domain for the missing bodies in its logs that no peer has, except
// claims. It calls locate to find that node, and only if there are such bodies. It goes on for as long
// as that makes progress, and holds no lock while it waits for the node.
//
// A body that the node withholds stays missing, which is no error. It is asked for again after the next
// attempt of RetryMissing.
func (m *Mirror) FetchUnrelayed(
	ctx context.Context, domain string, locate func(context.Context) (peers.Peer, error),
) error {
	m.unrelayed.Delete(domain)
	for {
		more, err := m.fetchUnrelayedBatch(ctx, domain, locate)
		if err != nil {
			m.unrelayed.Store(domain, true)
		}
		if err != nil || !more {
			return err
		}
	}
}

// fetchUnrelayedBatch handles the first such bodies, and reports whether another call may bring more.
func (m *Mirror) fetchUnrelayedBatch(
	ctx context.Context, domain string, locate func(context.Context) (peers.Peer, error),
) (more bool, _ error) {
	list, err := m.listUnrelayed(ctx, domain)
	if err != nil || len(list) == 0 {
		return false, err
	}
	want := make([]wanted, len(list))
	for i, one := range list {
		want[i] = wanted{hash: one.Hash, kind: one.Kind}
	}
	all := make([]found, len(want))
	failure := contain.Call(m.log, func() error {
		node, err := locate(ctx)
		if err != nil {
			return err
		}
		return m.fetch(ctx, node, node.Origin, want, all)
	})
	m.noteInvalid(failure)
	arrived := make(map[wanted]found)
	for i, body := range all {
		if body.done() || body.erased != nil {
			arrived[want[i]] = body
		}
	}
	resolved, err := m.storeUnrelayed(ctx, domain, arrived)
	return resolved > 0 && len(list) == unrelayedBatch, cmp.Or(failure, err)
}

func (m *Mirror) listUnrelayed(ctx context.Context, domain string) ([]store.MissingRecord, error) {
	list, err := m.store.MissingDespite(ctx, domain, relayAttempts, unrelayedBatch)
	return list, storeFailure("reading what is missing", err)
}

// storeUnrelayed verifies and stores the bodies that are still missing. It returns how many no longer are.
func (m *Mirror) storeUnrelayed(ctx context.Context, domain string, arrived map[wanted]found) (resolved int, _ error) {
	if len(arrived) == 0 {
		return 0, nil
	}
	release, err := m.lockRetries(ctx)
	if err != nil {
		return 0, err
	}
	defer release()
	missing, err := m.listUnrelayed(ctx, domain)
	if err != nil {
		return 0, err
	}
	missing = slices.DeleteFunc(missing, func(one store.MissingRecord) bool {
		_, has := arrived[wanted{one.Hash, one.Kind}]
		return !has
	})
	take := func(_ context.Context, _ protocol.Origin, want []wanted, all []found) {
		for i := range want {
			all[i] = arrived[want[i]]
		}
	}
	for log, list := range byOrigin(missing) {
		outcomes, err := m.fetchAgain(ctx, take, log, list)
		if err != nil {
			return resolved, err
		}
		if err := m.storeMissing(ctx, log, list, outcomes); err != nil {
			return resolved, err
		}
		for _, outcome := range outcomes {
			if outcome.State != store.Missing {
				resolved++
			}
		}
	}
	return resolved, nil
}

// lockRetries keeps two goroutines from deciding on the same missing body. It returns the release.
func (m *Mirror) lockRetries(ctx context.Context) (release func(), _ error) {
	select {
	case m.retrying <- struct{}{}:
		return func() { <-m.retrying }, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}
