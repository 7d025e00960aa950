package postgres

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"mirnode/store/kv"
)

// migrations lead from each version of the schema to the next; docs/spec/storage.md describes the tables.
var migrations = []string{`
	CREATE TABLE keys (b bigint, k bytea, v bytea NOT NULL, PRIMARY KEY (b, k));
	CREATE TABLE locks (name text PRIMARY KEY, epoch bigint NOT NULL DEFAULT 0, commits bytea NOT NULL DEFAULT '');
	INSERT INTO locks (name) VALUES ('log'), ('index'), ('accounts'), ('audit'), ('feed'), ('copy');
	CREATE TABLE lease (epoch bigint NOT NULL, holder jsonb NOT NULL, until timestamptz NOT NULL);
	INSERT INTO lease VALUES (0, '{}', 'epoch')`,
}

// uncompressed saves the server from trying to compress values. It is only an optimisation, and
// YugabyteDB rejects it, so it runs outside the migrations.
const uncompressed = "ALTER TABLE keys ALTER v SET STORAGE EXTERNAL"

func quote(name string) string {
	return pgx.Identifier{name}.Sanitize() //nolint:misspell // a name of pgx
}

// migrate checks the way to the database, and creates or upgrades the schema.
func (s *Server) migrate(config *pgx.ConnConfig, o Options) error {
	ctx, cancel := context.WithTimeout(s.ctx, timeout)
	defer cancel()
	conn, err := connectFirst(ctx, config)
	if err != nil {
		return unavailable(err)
	}
	defer conn.Close(ctx) //nolint:errcheck // all is committed
	if err := requireOwnSessions(ctx, conn); err != nil {
		return err
	}
	if o.SameLog != nil {
		if err := s.refuseStrayLog(ctx, conn, o.SameLog); err != nil {
			return err
		}
	}
	if err := s.configure(ctx, conn); err != nil {
		return unavailable(err)
	}
	if o.Existing {
		if current, err := s.requireTables(ctx, conn); current || err != nil {
			return err
		}
	}
	// Of processes that create the schema at once, all but one fail at first.
	for range 2 {
		var created bool
		err = pgx.BeginFunc(ctx, conn, func(tx pgx.Tx) (err error) {
			created, err = s.upgrade(ctx, tx)
			return err
		})
		if err != nil {
			continue
		}
		if created {
			_, _ = conn.Exec(ctx, uncompressed) // optional
		}
		if err := setReplicaIdentity(ctx, conn); err != nil && o.Logger != nil {
			o.Logger.Warn("some tables have no replica identity, so a publication that includes them would stop "+
				"the node's writes; the next start tries again", "error", err)
		}
		return nil
	}
	if ctx.Err() != nil {
		return unavailable(errNoStandby)
	}
	return fmt.Errorf("preparing the schema: %w", err)
}

// ErrNoSchema means that a database does not have a node's tables.
var ErrNoSchema = errors.New("the database does not have the node's tables")

// requireTables reports whether the node's tables have the current version, and writes nothing. It asks the
// catalogue, because the search path hides a schema that the user may not use.
func (s *Server) requireTables(ctx context.Context, conn *pgx.Conn) (current bool, _ error) {
	var found bool
	err := conn.QueryRow(ctx, `SELECT EXISTS (SELECT FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
		WHERE n.nspname = $1::name AND c.relname = 'version')`, s.schemaName).Scan(&found)
	switch {
	case err != nil:
		return false, unavailable(err)
	case !found:
		return false, ErrNoSchema
	}
	if err := s.verifySchema(ctx, conn); err != nil {
		return false, err
	}
	var version int
	err = conn.QueryRow(ctx, "SELECT n FROM version").Scan(&version)
	return version == len(migrations), unavailable(err)
}

