package mirror

import (
	"context"
	"errors"
	"slices"

	"mirnode/protocol"
	"mirnode/store"
)

// quarantinedOutcome is a quarantined record and its new outcome.
type quarantinedOutcome struct {
	*store.QuarantinedRecord
	outcome *store.Outcome
}

// processHomeLogOnly verifies quarantined records of home-log-only kinds and stores their outcomes.
func (m *Mirror) processHomeLogOnly(ctx context.Context, quarantined []quarantinedOutcome, effects *effects) error {
	homes := make(map[string][]quarantinedOutcome)
	var names []string
	for _, w := range quarantined {
		home, err := m.homeOf(ctx, w)
		if err != nil {
			return err
		}
		if homes[home] == nil {
			names = append(names, home)
		}
		homes[home] = append(homes[home], w)
	}
	for _, home := range names {
		if err := m.processOfHome(ctx, home, homes[home], effects); err != nil {
			return err
		}
	}
	return nil
}

// homeOf returns the home whose log decides about a quarantined record. While its issuer is
// unknown, that is the node whose log named the record.
func (m *Mirror) homeOf(ctx context.Context, w quarantinedOutcome) (string, error) {
	switch r := w.outcome.Record.(type) {
	case *protocol.Issuer:
		return r.Home, nil
	case *protocol.MetadataEdit:
		return r.Home, nil
	}
	issuer, _, err := m.store.Issuer(ctx, issuerOf(w.outcome.Record))
	switch {
	case err == nil:
		return issuer.Home, nil
	case errors.Is(err, store.ErrNotFound):
		return domainOf(w.Origin), nil
	}
	return "", storeFailure("reading an issuer", err)
}

// processOfHome is processHomeLogOnly for one home.
func (m *Mirror) processOfHome(
	ctx context.Context, home string, quarantined []quarantinedOutcome, effects *effects,
) error {
	release, err := m.homeLocks.lock(ctx, home)
	if err != nil {
		return err
	}
	defer release()
	pending := make([]pendingRecord, len(quarantined))
	for i, w := range quarantined {
		pending[i] = pendingRecord{
			hash: w.Hash, kind: w.Kind, record: w.outcome.Record, outcome: w.outcome, positions: w.Positions,
			tries: w.Attempts,
		}
	}
	slices.SortStableFunc(pending, func(a, b pendingRecord) int {
		return inLogOrder(a.firstPosition(home), b.firstPosition(home))
	})
	records := m.newHomeRecords(home)
	if err := records.decide(ctx, pending); err != nil {
		return err
	}
	err = inRanks(pending, func(i int) error {
		p := &pending[i]
		return m.processOne(ctx, p.hash, p.tries, p.outcome, home)
	})
	if err != nil {
		return err
	}
	records.finish(pending, effects)
	return nil
}

// retryBlocked verifies the quarantined records again that wait for a blocker: an assertion's ID,
// an issuerBlocker, a homeBlocker, or what a declaration waits for. The quarantine of a log or two
// bounds their number. They are verified in log order, one page at a time.
func (m *Mirror) retryBlocked(ctx context.Context, want string) error {
	type placed struct {
		hash     [32]byte
		position store.LogPosition
	}
	var all []placed
	for after := ([32]byte{}); ; {
		page, err := m.store.QuarantinedBy(ctx, want, "", after, observedPage)
		if err != nil {
			return storeFailure("reading the quarantine", err)
		}
		for i := range page {
			if q := &page[i]; q.Wants == want && len(q.Positions) > 0 &&
				(store.HomeLogOnly(q.Kind) || q.Kind.Declared()) {
				all = append(all, placed{q.Hash, q.Positions[0]})
			}
		}
		if len(page) < observedPage {
			break
		}
		after = page[len(page)-1].Hash
	}
	slices.SortFunc(all, func(a, b placed) int { return inLogOrder(a.position, b.position) })
	for some := range slices.Chunk(all, observedPage) {
		var waiting, declared []store.QuarantinedRecord
		for _, one := range some {
			q, err := m.store.Waiting(ctx, one.hash)
			if errors.Is(err, store.ErrNotFound) {
				continue // released meanwhile
			}
			if err != nil {
				return storeFailure("reading the quarantine", err)
			}
			if q.Kind.Declared() { // any log may have it, so it says nothing about the home of the others
				declared = append(declared, q)
			} else {
				waiting = append(waiting, q)
			}
		}
		if want == "" { // no record has arrived, so these may well fail again
			m.checkResolverFor(ctx, declared)
		}
		for _, list := range [][]store.QuarantinedRecord{waiting, declared} {
			if len(list) == 0 {
				continue
			}
			if _, err := m.verifyQuarantined(ctx, domainOf(list[0].Positions[0].Origin), list); err != nil {
				return err
			}
		}
	}
	return nil
}
