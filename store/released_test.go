package store_test

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"mirnode/internal/serving/services/backup"
	"mirnode/internal/testkit/fixture"
	"mirnode/internal/testkit/testtier"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/store/kv"
	"mirnode/store/kv/postgres"
)

// releases have a folder each in testdata, which their own code wrote.
//
// The first one has claims 0 to 19 and statements of its own, claim 3 erased, and half of the index
// keys on disk; and a mirror of other.example with 10 entries, of which 9 are processed. Each later
// release opened the folder of the one before, appended its claims.txt, and erased the first of
// them. 3bf0a541 flushed the index after its third claim, and also added private.txt and a key's
// revocation. a419a0c0 flushed in the same way, and added a content code. 6b968885 did the same
// with an attachment. The later releases flushed in the same way, and added nothing else.
var releases = []string{
	"e69e753", "d074ff23", "3bf0a541", "a419a0c0", "6b968885", "30da71a6", "6731e794", "c356cf87", "2c788bb0",
	"1fe2efed", "2079d7fc",
}

// released unpacks the folder of the first release.
func released(t *testing.T) (dir string) { return folderOf(t, releases[0]) }

// folderOf unpacks the folder of a release.
func folderOf(t *testing.T, release string) (dir string) {
	t.Helper()
	dir = t.TempDir()
	fixture.Unpack(t, filepath.Join("testdata", release), dir)
	return dir
}

// claimsIn reads a file of a release's folder that has a claim on each line.
func claimsIn(t *testing.T, release, name string) (list []*protocol.Claim) {
	t.Helper()
	for line := range bytes.Lines(readFile(t, filepath.Join("testdata", release, name))) {
		claim, err := protocol.ParseClaim(line)
		if err != nil {
			t.Fatal(err)
		}
		list = append(list, claim)
	}
	return list
}

// checkRelease checks that a store has everything that this release and the earlier ones wrote.
func checkRelease(t *testing.T, s *store.Store, release string) {
	t.Helper()
	if err := errors.Join(s.Ready(), s.Check(t.Context())); err != nil {
		t.Fatal(err)
	}
	age := slices.Index(releases, release)
	if local, _ := s.Own(); local.Size != []uint64{28, 33, 40, 46, 52, 57, 62, 67, 72, 77, 82}[age] {
		t.Errorf("the local log has %d entries", local.Size)
	}
	checkFirstRelease(t, s)
	for _, later := range releases[1 : age+1] {
		list := claimsIn(t, later, "claims.txt")
		if _, err := s.Claim(t.Context(), list[0].SigHash()); !errors.As(err, new(*store.ErasedError)) {
			t.Errorf("the claim that %s erased: %v", later, err)
		}
		for _, claim := range list[1:] {
			found := findAll(t, s, store.Query{Subject: claim.Subject})
			if len(found) != 1 || !bytes.Equal(found[0].Raw, claim.Raw()) || len(found[0].Provenance.Flags) != 1 {
				t.Errorf("%s wrote %s, and a look-up finds %+v", later, claim.Raw(), found)
			}
			if again := mustAppend(t, s, claim)[0]; !again.Duplicate {
				t.Errorf("submitting %s again: %+v", claim.Raw(), again)
			}
		}
		if found := findAll(t, s, store.Query{Domain: later + ".example"}); len(found) != len(list)-1 {
			t.Errorf("%d claims of %s are listed, want %d", len(found), later, len(list)-1)
		}
	}
	if age >= 4 {
		found, err := s.Declarations(t.Context(), protocol.KindAttachment, "keypoints:not_issued_by", 0, 9)
		if err != nil || len(found) != 1 {
			t.Errorf("the store has the attachments %v, %v, want one", found, err)
		}
	}
	if age >= 3 {
		wantSimilar(t, s, 1)
	}
	if age < 2 {
		return
	}
	private := claimsIn(t, "3bf0a541", "private.txt")[0]
	held, err := s.PrivateClaim(t.Context(), "shop", private.SigHash())
	if err != nil || !bytes.Equal(held.Raw, private.Raw()) {
		t.Fatalf("the private claim: %+v, %v", held, err)
	}
	wantProof(t, held, s.ProvePrivate(t.Context(), held)[0], 0, 1)
	if found, err := s.Declarations(t.Context(), protocol.KindKeyRevocation, "a.example", 0, 9); err != nil || len(found) != 1 {
		t.Errorf("the key's revocation: %v, %v", found, err)
	}
}

