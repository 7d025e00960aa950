package mirror

import (
	"context"
	"time"

	"mirnode/internal/base/contain"
	"mirnode/internal/format/loglist"
	"mirnode/internal/serving/peers"
)

// This file finds out what a mirror's named nodes held at its first start: see [budget.History].

// historyTimeout bounds reading a node's list of logs, and historyPause is the wait after a failure.
const historyTimeout, historyPause = 10 * time.Second, time.Minute

// historyRequests keeps a node from being asked twice at once, or too often. The zero value is ready.
type historyRequests struct {
	running originLocks // by domain
	failed  pauses
}

// learnHistory asks a named node what it holds, unless it has answered before. Until it answers, the
// daily limits apply, and the records that they postpone are fetched afterwards.
func (m *Mirror) learnHistory(ctx context.Context, p peers.Peer) {
	isDue := func() bool {
		return p.Configured && m.ledger.History().Awaits(p.Domain) && !m.history.failed.is(p.Domain, m.now())
	}
	if !isDue() {
		return
	}
	release, err := m.history.running.lock(ctx, p.Domain)
	if err != nil {
		return
	}
	defer release()
	if !isDue() {
		return
	}
	if err := contain.Call(m.log, func() error { return m.readHistory(ctx, p) }); err != nil {
		m.history.failed.note(p.Domain, m.now().Add(historyPause))
		m.log.Debug("cannot find out which logs a named node holds", "peer", p.Domain, "error", err)
		return
	}
	m.clock.outdated.Store(true)
}

func (m *Mirror) readHistory(ctx context.Context, p peers.Peer) error {
	bounded, cancel := context.WithTimeout(ctx, historyTimeout)
	defer cancel()
	signed, err := m.client.Get(bounded, p, loglist.Path, loglist.MaxBytes)
	if err != nil {
		return err
	}
	logs, err := loglist.Open(signed, p.Origin, p.LogKey)
	if err != nil {
		return err
	}
	sizes := make(map[string]uint64, len(logs))
	for _, log := range logs {
		sizes[log.Checkpoint.Origin] = log.Checkpoint.Size
	}
	return m.ledger.History().Add(ctx, p.Domain, sizes)
}

// dailyLimitAt says whether the daily limit applies to the entries of a log from an index on.
func (m *Mirror) dailyLimitAt(origin string, index uint64, logged time.Time) dailyLimit {
	if m.ledger.History().Has(origin, index, logged) {
		return withoutDaily
	}
	return withDaily
}
