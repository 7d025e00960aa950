package logindex_test

import (
	"encoding/hex"
	"errors"
	"path/filepath"
	"strconv"
	"sync"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/internal/format/vindex"
	"mirnode/internal/serving/logs/logindex"
	"mirnode/internal/testkit/pgtest"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/store/kv"
	"mirnode/store/kv/postgres"
	"mirnode/translog"
)

func newNetwork(t *testing.T) *network {
	t.Parallel()
	return &network{t: t}
}

// testOwnLog starts with records that were logged without an index, and ends with a log of an earlier key.
func testOwnLog(home *node) {
	ctx, first := home.t.Context(), home.origin
	home.open().deny("fake", "other")
	home.run().await(first, "fake", seen{size: 2, items: 1, bodies: 1})
	home.await(first, "unknown", seen{size: 2})

	home.deny("purged")
	home.must(home.index.Sync(ctx))
	_, err := home.store.RemoveRecords(ctx, []store.Removal{{Seq: 3, Cause: "spam.test", Reason: "blocked"}})
	home.must(err)
	home.restart(func() { home.deny("late") })
	home.await(first, "purged", seen{size: 4, items: 1})

	home.restart(func() { home.must(home.store.PutIndexRows(ctx, first.String(), 3, 4, []byte("damaged"))) })
	home.await(first, "late", seen{size: 4, items: 1, bodies: 1})

	home.restart(func() { home.origin.Epoch++ })
	if !home.eventually(func() bool {
		got, head := home.read(first, "fake")
		return got.items == 1 && vindex.HeadSigner(head.Note) == home.origin.String()
	}) {
		home.t.Error("the new key does not sign the head of the earlier log")
	}
}

func TestOwnLogIsIndexedThroughPurgesRestartsAndDamage(t *testing.T) {
	testOwnLog(newNetwork(t).add("home.test"))
}

func TestOwnLogIsIndexedOnPostgreSQL(t *testing.T) {
	home := newNetwork(t).add("home.test")
	server, err := postgres.Open(pgtest.StartSingle(t).URL("mir"), postgres.Options{Synchronous: true})
	home.must(err)
	t.Cleanup(server.Close)
	home.shared = &store.SharedOptions{DB: func(name string) kv.Shared { return server.DB(name, 0) }}
	testOwnLog(home)
	size := home.denyMany()
	home.restart(func() {})
	home.await(home.origin, "0", seen{size: size, items: 1, bodies: 1})
}

// denyMany logs enough denials for a tree to need its scratch files, and returns their number.
func (n *node) denyMany() uint64 {
	const count, atOnce = 1200, 50
	var denying sync.WaitGroup
	for first := range atOnce {
		denying.Go(func() {
			for file := first; file < count; file += atOnce {
				n.deny(strconv.Itoa(file))
			}
		})
	}
	denying.Wait()
	return count
}

func TestAMirrorWithoutItsScratchFolderGetsTheSameRoot(t *testing.T) {
	n := newNetwork(t)
	home, mirror := n.add("home.test").run(), n.add("mirror.test", "home.test")
	mirror.options.Folder = filepath.Join(t.TempDir(), "missing")
	size := home.denyMany()
	mirror.run().mirror(home, store.Held)
	home.await(home.origin, "0", seen{size: size, items: 1, bodies: 1})
	mirror.await(home.origin, "0", seen{size: size, items: 1, bodies: 1, checks: 1})

	mirror.stop()
	n.must(mirror.index.Close())
	if got, _ := mirror.read(home.origin, "0"); got.unproved == "" {
		t.Errorf("after Close, the mirror proves %+v, want no proof", got)
	}
}

// A node that is killed while it catches up has saved many rows, but no head.
func TestRowsThatWereSavedWithoutAHeadAreUsed(t *testing.T) {
	home := newNetwork(t).add("home.test").run()
	size := home.denyMany()
	home.deny("purged") // only its saved row has its key afterwards
	home.must(home.index.Sync(t.Context()))
	_, err := home.store.RemoveRecords(t.Context(), []store.Removal{{Seq: size + 1, Cause: "spam.test", Reason: "blocked"}})
	home.must(err)
	home.restart(func() {
		home.must(home.store.PutState(t.Context(), "index-heads", home.origin.String(), nil))
		home.deny("late")
	})
	home.await(home.origin, "purged", seen{size: size + 2, items: 1})
	home.await(home.origin, "late", seen{size: size + 2, items: 1, bodies: 1})
	home.restart(func() {})
	home.await(home.origin, "purged", seen{size: size + 2, items: 1})
}

