package logdb

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"slices"

	"mirnode/store/internal/boltfile"
	"mirnode/store/internal/dbfile"
	"mirnode/store/kv"
)

// renewedSpaces have values that the node finds out again by itself, so a damaged one is simply left
// out. Any other value may be a revocation, a block or a secret, and only the operator can give it up.
var renewedSpaces = []string{
	"accounts-found", "budgets", "budget-partners", "bulletin", "changes", "cosigned-by", "coverage", "deferred",
	"dns-misses", "gossip", "index-announced", "issuer-attempts", "mirror-history", "missing-logs", "node",
	"resume", "witnessed",
}

// ErrState means that a value of the state is damaged, and that the node cannot find it out again.
var ErrState = errors.New("no peer has a copy, so " + PutBack +
	", or give it up permanently with `mir store accept-loss`: /manual/guides/repair-damaged-data")

// spaces returns the names of the state's spaces.
func spaces(tx kv.Tx) (names [][]byte) {
	if _, file := tx.(boltfile.View); file { // where Paths would read every page
		_ = kv.Each(tx.Bucket(StateBucket), func(name, _ []byte) error {
			names = append(names, bytes.Clone(name))
			return nil
		})
		return names
	}
	for _, path := range tx.Paths() {
		if len(path) == 2 && bytes.Equal(path[0], StateBucket) {
			names = append(names, path[1])
		}
	}
	return names
}

// Space is what can be read of a space of the state.
type Space struct {
	Name    string
	outside bool // it is the bucket of tombstones or one of teamBuckets, which have the form of a space
	Values  map[string][]byte
	Damaged bool // the file differs from Values
	Lacking bool // some values could not be corrected
}

// ReadSpace reads a space, and corrects single changed bytes. A space that does not exist is empty.
func ReadSpace(tx kv.Tx, name string) Space {
	return readSpace(tx, Space{Name: name})
}

func (s *Space) bucket(tx kv.Tx) kv.Bucket {
	if s.outside {
		return tx.Bucket([]byte(s.Name))
	}
	return tx.Bucket(StateBucket).Bucket([]byte(s.Name))
}

// allSealed reports whether a counted bucket has all of its values, without keeping them in memory.
func allSealed(tx kv.Tx, name []byte) (whole bool) {
	_ = kv.Guard(Name, func() error {
		var count uint64
		err := kv.Each(tx.Bucket(name), func(key, value []byte) error {
			if Unseal(name, key, value) == nil {
				return ErrState
			}
			count++
			return nil
		})
		whole = err == nil && count == tx.Bucket(name).Sequence()
		return nil
	})
	return whole
}

func readSpace(tx kv.Tx, s Space) Space {
	s.Values = make(map[string][]byte)
	unreadable := kv.Guard(Name, func() error {
		bucket := s.bucket(tx)
		if bucket == nil {
			return nil
		}
		sealed := hasChecksums(tx)
		err := kv.Each(bucket, func(key, value []byte) error {
			s.add(key, value, sealed)
			return nil
		})
		s.Lacking = s.Lacking || uint64(len(s.Values)) < bucket.Sequence()
		return err
	})
	s.Lacking = s.Lacking || unreadable != nil
	s.Damaged = s.Damaged || s.Lacking
	return s
}

func (s *Space) add(key, stored []byte, sealed bool) {
	value := stored
	if sealed {
		value = Unseal([]byte(s.Name), key, stored)
	}
	if value == nil {
		s.Damaged = true
		key, value = unsealMending([]byte(s.Name), key, stored)
	}
	if value == nil {
		s.Lacking = true
		return
	}
	s.Values[string(key)] = bytes.Clone(value)
}

// IsTeams reports whether this is a bucket with what only an issuer's team sees, such as its notes. No public
// answer depends on their values, so a start deletes one that it cannot correct.
func (s *Space) IsTeams() bool {
	return s.outside && within([][]byte{[]byte(s.Name)}, 1, teamBuckets...)
}

// Err wraps ErrState if the space lacks a value that the node needs.
func (s *Space) Err() error {
	if !s.Lacking || s.IsTeams() || slices.Contains(renewedSpaces, s.Name) {
		return nil
	}
	return fmt.Errorf("a part of the state %.40q in %s is damaged; %w", s.Name, Name, ErrState)
}

// StateValue returns a copy of one value of the state, or nil if it is missing or damaged.
func StateValue(tx kv.Tx, space, key string) []byte {
	bucket := tx.Bucket(StateBucket).Bucket([]byte(space))
	if bucket == nil {
		return nil
	}
	return UnsealMended([]byte(space), []byte(key), bucket.Get([]byte(key)))
}

// DamagedSpaces reads the whole state, and returns the spaces with damage. The error means that the
// list of spaces is damaged.
func (l *File) DamagedSpaces(tx kv.Tx) (damaged []Space, _ error) {
	state := tx.Bucket(StateBucket)
	names := spaces(tx)
	lost := func(name []byte) bool { return state.Bucket(name) == nil }
	if uint64(len(names)) < state.Sequence() || slices.ContainsFunc(names, lost) {
		return nil, &kv.CorruptError{File: l.Path, Reason: "a whole space of its state is missing"}
	}
	for _, name := range names {
		if space := ReadSpace(tx, string(name)); space.Damaged {
			damaged = append(damaged, space)
		}
	}
	for _, name := range append([][]byte{TombstonesBucket}, teamBuckets...) {
		if dbfile.Version(tx) >= sealedVersion && tx.Bucket(name) != nil && !allSealed(tx, name) {
			damaged = append(damaged, readSpace(tx, Space{Name: string(name), outside: true}))
		}
	}
	return damaged, nil
}

// Rewrite replaces a space by the values that could be read. Its pages must be whole.
func (s *Space) Rewrite(tx kv.Tx) error {
	bucket := s.bucket(tx)
	if _, err := DeleteKeys(bucket, -1); err != nil {
		return err
	}
	for _, key := range slices.Sorted(maps.Keys(s.Values)) {
		if err := bucket.Put([]byte(key), Seal([]byte(s.Name), []byte(key), s.Values[key])); err != nil {
			return err
		}
	}
	return bucket.SetSequence(uint64(len(s.Values)))
}

// DeleteKeys deletes up to limit keys of a bucket, or all of them if limit is negative. It reports
// whether more are left.
func DeleteKeys(bucket kv.Bucket, limit int) (more bool, _ error) {
	var keys [][]byte
	cursor := bucket.Cursor()
	next, _ := cursor.First()
	for ; next != nil && len(keys) != limit; next, _ = cursor.Next() {
		keys = append(keys, bytes.Clone(next))
	}
	for _, key := range keys {
		if err := bucket.Delete(key); err != nil {
			return false, err
		}
	}
	return next != nil, nil
}
