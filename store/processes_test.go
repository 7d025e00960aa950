package store_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"mirnode/internal/base/patience"
	"mirnode/internal/base/wait"
	"mirnode/internal/testkit/pgtest"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/store/kv"
	"mirnode/store/kv/postgres"
)

// process is a store on a database, with connections of its own.
type process struct {
	*store.Store
	server *postgres.Server
}

func openProcess(t *testing.T, url, dir string, follower bool, o store.Options) process {
	t.Helper()
	server, err := postgres.Open(url, postgres.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(server.Close)
	o.Shared = &store.SharedOptions{DB: func(name string) kv.Shared { return server.DB(name, 0) }, Follower: follower}
	s, err := store.Open(dir, o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	return process{s, server}
}

func claimsFrom(t *testing.T, from, n int) (claims []*protocol.Claim) {
	for id := range n {
		claims = append(claims, made{id: uint64(from + id), subject: id % 5}.claim(t))
	}
	return claims
}

// until calls done until it reports true.
func until(t *testing.T, what string, done func() bool) {
	t.Helper()
	for end := time.Now().Add(patience.Scale(time.Minute)); !done(); {
		if !wait.For(t.Context(), 10*time.Millisecond) || time.Now().After(end) {
			t.Fatal("in vain:", what)
		}
	}
}

func TestProcessesOnPostgres(t *testing.T) {
	t.Parallel()
	pg := pgtest.Start(t)
	for name, test := range map[string]func(t *testing.T, url string){
		"once":    testClaimIsAppendedOnce,
		"filter":  testNewClaimsNeedNoRoundTrip,
		"missed":  testFollowerMissesTooMuch,
		"rebuilt": testFollowerNoticesRebuiltIndex,
		"merged":  testFollowerReadsWhileTheLeaderMerges,
		"damage":  testFollowerHasTheLeaderRebuild,
		"overlap": testLookUpOverlapsARebuild,
		"declare": testFollowerLearnsDeclarations,
		"preload": testFollowerPreloadsCodes,
		"upgrade": testFollowerLeavesTheUpgradeToTheLeader,
		"loss":    testLossIsAcceptedInADatabase,
		"witness": testUnconfirmedLogGetsNoWitness,
	} {
		t.Run(name, func(t *testing.T) { test(t, pg.URL(name)) })
	}
	for _, release := range releases {
		t.Run(release, func(t *testing.T) { testDatabaseOfARelease(t, pg.URL("release_"+release), release) })
	}
}

// A new process that is started beside an earlier release must not change the format under it.
func testFollowerLeavesTheUpgradeToTheLeader(t *testing.T, url string) {
	o := withLog(store.Options{})
	old := openProcess(t, url, t.TempDir(), false, o)
	mustAppend(t, old.Store, claimsFrom(t, 0, 3)...)
	err := old.server.DB("log", 0).Update(func(tx kv.Tx) error {
		return tx.Bucket([]byte("meta")).Put([]byte("version"), []byte{0, 0, 0, 0, 0, 0, 0, 5})
	})
	if err != nil {
		t.Fatal(err)
	}

	following := o
	following.Shared = &store.SharedOptions{
		DB: func(name string) kv.Shared { return old.server.DB(name, 0) }, Follower: true,
	}
	for range 2 { // the second attempt would succeed if the first had changed the version
		s, err := store.Open(t.TempDir(), following)
		if err == nil {
			_ = s.Close()
		}
		if !errors.Is(err, kv.ErrUnavailable) || !strings.Contains(err.Error(), "stop all processes") {
			t.Fatalf("a follower on an older format: %v", err)
		}
	}

	if err := old.Close(); err != nil {
		t.Fatal(err)
	}
	openProcess(t, url, t.TempDir(), false, o)
	openProcess(t, url, t.TempDir(), true, o)
}

// Clients of two processes send the same claims, while the index is flushed again and again.
func testClaimIsAppendedOnce(t *testing.T, url string) {
	o := withLog(store.Options{FlushClaims: 16})
	both := []process{openProcess(t, url, t.TempDir(), false, o), openProcess(t, url, t.TempDir(), true, o)}
	claims := claimsFrom(t, 0, 160)
	firsts := make([]atomic.Int32, len(claims))
	var clients sync.WaitGroup
	for client := range 16 {
		clients.Go(func() {
			for i := client / 2; i < 2*len(claims); i += 8 {
				n := i % len(claims)
				a, err := both[client%2].AppendClaim(t.Context(), claims[n], store.Provenance{})
				if err != nil || a.Record.IDHash != claims[n].SigHash() {
					t.Errorf("claim %d: %+v, %v", n, a, err)
					return
				}
				if checkReceipt(t, a); !a.Duplicate {
					firsts[n].Add(1)
				}
				_ = both[0].Refresh() // as a leader does by itself: it flushes what the follower waits for
			}
		})
	}
	clients.Wait()
	for i := range firsts {
		if n := firsts[i].Load(); n != 1 {
			t.Errorf("claim %d was new %d times", i, n)
		}
	}
}

func testNewClaimsNeedNoRoundTrip(t *testing.T, url string) {
	o := withLog(store.Options{FlushClaims: 16})
	fill := func(p process, claims []*protocol.Claim) {
		mustAppend(t, p.Store, claims...)
		until(t, "the flush", func() bool { return p.Stats().Flushes > 0 && p.Stats().FlushingClaims == 0 })
	}
	before, since := claimsFrom(t, 0, 50), claimsFrom(t, 50, 50)
	p := openProcess(t, url, t.TempDir(), false, o)
	fill(p, before)
	_ = p.Close()
	p = openProcess(t, url, t.TempDir(), false, o)
	until(t, "the filter is filled", p.Filtered)
	fill(p, since)
	for _, a := range mustAppend(t, p.Store, append(before, since...)...) {
		if !a.Duplicate {
			t.Fatal("appended twice:", a.Index)
		}
	}
	p.server.Close()
	if _, err := p.Claim(t.Context(), made{id: 100}.claim(t).SigHash()); !errors.Is(err, store.ErrNotFound) {
		t.Error("a new claim:", err)
	}
	if _, err := p.Claim(t.Context(), before[0].SigHash()); !errors.Is(err, kv.ErrUnavailable) {
		t.Error("a claim that is held:", err)
	}
}

func testFollowerMissesTooMuch(t *testing.T, url string) {
	o := withLog(store.Options{FlushClaims: 2 * store.MaxBatch})
	leader, follower := openProcess(t, url, t.TempDir(), false, o), openProcess(t, url, t.TempDir(), true, o)
	mustAppend(t, leader.Store, claimsFrom(t, 1, store.MaxBatch)...)
	mustAppend(t, leader.Store, made{}.claim(t))
	_, err := follower.AppendClaim(t.Context(), made{}.claim(t), store.Provenance{})
	if !errors.Is(err, store.ErrStale) || !errors.Is(follower.Refresh(), store.ErrStale) {
		t.Fatal(err, follower.Refresh())
	}
}

func testFollowerNoticesRebuiltIndex(t *testing.T, url string) {
	o, dir := withLog(store.Options{}), t.TempDir()
	mustAppend(t, openProcess(t, url, t.TempDir(), false, o).Store, made{}.claim(t))
	follower := openProcess(t, url, t.TempDir(), true, o)
	if err := errors.Join(follower.Refresh(), os.WriteFile(filepath.Join(dir, "index.suspect"), nil, 0o600)); err != nil {
		t.Fatal(err)
	}
	openProcess(t, url, dir, false, o)
	if err := follower.Refresh(); !errors.Is(err, store.ErrStale) {
		t.Fatal(err)
	}
	if a := mustAppend(t, openProcess(t, url, t.TempDir(), true, o).Store, made{}.claim(t)); !a[0].Duplicate {
		t.Error("appended twice")
	}
}

// On new machines the database may be an old dump. No role may note it as what this machine signed.
func testUnconfirmedLogGetsNoWitness(t *testing.T, url string) {
	mustAppend(t, openProcess(t, url, t.TempDir(), false, withLog(store.Options{})).Store, made{}.claim(t))
	signed := filepath.Join(t.TempDir(), "signed")
	for _, follower := range []bool{true, false, false} {
		o := withLog(store.Options{})
		o.Log.SignedFile, o.Log.Confirm = signed, !follower
		o.Log.Ready = func() error { return store.ErrNotConfirmed }
		p := openProcess(t, url, t.TempDir(), follower, o)
		if err := errors.Join(p.Refresh(), p.Close()); err != nil || p.Unbroken() {
			t.Fatal(follower, p.Unbroken(), err)
		}
	}
	// Once the leader has confirmed it, a follower notes it, also if nothing is written.
	o, closed := withLog(store.Options{}), store.ErrNotConfirmed
	o.Log.SignedFile, o.Log.Ready = signed, func() error { return closed }
	p := openProcess(t, url, t.TempDir(), true, o)
	err := p.Refresh()
	closed = nil
	if err = errors.Join(err, p.Refresh(), p.Close()); err != nil || !openProcess(t, url, t.TempDir(), true, o).Unbroken() {
		t.Error("the checkpoint is not noted", err)
	}
}