func TestHeartbeatsReachMirrorsAndAddNothingToTheLog(t *testing.T) {
	n := newNetwork(t)
	home, near, far := n.add("home.test", "near.test"), n.add("near.test", "home.test"), n.add("far.test", "near.test")
	for _, each := range []*node{home, near, far} {
		each.options.Heartbeat = 200 * time.Millisecond
		each.run()
	}
	home.deny("fake")
	near.mirror(home, store.Held)
	far.mirror(home, store.Held)
	far.await(home.origin, "fake", seen{size: 1, items: 1, bodies: 1, checks: 2})
	home.await(home.origin, "fake", seen{size: 1, items: 1, bodies: 1, checks: 1})
	n.ahead.Store(int64(time.Hour))
	later := n.now()
	if !n.eventually(func() bool {
		got, head := far.read(home.origin, "fake")
		return head.Time.After(later) && got.size == 1 && got.checks == 2
	}) {
		t.Error("no later heartbeat has reached the node that does not know the log's own")
	}
}

func TestMirrorKeepsItsHeadWhileTheLogGrows(t *testing.T) {
	n := newNetwork(t)
	home, mirror := n.add("home.test").open(), n.add("mirror.test", "home.test").run()
	home.deny("fake")
	mirror.mirror(home, store.Held)
	mirror.await(home.origin, "fake", seen{unproved: client.UnprovedNoHead})
	home.run()
	old := mirror.await(home.origin, "fake", seen{size: 1, items: 1, bodies: 1, checks: 1})

	// The log goes on, but its node claims an hour later that it has not.
	home.deny("new")
	n.ahead.Store(int64(time.Hour))
	old.Time = n.now()
	lie, err := vindex.SignHead(home.signer(), old)
	n.must(err)
	home.head.Store(&client.IndexHead{Origin: lie.Origin, Head: string(lie.Note)})
	asked := home.asked.Load()
	mirror.mirror(home, store.Held)
	if !n.eventually(func() bool { return home.asked.Load() >= asked+2 }) {
		t.Fatal("the mirror does not ask for the head that it lacks")
	}
	mirror.restart(func() {})
	if head := mirror.await(home.origin, "new", seen{size: 1, checks: 1}); head.Time.Equal(lie.Time) {
		t.Error("the mirror serves a heartbeat that the log's entries contradict")
	}
	home.head.Store(nil)
	mirror.await(home.origin, "new", seen{size: 2, items: 1, bodies: 1, checks: 1})
}

func TestMirrorIndexesRecordsThatItDoesNotHold(t *testing.T) {
	n := newNetwork(t)
	home, mirror := n.add("home.test").run(), n.add("mirror.test", "home.test").run()
	home.deny("refused")
	mirror.mirror(home, store.Refused)
	mirror.await(home.origin, "refused", seen{size: 1, items: 1, checks: 1})

	// The mirror takes the keys of a withheld record on trust. It neither signs a check then, nor blames
	// the log when it has been given wrong keys.
	home.withholds.Store(true)
	home.lies.Store(true)
	home.deny("withheld")
	mirror.mirror(home, store.Missing)
	mirror.await(home.origin, "withheld", seen{size: 2, items: 1})
	if faults := mirror.index.Faults().Faults; len(faults) > 0 || home.lies.Load() {
		t.Errorf("the faults are %+v, or the wrong keys were never fetched", faults)
	}
}

func TestWithheldRecordIsAdmitted(t *testing.T) {
	home := newNetwork(t).add("home.test")
	notice := &client.Withheld{Reason: "a court order"}
	home.options.Withheld = func(protocol.Kind, []byte) *client.Withheld { return notice }
	home.run().deny("fake")
	home.await(home.origin, "fake", seen{size: 1, items: 1})
	proof, err := home.index.Prove(t.Context(), logindex.Query{Artifact: fileOf("fake")})
	if err != nil || proof.Records[0].Withheld != notice || proof.Records[0].Body != "" {
		t.Errorf("the proof is %+v, %v", proof, err)
	}
}

