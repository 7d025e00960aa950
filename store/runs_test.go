package store_test

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"mirnode/internal/testkit/testtier"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/store/kv"
)

// editIndex changes the index of a store that is closed, on the engine under test.
func editIndex(t *testing.T, dir string, edit func(kv.Tx) error) {
	t.Helper()
	var db kv.DB
	server, err := serverOf(dir)
	if server != nil {
		db = server.DB("index", 0)
	} else if err == nil {
		db, err = kv.OpenBolt(filepath.Join(dir, "index.db"), time.Second)
	}
	if err == nil {
		err = errors.Join(db.Update(edit), db.Close())
	}
	if err != nil {
		t.Fatal(err)
	}
}

// flipABit damages the third block of IDs, which a start does not read.
func flipABit(tx kv.Tx) error {
	bucket := tx.Bucket([]byte("ids"))
	c := bucket.Cursor()
	c.First() // the list of runs
	c.Next()
	c.Next()
	key, value := c.Next()
	value = bytes.Clone(value)
	value[len(value)/2] ^= 1
	return bucket.Put(bytes.Clone(key), value)
}

func crashClaims(t *testing.T, n uint64) (claims []*protocol.Claim) {
	for id := range n {
		claims = append(claims, crashClaim(id).claim(t))
	}
	return claims
}

// meetDamage looks claims up until the store finds that its index is damaged.
func meetDamage(t *testing.T, s *store.Store, claims []*protocol.Claim) {
	t.Helper()
	for _, claim := range claims {
		if _, err := s.Claim(t.Context(), claim.SigHash()); errors.Is(err, store.ErrIndexing) {
			return
		} else if err != nil {
			t.Fatalf("with a damaged block, a look-up gives %v, want the claim or ErrIndexing", err)
		}
	}
}

func mustHold(t *testing.T, s *store.Store, claims []*protocol.Claim) {
	t.Helper()
	for i, claim := range claims {
		if _, err := s.Claim(t.Context(), claim.SigHash()); err != nil {
			t.Fatalf("claim %d: %v", i, err)
		}
	}
}

func TestOneWrongBitInABlockIsRepaired(t *testing.T) {
	dir, claims := t.TempDir(), crashClaims(t, 600)
	s, _ := watched(t, dir)
	mustAppend(t, s, claims...)
	if err := errors.Join(s.FlushIndex(t.Context()), s.Close()); err != nil {
		t.Fatal(err)
	}
	editIndex(t, dir, flipABit)
	s, seen := watched(t, dir)
	meetDamage(t, s, claims)
	seen.await("the index has been rebuilt")
	mustHold(t, s, claims)
	checkIndexAgainstLog(t, s)
}

var caughtUp = regexp.MustCompile(`caught_up=(\d+)`)

// openCounting opens a store, and returns how many records the start has read from log.db.
func openCounting(t *testing.T, dir string, options store.Options) (_ *store.Store, replayed int) {
	t.Helper()
	log := filepath.Join(t.TempDir(), "log")
	file, err := os.Create(log)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = file.Close() })
	options.Logger = slog.New(slog.NewTextHandler(file, nil))
	s := open(t, dir, options)
	replayed, err = strconv.Atoi(string(caughtUp.FindSubmatch(readFile(t, log))[1]))
	if err != nil {
		t.Fatal(err)
	}
	return s, replayed
}

func TestACleanStopLeavesLittleToReplay(t *testing.T) {
	testtier.Long(t)
	dir, claims := t.TempDir(), crashClaims(t, store.MaxBatch)
	s := open(t, dir, store.Options{})
	mustAppend(t, s, claims...)
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	s, replayed := openCounting(t, dir, store.Options{})
	if replayed != 0 {
		t.Errorf("the start read %d records again, want none", replayed)
	}
	mustHold(t, s, claims[:100])
}

// stalling prints log lines, and never returns from the one that has a text.
type stalling struct{ at string }

func (s stalling) Write(line []byte) (int, error) {
	fmt.Print(string(line))
	if strings.Contains(string(line), s.at) {
		time.Sleep(time.Hour) // until the test kills this process
	}
	return len(line), nil
}

// migrateSlowly is the child: it stalls at the log line that the test has chosen.
func migrateSlowly(dir string) error {
	options := withLog(crashOptions)
	options.Logger = slog.New(slog.NewTextHandler(stalling{os.Getenv("STALL")}, nil))
	_, err := openEngine(dir, options)
	return err
}

// killMigrationAt opens the store in a child, and kills it when it logs a text.
func killMigrationAt(t *testing.T, dir, text string) {
	t.Helper()
	cmd, lines := child(t, "migrate", dir, "STALL="+text)
	for lines.Scan() && !strings.Contains(lines.Text(), text) {
		t.Log(lines.Text())
	}
	if err := cmd.Process.Kill(); err != nil || cmd.Wait() == nil || cmd.ProcessState.ExitCode() != -1 {
		t.Fatalf("the migration did not log %q: %v", text, err)
	}
	if os.Getenv(databaseEnv) != "" { // without this file, serverOf would empty the index
		writeFile(t, filepath.Join(dir, "index.db"), nil)
	}
}

