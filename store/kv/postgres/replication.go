package postgres

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// Nobody may see a commit that the standby lacks: after a failover the log would go on without it, and fork.

const replicationQuery = `SELECT current_setting('fsync') = 'on', current_setting('synchronous_standby_names') <> '',
	EXISTS (SELECT FROM pg_stat_activity WHERE wait_event = 'SyncRep' AND query_start < now() - interval '5s'),
	` + streamsQuery

var (
	errAsynchronous = errors.New("the database has a standby but no synchronous one, so a failover could fork the " +
		"log: if it is only a backup, name it in store.never_promoted, and otherwise set synchronous_standby_names")
	errNoStandby = errors.New("the database's synchronous standby does not confirm commits: bring it back, or name " +
		"another in synchronous_standby_names")
	errNoSync = errors.New("the database runs with fsync = off, so a power cut could fork the log")
	errHidden = errors.New("the database hides its standbys: if its provider promises that a failover loses no " +
		"commit, set store.synchronous")
)

// CheckReplication reads the database's settings for Unsafe. Its error is that they could not be asked for.
func (s *Server) CheckReplication() error {
	var fsync, synchronous, waiting bool
	var streams []stream
	var slots []slot
	// It asks through the views, since all writers may be waiting.
	err := s.row(s.views, []any{&fsync, &synchronous, &waiting, &streams, &slots}, replicationQuery)
	if err == nil {
		s.standbys.observe(time.Now(), synchronous, streams, slots)
	}
	hidden := withheld(err)
	s.silent.Store(err != nil && !hidden && !errors.Is(err, errNoStandby))
	switch {
	case hidden && s.vouched:
		s.unsafe.Store(nil)
	case hidden:
		s.unsafe.Store(&errHidden)
	case errors.Is(err, errNoStandby): // see settle
		s.unsafe.Store(&errNoStandby)
	case err != nil:
		return err
	case !fsync:
		s.unsafe.Store(&errNoSync)
	case !synchronous && s.standbys.found() != nil:
		s.unsafe.Store(&errAsynchronous)
	case waiting:
		s.unsafe.Store(&errNoStandby)
	default:
		s.unsafe.Store(nil)
	}
	return nil
}

// withheld reports whether the database refused a statement as forbidden, unknown or unsupported.
func withheld(err error) bool {
	refusal, ok := errors.AsType[*pgconn.PgError](err)
	return ok && (strings.HasPrefix(refusal.Code, "42") || refusal.Code == "0A000")
}

// Unsafe returns why the database could lose a commit, cannot finish one or has no lease, or nil. Meanwhile
// nothing is written to the log's DB.
func (s *Server) Unsafe() error {
	if why := s.unsafe.Load(); why != nil {
		return *why
	}
	if s.leaseless.Load() {
		return errNoLease
	}
	return nil
}

// Diagnose is like Unsafe, but its error also names the asynchronous standbys and says what to do
// about them. It is for the operator, whereas the error of Unsafe may be shown to anybody.
func (s *Server) Diagnose() error {
	err := s.Unsafe()
	if !errors.Is(err, errAsynchronous) {
		return err
	}
	return fmt.Errorf("%w. The node has seen %s. Add the name of a backup or of a replica that is never promoted to "+
		"store.never_promoted. If a standby is only down, start it again. If it is permanently gone, drop its slot or, "+
		"if it had none, restart the node's processes. Never promote it after that, because it lacks later records", err, strings.Join(s.standbys.found(), " and "))
}

// Silent reports that the last CheckReplication got no answer.
func (s *Server) Silent() bool { return s.silent.Load() }

// stalled reports that commits wait for the standby in vain.
func (s *Server) stalled() bool { return errors.Is(s.Unsafe(), errNoStandby) }

// forbidCancel keeps pgx from sending a cancel request, as it does when a context ends or a connection breaks. That
// would end a COMMIT's wait for the standby, and show it to all. The request needs a second connection.
func forbidCancel(config *pgx.ConnConfig) {
	var connected atomic.Bool
	dial := config.DialFunc
	config.AfterConnect = func(context.Context, *pgconn.PgConn) error {
		connected.Store(true)
		return nil
	}
	config.DialFunc = func(ctx context.Context, network, address string) (net.Conn, error) {
		if connected.Load() {
			return nil, errors.ErrUnsupported
		}
		return dial(ctx, network, address)
	}
}

// warned marks a connection: a COMMIT whose wait somebody else cancelled succeeds, with a warning.
const warned = "warned"

func noteWarning(conn *pgconn.PgConn, notice *pgconn.Notice) {
	if notice.SeverityUnlocalized == "WARNING" {
		conn.CustomData()[warned] = notice.Message
	}
}
