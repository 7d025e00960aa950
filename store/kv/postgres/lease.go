package postgres

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
)

// LeaseTime is how long a lease lasts without renewal, by the database's clock. No promise rests on it: writes are
// fenced by the epoch.
const LeaseTime = 3 * time.Second

// ErrDeposed means that an epoch has ended.
var ErrDeposed = unavailable(errors.New("this process no longer holds the lease"))

// ErrRewound wraps ErrDeposed: the holder remembers what the database has lost.
var ErrRewound = fmt.Errorf("%w: the database has lost commits, as after a restore", ErrDeposed)

// errNoLease means that somebody has deleted the lease. No process inserts it again, because a restore may be about to.
var errNoLease = errors.New("the table lease has lost its row: /manual/guides/run-on-postgresql#the-lease-is-missing")

// Holder is what the holder of the lease tells the other processes.
type Holder struct {
	Name    string `json:"name"`    // the same after a restart
	Address string `json:"address"` // where they reach it
	Closed  string `json:"closed"`  // why the log takes no entries; "": it does
	// Clock is the holder's time when it wrote this; zero if it did not say.
	Clock time.Time `json:"clock,omitzero"`
	// Shared is zero in a lease that release 0.2 has left.
	Shared Shared `json:"shared,omitzero"`
	// Settings is the sentence that such a lease has instead. It is only read.
	Settings string `json:"settings,omitzero"`
	// Notes names an unbroken line of holders that have written all that followers need in order to
	// answer readers. It is "" until the first of them has taken the lease.
	Notes string `json:"notes,omitzero"`
	// Lock identifies a lock that the holder keeps for as long as it runs. It is "" if the holder names none.
	Lock string `json:"lock,omitzero"`
}

// Shared has the settings in which the processes of a node must not differ. They are compared as
// text, and an empty one was not announced.
type Shared struct {
	Log         string `json:"log"`       // the name of the node's log
	NodeKey     string `json:"nodeKey"`   // the beginning of the key's fingerprint
	MasterKey   string `json:"masterKey"` // the beginning of the key's hash
	Submission  string `json:"submission"`
	MergeClaims string `json:"mergeClaims"`
}

// Lease names the one process that does the work which must not be done twice.
type Lease struct {
	Holder
	Epoch int64
	Until time.Time
	Live  bool
}

// Lease reads the lease.
func (s *Server) Lease() (l Lease, err error) {
	err = s.leaseRow(s.writes, []any{&l.Holder, &l.Epoch, &l.Until, &l.Live},
		"SELECT holder, epoch, until, until > now() FROM lease")
	return l, err
}

// leaseRow reads the lease's row, and notes for Unsafe whether it exists.
func (s *Server) leaseRow(from sender, into []any, sql string) error {
	err := s.row(from, into, sql)
	if errors.Is(err, pgx.ErrNoRows) {
		s.leaseless.Store(true)
		return unavailable(errNoLease)
	}
	if err == nil {
		s.leaseless.Store(false)
	}
	return err
}

// Take begins the next epoch, unless the lease has changed since it was read: then it returns 0. It waits for the
// writes under way. Epochs follow the clock, so that a restored database repeats none.
func (s *Server) Take(read Lease, h Holder) (epoch int64, err error) {
	err = s.row(s.writes, []any{&epoch}, `WITH taken AS (
			UPDATE lease SET epoch = greatest(epoch + 1, (extract(epoch FROM now()) * 1000)::bigint), holder = $2,
			until = now() + $3::interval WHERE until = $1 RETURNING epoch
		), fenced AS (UPDATE locks SET epoch = taken.epoch FROM taken WHERE locks.epoch <> $4)
		SELECT coalesce(max(epoch), 0) FROM taken`, read.Until, h, LeaseTime, retired)
	if err != nil {
		return 0, err
	}
	return epoch, nil
}

// Renew makes the lease last so long from now; 0 gives it up. The error wraps ErrDeposed if the epoch has ended, or if
// the holder's memory may be wrong: after a commit whose outcome is not known, or when the database lacks a renewal.
func (s *Server) Renew(epoch int64, h Holder, lasts time.Duration) error {
	if s.doubted.Load() == epoch {
		return s.Holds(epoch) // it says which of the two
	}
	renewed := Lease{Epoch: epoch}
	err := s.row(s.writes, []any{&renewed.Until}, `UPDATE lease SET holder = $2, until = now() + $3::interval
		WHERE epoch = $1 AND until >= $4 RETURNING until`, epoch, h, lasts, s.renewedUntil(epoch))
	if errors.Is(err, pgx.ErrNoRows) {
		return cmp.Or(s.Holds(epoch), ErrDeposed)
	}
	if err == nil {
		s.renewed.Store(&renewed)
		s.leaseless.Store(false)
	}
	return err
}

// renewedUntil returns the end of an epoch's lease as it was last committed; zero before the first renewal.
func (s *Server) renewedUntil(epoch int64) time.Time {
	if l := s.renewed.Load(); l != nil && l.Epoch == epoch {
		return l.Until
	}
	return time.Time{}
}

// Holds returns ErrDeposed as Renew does, and writes nothing.
func (s *Server) Holds(epoch int64) error {
	var l Lease
	least := s.renewedUntil(epoch)
	switch err := s.leaseRow(s.glances, []any{&l.Epoch, &l.Until}, "SELECT epoch, until FROM lease"); {
	case err != nil:
		return err
	case l.Epoch < epoch, l.Epoch == epoch && l.Until.Before(least):
		s.doubted.Store(epoch)
		return ErrRewound
	case l.Epoch > epoch, s.doubted.Load() == epoch:
		return ErrDeposed
	}
	return nil
}
