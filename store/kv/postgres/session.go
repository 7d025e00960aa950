package postgres

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"
)

// session makes commits wait for the standby, ends the wait for a lock and the connection of a machine that is gone,
// and leaves the planner the one plan that is right, also before the table has statistics.
const session = `SET synchronous_commit = on; SET lock_timeout = '15s'; SET default_transaction_isolation = 'read committed';
	SET tcp_keepalives_idle = 10; SET tcp_keepalives_interval = 5; SET tcp_keepalives_count = 3;
	SET enable_seqscan = off; SET enable_bitmapscan = off; SET enable_hashjoin = off; SET enable_mergejoin = off;
	SET jit = off; SET plan_cache_mode = force_generic_plan`

var errSharedSessions = errors.New("a connection pooler shares the database's sessions between clients, so the " +
	"node's settings would be lost: set pool_mode = session in PgBouncer, or connect to the database directly")

// configure applies the settings and selects the schema. The schema is not a start-up parameter,
// because poolers refuse or silently drop those.
func (s *Server) configure(ctx context.Context, conn *pgx.Conn) error {
	_, err := conn.Exec(ctx, session+"; SET search_path = "+s.schema)
	return err
}

// verifySchema checks, in a round trip of its own, that table names now refer to the node's schema.
func (s *Server) verifySchema(ctx context.Context, conn *pgx.Conn) error {
	var selected bool
	err := conn.QueryRow(ctx, "SELECT coalesce(current_schema() = $1::name, false)", s.schemaName).Scan(&selected)
	if err == nil && !selected {
		return fmt.Errorf("the connection does not use the schema %s: check that the schema exists, that the node's "+
			"user may use it, and that any connection pooler is in session mode", s.schema)
	}
	return err
}

// requireOwnSessions refuses a pooler in transaction or statement mode. Such a pooler either lends
// one backend to two clients or moves a client between backends, depending on how it picks them.
// The check sets and prepares nothing, so that it leaves no trace in other clients' sessions.
func requireOwnSessions(ctx context.Context, first *pgx.Conn) error {
	second, err := pgx.ConnectConfig(ctx, first.Config())
	if err != nil {
		return unavailable(advised(err))
	}
	defer second.Close(ctx) //nolint:errcheck // it has written nothing

	const rounds = 4 // other clients of a busy pooler could hide the sharing once
	backends := map[*pgx.Conn]string{}
	for range rounds {
		for _, conn := range []*pgx.Conn{first, first, second, second} {
			var backend string
			err := conn.QueryRow(ctx, "SELECT pg_backend_pid() || ' ' || pg_postmaster_start_time()",
				pgx.QueryExecModeExec).Scan(&backend)
			if err != nil {
				return unavailable(err)
			}
			before, asked := backends[conn]
			backends[conn] = backend
			if asked && before != backend || backends[first] == backends[second] {
				return errSharedSessions
			}
		}
	}
	return nil
}