func checkFirstRelease(t *testing.T, s *store.Store) {
	t.Helper()
	const other = "other.example/mir-dev"
	first := assertionKey{name: "before"}.assertion(t)
	checkLog(t, s, home)
	checkLog(t, s, originOf("other.example", 1))
	status, _ := s.LogStatus(other)
	if status.Size != 10 || status.Processed != 9 || status.Missing != 1 || status.Quarantined != 1 ||
		status.Refused != 1 || string(status.Cosigned.Note) != "cosigned" {
		t.Errorf("the mirror is %+v, want 9 of 10 entries processed, one each missing, quarantined and refused, and its cosignature",
			status)
	}
	for _, r := range claims(t, 0, 20) {
		claim := r.(*protocol.Claim)
		record, err := s.Claim(t.Context(), claim.SigHash())
		var erased *store.ErasedError
		if claim.SigHash() == (made{id: 3}.claim(t).SigHash()) {
			if !errors.As(err, &erased) || erased.Reason != "asked for" {
				t.Errorf("the erased claim: %v", err)
			}
		} else if err != nil || !bytes.Equal(record.Raw, claim.Raw()) || !record.Own {
			t.Errorf("Claim() = %+v, %v, want the node's own claim byte for byte", record, err)
		}
	}
	if found := findAll(t, s, store.Query{Domain: "shop.example.com"}); len(found) != 20 {
		t.Errorf("%d claims", len(found))
	}
	if lines := about(t, s, 0, store.ArtifactQuery{}); len(lines) != 1 ||
		!strings.Contains(lines[0], `{"displayName":"after"} REVOKE at`) {
		t.Error(lines)
	}
	if lines := about(t, s, 1, store.ArtifactQuery{}); len(lines) != 2 || !strings.Contains(lines[1], " by ") {
		t.Error(lines)
	}
	if lines := about(t, s, 2, store.ArtifactQuery{}); len(lines) != 1 {
		t.Error(lines)
	}
	if seen, _, err := s.Observations(t.Context(), "shop.example", 0, ""); err != nil || len(seen) != 1 {
		t.Errorf("Observations() = %v, %v, want one", seen, err)
	}
	if found, err := s.Descriptors(t.Context()); err != nil || len(found) != 1 {
		t.Errorf("Descriptors() = %v, %v, want one", found, err)
	}
	if note, err := s.Note(t.Context(), first.IDHash()); err != nil || note != "a note" {
		t.Errorf("Note() = %q, %v, want the note", note, err)
	}
	if state, err := s.State("space"); err != nil || string(state["key"]) != "value" {
		t.Errorf("State() = %v, %v, want the saved value", state, err)
	}
	if forks, err := s.Forks(t.Context()); err != nil || len(forks) != 1 {
		t.Errorf("Forks() = %v, %v, want one", forks, err)
	}
	if due, err := s.QuarantineDue(t.Context(), noon.AddDate(9, 0, 0), 9, 9); err != nil || len(due) != 1 || due[0].Index != 4 {
		t.Errorf("QuarantineDue() = %+v, %v, want the entry 4", due, err)
	}
	if due, err := s.MissingDue(t.Context(), noon.AddDate(9, 0, 0), 9, 9); err != nil || len(due) != 1 || due[0].Index != 3 {
		t.Errorf("MissingDue() = %+v, %v, want the entry 3", due, err)
	}
	if states, err := s.Have(t.Context(), [][32]byte{{9}}); err != nil || !slices.Equal(states, []store.HaveState{store.Erased}) {
		t.Errorf("Have() = %v, %v, want the record erased", states, err)
	}
}

func TestFoldersOfAllReleasesOpenWhole(t *testing.T) {
	for age, release := range releases {
		t.Run(release, func(t *testing.T) {
			dir := folderOf(t, release)
			var log bytes.Buffer
			s := open(t, dir, withLog(store.Options{Logger: slog.New(slog.NewTextHandler(&log, nil))}))
			checkRelease(t, s, release)
			if err := s.Close(); err != nil {
				t.Fatal(err)
			}
			if strings.Count(log.String(), "level=WARN") != strings.Count(log.String(), "building") ||
				strings.Contains(log.String(), "the format of an earlier release") != (age < slices.Index(releases, "a419a0c0")) {
				t.Errorf("the start must rebuild an index of an earlier format, and warn of nothing else: %s", log.String())
			}
			if err := os.Remove(filepath.Join(dir, "index.db")); err != nil { // all of it follows from the log
				t.Fatal(err)
			}
			checkRelease(t, open(t, dir, withLog(store.Options{})), release)
		})
	}
}

