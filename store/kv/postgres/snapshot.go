package postgres

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"mirnode/internal/base/progress"
	"mirnode/internal/base/wait"
	"mirnode/store/kv"
)

// takeTurn takes an advisory lock that is particular to the schema. Its first key spells "mir". The timeout ends
// the snapshot of a process that has frozen, which would otherwise keep the lock and hold back VACUUM.
const takeTurn = `SELECT pg_try_advisory_xact_lock(x'6d6972'::int, 'keys'::regclass::int),
	set_config('idle_in_transaction_session_timeout', '2min', true)`

// turnPause is the time between two attempts to take that lock.
const turnPause = time.Second

// Snapshot passes a view of each named DB to read, in that order. All of the views show the same moment. It writes
// nothing, holds up no writer, and uses one of the connections for views. A schema has only one snapshot at a time,
// so it waits for those of other callers and processes until ctx ends. read must not pause for more than two minutes.
func (s *Server) Snapshot(ctx context.Context, names []string, read func(name string, view kv.Tx) error) error {
	conn, err := s.beginSnapshot(ctx)
	if err != nil {
		return err
	}
	t := &tx{db: &db{Server: s}, snapshot: true, conn: conn}
	defer t.db.End(t)
	for _, name := range names {
		t.db, t.buckets = &db{Server: s, name: name}, nil
		if err := t.db.run(t, func(view kv.Tx) error { return read(name, view) }); err != nil {
			return err
		}
	}
	return nil
}

func (s *Server) beginSnapshot(ctx context.Context) (*pgxpool.Conn, error) {
	for {
		conn, err := s.acquire(s.views)
		if err != nil {
			return nil, err
		}
		var hasTurn bool
		var batch pgx.Batch
		batch.Queue(beginView)
		batch.Queue(takeTurn).QueryRow(func(row pgx.Row) error { return row.Scan(&hasTurn, nil) })
		if err = s.send(conn, &batch); err == nil && hasTurn {
			return conn, nil
		}
		s.release(conn)
		if err != nil {
			return nil, err
		}
		progress.Begin(ctx, "waiting for another backup", 0)
		if !wait.For(ctx, turnPause) {
			return nil, ctx.Err()
		}
	}
}
