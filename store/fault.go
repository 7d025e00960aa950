package store

import (
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"mirnode/protocol"
	"mirnode/store/internal/dbfile"
	"mirnode/store/internal/envelope"
	"mirnode/store/internal/index"
	"mirnode/store/internal/indexkey"
	"mirnode/store/kv"
)

// The writes that can fail. While one of them does, the store is read-only.
const (
	faultWrite = iota // of log.db, by the committer
	faultFlush        // the index's, by the flush loop
	faultKinds
)

// faults are why the store is read-only at the moment.
type faults struct {
	commits stopwatch
	probed  time.Time // when the latest probe ended; only the committer uses it

	mu      sync.Mutex
	causes  [faultKinds]error
	changed chan struct{} // wakes a committer that waits for a flush
}

// set records the outcome of a write of this kind; nil ends a fault.
func (f *faults) set(kind int, cause error, logger *slog.Logger) {
	f.mu.Lock()
	defer f.mu.Unlock()
	was := f.causes[kind]
	f.causes[kind] = cause
	switch {
	case cause != nil && was == nil:
		logger.Error("read-only: the disk is not accepting writes", "cause", cause)
		notify(f.changed)
	case cause == nil && was != nil:
		logger.Info("writing again: the disk is accepting writes", "after", was)
	}
}

func (f *faults) get(kind int) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.causes[kind]
}

// err is nil or wraps ErrReadOnly and the causes.
func (f *faults) err() error {
	f.mu.Lock()
	causes := f.causes
	f.mu.Unlock()
	if stalled := f.commits.stalled(); stalled != nil {
		causes[faultWrite] = stalled
	}
	if cause := errors.Join(causes[:]...); cause != nil {
		return fmt.Errorf("%w: %w", ErrReadOnly, cause)
	}
	return nil
}

// refusal returns the error of [kv.Bolt.Refuse] for log.db, which no probe can end.
func (s *Store) refusal() error {
	if file, ok := s.db.DB.(*kv.Bolt); ok {
		return file.Refusal()
	}
	return nil
}

// A probe writes enough that a disk with one or two pages left fails. Its values are about as large as
// claims, because a database keeps large values in another table, which may have room of its own.
const probeValues, probeValueBytes = 256, 1 << 10

// serverProbePause is the least time between two probes of a database server that is not available.
const serverProbePause = time.Second

// nextProbe returns when to probe, or nil if no write has failed since the last success.
func (s *Store) nextProbe() <-chan time.Time {
	switch {
	case s.fault.get(faultWrite) != nil:
		return time.After(s.options.ProbeInterval)
	case s.fault.commits.isFailing():
		// The first probe comes at once, so that it meets even a brief outage, which would otherwise seem to spare it.
		return time.After(time.Until(s.fault.probed.Add(max(s.options.ProbeInterval, serverProbePause))))
	}
	return nil
}

// writeProbe sets all of the probe's keys to a value, or deletes them for nil.
func (s *Store) writeProbe(value []byte) error {
	return s.db.Write(func(tx kv.Tx) (err error) {
		meta := tx.Bucket(dbfile.MetaBucket)
		for i := 0; i < probeValues && err == nil; i++ {
			if key := fmt.Appendf(nil, "probe %d", i); value == nil {
				err = meta.Delete(key)
			} else {
				err = meta.Put(key, value)
			}
		}
		return err
	})
}

// probe tries whether log.db takes writes again after a fault, and ends the fault if it does.
func (s *Store) probe() {
	s.writing.Lock()
	defer s.writing.Unlock()
	if s.db.Healthy() != nil || s.index().Healthy() != nil { // a rebuild reads log.db up to its current end
		return
	}
	if s.sharing.retired || !s.fault.commits.isFailing() { // a commit may have succeeded meanwhile
		return
	}
	value := make([]byte, probeValueBytes)
	_, _ = rand.Read(value) // never fails; a disk that compresses must need the room too
	err := s.writeProbe(value)
	if err == nil {
		err = s.writeProbe(nil)
	}
	readOnly := s.fault.get(faultWrite) != nil
	if readOnly && err == nil {
		err = s.resync()
	}
	s.fault.commits.noteProbe(err)
	if readOnly {
		s.fault.set(faultWrite, err, s.logger)
	}
}

// resync updates the memory by what log.db holds. A commit whose last sync failed may have been
// written after all, though its callers got an error.
func (s *Store) resync() error {
	if s.options.Shared != nil {
		return s.db.Read(s.takeOthers)
	}
	end, err := s.db.Extent()
	if err != nil {
		return err
	}
	var learned []protocol.Record
	err = s.readRecords(s.lastSeq+1, end.Seq, func(r *envelope.Decoded) error {
		var indexKeys indexkey.Set
		if !r.Damaged {
			var err error
			if indexKeys, err = s.indexKeysOf(r); err != nil {
				return err
			}
		}
		if learned, err = appendLearned(learned, r); err != nil {
			return s.db.Corrupt(r.Seq, err)
		}
		n := index.NamesOf(&r.Record)
		s.state.Lock()
		defer s.state.Unlock()
		s.state.Active.Add(&n, &indexKeys)
		return nil
	})
	if err != nil {
		return err
	}
	s.setEnd(end)
	if err := s.loadLogs(); err != nil {
		return err
	}
	if err := s.keepTime(); err != nil {
		return err
	}
	err = s.readUnindexed(func(seq uint64, keys [3]indexkey.Key) {
		s.state.Lock()
		defer s.state.Unlock()
		s.state.Active.Remove(seq, keys)
	})
	s.notifyLearned(learned)
	return err
}
