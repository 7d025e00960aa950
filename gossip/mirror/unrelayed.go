package mirror

import (
	"cmp"
	"context"
	"math"
	"slices"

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
	node, err := locate(ctx)
	if err != nil {
		return false, err
	}
	arrived := make(map[wanted]found)
	_, failure := aroundBugs(m, list, missingKey, func(list []store.MissingRecord) (int, error) {
		return 0, m.askOwnNode(ctx, node, list, arrived)
	})
	m.noteInvalid(failure)
	resolved, err := m.storeUnrelayed(ctx, domain, arrived)
	mayRemain := len(list) == unrelayedBatch || resolved < countArrived(list, arrived) // one was logged twice
	return resolved > 0 && mayRemain, cmp.Or(failure, err)
}

// countArrived returns how many of the positions have a body that has arrived.
func countArrived(list []store.MissingRecord, arrived map[wanted]found) (count int) {
	for _, one := range list {
		if _, has := arrived[wanted{one.Hash, one.Kind}]; has {
			count++
		}
	}
	return count
}

// askOwnNode adds the bodies that a log's own node returns to arrived.
func (m *Mirror) askOwnNode(
	ctx context.Context, node peers.Peer, list []store.MissingRecord, arrived map[wanted]found,
) error {
	want := make([]wanted, len(list))
	for i, one := range list {
		want[i] = wanted{hash: one.Hash, kind: one.Kind}
	}
	all := make([]found, len(want))
	err := m.fetch(ctx, node, node.Origin, want, all)
	for i, body := range all {
		if body.done() || body.erased != nil {
			arrived[want[i]] = body
		}
	}
	return err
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
		more, err := aroundBugs(m, list, missingKey, func(list []store.MissingRecord) (int, error) {
			return m.storeGathered(ctx, take, log, list)
		})
		resolved += more
		if err != nil {
			return resolved, err
		}
	}
	return resolved, nil
}

// storeGathered verifies and stores what gather has of one log's missing bodies. It returns how many
// are no longer missing.
func (m *Mirror) storeGathered(
	ctx context.Context, gather gatherer, log string, list []store.MissingRecord,
) (resolved int, _ error) {
	outcomes, err := m.fetchAgain(ctx, gather, log, list)
	if err != nil {
		return 0, err
	}
	if err := m.storeMissing(ctx, log, list, outcomes); err != nil {
		return 0, err
	}
	for _, outcome := range outcomes {
		if outcome.State != store.Missing {
			resolved++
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
