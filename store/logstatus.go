package store

import (
	"cmp"
	"slices"

	"mirnode/translog"
)

// LogStatus is how far a log is held here.
type LogStatus struct {
	Origin string
	Hash   [32]byte // of the origin's name
	Own    bool     // it is the local log; those of the node's earlier epochs are not
	Size   uint64   // entries held
	Root   translog.Hash
	// Checkpoint is the newest checkpoint whose entries are all held. Its Size is less than Size
	// while a mirror catches up, and 0 without a Note before the first. That of the local log
	// always has Size. Cosigned is the newest one with cosignatures, which may be older.
	Checkpoint translog.Checkpoint
	Cosigned   Cosigned
	// Witnessed is the newest checkpoint that independent witnesses have cosigned: see
	// Store.SetWitnessed. It has no Note if there is none.
	Witnessed translog.Checkpoint
	// Processed is the number of entries, from the first, whose bodies were processed (see
	// Store.Process). Of these bodies, Quarantined and Missing ones are tried again, Refused and
	// GivenUp ones are not. Quarantined includes the shelved claims.
	Processed                              uint64
	Quarantined, Missing, Refused, GivenUp uint64
	// Version grows, in this run of the store, with each change of a log that peers want to know
	// of: size, checkpoint, cosignatures, frozen, and whether all entries under the checkpoint are
	// processed.
	Version   uint64
	Frozen    bool
	FrozenWhy string
	// Merged is set for a frozen log if the store has the issuers' records from all its known branches.
	Merged bool
	// Unindexed is set if the store has adopted records that belong in the log's verifiable index. That
	// index has only one branch, so it can never prove that an answer is complete.
	Unindexed bool
	// OfPeer means that the data knows the log's domain as another node, so that the log is a mirror
	// whatever key has signed it. It is set only for Options.CheckLogs, and by Inspect.
	OfPeer bool
}

// status returns a log's status. The caller holds the lock.
func (l *logs) status(log *originLog) (status LogStatus, held bool) {
	if log == nil {
		return status, false
	}
	s := &log.state
	return LogStatus{
		Origin: log.name, Hash: log.hash, Own: log == l.local.Load(),
		Size: s.size, Root: s.root, Checkpoint: s.checkpoint, Cosigned: s.cosigned, Witnessed: s.witnessed,
		Processed: s.Processed, Quarantined: s.Quarantined + s.Unverified,
		Missing: s.Missing, Refused: s.Refused, GivenUp: s.GivenUp,
		Version: s.version, Frozen: s.Frozen, FrozenWhy: s.FrozenWhy, Merged: s.Merged, Unindexed: s.Unindexed,
	}, true
}

// LogStatus returns the status of a log by its name, from memory.
func (s *Store) LogStatus(origin string) (LogStatus, bool) {
	s.logs.RLock()
	defer s.logs.RUnlock()
	return s.logs.status(s.logs.byName[origin])
}

// LogStatusByHash is LogStatus by the SHA-256 of the log's name, which paths of mirrors and hints
// have.
func (s *Store) LogStatusByHash(hash [32]byte) (LogStatus, bool) {
	s.logs.RLock()
	defer s.logs.RUnlock()
	return s.logs.status(s.logs.byHash[hash])
}

// LogStatuses returns up to limit logs that changed since that version, in the order of their
// changes, and the version to ask with next. Zero, and any version of another run of the store,
// asks for all. It reads memory only.
func (s *Store) LogStatuses(since uint64, limit int) (statuses []LogStatus, next uint64) {
	s.logs.RLock()
	defer s.logs.RUnlock()
	if since>>versionBits != s.logs.version>>versionBits || since > s.logs.version {
		since = 0
	}
	var changed []*originLog
	for _, log := range s.logs.all {
		if log.state.version > since {
			changed = append(changed, log)
		}
	}
	slices.SortFunc(changed, func(a, b *originLog) int { return cmp.Compare(a.state.version, b.state.version) })
	next = s.logs.version
	if len(changed) > limit {
		changed = changed[:max(limit, 0)]
		if next = since; len(changed) > 0 {
			next = changed[len(changed)-1].state.version
		}
	}
	statuses = make([]LogStatus, len(changed))
	for i, log := range changed {
		statuses[i], _ = s.logs.status(log)
	}
	return statuses, next
}

// LogsChanged returns a channel that has a value when a log changed since the last value was taken;
// LogStatuses returns what changed. It never holds up the store. There is one channel, for one
// reader. The changes are on disk.
func (s *Store) LogsChanged() <-chan struct{} { return s.logs.changed }

// LogCount returns the number of logs that are held. It takes no lock.
func (s *Store) LogCount() int { return len(*s.logs.origins.Load()) }