// asVersionFive turns an index into one of version 5, with keys that no run has.
func asVersionFive(tx kv.Tx) error {
	return errors.Join(
		tx.Bucket([]byte("terms")).Put(bytes.Repeat([]byte{0, 0, 0, 1}, 6), nil),
		tx.Bucket([]byte("meta")).Put([]byte("version"), []byte{0, 0, 0, 0, 0, 0, 0, 5}))
}

func TestTheIndexMigrationContinuesAfterAKill(t *testing.T) {
	testtier.Long(t)
	dir, claims := t.TempDir(), crashClaims(t, 1_000)
	s := open(t, dir, withLog(crashOptions))
	mustAppend(t, s, claims...)
	err := s.EraseClaim(t.Context(), claims[0].SigHash(), "asked for", nil)
	if err := errors.Join(err, s.FlushIndex(t.Context()), s.Close()); err != nil {
		t.Fatal(err)
	}
	editIndex(t, dir, asVersionFive)

	for _, stall := range []string{"the format of an earlier release", "msg=indexing records=640 of=1000"} {
		killMigrationAt(t, dir, stall)
	}
	s, replayed := openCounting(t, dir, withLog(crashOptions))
	if replayed == 0 || replayed >= len(claims) {
		t.Errorf("the start after the kill read %d of %d records, want only the rest", replayed, len(claims))
	}
	mustHold(t, s, claims[1:])
	checkIndexAgainstLog(t, s)
}

// The old index knew how long log.db was, and a kill must not make the node forget that.
func TestAnOlderLogIsRefusedDuringTheMigration(t *testing.T) {
	testtier.Long(t)
	dir, older := lossy(t)
	editIndex(t, dir, asVersionFive)
	killMigrationAt(t, dir, "msg=indexing records=128")
	writeFile(t, filepath.Join(dir, "log.db"), older)
	refused(t, dir, "records are missing")
}

// The follower's list of runs is out of date after each of the leader's merges.
func testFollowerReadsWhileTheLeaderMerges(t *testing.T, url string) {
	o := withLog(store.Options{FlushClaims: 64})
	leader, follower := openProcess(t, url, t.TempDir(), false, o), openProcess(t, url, t.TempDir(), true, o)
	claims := crashClaims(t, 640)
	for held := 64; held <= len(claims); held += 64 {
		mustAppend(t, leader.Store, claims[held-64:held]...)
		if err := follower.Refresh(); err != nil {
			t.Fatal(err)
		}
		for range 2 { // during the flush, and after the follower has dropped its memtable
			mustHold(t, follower.Store, []*protocol.Claim{claims[0], claims[held/2], claims[held-1]})
			checkIndexAgainstLog(t, follower.Store)
			until(t, "the follower has seen the flush", func() bool {
				return follower.Stats().ActiveClaims+follower.Stats().FlushingClaims == 0
			})
		}
	}
}

func testFollowerHasTheLeaderRebuild(t *testing.T, url string) {
	o, seen, claims := withLog(store.Options{}), make(events, 100), crashClaims(t, 600)
	watching := o
	watching.Logger = slog.New(seen)
	leader := openProcess(t, url, t.TempDir(), false, watching)
	mustAppend(t, leader.Store, claims...)
	until(t, "the filter is filled", leader.Filtered) // or the leader would read the block itself
	if err := errors.Join(leader.FlushIndex(t.Context()), leader.server.DB("index", 0).Update(flipABit)); err != nil {
		t.Fatal(err)
	}
	follower := openProcess(t, url, t.TempDir(), true, o)
	meetDamage(t, follower.Store, claims)
	until(t, "the leader has the report", func() bool { return errors.Is(leader.Refresh(), store.ErrIndexing) })
	seen.await("the index has been rebuilt")
	if err := errors.Join(leader.Refresh(), leader.Ready()); err != nil {
		t.Errorf("after the rebuild, the leader gives %v", err)
	}
	if err := follower.Refresh(); !errors.Is(err, store.ErrStale) {
		t.Errorf("after the rebuild, the follower gives %v, want ErrStale", err)
	}
	mustHold(t, openProcess(t, url, t.TempDir(), true, o).Store, claims)
}

// In a database, a rebuild empties the tables that earlier look-ups are still reading.
func testLookUpOverlapsARebuild(t *testing.T, url string) {
	seen, claims := make(events, 100), crashClaims(t, 600)
	leader := openProcess(t, url, t.TempDir(), false, withLog(store.Options{Logger: slog.New(seen)}))
	mustAppend(t, leader.Store, claims...)
	until(t, "the filter is filled", leader.Filtered) // or the rebuild could begin too early
	if err := errors.Join(leader.FlushIndex(t.Context()), leader.server.DB("index", 0).Update(flipABit)); err != nil {
		t.Fatal(err)
	}
	found, err := leader.PausedLookUp(t.Context(), claims[0].SigHash(), func() {
		meetDamage(t, leader.Store, claims)
		seen.await("the index has been rebuilt")
	})
	if !found && !errors.Is(err, store.ErrIndexing) {
		t.Errorf("the look-up finds nothing and gives %v, want the claim or ErrIndexing", err)
	}
}
