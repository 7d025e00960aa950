package store_test

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"mirnode/internal/pgtest"
	"mirnode/store"
	"mirnode/store/kv"
	"mirnode/store/kv/postgres"
)

const databaseEnv = "STORE_TEST_DATABASE"

// servers are those of the last stores that were opened on a database.
var servers []*postgres.Server

// openEngine is store.Open; under TestOnPostgres each folder stands for a schema.
func openEngine(dir string, o store.Options) (*store.Store, error) {
	if url := os.Getenv(databaseEnv); url != "" {
		server, err := postgres.Open(fmt.Sprintf("%s%.8x", url, sha256.Sum256([]byte(dir))), false)
		if err != nil {
			return nil, err
		}
		servers = append(servers, server)
		closeServers(12)
		index := filepath.Join(dir, "index.db") // tests remove it
		if _, missing := os.Stat(index); missing != nil {
			if err := cmp.Or(server.DB("index", 0).Clear(), os.MkdirAll(dir, 0o700), os.WriteFile(index, nil, 0o600)); err != nil {
				return nil, err
			}
		}
		o.Shared = &store.SharedOptions{DB: func(name string) kv.Shared { return server.DB(name, 0) }}
	}
	return store.Open(dir, o)
}

func closeServers(keep int) {
	for ; len(servers) > keep; servers = servers[1:] {
		servers[0].Close()
	}
}

// aboutFiles are the tests that read, damage, replace or lock bbolt's files.
const aboutFiles = `Damage[dOF]|Mend|Rebuil|Lost|Older|AnotherLog|File|Folder|Format|Release|Upgrade|FullDisk|View|FromElsewhere|EarlierLogTakes|Postgres`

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
