package store_test

import (
	"bytes"
	"encoding/binary"
	"errors"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"go.etcd.io/bbolt"

	"mirnode/internal/testkit/testtier"
	"mirnode/protocol"
	"mirnode/store"
)

// damages are what can happen to a file of this content.
var damages = map[string]func(data []byte) []byte{
	"emptied":                  func([]byte) []byte { return nil },
	"cut to a few bytes":       func(data []byte) []byte { return data[:100] },
	"cut to its header":        func(data []byte) []byte { return data[:3*4096] },
	"cut in half":              func(data []byte) []byte { return data[:usedPages(data)/2*4096] },
	"header zeroed":            func(data []byte) []byte { clear(data[:2*4096]); return data },
	"all noise":                func(data []byte) []byte { return noise(data, 0, len(data)) },
	"noise after the header":   func(data []byte) []byte { return noise(data, 2*4096, len(data)) },
	"noise in one page of two": noisyPages,
	"a text":                   func([]byte) []byte { return []byte(strings.Repeat("this is no database\n", 1_000)) },
}

func noise(data []byte, from, to int) []byte {
	random := rand.NewChaCha8([32]byte{1})
	_, _ = random.Read(data[from:to])
	return data
}

func noisyPages(data []byte) []byte {
	for page := 3; page < usedPages(data); page += 2 {
		noise(data, page*4096, (page+1)*4096)
	}
	return data
}

// usedPages is the number of pages up to the last that is not empty: the file is longer than what
// is in it.
func usedPages(data []byte) int {
	n := len(data) / 4096
	for n > 0 && binary.LittleEndian.Uint64(data[(n-1)*4096:]) == 0 && data[(n-1)*4096+8] == 0 {
		n--
	}
	return n
}

// damagedStore fills a store, closes it and damages one of its files.
func damagedStore(t *testing.T, file string, damage func([]byte) []byte) (dir string, claims []*protocol.Claim) {
	t.Helper()
	dir = t.TempDir()
	s := open(t, dir, crashOptions)
	for id := range uint64(600) {
		claims = append(claims, crashClaim(id).claim(t))
	}
	mustAppend(t, s, claims[:300]...)
	mustAppend(t, s, claims[300:]...)
	if err := errors.Join(s.FlushIndex(t.Context()), s.Close()); err != nil { // so the next start has nothing to do
		t.Fatal(err)
	}
	path := filepath.Join(dir, file)
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, damage(data), 0o600); err != nil {
		t.Fatal(err)
	}
	return dir, claims
}

func TestDamagedIndexIsRebuilt(t *testing.T) {
	testtier.Long(t)
	for name, damage := range damages {
		t.Run(name, func(t *testing.T) {
			dir, claims := damagedStore(t, "index.db", damage)
			s := open(t, dir, crashOptions)
			// Damage that is not seen at the start is an error when it is met, and mended then, or
			// by the next start.
			for _, claim := range claims {
				if _, err := s.Claim(t.Context(), claim.SigHash()); err != nil {
					if !errors.Is(err, store.ErrIndexing) {
						t.Fatalf("Claim: %v", err)
					}
					if err := s.Close(); err != nil {
						t.Fatal(err)
					}
					s = open(t, dir, crashOptions)
					break
				}
			}
			for _, claim := range claims {
				if _, err := s.Claim(t.Context(), claim.SigHash()); err != nil {
					t.Fatal(err)
				}
			}
			checkIndexAgainstLog(t, s)
			if appended := mustAppend(t, s, claims[0], made{id: 9_999}.claim(t)); !appended[0].Duplicate || appended[1].Duplicate {
				t.Errorf("appending afterwards: %+v", appended)
			}
		})
	}
}

func TestADamagedLogIsAnErrorAndNoPanic(t *testing.T) {
	for name, damage := range damages {
		t.Run(name, func(t *testing.T) {
			dir, claims := damagedStore(t, "log.db", damage)
			var corrupt *store.CorruptError
			s, err := store.Open(dir, crashOptions)
			if err != nil {
				if !errors.As(err, &corrupt) || !strings.Contains(err.Error(), "log.db") {
					t.Errorf("Open: %v", err)
				}
				return
			}
			defer func() { _ = s.Close() }()
			damaged := 0
			for _, claim := range claims {
				if _, err := s.Claim(t.Context(), claim.SigHash()); errors.As(err, &corrupt) {
					damaged++
				} else if err != nil {
					t.Fatalf("Claim: %v", err)
				}
			}
			if damaged == 0 {
				t.Error("no damage was noticed")
			}
		})
	}
}

// Damage that only a backup repairs ends all writes, and nothing else.
func TestDamageOfALogsEntriesAndTheirTile(t *testing.T) {
	dir := t.TempDir()
	s := open(t, dir, withLog(crashOptions))
	claims := crashClaims(t, 300)
	mustAppend(t, s, claims...)
	tree := treeOf(t, s, home)
	zeroPagesWith(t, dir, entryAt(t, s, &tree, 7))
	spoil(t, filepath.Join(dir, "log.db"), overwrite(t, tree.leaves[7][:]))
	var corrupt *store.CorruptError
	if _, err := s.Entries(t.Context(), home.String(), 0, 10); !errors.As(err, &corrupt) || corrupt.Record != 0 {
		t.Errorf("Entries: %v", err)
	}
	if err := s.Ready(); !errors.Is(err, store.ErrReadOnly) || !errors.As(err, &corrupt) || !s.Stats().ReadOnly {
		t.Errorf("Ready: %v", err)
	}
	if _, err := s.AppendClaim(t.Context(), made{id: 9_999}.claim(t), store.Provenance{}); !errors.Is(err, store.ErrReadOnly) {
		t.Errorf("AppendClaim: %v", err)
	}
	if damaged := damagedIn(t, s, claims); damaged != nil {
		t.Errorf("%v are damaged", damaged)
	}
}

