package mirror

import (
	"context"
	"time"

	"mirnode/store"
)

// A node that reboots while its peers are away must still accept denials and revocations. So it notes
// a clean stop in its store, and deletes the note before its log grows again.

const (
	// stopSpace is the state that has the time of the last clean stop, under the local log's name.
	stopSpace = "clean-stop"
	// recentStop is how long a clean stop counts. A snapshot of the whole machine looks like such a
	// stop, and the older it is, the more likely the node has run since.
	recentStop = time.Hour
)

// stopKind is what the store says about the end of the node's last run.
type stopKind int

const (
	noStop    stopKind = iota // there is no note
	voidStop                  // there is a note, but it does not count
	cleanStop                 // the log may open without the peers' answers
)

// RecordStop notes that the node is stopping cleanly. If it starts again within an hour, Confirm waits
// for its peers only for ConfirmPatience. Call it only if Confirm has succeeded in this run. The error
// is the store's.
func (m *Mirror) RecordStop(ctx context.Context) error {
	if complete := m.store.Unheld() == nil; !complete {
		return nil
	}
	return m.store.PutState(ctx, stopSpace, m.own.Origin.String(), m.now().UTC().AppendFormat(nil, time.RFC3339))
}

// recallStop reads the note of the last run.
func (m *Mirror) recallStop(restored bool) error {
	m.intact = !restored && m.store.Unbroken()
	notes, err := m.store.State(stopSpace)
	note := notes[m.own.Origin.String()]
	if err != nil || note == nil {
		return storeFailure("reading how the node last stopped", err)
	}
	stopped, err := time.Parse(time.RFC3339, string(note))
	age := m.now().Sub(stopped)
	recent := err == nil && age > -m.limits.Ahead && age <= recentStop
	m.lastStop = voidStop
	if recent && m.intact {
		m.lastStop = cleanStop
	}
	return nil
}

// doubtStop deletes the note if it does not count, or if the log turns out to be an older copy. It must
// not come to count at a later start, when a part of the log has been recovered.
func (m *Mirror) doubtStop(ctx context.Context, held store.LogStatus, copies []*ownCopy) error {
	older := m.store.Unheld() != nil
	for _, c := range copies {
		older = older || c.checkpoint.Size > held.Size
	}
	m.intact = m.intact && !older
	if older || m.lastStop == voidStop {
		return m.forgetStop(ctx)
	}
	return nil
}

// forgetStop deletes the note. The caller holds the lock of the local log.
func (m *Mirror) forgetStop(ctx context.Context) error {
	if m.lastStop == noStop {
		return nil
	}
	if err := m.store.PutState(ctx, stopSpace, m.own.Origin.String(), nil); err != nil {
		return storeFailure("deleting the note of the last stop", err)
	}
	m.lastStop = noStop
	return nil
}
