package postgres

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"mirnode/store/kv"
)

// migrations lead from each version of the schema to the next; docs/storage.md describes the tables.
var migrations = []string{`
	CREATE TABLE keys (b bigint, k bytea, v bytea NOT NULL, PRIMARY KEY (b, k));
	ALTER TABLE keys ALTER v SET STORAGE EXTERNAL;
	CREATE TABLE locks (name text PRIMARY KEY, epoch bigint NOT NULL DEFAULT 0, commits bytea NOT NULL DEFAULT '');
	INSERT INTO locks (name) VALUES ('log'), ('index'), ('accounts'), ('audit'), ('feed'), ('copy');
	CREATE TABLE lease (epoch bigint NOT NULL, holder jsonb NOT NULL, until timestamptz NOT NULL);
	INSERT INTO lease VALUES (0, '{}', 'epoch')`,
}

func (s *Server) migrate(config *pgx.ConnConfig) error {
	ctx, cancel := context.WithTimeout(s.ctx, timeout)
	defer cancel()
	conn, err := pgx.ConnectConfig(ctx, config)
	if err != nil {
		return unavailable(advised(err))
	}
	defer conn.Close(ctx) //nolint:errcheck // all is committed
	// Of processes that create the schema at once, all but one fail at first.
	for range 2 {
		err = pgx.BeginFunc(ctx, conn, func(tx pgx.Tx) error { return upgrade(ctx, tx, s.schema) })
		if err == nil {
			return nil
		}
	}
	if ctx.Err() != nil {
		return unavailable(errNoStandby)
	}
	return fmt.Errorf("preparing the schema: %w", err)
}

func upgrade(ctx context.Context, tx pgx.Tx, schema string) error {
	var noSchema, noTable bool
	err := tx.QueryRow(ctx, "SELECT current_schema() IS NULL, to_regclass('version') IS NULL").Scan(&noSchema, &noTable)
	if err == nil && noSchema {
		_, err = tx.Exec(ctx, "CREATE SCHEMA "+schema)
	}
	if err == nil && noTable {
		_, err = tx.Exec(ctx, "CREATE TABLE version (n int NOT NULL); INSERT INTO version VALUES (0)")
	}
	var version int
	if err == nil {
		err = tx.QueryRow(ctx, "SELECT n FROM version FOR UPDATE").Scan(&version)
	}
	if version > len(migrations) {
		return fmt.Errorf("it has version %d: %w", version, kv.ErrFormat)
	}
	for ; err == nil && version < len(migrations); version++ {
		_, err = tx.Exec(ctx, migrations[version]+"; UPDATE version SET n = n + 1")
	}
	return err
}
