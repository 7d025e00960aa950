package mirror

import (
	"context"
	"errors"
	"sync"
	"time"

	"mirnode/internal/base/contain"
	"mirnode/protocol"
	"mirnode/store"
)

const (
	// repairBatch bounds the damaged records that are fetched together.
	repairBatch = 256
	// maxRepairTries is how often a record stays damaged because its domain does not answer. Then
	// it is stored without its provenance: the log proves that it was verified once.
	maxRepairTries = 3
	// The pause between two tries doubles from firstRepairWait to maxRepairWait.
	firstRepairWait, maxRepairWait = 5 * time.Second, time.Hour
)

// repairState says when damaged records are fetched next. The zero value is ready.
type repairState struct {
	mu    sync.Mutex
	next  time.Time
	left  int // records still damaged after the last try
	tries int // since new damage was found
}

// repairDamaged fetches records that are damaged in the store from peers. The pause between tries
// grows while some stay damaged; new damage is tried at once.
func (m *Mirror) repairDamaged(ctx context.Context) error {
	m.repairs.mu.Lock()
	defer m.repairs.mu.Unlock()
	now, damaged := m.now(), m.countDamage()
	if damaged > m.repairs.left {
		m.repairs.tries = 0
	} else if damaged == 0 || now.Before(m.repairs.next) {
		m.repairs.left = damaged
		return nil
	}
	entriesErr := m.repairEntries(ctx) // first, because the entries identify damaged records
	list, err := m.store.Damaged(ctx, repairBatch)
	logs := make(map[protocol.Origin][]wanted)
	for _, one := range list {
		logs[one.Origin] = append(logs[one.Origin], wanted{hash: one.Hash, kind: one.Kind})
	}
	for origin, want := range logs {
		if err == nil {
			err = m.contained(origin.String(), func() error { return m.repair(ctx, origin, want) })
		}
	}
	m.repairs.next = now.Add(backoff(firstRepairWait, 2, m.repairs.tries, maxRepairWait))
	m.repairs.left = m.countDamage()
	m.repairs.tries++
	return storeFailure("repairing damaged records", errors.Join(entriesErr, err))
}

func (m *Mirror) countDamage() int {
	stats := m.store.Stats()
	return stats.Damaged + stats.DamagedSpans
}

// repairEntries asks the peers for damaged log entries. The store checks them against the log's tree.
func (m *Mirror) repairEntries(ctx context.Context) error {
	bounded, cancel := context.WithTimeout(ctx, retryLogTime)
	defer cancel()
	return m.store.MendEntries(ctx, func(log protocol.Origin, start, end uint64, offer func([]protocol.Entry) bool) {
		home, _ := m.registry.Peer(log.Domain)
		for _, p := range m.sources(home, log) {
			call, cancel := context.WithTimeout(bounded, m.limits.CallTimeout/sourcePatience)
			entries, err := contain.Value(m.log, func() ([]protocol.Entry, error) {
				return m.remote(p, log, nil).entries(call, start, end)
			})
			cancel()
			m.noteInvalid(err)
			if err == nil && offer(entries) {
				return
			}
		}
	})
}

// repair fetches and verifies records that a log names, and stores them again.
func (m *Mirror) repair(ctx context.Context, origin protocol.Origin, want []wanted) error {
	all := make([]found, len(want))
	bounded, cancel := context.WithTimeout(ctx, retryLogTime)
	defer cancel()
	m.gatherMissing(bounded, origin, want, all)
	var records []protocol.Record
	for i := range all {
		if all[i].record != nil {
			records = append(records, all[i].record)
		}
	}
	logged := make([]time.Time, len(records)) // they were accepted before, so their times are not judged again
	verified, err := m.verifyRecords(ctx, origin.Domain, retryPatience*m.limits.VerifyTimeout, records, logged)
	if store.RecordDamaged(err) { // they depend on each other, and the log proves that they were verified once
		verified, err = make([]store.Outcome, len(records)), nil
	}
	if err != nil {
		return err
	}
	for i := range verified {
		o := &verified[i]
		if o.State == store.Quarantined && m.repairs.tries < maxRepairTries {
			continue
		}
		if err := m.store.Mend(ctx, records[i], o.Provenance); err != nil && !errors.Is(err, store.ErrNotFound) {
			return err
		}
	}
	return nil
}
