package store

import (
	"context"
	"slices"
	"time"

	"mirnode/store/internal/dbfile"
	"mirnode/store/kv"
)

// The marks of erasures are keyed to one store, so they mean nothing to a shop's next home. This file
// keeps a list that the shop can take along:
//
//	erased users  shelf (8), keyed hash of the domain (8), digest (16) → time of the erasure (8)

// UserDigest stands for a user. The caller derives it from a secret that the store does not know.
type UserDigest [16]byte

// UserErasure says that a user's events up to a time were erased.
type UserErasure struct {
	Digest UserDigest
	At     time.Time // in whole milliseconds
}

// Erasure returns the user's erasure if it covers an event of that time, and otherwise nil.
func (u UserErasure) Erasure(event time.Time) *ErasedError {
	if u.At.IsZero() || event.Truncate(time.Millisecond).After(u.At) {
		return nil
	}
	return &ErasedError{Reason: privateReason, At: u.At}
}

func (s *Store) erasedUsersPrefix(issuer, domain string) []byte {
	return append(dbfile.Number(s.privateShelf(issuer)), s.mark("erased users of %s", domain)[:8]...)
}

func erasureTime(value []byte) time.Time {
	if value == nil {
		return time.Time{}
	}
	return time.UnixMilli(int64(beUint64(value))).UTC()
}

// ErasedUsers returns up to limit of the erased users of an issuer's domain, in the order of their
// digests. Unless after is nil, it begins behind that digest. The errors are those of reading.
func (s *Store) ErasedUsers(
	ctx context.Context, issuer, domain string, after *UserDigest, limit int,
) (users []UserErasure, _ error) {
	prefix := s.erasedUsersPrefix(issuer, domain)
	var from []byte
	if after != nil {
		from = after[:]
	}
	err := s.view(ctx, func(tx kv.Tx) error {
		rows, err := erasedUsers.read(tx, prefix, from, limit)
		users = make([]UserErasure, len(rows))
		for i, row := range rows {
			users[i] = UserErasure{Digest: UserDigest(row.key[len(prefix):]), At: erasureTime(row.value)}
		}
		return err
	})
	return users, err
}

// FindErasedUsers returns a user for each digest, whose time is zero unless the domain has erased them.
// The errors are those of reading.
func (s *Store) FindErasedUsers(
	ctx context.Context, issuer, domain string, digests []UserDigest,
) ([]UserErasure, error) {
	prefix := s.erasedUsersPrefix(issuer, domain)
	users, keys := make([]UserErasure, len(digests)), make([][]byte, len(digests))
	for i, digest := range digests {
		keys[i] = slices.Concat(prefix, digest[:])
	}
	return users, s.view(ctx, func(tx kv.Tx) error {
		erasedUsers.expect(tx, keys)
		for i, key := range keys {
			value, err := erasedUsers.get(tx, key)
			if err != nil {
				return err
			}
			users[i] = UserErasure{Digest: digests[i], At: erasureTime(value)}
		}
		return nil
	})
}

// AddErasedUsers stores erased users of an issuer's domain. Of two times for one user, the later stays.
// The errors are those of writing.
func (s *Store) AddErasedUsers(ctx context.Context, issuer, domain string, users []UserErasure) error {
	prefix := s.erasedUsersPrefix(issuer, domain)
	for batch := range slices.Chunk(users, MaxBatch) {
		keys := make([][]byte, len(batch))
		for i, user := range batch {
			keys[i] = slices.Concat(prefix, user.Digest[:])
		}
		r := &request{weight: len(batch), waitForResult: true}
		r.work = func(t *transaction) (refused, failed error) {
			erasedUsers.expect(t.tx, keys)
			for i, user := range batch {
				held, _ := erasedUsers.get(t.tx, keys[i]) // a damaged row is replaced
				if !user.At.After(erasureTime(held)) {
					continue
				}
				if err := erasedUsers.set(t, keys[i], dbfile.Number(uint64(user.At.UnixMilli()))); err != nil {
					return nil, err
				}
			}
			return nil, nil
		}
		if err := s.submit(ctx, r).err; err != nil {
			return err
		}
	}
	return nil
}
