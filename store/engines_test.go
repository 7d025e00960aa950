package store_test

import (
	"crypto/sha256"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"mirnode/internal/testkit/pgtest"
	"mirnode/store"
	"mirnode/store/kv"
	"mirnode/store/kv/postgres"
)

const databaseEnv = "STORE_TEST_DATABASE"

// servers are those of the last stores that were opened on a database.
var servers []*postgres.Server

// serverOf connects to the schema that a folder stands for under TestOnPostgres; else it returns nil.
func serverOf(dir string) (*postgres.Server, error) {
	url := os.Getenv(databaseEnv)
	if url == "" {
		return nil, nil
	}
	server, err := postgres.Open(fmt.Sprintf("%s%.8x", url, sha256.Sum256([]byte(dir))), postgres.Options{})
	if err != nil {
		return nil, err
	}
	servers = append(servers, server)
	closeServers(12)
	for _, name := range []string{"log", "index"} { // an empty file stands for each, since tests remove them
		file := filepath.Join(dir, name+".db")
		if _, missing := os.Stat(file); missing != nil {
			if err := server.DB(name, 0).Clear(); err != nil {
				return nil, err
			}
			if err := os.MkdirAll(dir, 0o700); err != nil {
				return nil, err
			}
			if err := os.WriteFile(file, nil, 0o600); err != nil {
				return nil, err
			}
		}
	}
	return server, nil
}

// openEngine is store.Open on the engine under test.
func openEngine(dir string, o store.Options) (*store.Store, error) {
	server, err := serverOf(dir)
	if err != nil {
		return nil, err
	}
	if server != nil {
		o.Shared = &store.SharedOptions{DB: func(name string) kv.Shared { return server.DB(name, 0) }}
	}
	return store.Open(dir, o)
}

// copyOf copies a store, which must be closed, to another folder or its schema.
func copyOf(t *testing.T, dir, to string) {
	t.Helper()
	from, err := serverOf(dir)
	if err == nil {
		err = os.RemoveAll(to)
	}
	if err == nil && from == nil {
		err = os.CopyFS(to, os.DirFS(dir))
	} else if err == nil {
		var target *postgres.Server
		if target, err = serverOf(to); err == nil {
			err = kv.Copy(t.Context(), from.DB("log", 0), target.DB("log", 0))
		}
	}
	if err != nil {
		t.Fatal(err)
	}
}

func closeServers(keep int) {
	for ; len(servers) > keep; servers = servers[1:] {
		servers[0].Close()
	}
}

// aboutFiles are the tests that read, damage, replace or lock bbolt's files.
const aboutFiles = `Damaged[^S]|Damage[OF]|Mend|Rebuil|ALost|OlderLog|AnotherLog|TheFile|Folder|Format|Release|Upgrade|` +
	`FullDisk|View|Postgres|RandomDamage|GivenUp|LongReader|LostPages|PeerReturnsEntries|GainChecksums|BuiltWithout`

// TestOnPostgres runs all other tests of this package again.
func TestOnPostgres(t *testing.T) {
	t.Parallel()
	checks := "5"
	if *thorough {
		checks = "50"
	}
	again := exec.CommandContext(t.Context(), os.Args[0], "-test.skip", aboutFiles, "-test.parallel", "1", "-rapid.checks", checks, "-rapid.nofailfile", "-rapid.shrinktime=1s")
	again.Env = append(os.Environ(), databaseEnv+"="+pgtest.Start(t).URL("s"))
	out, err := again.CombinedOutput()
	if err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}

type closing struct{ *testing.M }

func (c closing) Run() int {
	defer closeServers(0)
	return c.M.Run()
}
