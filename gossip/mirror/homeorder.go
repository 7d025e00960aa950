package mirror

import (
	"context"
	"math"
	"slices"

	"mirnode/protocol"
	"mirnode/store"
)

// maxEpochTries bounds the tries of a record that may depend on one in an earlier log of its home.
// A log does not say what earlier ones hold, and they may be gone. The last try is some eleven
// hours after the first.
const maxEpochTries = 12

// wait quarantines a record until blocker is resolved. what describes it. If the record is held at a
// later position, this entry counts as missing instead, so that it is tried again.
func (r *pendingRecord) wait(blocker, what string) {
	r.outcome.State, r.outcome.Wants, r.outcome.Code, r.outcome.Reason = store.Quarantined, blocker,
		protocol.KeyNotFound, what+" has not arrived yet"
	if r.heldLater {
		r.outcome.State, r.outcome.Record, r.outcome.Wants = store.Missing, nil, ""
	}
}

// replace makes a record take the place of a held one that is later in the log.
func (h *homeRecords) replace(p *pendingRecord, record [32]byte) {
	p.outcome.Replaces = append(p.outcome.Replaces, record)
	h.replaced[record] = record != p.hash // else the same record moves to an earlier position
}

// mayBeInEarlierLog reports whether what a record depends on may be in an earlier log of the home
// that is not mirrored yet. After maxEpochTries it is not waited for.
func (r *pendingRecord) mayBeInEarlierLog(home string) (bool, error) {
	origin, err := protocol.ParseOrigin(r.firstPosition(home).Origin)
	return origin.Epoch > 1 && r.tries < maxEpochTries, storeFailure("reading a log position", err)
}

// blockerOf returns what a record at a position must wait for, because an earlier record of its
// issuer may still arrive. "" means nothing.
func (h *homeRecords) blockerOf(ctx context.Context, position store.LogPosition, issuerID string) (string, error) {
	if blocker, err := h.missingIssuerBlocker(ctx, position, issuerID); blocker != "" || err != nil {
		return blocker, err
	}
	waits, err := h.quarantinedBefore(ctx, issuerID, position)
	if waits || err != nil {
		return issuerBlocker(issuerID), err
	}
	return "", nil
}

// mayArrive reports whether an issuer record or assertion may still be held at an earlier position:
// it is quarantined, or may be among the missing bodies or in an earlier log of the home.
func (h *homeRecords) mayArrive(
	ctx context.Context, p *pendingRecord, position store.LogPosition, kind protocol.Kind, id string,
) (bool, error) {
	if lacks, err := h.missingBefore(ctx, kind, position); lacks || err != nil {
		return lacks, err
	}
	if waits, err := h.quarantinedBefore(ctx, id, position); waits || err != nil {
		return waits, err
	}
	return p.mayBeInEarlierLog(h.home)
}

// missingBefore reports whether a body of a kind is missing before a position in the home's logs.
func (h *homeRecords) missingBefore(ctx context.Context, kind protocol.Kind, position store.LogPosition) (bool, error) {
	missing, known := h.missing[kind]
	if !known {
		// with one more than the batch has, one at least is not of the batch
		all, err := h.m.store.MissingOf(ctx, h.home, kind, len(h.verified)+1)
		if err != nil {
			return false, storeFailure("reading what is missing", err)
		}
		missing = slices.DeleteFunc(all,
			func(p store.LogPosition) bool { return h.verified[positionName{p.Origin, p.Index}] })
		h.missing[kind] = missing
	}
	before := func(p store.LogPosition) bool { return domainOf(p.Origin) == h.home && inLogOrder(p, position) < 0 }
	return slices.ContainsFunc(missing, before) || slices.ContainsFunc(h.lacked[kind], before), nil
}

// quarantinedBefore reports whether a record of an issuer, or an assertion, by ID, is quarantined
// at an earlier position. Records of the batch count as verified.
func (h *homeRecords) quarantinedBefore(ctx context.Context, id string, position store.LogPosition) (bool, error) {
	if h.waiting[id] {
		return true, nil
	}
	quarantined, known := h.quarantined[id]
	if !known {
		var err error
		if quarantined, err = h.m.store.QuarantinedPositions(ctx, id); err != nil {
			return false, storeFailure("reading the quarantine", err)
		}
		h.quarantined[id] = quarantined
	}
	return slices.ContainsFunc(quarantined, func(positions []store.LogPosition) bool {
		first, here := firstIn(positions, h.home)
		return here && !h.verified[positionName{first.Origin, first.Index}] && inLogOrder(first, position) < 0
	}), nil
}

// positionOf returns the position of a held record in the home's logs, from known if that is set.
func (h *homeRecords) positionOf(
	ctx context.Context, record [32]byte, known *store.LogPosition,
) (*store.LogPosition, error) {
	if known != nil {
		return known, nil
	}
	held, err := h.m.store.Record(ctx, record)
	if err != nil {
		return nil, storeFailure("reading a record", err)
	}
	first, _ := firstIn(held.Positions, h.home)
	return &first, nil
}

// slotsOf returns the positions of the home's assertions about an artifact in log order. It is
// called when there are Limits.AssertionsOfHome of them.
func (h *homeRecords) slotsOf(ctx context.Context, artifact [32]byte) ([]slot, error) {
	if slots, known := h.slots[artifact]; known {
		return slots, nil
	}
	var slots []slot
	all := store.ArtifactQuery{Home: h.home, Limit: store.MaxKeptOfHome, PerHome: store.MaxKeptOfHome, Scan: math.MaxInt}
	_, err := h.m.store.VisitArtifact(ctx, artifact, all, func(a *store.AssertionState) {
		if first, here := firstIn(a.Positions, h.home); here && !h.heldLater[a.RecordHash] {
			slots = append(slots, slot{first, a.RecordHash, a.IDHash})
		}
	})
	if err != nil {
		return nil, storeFailure("reading the assertions about an artifact", err)
	}
	slices.SortFunc(slots, func(a, b slot) int { return inLogOrder(a.position, b.position) })
	h.slots[artifact] = slots
	return slots, nil
}
