package kv_test

import (
	"errors"
	"log/slog"
	"strings"
	"testing"
	"time"

	"mirnode/internal/base/patience"
	"mirnode/internal/testkit/pgtest"
	"mirnode/store/kv"
	"mirnode/store/kv/postgres"
)

func TestPgBouncer(t *testing.T) {
	t.Parallel()
	pg := pgtest.StartSingle(t)
	const schemas = "SELECT string_agg(schemaname, ' ' ORDER BY schemaname) FROM pg_tables WHERE tablename = 'keys'"
	for _, settings := range []string{
		"pool_mode = transaction", "pool_mode = statement",
		"pool_mode = transaction\nserver_lifetime = 0", // every transaction gets a new backend
	} {
		_, err := postgres.Open(pg.Pooler(settings), postgres.Options{})
		if !mentions(err, "pool_mode = session") || errors.Is(err, kv.ErrUnavailable) || pg.Exec(schemas) != "" {
			t.Errorf("%s: Open() = %v, want a lasting error that asks for pool_mode = session, and no schema", settings, err)
		}
	}
	direct := connect(t, pg, "mirnode").DB("log", 0)
	for _, settings := range []string{"pool_mode = session", "ignore_startup_parameters = search_path"} {
		pooler := pg.Pooler(settings)
		for range 2 { // the second gets the server's connections that the first has used
			server, err := postgres.Open(pooler, postgres.Options{})
			if err != nil {
				t.Fatalf("%s: Open() = %v, want no error", settings, err)
			}
			mustPut(t, server.DB("log", 0), "a", settings)
			mustHave(t, server.DB("log", 0), "a", settings)
			server.Close()
		}
		if found := pg.Exec(schemas); found != "mirnode" {
			t.Fatalf("%s: the tables are in %s", settings, found)
		}
		mustHave(t, direct, "a", settings)
	}
}

func TestStorageModeIsOptional(t *testing.T) {
	t.Parallel()
	pg := pgtest.StartSingle(t)
	connect(t, pg, "a")
	if mode := pg.Exec("SELECT attstorage FROM pg_attribute WHERE attrelid = 'a.keys'::regclass AND attname = 'v'"); mode != "e" {
		t.Errorf("on PostgreSQL, values have the storage mode %q", mode)
	}
	pg.Exec(`CREATE FUNCTION refuse() RETURNS event_trigger LANGUAGE plpgsql AS 'BEGIN RAISE feature_not_supported; END';
		CREATE EVENT TRIGGER refuse ON ddl_command_start WHEN TAG IN ('ALTER TABLE') EXECUTE FUNCTION refuse()`)
	db := connect(t, pg, "b").DB("log", 0)
	mustPut(t, db, "a", "1")
	mustHave(t, db, "a", "1")
}

func TestAPublicationOfAllTablesStopsNoWrite(t *testing.T) {
	t.Parallel()
	pg := pgtest.StartSingle(t, "-c", "wal_level=logical")
	connect(t, pg, "running")
	connect(t, pg, "older").Close()
	pg.Exec("ALTER TABLE older.lease REPLICA IDENTITY DEFAULT; ALTER TABLE older.version REPLICA IDENTITY DEFAULT")
	pg.Exec("CREATE PUBLICATION everything FOR ALL TABLES")
	pg.Exec("UPDATE running.lease SET epoch = epoch")
	for _, schema := range []string{"running", "older", "new"} {
		server := connect(t, pg, schema)
		lease, err := server.Lease()
		if err == nil {
			_, err = server.Take(lease, postgres.Holder{Name: "leader"})
		}
		if version := pg.Exec("UPDATE " + schema + ".version SET n = n RETURNING n"); err != nil || version != "1" {
			t.Errorf("in the schema %s, taking the lease returned %v, and the version is %s, want nil and 1",
				schema, err, version)
		}
	}
}

func TestABusyTableDoesNotStopAStart(t *testing.T) {
	t.Parallel()
	pg := pgtest.StartSingle(t)
	connect(t, pg, "older").Close()
	connect(t, pg, "current").Close()
	pg.Exec("ALTER TABLE older.lease REPLICA IDENTITY DEFAULT; CREATE TABLE other (n int)")
	pg.Stall("LOCK older.lease, current.lease IN ACCESS SHARE MODE; COPY other FROM STDIN") // as pg_dump does
	for schema, wantWarning := range map[string]bool{"older": true, "current": false} {
		var logged strings.Builder
		server, err := postgres.Open(pg.URL(schema), postgres.Options{Logger: slog.New(slog.NewTextHandler(&logged,
			nil))})
		if err != nil {
			t.Fatalf("opening the schema %s returned %v, want nil", schema, err)
		}
		server.Close()
		if strings.Contains(logged.String(), "lock timeout") != wantWarning {
			t.Errorf("opening the schema %s logged %q, want a warning: %t", schema, logged.String(), wantWarning)
		}
	}
}

func TestAReadOnlyDatabaseIsRecognised(t *testing.T) {
	t.Parallel()
	pg := pgtest.StartSingle(t)
	connected := connect(t, pg, "node")
	reconnecting, err := postgres.Open(pg.URL("other")+"&pool_max_conn_lifetime=1ms", postgres.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(reconnecting.Close)
	if err := takeLease(connected); err != nil { // this opens the connection that it keeps
		t.Fatal(err)
	}
	pg.SetReadOnly(true)

	for want, server := range map[string]*postgres.Server{"read-only transaction": connected, "read only connection": reconnecting} {
		if err := firstFailure(server); !postgres.IsReadOnly(err) || !strings.Contains(err.Error(), want) {
			t.Errorf("taking the lease returned %v, want an error that says %q and counts as read-only", err, want)
		}
	}
	if postgres.IsReadOnly(postgres.ErrDeposed) {
		t.Error("IsReadOnly(ErrDeposed) = true, want false")
	}
}

func takeLease(server *postgres.Server) error {
	lease, err := server.Lease()
	if err != nil {
		return err
	}
	_, err = server.Take(lease, postgres.Holder{Name: "leader"})
	return err
}

// firstFailure takes the lease until that fails, since PostgreSQL passes a new setting to its sessions in the background.
func firstFailure(server *postgres.Server) (err error) {
	for end := time.Now().Add(patience.Scale(10 * time.Second)); err == nil && time.Now().Before(end); {
		err = takeLease(server)
	}
	return err
}
