package mirror

import (
	"context"
	"slices"
	"time"

	"mirnode/protocol"
	"mirnode/store"
)

// A partial node mirrors every entry, but keeps only some claims. The others are processed as
// store.Skipped. Peers that ask for them are told that they are missing, and ask the next source.

// Selection says which claims of other nodes' logs are kept. A claim is kept if both methods agree.
// They are safe for concurrent use and answer from memory.
type Selection interface {
	// KeepsLogged reports whether any claim is kept whose entry has this time.
	KeepsLogged(at time.Time) bool
	// KeepsDomain reports whether claims of a domain, in lower case, are kept.
	KeepsDomain(domain string) bool
}

// selects reports whether the selection applies to the logs of a domain. A node keeps all records of
// its own logs.
func (m *Mirror) selects(owner string) bool {
	return m.selection != nil && owner != m.own.Origin.Domain
}

// leavesOut reports whether the entry alone shows that its body is not kept.
func (m *Mirror) leavesOut(owner string, e protocol.Entry) bool {
	return e.Kind == protocol.KindClaim && m.selects(owner) && !m.selection.KeepsLogged(e.IngestedAt)
}

// verifySelected is verifyBodies, except that it skips the claims of domains that are not kept. An
// entry does not name the domain, so these bodies had to be fetched.
func (m *Mirror) verifySelected(
	ctx context.Context, owner string, patience time.Duration, all []found, logged []time.Time,
) ([]store.Outcome, error) {
	var skipped []int
	for i := range all {
		if claim, ok := all[i].record.(*protocol.Claim); ok && m.selects(owner) && !m.selection.KeepsDomain(claim.Host()) {
			skipped, all[i] = append(skipped, i), found{}
		}
	}
	outcomes, err := m.verifyBodies(ctx, owner, patience, all, logged)
	if err != nil {
		return nil, err
	}
	for _, i := range skipped {
		outcomes[i] = store.Outcome{State: store.Skipped}
	}
	return outcomes, nil
}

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
	outcomes, err := m.refetch(ctx, origin, want, logged)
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

// VerifyClaims verifies claims by the rules for mirrored ones, and stores nothing. positions has, for
// each claim, the entries of held logs that commit to it. A claim may be shown if its outcome is
// store.Held. The error is the context's or the store's.
func (m *Mirror) VerifyClaims(
	ctx context.Context, claims []*protocol.Claim, positions [][]store.LogPosition,
) ([]store.Outcome, error) {
	all, logged, hashes := make([]found, len(claims)), make([]time.Time, len(claims)), make([][32]byte, len(claims))
	for i, claim := range claims {
		all[i].record, logged[i], hashes[i] = claim, m.loggedAt(positions[i]...), claim.RecordHash()
	}
	outcomes, err := m.verifyBodies(ctx, "", m.limits.VerifyTimeout, all, logged)
	if err != nil {
		return nil, err
	}
	have, err := m.store.Have(ctx, hashes)
	if err != nil {
		return nil, storeFailure("looking for records", err)
	}
	for i, state := range have {
		if state == store.Erased {
			outcomes[i] = store.Outcome{State: store.Erased}
		}
	}
	return outcomes, nil
}
