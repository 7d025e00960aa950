package store

import (
	"time"

	"mirnode/protocol"
)

// BatchBounds are the upper bounds of the classes that Stats.BatchSizes counts commits in; the last
// class has none.
var BatchBounds = [...]uint64{1, 8, 64, 512, 4_096}

// Stats are figures for metrics. They are read without a common lock, so that one may be a moment
// older than another.
type Stats struct {
	Claims uint64 // held, from clients and mirrors, without the erased ones
	Erased uint64
	// Statements are the records that are no claims, including the stubs of dropped claims.
	Statements uint64
	// Logs are the logs that are held, with the local log. Entries is the sum of their entries, of
	// which Quarantined and Missing bodies are not held.
	Logs                          int
	Entries, Quarantined, Missing uint64
	Postponed                     uint64 // of the Missing bodies, those that wait for a budget
	LastSeq                       uint64

	LogBytes, IndexBytes int64 // the files' used parts

	ActiveClaims, FlushingClaims int // whose index keys are in memory
	Flushes, FlushedClaims       uint64
	FlushSlices                  uint64 // transactions that flushes and merges took
	LastFlush                    time.Duration

	Commits, CommittedClaims uint64
	BatchSizes               [len(BatchBounds) + 1]uint64 // commits by their number of claims
	Slowed                   time.Duration                // for which appends waited for flushes, in sum
	QueueLength              int                          // requests of this node's own that wait
	MirrorQueueLength        int                          // and of mirrors
	ReadOnly                 bool
	Damage                   uint64 // how often a damaged record or page of log.db was read
	// Damaged are the damaged records that are not mended yet. Lost are those among them that a
	// look-up by ID does not find.
	Damaged, Lost int
	// DamageStopsClaims says that new claims are refused, because they may depend on one of those.
	DamageStopsClaims bool
	// DamagedSpans is the number of runs of log entries that only a peer can repair: see Store.MendEntries.
	DamagedSpans int
}

// Stats returns the store's figures.
func (s *Store) Stats() Stats {
	c := &s.counts
	stats := Stats{
		Erased:     c.erased.Load(),
		Statements: c.statements.Load(),
		LastSeq:    c.lastSeq.Load(),
		LogBytes:   s.db.Size(), IndexBytes: s.index().Size(),
		Flushes: c.flushes.Load(), FlushedClaims: c.flushedClaims.Load(), FlushSlices: c.flushSlice.Load(),
		LastFlush: time.Duration(c.lastFlush.Load()),
		Commits:   c.commits.Load(), CommittedClaims: c.committed.Load(),
		Slowed: time.Duration(c.slowed.Load()), QueueLength: len(s.queue), MirrorQueueLength: len(s.mirrored),
		ReadOnly: s.fault.err() != nil || s.db.Healthy() != nil || s.refusal() != nil,
		Damage:   s.db.Damage.Times(),
	}
	stats.Damaged, stats.Lost = s.db.Damage.Count()
	classes, _ := s.db.Damage.Classes()
	stats.DamageStopsClaims = s.stopsWrites(classes, protocol.KindClaim)
	stats.Claims = stats.LastSeq - min(stats.Erased+stats.Statements, stats.LastSeq)
	for i := range stats.BatchSizes {
		stats.BatchSizes[i] = c.batchSizes[i].Load()
	}
	s.logs.RLock()
	for _, log := range s.logs.all {
		stats.Logs++
		stats.Entries += log.state.size
		stats.Quarantined += log.state.Quarantined + log.state.Unverified
		stats.Missing += log.state.Missing
		stats.Postponed += log.state.Postponed
	}
	s.logs.RUnlock()
	s.state.RLock()
	defer s.state.RUnlock()
	stats.ActiveClaims = s.state.Active.Size()
	if s.state.Flushing != nil {
		stats.FlushingClaims = s.state.Flushing.Size()
	}
	stats.DamagedSpans = len(s.logs.rebuilt.Lost())
	return stats
}

// batchClass returns the class of BatchBounds for a commit of n claims.
func batchClass(n uint64) int {
	for i, bound := range BatchBounds {
		if n <= bound {
			return i
		}
	}
	return len(BatchBounds)
}
