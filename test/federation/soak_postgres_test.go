package federation_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"mirnode/internal/testkit/pgtest"
	"mirnode/protocol"
)

// TestSoakOnPostgres is TestSoak with each node's data in a schema of one PostgreSQL. Faults of the
// database take the place of those of files.
func TestSoakOnPostgres(t *testing.T) {
	t.Parallel()
	soakRounds(t, 1, onPostgres)
}

type soakDatabase struct {
	*pgtest.Pair
	masterKey string // a file
}

func schema(node int) string { return fmt.Sprint("node", node+1) }

func onPostgres(s *soak, t *testing.T) []soakFault {
	s.database = &soakDatabase{pgtest.Start(t), filepath.Join(t.TempDir(), "master-key")}
	if err := os.WriteFile(s.database.masterKey, []byte(strings.Repeat("5a", 32)), 0o600); err != nil {
		t.Fatal(err)
	}
	s.world = startWorld(t, s.options())
	return []soakFault{
		{"killed under load", (*soak).killUnderLoad},
		{"an older dump of its data", (*soak).restoreFolder},
		{"its schema is lost", (*soak).loseDisk},
		{"a clock that is ahead", func(s *soak, i int) *regexp.Regexp { return s.wrongClock(i, 1) }},
		{"a clock that is behind", func(s *soak, i int) *regexp.Regexp { return s.wrongClock(i, -1) }},
		{"a failover under load", func(s *soak, i int) *regexp.Regexp { return s.disturbAll(i, s.database.Failover) }},
		{"all connections are cut under load", (*soak).cutConnections},
		{"the database's disk is full", (*soak).fillDatabase},
	}
}

// disturbAll plays a fault of the database, after which every node must go on by itself.
func (s *soak) disturbAll(i int, happen func()) *regexp.Regexp {
	s.underLoad(i, happen)
	for n := range s.epochs {
		s.awaitTaken(n, s.claims(1)[0])
	}
	return nil
}

// awaitTaken waits until the node takes a claim.
func (s *soak) awaitTaken(i int, claim *protocol.Claim) {
	s.Await(s.Node(i).Name+" takes claims again", func(ctx context.Context) error {
		answer, err := s.Client(i).SubmitClaim(ctx, claim.Raw())
		if err == nil {
			s.remember(i, claim, answer)
		}
		return err
	})
}

func (s *soak) cutConnections(i int) *regexp.Regexp {
	return s.disturbAll(i, func() {
		s.database.Exec(`SELECT pg_terminate_backend(pid) FROM pg_stat_activity
			WHERE backend_type = 'client backend' AND pid <> pg_backend_pid()`)
	})
}

// fillDatabase has a trigger refuse new rows with the error of a full disk.
func (s *soak) fillDatabase(i int) *regexp.Regexp {
	s.database.Exec(`CREATE FUNCTION no_space() RETURNS trigger LANGUAGE plpgsql AS
		$$ BEGIN RAISE disk_full USING MESSAGE = 'No space left on device'; END $$;
		CREATE TRIGGER no_space BEFORE INSERT ON ` + schema(i) + `.keys EXECUTE FUNCTION no_space()`)
	if s.submitTo(i, s.claims(1)[0]) {
		s.t.Error("a claim was answered that the database refused")
	}
	s.database.Exec("DROP FUNCTION no_space CASCADE")
	s.awaitTaken(i, s.claims(1)[0])
	return regexp.MustCompile(`No space left`)
}
