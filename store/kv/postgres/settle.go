package postgres

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"
)

// A server that has restarted shows the commits that were still waiting for the standby. The same
// happens after the crash of a single backend, which leaves the server's start time unchanged. So
// every new connection assumes a restart, and is not used before one more commit has reached the
// standby. There are two exceptions: a connection that finds an already settled session still running,
// since no session survives a restart, and a connection to a standby that has just been promoted.

// sessionID names a row of pg_stat_activity. A process ID alone may be used again.
const sessionID = `pid || ' ' || extract(epoch FROM backend_start)`

const survivorQuery = `SELECT coalesce(max(` + sessionID + `) FILTER (WHERE pid = pg_backend_pid()), ''),
	coalesce(bool_or(` + sessionID + ` = ANY($1)), false) FROM pg_stat_activity`

// maxSettled is the number of sessions that are kept in mind. Forgetting one costs at most a commit.
const maxSettled = 64

// settledSessions has the IDs of the latest sessions that were settled. It is safe for concurrent use.
type settledSessions struct {
	mu  sync.Mutex
	ids []string
}

func (s *settledSessions) add(id string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.ids = append(s.ids[max(0, len(s.ids)-maxSettled+1):], id)
}

func (s *settledSessions) list() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.ids)
}

// settle prepares a new connection, and makes sure that the standby has every commit that it shows.
func (s *Server) settle(ctx context.Context, conn *pgx.Conn) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	if err := s.configure(ctx, conn); err != nil {
		return err
	}
	if err := s.verifySchema(ctx, conn); err != nil {
		return err
	}
	var id string
	var survivor bool
	err := conn.QueryRow(ctx, survivorQuery, s.settled.list()).Scan(&id, &survivor)
	if err != nil && !withheld(err) {
		return err
	}
	if !survivor && !isPromotedStandby(ctx, conn) {
		err := awaitStandby(ctx, conn)
		onlyReads := s.existing && IsReadOnly(err) // nothing is signed on the strength of what it sees
		if err != nil && !onlyReads {
			return err
		}
	}
	s.settled.add(id)
	return nil
}

// promotedQuery asks whether the server has received the end of its replayed WAL from another server.
// A restart or a crash forgets the position. A former primary that restarts as a standby without
// receiving anything reports the start of a segment, and segments are multiples of a mebibyte. The
// last condition excludes settings such as "ANY 2 (a, b, c)", under which one copy is not enough.
const promotedQuery = `SELECT coalesce(pg_last_wal_receive_lsn() >= pg_last_wal_replay_lsn()
	AND (pg_last_wal_receive_lsn() - '0/0') % 1048576 <> 0, false)
	AND coalesce(substring(current_setting('synchronous_standby_names') FROM '(\d+)\s*\('), '1') = '1'`

// isPromotedStandby reports whether the server was promoted and has run ever since. Such a server shows
// only commits that have reached a standby: the earlier ones have reached the server itself, and its
// own stay invisible while they wait. Readers therefore need not wait for a new standby. A server that
// does not answer the question counts as restarted.
func isPromotedStandby(ctx context.Context, conn *pgx.Conn) bool {
	var promoted bool
	err := conn.QueryRow(ctx, promotedQuery).Scan(&promoted)
	return err == nil && promoted
}

// awaitStandby commits a change, which waits until the standby has all earlier commits too. Its
// time limits are short, since all requests wait for connections, and after a failover there is
// often no standby yet. The row's lock keeps abandoned attempts from piling up in the server.
func awaitStandby(ctx context.Context, conn *pgx.Conn) error {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	notes := conn.PgConn().CustomData()
	delete(notes, warned)
	_, err := conn.Exec(ctx, "SELECT set_config('lock_timeout', '1s', true); UPDATE version SET n = n")
	if notes[warned] != nil || lockTimedOut(err) || err != nil && errors.Is(ctx.Err(), context.DeadlineExceeded) {
		return errNoStandby
	}
	return err
}