// A backup has a release's log.db as it is, so that the release can still read the folder afterwards.
func TestBackupsOfAllReleasesRestore(t *testing.T) {
	for _, release := range releases {
		t.Run(release, func(t *testing.T) {
			dir := t.TempDir()
			succeed(t, os.Rename(folderOf(t, release), filepath.Join(dir, "store")))
			before := readFile(t, filepath.Join(dir, backup.LogFile))
			var archive bytes.Buffer
			succeed(t, backup.Source{Dir: dir}.Write(&archive))
			if !bytes.Equal(readFile(t, filepath.Join(dir, backup.LogFile)), before) {
				t.Error("the backup has changed log.db")
			}
			if report, _, err := backup.Restore(t.Context(), &archive, dir, backup.Expect{}); err != nil || report.Damage != nil {
				t.Fatalf("Restore() finds %+v, %v, want no damage", report.Damage, err)
			}
			checkRelease(t, open(t, filepath.Join(dir, "store"), withLog(store.Options{})), release)
		})
	}
}

// upgrade is the child: it does what the first start after an upgrade does, and then Tidy if the
// store is in files. It kills itself after the time in KILL_AFTER.
func upgrade(dir string) error {
	delay, err := time.ParseDuration(os.Getenv("KILL_AFTER"))
	if err != nil {
		return err
	}
	self, err := os.FindProcess(os.Getpid())
	if err != nil {
		return err
	}
	options := withLog(store.Options{})
	if url := os.Getenv("DATABASE"); url != "" {
		server, err := postgres.Open(url, postgres.Options{})
		if err != nil {
			return err
		}
		defer server.Close()
		options.Shared = &store.SharedOptions{DB: func(name string) kv.Shared { return server.DB(name, 0) }}
	}
	time.AfterFunc(delay, func() { _ = self.Kill() })
	s, err := store.Open(dir, options)
	if err != nil {
		return err
	}
	if err := s.Close(); err != nil || options.Shared != nil {
		return err
	}
	return store.Tidy(dir)
}

// upgradeDespiteKills kills an upgrade later and later, until one attempt finishes.
func upgradeDespiteKills(t *testing.T, dir, url string) {
	t.Helper()
	for delay, kills := 100*time.Microsecond, 0; ; delay, kills = delay*3/2, kills+1 {
		cmd, _ := child(t, "upgrade", dir, "DATABASE="+url, fmt.Sprint("KILL_AFTER=", delay))
		err := cmd.Wait()
		if err == nil {
			t.Logf("the upgrade finished after %d kills", kills)
			return
		}
		if cmd.ProcessState.ExitCode() != -1 {
			t.Fatalf("the upgrade failed after %d kills: %v", kills, err)
		}
	}
}

func TestUpgradeFromEachReleaseSurvivesKills(t *testing.T) {
	testtier.Scenario(t)
	for _, release := range releases {
		t.Run(release, func(t *testing.T) {
			dir := folderOf(t, release)
			upgradeDespiteKills(t, dir, "")
			checkRelease(t, open(t, dir, withLog(store.Options{})), release)
		})
	}
}

// testDatabaseOfARelease puts a release's buckets into PostgreSQL, where that release kept the same
// keys and values, and upgrades them there.
func testDatabaseOfARelease(t *testing.T, url, release string) {
	server, err := postgres.Open(url, postgres.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer server.Close()
	dir := folderOf(t, release)
	for _, name := range []string{"log", "index"} {
		file, err := kv.OpenBolt(filepath.Join(dir, name+".db"), time.Second)
		if err == nil {
			err = errors.Join(kv.Copy(t.Context(), file, server.DB(name, 0)), file.Close())
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	upgradeDespiteKills(t, t.TempDir(), url)
	checkRelease(t, openProcess(t, url, t.TempDir(), false, withLog(store.Options{})).Store, release)
}