// Damage that a query meets in the index is not taken for the log's, which nothing but a backup
// would mend.
func TestQueryNamesTheDamagedFile(t *testing.T) {
	dir, _ := damagedStore(t, "index.db", func(data []byte) []byte { return data })
	s := open(t, dir, store.Options{}) // it has nothing to flush
	path := spoilLeaves(t, dir)
	_, err := s.Find(t.Context(), store.Query{Subject: subject(1)})
	if corrupt, ok := errors.AsType[*store.CorruptError](err); !ok || corrupt.File != path || !errors.Is(err, store.ErrIndexing) {
		t.Errorf("Find: %v", err)
	}
	if s.Stats().Damage != 0 || errors.Is(s.Ready(), store.ErrReadOnly) {
		t.Errorf("Ready: %v; %+v", s.Ready(), s.Stats())
	}
}

// Nor is damage that a look-up of an artifact meets; and what it meets in the log is an error and
// no altered assertion.
func TestLookUpOfAnArtifactNamesTheDamagedFile(t *testing.T) {
	dir := t.TempDir()
	s := open(t, dir, withLog(store.Options{FlushClaims: 16}))
	for i := range 40 {
		appendRecords(t, s, assertionKey{artifact: i, name: "genuine"}.assertion(t))
	}
	if err := s.FlushIndex(t.Context()); err != nil { // artifact 3 is on disk, and nothing is left to write
		t.Fatal(err)
	}
	log := filepath.Join(dir, "log.db")
	spoil(t, log, func(data []byte) { copy(data, bytes.ReplaceAll(data, []byte("genuine"), []byte("altered"))) })
	see := func(a *store.AssertionState) { t.Errorf("%s is told", a.Raw) }
	_, err := s.VisitArtifact(t.Context(), artifactOf(3), store.ArtifactQuery{}, see)
	if corrupt, ok := errors.AsType[*store.CorruptError](err); !ok || corrupt.File != log || s.Stats().Damage != 1 {
		t.Errorf("VisitArtifact: %v", err)
	}
	index := spoilLeaves(t, dir)
	_, err = s.VisitArtifact(t.Context(), artifactOf(3), store.ArtifactQuery{}, see)
	// The rebuild that this starts meets the other altered records, so the count of damage is not checked.
	if corrupt, ok := errors.AsType[*store.CorruptError](err); !ok || corrupt.File != index {
		t.Errorf("VisitArtifact: %v", err)
	}
}

// spoilLeaves damages the index's leaf pages in place, and gives the file's path.
func spoilLeaves(t *testing.T, dir string) (path string) {
	t.Helper()
	path = filepath.Join(dir, "index.db")
	spoil(t, path, func(data []byte) {
		const leaf = 2 // bbolt's flag
		for page := 2; page < usedPages(data); page++ {
			if at := page * 4096; data[at+8] == leaf {
				copy(data[at+16:at+4096], bytes.Repeat([]byte{0xff}, 4096))
			}
		}
	})
	return path
}

// spoil changes a file in place, while the store has it mapped.
func spoil(t *testing.T, path string, change func(data []byte)) {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	change(data)
	file, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := file.WriteAt(data, 0); err != nil || file.Close() != nil {
		t.Fatal(err)
	}
}

func TestIndexOfAnotherLogIsRebuilt(t *testing.T) {
	stranger, _ := damagedStore(t, "index.db", func(data []byte) []byte { return data })
	other := t.TempDir()
	s := open(t, other, crashOptions)
	claims := make([]*protocol.Claim, 700)
	for id := range claims {
		claims[id] = crashClaim(uint64(id) + 5_000).claim(t)
	}
	mustAppend(t, s, claims...)
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	data, err := os.ReadFile(filepath.Join(stranger, "index.db"))
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(other, "index.db"), data, 0o600); err != nil {
		t.Fatal(err)
	}
	seen := make(events, 100)
	options := crashOptions
	options.Logger = slog.New(seen)
	checkIndexAgainstLog(t, open(t, other, options))
	seen.await("rebuilding the index")
}

func TestANewerFormatIsRefused(t *testing.T) {
	for _, file := range []string{"log.db", "index.db"} {
		dir, _ := damagedStore(t, file, func(data []byte) []byte { return data })
		db, err := bbolt.Open(filepath.Join(dir, file), 0o600, nil)
		if err != nil {
			t.Fatal(err)
		}
		err = db.Update(func(tx *bbolt.Tx) error {
			return tx.Bucket([]byte("meta")).Put([]byte("version"), []byte{0, 0, 0, 0, 0, 0, 0, 99})
		})
		if err := errors.Join(err, db.Close()); err != nil {
			t.Fatal(err)
		}
		if s, err := store.Open(dir, crashOptions); !errors.Is(err, store.ErrNewerFormat) {
			t.Errorf("%s: Open gives %v", file, err)
			_ = s.Close()
		}
	}
}