func TestWrongRootIsAFaultThatSpreads(t *testing.T) {
	n := newNetwork(t)
	home, deceived := n.add("home.test").run(), n.add("deceived.test", "home.test").run()
	other := n.add("other.test", "home.test", "deceived.test")
	other.options.Heartbeat = 200 * time.Millisecond
	home.deny("fake")
	right := home.await(home.origin, "fake", seen{size: 1, items: 1, bodies: 1})
	hiding := right
	hiding.Root = vindex.EmptyRoot()
	hiding, err := vindex.SignHead(home.signer(), hiding)
	n.must(err)
	home.head.Store(&client.IndexHead{Origin: hiding.Origin, Head: string(hiding.Note)})
	deceived.mirror(home, store.Held)
	deceived.await(home.origin, "fake", seen{unproved: client.UnprovedFault})

	home.head.Store(nil)
	deceived.restart(func() {})
	other.run().mirror(home, store.Held)
	for _, mirror := range []*node{other, deceived} {
		mirror.await(home.origin, "fake", seen{unproved: client.UnprovedFault})
		fault := mirror.index.Faults().Faults[0]
		if fault.Head != string(hiding.Note) || fault.Root != hex.EncodeToString(right.Root[:]) {
			t.Errorf("the fault at %s is %+v", mirror.origin.Domain, fault)
		}
	}

	first := home.origin
	home.restart(func() { home.origin.Epoch++ })
	if !n.eventually(func() bool { got, _ := other.read(first, "fake"); return got.items == 1 }) {
		t.Error("the log is not proved again once the next key has signed the right root")
	}
}

func TestPeerCannotDiscreditARightRoot(t *testing.T) {
	n := newNetwork(t)
	home, mirror := n.add("home.test").run(), n.add("mirror.test", "home.test")
	mirror.options.Heartbeat = 200 * time.Millisecond
	home.deny("fake")
	old := home.await(home.origin, "fake", seen{size: 1, items: 1, bodies: 1})
	home.deny("new")
	head := home.await(home.origin, "new", seen{size: 2, items: 1, bodies: 1})
	home.head.Store(&client.IndexHead{Origin: head.Origin, Head: string(head.Note), Fault: string(old.Note)})
	mirror.open().mirror(home, store.Held)
	mirror.run()
	if !n.eventually(func() bool { return home.asked.Load() >= 6 }) {
		t.Fatal("the mirror does not ask for heads")
	}
	mirror.await(home.origin, "new", seen{size: 2, items: 1, bodies: 1, checks: 1})
}

func TestRootIsLoggedWhenItChangesAndMirrorsCheckIt(t *testing.T) {
	n := newNetwork(t)
	home, mirror := n.add("home.test"), n.add("mirror.test", "home.test").run()
	home.options.RootEvery = time.Nanosecond
	home.run().deny("fake")
	head := home.await(home.origin, "fake", seen{size: 2, items: 1, bodies: 1})
	entries, err := home.store.Entries(t.Context(), head.Origin, 1, 2)
	if err != nil || entries[0].Kind != protocol.KindIndexRoot || entries[0].Record != head.Root {
		t.Fatalf("the log ends with %+v, %v", entries, err)
	}
	mirror.mirror(home, store.Held)
	mirror.await(home.origin, "fake", seen{size: 2, items: 1, bodies: 1, checks: 1})
	if err := home.store.AppendIndexRoot(t.Context(), vindex.EmptyRoot(), 0, vindex.Covers); !errors.Is(err, store.ErrConflict) {
		t.Errorf("logging a root that lacks an assertion: %v", err)
	}

	home.stop()
	n.must(home.store.AppendIndexRoot(t.Context(), vindex.EmptyRoot(), 2, vindex.Covers))
	status, _ := home.store.LogStatus(head.Origin)
	head.Size, head.LogRoot = status.Size, status.Root
	head, err = vindex.SignHead(home.signer(), head)
	n.must(err)
	mirror.mirror(home, store.Held)
	home.head.Store(&client.IndexHead{Origin: head.Origin, Head: string(head.Note)})
	n.nodes.Store(home.origin.Domain, home)
	mirror.await(home.origin, "fake", seen{unproved: client.UnprovedFault})
	receipt, err := translog.ParseReceipt([]byte(mirror.index.Faults().Faults[0].Receipt))
	n.must(err)
	key, _ := n.OriginKey(head.Origin)
	if entry, _, err := receipt.Verify(key); err != nil || receipt.Index != 2 || entry.Record != vindex.EmptyRoot() {
		t.Errorf("the fault's receipt proves %+v, %v", entry, err)
	}
}
