package store

import (
	"bytes"
	"cmp"
	"crypto/rand"
	"fmt"
	"time"

	"mirnode/store/internal/dbfile"
	"mirnode/store/internal/index"
	"mirnode/store/kv"
)

// This file has what changes for the index when several processes share it. Only the leader writes it.

// clearIndex empties the index. Followers would take it for whole, so it has them open the store again: before, and
// afterwards those that opened it in between.
func (o *SharedOptions) clearIndex() error {
	announce := func(tx kv.Tx) error {
		meta, random := tx.Bucket(dbfile.MetaBucket), []byte(rand.Text())
		if err := meta.Put(clearedKey, random); err != nil {
			return err
		}
		return meta.Put(stampKey, random)
	}
	log := o.DB("log")
	if err := log.Update(announce); err != nil {
		return err
	}
	// Both steps run: a Clear that reports an error may have taken effect all the same.
	cleared := o.DB("index").Clear()
	announced := log.Update(announce)
	return cmp.Or(cleared, announced)
}

// awaitFlush is a follower's flush: it waits until the leader has written the same keys.
func (s *Store) awaitFlush(file *index.File, t *index.Memtable) error {
	for file.HighWater < t.LastSeq {
		select {
		case <-s.quit:
			return index.ErrStopped
		case <-time.After(50 * time.Millisecond):
		}
		if err := file.Healthy(); err != nil {
			return err
		}
		_ = file.ReloadHighWater() // after an error it asks again
	}
	return nil
}

// damageReport returns the value of damagedKey for the index that has this value of clearedKey.
func damageReport(cleared []byte) []byte { return append([]byte("since "), cleared...) }

// reportDamagedIndex asks the leader to rebuild the index, since it may never read the damaged block
// itself.
func (s *Store) reportDamagedIndex() error {
	s.writing.Lock()
	defer s.writing.Unlock()
	if s.sharing.retired {
		return kv.ErrUnavailable
	}
	return s.db.Write(func(tx kv.Tx) error {
		meta := tx.Bucket(dbfile.MetaBucket)
		if err := meta.Put(damagedKey, damageReport(s.sharing.cleared)); err != nil {
			return err
		}
		return meta.Put(stampKey, []byte(rand.Text()))
	})
}

// checkSharedIndex returns an error while the index is damaged, because the rebuild would miss records
// that memory takes in meanwhile. The leader first heeds a follower's report. meta is that of the log.
func (s *Store) checkSharedIndex(meta kv.Bucket) error {
	file := s.index()
	if !s.options.follower() && bytes.Equal(meta.Get(damagedKey), damageReport(meta.Get(clearedKey))) {
		_ = file.Noted(&CorruptError{File: file.Path, Reason: "another process has found damage in it"})
	}
	if err := file.Healthy(); err != nil {
		return fmt.Errorf("%w: %w", kv.ErrUnavailable, err)
	}
	return nil
}