// setReplicaIdentity lets the tables without a primary key be updated while they are published for
// logical replication. It is no migration, so that earlier releases can still open the schema.
func setReplicaIdentity(ctx context.Context, conn *pgx.Conn) error {
	var tables []string
	err := conn.QueryRow(ctx, `SELECT array_agg(relname::text) FROM pg_class
		WHERE oid IN ('lease'::regclass, 'version'::regclass)
		AND relreplident IN ('d', 'n') AND pg_get_replica_identity_index(oid) IS NULL`).Scan(&tables)
	// While the statement waits for its lock, as behind pg_dump, the leader cannot renew its lease.
	const alter = "SET LOCAL lock_timeout = %d; ALTER TABLE %s REPLICA IDENTITY FULL"
	for _, table := range tables {
		_, failed := conn.Exec(ctx, fmt.Sprintf(alter, LeaseTime.Milliseconds()/10, quote(table)))
		if failed != nil {
			err = errors.Join(err, fmt.Errorf("the table %s: %w", table, failed))
		}
	}
	return err
}

// refuseStrayLog looks for the caller's log on the default search path, so it must run before
// configure. Release d074ff23 put its tables there if a pooler dropped the parameter search_path.
// Starting in another schema would sign a second history.
func (s *Server) refuseStrayLog(ctx context.Context, conn *pgx.Conn, sameLog func(Holder) bool) error {
	var others []string
	err := conn.QueryRow(ctx, `SELECT array_agg(other::text) FROM unnest(current_schemas(false)) other
		WHERE other <> $1::name AND to_regclass(quote_ident(other) || '.lease') IS NOT NULL`, s.schemaName).Scan(&others)
	if err != nil {
		return unavailable(err)
	}
	for _, other := range others {
		var holder Holder
		query := fmt.Sprintf("SELECT holder FROM %s.lease WHERE NOT EXISTS (SELECT FROM %[1]s.locks WHERE epoch = $1)",
			quote(other))
		switch err := conn.QueryRow(ctx, query, retired).Scan(&holder); {
		case errors.Is(err, pgx.ErrNoRows), withheld(err): // the data has moved away, or belongs to somebody else
		case err != nil:
			return unavailable(err)
		case sameLog(holder):
			return fmt.Errorf("this node's log is in the schema %s, so using the schema %s could fork it: set "+
				"search_path=%s in the URL of every process. If both schemas have tables, see \"Tables in the "+
				"wrong schema\" in the manual's page on PostgreSQL", quote(other), s.schema, url.QueryEscape(other))
		}
	}
	return nil
}

// createSchema creates the node's schema. If the user may not, the error says what to do.
func (s *Server) createSchema(ctx context.Context, tx pgx.Tx) error {
	const insufficientPrivilege = "42501"
	_, err := tx.Exec(ctx, "CREATE SCHEMA "+s.schema)
	if refusal, ok := errors.AsType[*pgconn.PgError](err); ok && refusal.Code == insufficientPrivilege {
		return fmt.Errorf("%w; the database's user may not create a schema, so have its owner run: "+
			"CREATE SCHEMA %s AUTHORIZATION %s", err, s.schema, quote(tx.Conn().Config().User))
	}
	return err
}

// upgrade runs the migrations that are missing, and reports whether it has created the tables.
func (s *Server) upgrade(ctx context.Context, tx pgx.Tx) (created bool, err error) {
	var noSchema, noTable bool
	err = tx.QueryRow(ctx, "SELECT current_schema() IS NULL, to_regclass('version') IS NULL").Scan(&noSchema, &noTable)
	if err == nil && noSchema {
		err = s.createSchema(ctx, tx)
	}
	if err == nil {
		err = s.verifySchema(ctx, tx.Conn())
	}
	if err == nil && noTable { // without an update, which a publication of all tables would refuse
		const create = "CREATE TABLE version (n int NOT NULL); INSERT INTO version VALUES (%d); %s"
		_, err = tx.Exec(ctx, fmt.Sprintf(create, len(migrations), strings.Join(migrations, ";")))
		return true, err
	}
	var version int
	if err == nil {
		err = tx.QueryRow(ctx, "SELECT n FROM version FOR UPDATE").Scan(&version)
	}
	if version > len(migrations) {
		return false, fmt.Errorf("it has version %d: %w", version, kv.ErrFormat)
	}
	for ; err == nil && version < len(migrations); version++ {
		_, err = tx.Exec(ctx, migrations[version]+"; UPDATE version SET n = n + 1")
	}
	return false, err
}
