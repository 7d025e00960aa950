package store_test

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"sync"
	"testing"
	"time"

	"mirnode/internal/testkit/testtier"
	"mirnode/protocol"
	"mirnode/store"
)

// watched opens a store whose log lines are heard, and which tries again soon.
func watched(t *testing.T, dir string) (*store.Store, events) {
	t.Helper()
	seen := make(events, 10_000)
	options := withLog(crashOptions)
	options.ProbeInterval, options.Logger = time.Millisecond, slog.New(seen)
	return open(t, dir, options), seen
}

// spoilPages overwrites pages of the index in place, but for its headers: any of them with the
// chance of one in so many, and all leaves where that is 0.
func spoilPages(t *testing.T, dir string, random *rand.Rand, oneIn int) {
	t.Helper()
	if oneIn == 0 {
		spoilLeaves(t, dir)
		return
	}
	spoil(t, filepath.Join(dir, "index.db"), func(data []byte) {
		for page := 2; page < usedPages(data); page++ {
			if random.IntN(oneIn) == 0 {
				copy(data[page*4096:(page+1)*4096], bytes.Repeat([]byte{0xff}, 4096))
			}
		}
	})
}

// A damaged index is rebuilt while the store is in use. Meanwhile each answer is right, or an error
// that the index is being rebuilt. What is appended is there afterwards.
func TestAnIndexIsRebuiltInUse(t *testing.T) {
	testtier.Long(t)
	for seed := range rounds(4, 50) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			dir, random := t.TempDir(), rand.New(rand.NewPCG(seed, 1))
			s, seen := watched(t, dir)
			var claims []*protocol.Claim
			for id := range uint64(400) {
				claims = append(claims, crashClaim(id).claim(t))
			}
			mustAppend(t, s, claims...)
			for stats := s.Stats(); stats.Flushes == 0; stats = s.Stats() {
				runtime.Gosched()
			}
			spoilPages(t, dir, random, random.IntN(4))
			var users sync.WaitGroup
			var mu sync.Mutex
			for user := range uint64(3) {
				users.Go(func() {
					for i := range uint64(150) {
						claim := crashClaim(10_000 + user*1_000 + i).claim(t)
						switch _, err := s.AppendClaim(t.Context(), claim, store.Provenance{}); {
						case err == nil:
							mu.Lock()
							claims = append(claims, claim)
							mu.Unlock()
						case !errors.Is(err, store.ErrIndexing):
							t.Errorf("AppendClaim: %v", err)
						}
						old := crashClaim((user + i) % 400).claim(t)
						if r, err := s.Claim(t.Context(), old.SigHash()); err != nil && !errors.Is(err, store.ErrIndexing) || err == nil && !bytes.Equal(r.Raw, old.Raw()) {
							t.Errorf("Claim: %v", err)
						}
					}
				})
			}
			users.Wait()
			// Whatever was not met yet is met now.
			for range 3 {
				for _, claim := range claims {
					if _, err := s.Claim(t.Context(), claim.SigHash()); errors.Is(err, store.ErrIndexing) {
						seen.await("the index has been rebuilt")
					} else if err != nil {
						t.Fatalf("Claim: %v", err)
					}
				}
			}
			if appended := mustAppend(t, s, claims[0], crashClaim(99_999).claim(t)); !appended[0].Duplicate || appended[1].Duplicate {
				t.Errorf("appending afterwards: %+v", appended)
			}
		})
	}
}

// While the disk does not let the index be rebuilt, that is tried again and again, and succeeds as
// soon as it can.
func TestARebuildThatFailsIsTriedAgain(t *testing.T) {
	dir := t.TempDir()
	s, seen := watched(t, dir)
	claim := crashClaim(1).claim(t)
	mustAppend(t, s, claim)
	path := spoilLeaves(t, dir)
	if err := os.Remove(path); err != nil {
		t.Fatal(err)
	}
	if err := os.MkdirAll(filepath.Join(path, "in the way"), 0o700); err != nil {
		t.Fatal(err)
	}
	for s.Ready() == nil {
		_, _ = s.Find(t.Context(), store.Query{Subject: claim.Subject})
	}
	seen.await("the index could not be rebuilt")
	seen.await("the index could not be rebuilt")
	if _, err := s.AppendClaim(t.Context(), claim, store.Provenance{}); !errors.Is(err, store.ErrIndexing) {
		t.Errorf("AppendClaim: %v", err)
	}
	// At once: the store tries to remove it too.
	if err := os.Rename(path, filepath.Join(t.TempDir(), "moved")); err != nil {
		t.Fatal(err)
	}
	seen.await("the index has been rebuilt")
	if r, err := s.Claim(t.Context(), claim.SigHash()); err != nil || r.Seq != 1 {
		t.Errorf("Claim: %+v, %v", r, err)
	}
}

// A store can be closed whatever its index is going through, and opens whole.
func TestClosingDuringARebuild(t *testing.T) {
	for seed := range rounds(4, 50) {
		dir := t.TempDir()
		s, _ := watched(t, dir)
		var claims []*protocol.Claim
		for id := range uint64(200) {
			claims = append(claims, crashClaim(id).claim(t))
		}
		mustAppend(t, s, claims...)
		spoilLeaves(t, dir)
		for range seed * 10 {
			_, _ = s.Find(t.Context(), store.Query{Subject: subject(1)})
		}
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
		s = open(t, dir, withLog(crashOptions))
		for _, claim := range claims {
			if _, err := s.Claim(t.Context(), claim.SigHash()); err != nil && !errors.Is(err, store.ErrIndexing) {
				t.Fatal(err)
			}
		}
	}
}
