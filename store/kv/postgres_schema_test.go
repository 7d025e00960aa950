package kv_test

import (
	"errors"
	"testing"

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
		_, err := postgres.Open(pg.Pooler(settings), false)
		if !mentions(err, "pool_mode = session") || errors.Is(err, kv.ErrUnavailable) || pg.Exec(schemas) != "" {
			t.Errorf("%s: %v", settings, err)
		}
	}
	direct := connect(t, pg, "mirnode").DB("log", 0)
	for _, settings := range []string{"pool_mode = session", "ignore_startup_parameters = search_path"} {
		pooler := pg.Pooler(settings)
		for range 2 { // the second gets the server's connections that the first has used
			server, err := postgres.Open(pooler, false)
			if err != nil {
				t.Fatalf("%s: %v", settings, err)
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
