package postgres

import (
	"context"
	"errors"
	"net"
	"strings"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// Nobody may see a commit that the standby lacks: after a failover the log would go on without it, and fork.

const replicationQuery = `SELECT current_setting('fsync') = 'on', current_setting('synchronous_standby_names') <> '',
	EXISTS (SELECT FROM pg_replication_slots WHERE slot_type = 'physical' AND NOT temporary) OR
	EXISTS (SELECT FROM pg_stat_replication WHERE application_name NOT IN ('pg_basebackup', 'pg_receivewal') AND
		NOT EXISTS (SELECT FROM pg_replication_slots WHERE slot_type = 'logical' AND active_pid = pid)),
	EXISTS (SELECT FROM pg_stat_activity WHERE wait_event = 'SyncRep' AND query_start < now() - interval '5s')`

var (
	errAsynchronous = errors.New("the database has a standby, and none that is synchronous, so a failover could fork " +
		"the log: set synchronous_standby_names. If the standby is gone for good, restart the node's processes instead")
	errNoStandby = errors.New("the database's synchronous standby does not confirm commits: bring it back, or name " +
		"another in synchronous_standby_names")
	errNoSync = errors.New("the database runs with fsync = off, so a power cut could fork the log")
	errHidden = errors.New("the database hides its standbys: if its provider promises that a failover loses no " +
		"commit, set store.synchronous")
)

// CheckReplication reads the database's settings for Unsafe. Its error is that they could not be asked for.
func (s *Server) CheckReplication() error {
	var fsync, synchronous, standby, waiting bool
	err := s.row(s.views, []any{&fsync, &synchronous, &standby, &waiting}, replicationQuery) // writers may all wait
	refusal, _ := errors.AsType[*pgconn.PgError](err)
	hidden := refusal != nil && (strings.HasPrefix(refusal.Code, "42") || refusal.Code == "0A000") // forbidden, unknown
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
	case !synchronous && (standby || errors.Is(s.Unsafe(), errAsynchronous)): // one that is cut off is not listed
		s.unsafe.Store(&errAsynchronous)
	case waiting:
		s.unsafe.Store(&errNoStandby)
	default:
		s.unsafe.Store(nil)
	}
	return nil
}

// Unsafe returns why the database could lose a commit or cannot finish one, or nil. Meanwhile nothing is
// written to the log's DB.
func (s *Server) Unsafe() error {
	if why := s.unsafe.Load(); why != nil {
		return *why
	}
	return nil
}

// Silent reports that the last CheckReplication got no answer.
func (s *Server) Silent() bool { return s.silent.Load() }

// stalled reports that commits wait for the standby in vain.
func (s *Server) stalled() bool { return errors.Is(s.Unsafe(), errNoStandby) }

// settle prepares a connection. A server that has restarted shows commits that were still waiting for the standby:
// one more commit waits for them.
func (s *Server) settle(ctx context.Context, conn *pgx.Conn) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	if _, err := conn.Exec(ctx, session); err != nil {
		return err
	}
	var started time.Time
	err := conn.QueryRow(ctx, "SELECT pg_postmaster_start_time()").Scan(&started)
	if err != nil || s.started.Load() == started.UnixMicro() {
		return err
	}
	// Its times are short, since all requests wait for connections. After a failover there is often no standby yet.
	ctx, cancel = context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	_, err = conn.Exec(ctx, "SELECT set_config('lock_timeout', '1s', true); UPDATE version SET n = n")
	if err == nil {
		s.started.Store(started.UnixMicro())
	} else if lockTimedOut(err) || errors.Is(ctx.Err(), context.DeadlineExceeded) {
		return errNoStandby
	}
	return err
}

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
