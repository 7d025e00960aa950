package mirror

import (
	"context"
	"slices"
	"time"

	"mirnode/protocol"
	"mirnode/store"
)

// Refill fetches, verifies and stores the claims that the selection keeps and the store lacks, for
// one batch of a log's processed entries from start on. It returns the index at which to continue,
// and whether some of the claims were noted as missing, for [Mirror.RetryMissing]. After an error,
// for example because no peer answered, the same call can be repeated.
func (m *Mirror) Refill(ctx context.Context, log string, start uint64) (next uint64, missing bool, err error) {
	origin, err := protocol.ParseOrigin(log)
	if err != nil {
		return start, false, err
	}
	entries, err := m.store.Entries(ctx, log, start, min(start+batchBodies, m.processed(log)))
	if err != nil {
		return start, false, storeFailure("reading entries", err)
	}
	known := make([]store.Outcome, len(entries))
	lacked, indexes, err := m.lacks(ctx, origin.Domain, start, entries, known)
	if err != nil {
		return start, false, err
	}
	var want []wanted
	var positions []store.LogPosition
	var logged []time.Time
	for n, i := range indexes {
		if lacked[n].kind == protocol.KindClaim {
			p := store.LogPosition{Origin: log, Index: start + uint64(i), IngestedAt: entries[i].IngestedAt}
			want, positions, logged = append(want, lacked[n]), append(positions, p), append(logged, m.loggedAt(p))
		}
	}
	var outcomes []store.Outcome
	err = m.contained(log, func() (err error) {
		outcomes, err = m.refetch(ctx, origin, want, logged)
		return err
	})
	if err != nil {
		return start, false, err
	}
	for n := range outcomes {
		outcomes[n].Index = positions[n].Index
	}
	for i, o := range known { // a claim that another log has brought back gets its position in this one
		if o.State == store.Held && entries[i].Kind == protocol.KindClaim {
			outcomes = append(outcomes, o)
		}
	}
	if err := m.applyErasures(ctx, outcomes); err != nil {
		return start, false, err
	}
	if err := m.store.Refill(ctx, log, outcomes); err != nil {
		return start, false, storeFailure("storing claims", err)
	}
	missing = slices.ContainsFunc(outcomes, func(o store.Outcome) bool { return o.State == store.Missing })
	return start + uint64(len(entries)), missing, nil
}

// refetch fetches and verifies bodies outside of a pull, beginning with the log's own node.
func (m *Mirror) refetch(
	ctx context.Context, origin protocol.Origin, want []wanted, logged []time.Time,
) ([]store.Outcome, error) {
	if len(want) == 0 {
		return nil, nil
	}
	home, _ := m.registry.Peer(origin.Domain)
	all := make([]found, len(want))
	if err := m.gather(ctx, m.sources(home, origin), new(badPeers), origin, want, all); err != nil {
		return nil, err
	}
	return m.verifySelected(ctx, origin.Domain, retryPatience*m.limits.VerifyTimeout, all, logged)
}
