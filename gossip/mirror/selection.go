package mirror

import (
	"context"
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
