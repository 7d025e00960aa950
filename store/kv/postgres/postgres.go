// Package postgres is the engine of package kv for PostgreSQL 15 or later. One table has the ordered keys of all of a
// node's DBs; no rule of the store is written in SQL. Writers use row locks, and neither advisory locks nor LISTEN,
// so that YugabyteDB can run it too. docs/design has the reasons.
package postgres

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"mirnode/internal/base/wait"
	"mirnode/store/kv"
)

// Server is a node's schema in a database. It is safe for concurrent use.
type Server struct {
	ctx  context.Context // ends with Close
	stop context.CancelFunc
	// Writers read while they hold a connection, and views may glance: with one pool they could wait for each other.
	views, glances, writes *pgxpool.Pool
	asked                  chan *glance
	routines               sync.WaitGroup

	schemaName string
	schema     string // quoted
	vouched    bool
	existing   bool // see Options.Existing
	standbys   standbys
	settled    settledSessions
	unsafe     atomic.Pointer[error] // see CheckReplication
	silent     atomic.Bool           // see Silent
	leaseless  atomic.Bool           // see leaseRow
	unmarkable atomic.Bool           // see noteUnmarkable
	doubted    atomic.Int64          // an epoch with a commit whose outcome is not known
	renewed    atomic.Pointer[Lease] // the epoch and the end of the lease that it renewed last
}

const (
	// timeout bounds a round trip.
	timeout = 20 * time.Second
	// The connections of a process, at most.
	maxViews, maxGlances, maxWrites = 10, 2, 6
)

// Options are what the caller knows about a database and the database cannot tell.
type Options struct {
	// Synchronous confirms that a failover loses no commit. It counts only if the database hides its
	// replication settings.
	Synchronous bool
	// NeverPromoted has the application names and slot names of backups and read replicas, which do
	// not count as standbys.
	NeverPromoted []string
	// SameLog reports whether the holder of a lease signs the same log as the caller. If it is set,
	// Open fails when it finds that log in another schema on the user's default search path.
	SameLog func(Holder) bool
	// Existing is for a caller that only has to read. Open then fails with ErrNoSchema instead of creating the node's
	// tables, and accepts a primary that takes no writes.
	Existing bool
	// Logger is told of the optional changes to the schema that have failed. It may be nil.
	Logger *slog.Logger
}

// Open connects, and creates or upgrades the schema that the URL's search_path names, by default
// "mirnode". It refuses a connection pooler that is not in session mode. The error wraps
// kv.ErrUnavailable if a later attempt may succeed.
func Open(address string, o Options) (*Server, error) {
	config, err := parse(address)
	if err != nil {
		return nil, err
	}
	if err := readPassword(config.ConnConfig); err != nil {
		return nil, err
	}
	if o.Existing {
		config.ConnConfig.ValidateConnect = pgconn.ValidateConnectTargetSessionAttrsPrimary
	}
	s := &Server{vouched: o.Synchronous, existing: o.Existing, asked: make(chan *glance, maxGlanced)}
	s.standbys.neverPromoted = slices.Clone(o.NeverPromoted)
	s.schemaName = takeSchema(config.ConnConfig)
	s.schema = quote(s.schemaName)
	s.ctx, s.stop = context.WithCancel(context.Background())
	if err := s.migrate(config.ConnConfig, o); err != nil {
		s.stop()
		return nil, err
	}
	config.AfterConnect = s.settle
	for pool, size := range map[**pgxpool.Pool]int32{&s.views: maxViews, &s.glances: maxGlances, &s.writes: maxWrites} {
		config.MaxConns = size
		*pool, _ = pgxpool.NewWithConfig(s.ctx, config.Copy()) // it fails for sizes below 1
	}
	for range maxGlances {
		s.routines.Go(s.answerGlances)
	}
	err = s.CheckReplication()
	// The standby may only be slow, and a new replication connection may turn out to be a backup.
	for end := time.Now().Add(timeout); err == nil && (s.stalled() || s.standbys.pending()) && time.Now().Before(end); {
		wait.For(s.ctx, 100*time.Millisecond)
		err = s.CheckReplication()
	}
	if err != nil {
		s.Close()
		return nil, err
	}
	return s, nil
}

// Schema returns the name of the schema, quoted for SQL.
func (s *Server) Schema() string { return s.schema }

// Close ends all connections.
func (s *Server) Close() {
	s.stop()
	s.routines.Wait()
	s.views.Close()
	s.glances.Close()
	s.writes.Close()
}

// sender is a pool or one connection.
type sender interface {
	SendBatch(context.Context, *pgx.Batch) pgx.BatchResults
}

// send makes one round trip.
func (s *Server) send(to sender, batch *pgx.Batch) error {
	ctx, cancel := context.WithTimeout(s.ctx, timeout)
	defer cancel()
	err := to.SendBatch(ctx, batch).Close()
	if lockTimedOut(err) {
		_, _ = s.writes.Exec(ctx, evictQuery) // else the next to wait in vain does
	}
	return unavailable(err)
}

func lockTimedOut(err error) bool {
	refusal, ok := errors.AsType[*pgconn.PgError](err)
	return ok && refusal.Code == "55P03" // lock_not_available
}

// IsReadOnly reports whether an error means that the database takes no writes at all. It has then refused a
// statement, or the node has refused a new connection to it.
func IsReadOnly(err error) bool {
	refusal, ok := errors.AsType[*pgconn.PgError](err)
	return (ok && refusal.Code == "25006") || errors.Is(err, pgconn.ErrReadOnlyConnection) // read_only_sql_transaction
}

// IsLogInRefused reports whether an error means that the database does not accept the user or the password.
func IsLogInRefused(err error) bool {
	refusal, ok := errors.AsType[*pgconn.PgError](err)
	return ok && strings.HasPrefix(refusal.Code, "28") // invalid_authorization_specification
}

// evictQuery ends the session of a process that stalled in the middle of a statement, with one of the node's locks. No
// timeout of the server does: that for idle transactions counts only between statements. A COMMIT that waits for the
// standby does not wait for its client, and is left alone.
const evictQuery = `SELECT pg_terminate_backend(pid) FROM pg_stat_activity
	WHERE state = 'active' AND wait_event = 'ClientRead' AND query_start < now() - interval '10s'
	AND backend_xid IN (SELECT xmax FROM locks UNION ALL SELECT xmax FROM lease)`

// row sends one statement, and scans its row if there is something to scan it into.
func (s *Server) row(to sender, into []any, sql string, arguments ...any) error {
	var batch pgx.Batch
	if query := batch.Queue(sql, arguments...); into != nil {
		query.QueryRow(func(row pgx.Row) error { return row.Scan(into...) })
	}
	return s.send(to, &batch)
}

func (s *Server) acquire(pool *pgxpool.Pool) (*pgxpool.Conn, error) {
	ctx, cancel := context.WithTimeout(s.ctx, timeout)
	defer cancel()
	conn, err := pool.Acquire(ctx)
	return conn, unavailable(err)
}

// release rolls back what is open. If that fails, the pool closes the connection.
func (s *Server) release(conn *pgxpool.Conn) {
	if raw := conn.Conn().PgConn(); raw.IsClosed() {
		s.views.Reset() // the others have probably lost their server too
	} else if raw.TxStatus() != 'I' {
		_ = s.row(conn, nil, "ROLLBACK")
	}
	conn.Release()
}

func unavailable(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%w: %w", kv.ErrUnavailable, err)
}
