package mirror_test

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"

	"mirnode/gossip/mirror"
	"mirnode/protocol"
	"mirnode/store"
)

// backup copies a node's data folder. The node's store must be closed.
func backup(t *testing.T, from string) string {
	t.Helper()
	to := t.TempDir()
	files, err := os.ReadDir(from)
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range files {
		in, err := os.Open(filepath.Join(from, f.Name()))
		if err != nil {
			t.Fatal(err)
		}
		defer in.Close()
		out, err := os.Create(filepath.Join(to, f.Name()))
		if err != nil {
			t.Fatal(err)
		}
		if _, err := io.Copy(out, in); err != nil {
			t.Fatal(err)
		}
		if err := out.Close(); err != nil {
			t.Fatal(err)
		}
	}
	return to
}

var ownOrigin = protocol.Origin{Domain: "node1.test", Network: protocol.Development, Epoch: 1}

func TestARestoredNodeRecoversItsLog(t *testing.T) {
	synctest.Test(t, testARestoredNodeRecoversItsLog)
}

func testARestoredNodeRecoversItsLog(t *testing.T) {
	w := newWorld(t)
	two := w.node("node2.test")
	dir := t.TempDir()
	before := w.nodeAt(ownOrigin, dir, true)
	before.takes(claims(t, 0, 5)...)
	if err := before.store.Close(); err != nil {
		t.Fatal(err)
	}
	old := backup(t, dir)
	before = w.nodeAt(ownOrigin, dir, true)
	before.takes(claims(t, 5, 260)...)
	two.page = 100
	two.pull(before, ownOrigin)

	restored := w.nodeAt(ownOrigin, old, false)
	if _, err := restored.store.AppendClaim(t.Context(), claim(t, 9_000), store.Provenance{}); !errors.Is(err, store.ErrNotConfirmed) {
		t.Fatalf("before it was confirmed a write gave %v", err)
	}
	if err := restored.mirror.Confirm(t.Context(), ownOrigin, false); err != nil {
		t.Fatal(err)
	}
	if logStatus := restored.logStatus(ownOrigin); logStatus.Size != 260 || logStatus.Root != before.logStatus(ownOrigin).Root || logStatus.Processed != 260 {
		t.Fatalf("recovered %d entries, %d processed", logStatus.Size, logStatus.Processed)
	}
	restored.holds(claims(t, 0, 260)...)
	appended, err := restored.store.AppendClaim(t.Context(), claim(t, 9_000), store.Provenance{})
	if err != nil || appended.Index != 260 {
		t.Fatalf("the next write has index %d (%v)", appended.Index, err)
	}
	two.pull(restored, ownOrigin) // one history, not two
	two.same(restored)
}

func TestANodeThatIsAheadIsConfirmed(t *testing.T) {
	synctest.Test(t, testANodeThatIsAheadIsConfirmed)
}

func testANodeThatIsAheadIsConfirmed(t *testing.T) {
	w := newWorld(t)
	two, three := w.node("node2.test"), w.node("node3.test")
	dir := t.TempDir()
	before := w.nodeAt(ownOrigin, dir, true)
	before.takes(claims(t, 0, 5)...)
	two.pull(before, ownOrigin)
	before.takes(claims(t, 5, 9)...)
	if err := before.store.Close(); err != nil {
		t.Fatal(err)
	}
	three.server.Close() // one of two peers answers
	again := w.nodeAt(ownOrigin, dir, false)
	if err := again.mirror.Confirm(t.Context(), ownOrigin, false); err != nil {
		t.Fatal(err)
	}
	again.takes(claim(t, 10))
}

func TestANodeNobodyAnswersStaysUnconfirmed(t *testing.T) {
	synctest.Test(t, testANodeNobodyAnswersStaysUnconfirmed)
}

func testANodeNobodyAnswersStaysUnconfirmed(t *testing.T) {
	w := newWorld(t)
	two := w.node("node2.test")
	one := w.nodeAt(ownOrigin, t.TempDir(), false)
	two.server.Close()
	if err := one.mirror.Confirm(t.Context(), ownOrigin, false); !errors.Is(err, mirror.ErrUnconfirmed) {
		t.Fatalf("without an answer: %v", err)
	}
	if err := one.store.Ready(); !errors.Is(err, store.ErrNotConfirmed) {
		t.Fatalf("the store returned %v", err)
	}
	if err := one.mirror.Confirm(t.Context(), ownOrigin, true); err != nil {
		t.Fatal(err)
	}
	one.takes(claim(t, 1))
}

func TestANodeThatForkedItselfStops(t *testing.T) {
	synctest.Test(t, testANodeThatForkedItselfStops)
}

func testANodeThatForkedItselfStops(t *testing.T) {
	w := newWorld(t)
	two := w.node("node2.test")
	before := w.nodeAt(ownOrigin, t.TempDir(), true)
	before.takes(claims(t, 0, 5)...)
	two.pull(before, ownOrigin)
	for name, claims := range map[string][]*protocol.Claim{"shorter": claims(t, 10, 13), "longer": claims(t, 10, 20)} {
		t.Log("case:", name)
		dir := t.TempDir()
		other := w.nodeAt(ownOrigin, dir, true)
		other.takes(claims...)
		if err := other.store.Close(); err != nil {
			t.Fatal(err)
		}
		restored := w.nodeAt(ownOrigin, dir, false)
		var fork *mirror.ForkError
		if err := restored.mirror.Confirm(t.Context(), ownOrigin, false); !errors.As(err, &fork) {
			t.Fatalf("another history at a peer gave %v", err)
		}
		restored.frozen(ownOrigin)
		restored.store.StartWriting()
		if _, err := restored.store.AppendClaim(t.Context(), claim(t, 99), store.Provenance{}); !errors.Is(err, store.ErrFrozen) {
			t.Errorf("a write to the frozen log gave %v", err)
		}
	}
}

func TestInvalidAnswersDoNotStopRecovery(t *testing.T) {
	synctest.Test(t, testInvalidAnswersDoNotStopRecovery)
}

func testInvalidAnswersDoNotStopRecovery(t *testing.T) {
	w := newWorld(t)
	two, three := w.node("node2.test"), w.node("node3.test")
	before := w.nodeAt(ownOrigin, t.TempDir(), true)
	before.takes(claims(t, 0, 50)...)
	two.pull(before, ownOrigin)
	three.pull(before, ownOrigin)
	two.alters(func(path string, honest []byte) []byte { return append(honest, "garbage"...) })
	restored := w.nodeAt(ownOrigin, t.TempDir(), false)
	if err := restored.mirror.Confirm(t.Context(), ownOrigin, false); err != nil {
		t.Fatal(err)
	}
	restored.holds(claims(t, 0, 50)...)
	if got := restored.registry.reported("node2.test"); got == nil {
		t.Error("invalid data is not reported")
	}
}

// TestAPeerAheadOfTheLocalLogIsNoticed: a node that runs with an older copy of its log learns it
// from a poll, or from a request for a cosignature. It stops writing at once, and recovers the
// rest.
func TestAPeerAheadOfTheLocalLogIsNoticed(t *testing.T) {
	synctest.Test(t, testAPeerAheadOfTheLocalLogIsNoticed)
}

func testAPeerAheadOfTheLocalLogIsNoticed(t *testing.T) {
	w := newWorld(t)
	two := w.node("node2.test")
	before := w.nodeAt(ownOrigin, t.TempDir(), true)
	before.takes(claims(t, 0, 5)...)
	two.pull(before, ownOrigin)
	if n, err := before.mirror.CollectCosignatures(t.Context()); n != 1 || err != nil {
		t.Fatal(n, err)
	}
	dir := t.TempDir()
	older := w.nodeAt(ownOrigin, dir, true)
	older.takes(claims(t, 0, 3)...)
	if err := older.store.Close(); err != nil {
		t.Fatal(err)
	}
	for _, test := range []struct {
		name, dir string
		shows     func(n *node) error
	}{
		{"in a poll", t.TempDir(), func(n *node) error {
			_, _, err := n.mirror.LogStatuses(t.Context(), two.peer, "")
			return err
		}},
		{"when it is asked to cosign", dir, func(n *node) error {
			_, err := n.mirror.CollectCosignatures(t.Context())
			return err
		}},
	} {
		t.Log("case:", test.name)
		n := w.nodeAt(ownOrigin, test.dir, true)
		if err := test.shows(n); err != nil {
			t.Fatal(err)
		}
		if _, err := n.store.AppendClaim(t.Context(), claim(t, 7), store.Provenance{}); !errors.Is(err, store.ErrNotConfirmed) || !strings.Contains(err.Error(), "as node2.test shows") {
			t.Fatalf("a write to the older copy gave %v", err)
		}
		if err := n.mirror.Confirm(t.Context(), ownOrigin, false); err != nil {
			t.Fatal(err)
		}
		if a, err := n.store.AppendClaim(t.Context(), claim(t, 7), store.Provenance{}); err != nil || a.Index != 5 {
			t.Errorf("after recovery: %d, %v", a.Index, err)
		}
	}
	late := w.nodeAt(ownOrigin, t.TempDir(), true)
	late.takes(claim(t, 7))
	if _, _, err := late.mirror.LogStatuses(t.Context(), two.peer, ""); err != nil {
		t.Errorf("after a write the peer's checkpoint gave %v", err)
	}
	late.frozen(ownOrigin)
}

// TestAPeerMustShowWhatItCosigned: a larger size without a signed checkpoint has no effect.
func TestAPeerMustShowWhatItCosigned(t *testing.T) {
	synctest.Test(t, testAPeerMustShowWhatItCosigned)
}

func testAPeerMustShowWhatItCosigned(t *testing.T) {
	w := newWorld(t)
	two := w.node("node2.test")
	one := w.nodeAt(ownOrigin, t.TempDir(), true)
	one.takes(claims(t, 0, 3)...)
	two.conflicts("99\n")
	if _, err := one.mirror.CollectCosignatures(t.Context()); err != nil {
		t.Fatal(err)
	}
	one.takes(claim(t, 4))
}

// TestASignedCheckpointBindsANodeWithoutPeers: the node takes no entries while its log lacks what
// it signed, even if no peer has it.
func TestASignedCheckpointBindsANodeWithoutPeers(t *testing.T) {
	synctest.Test(t, testASignedCheckpointBindsANodeWithoutPeers)
}

func testASignedCheckpointBindsANodeWithoutPeers(t *testing.T) {
	w := newWorld(t)
	whole := w.nodeAt(ownOrigin, t.TempDir(), true)
	whole.takes(claims(t, 0, 5)...)
	lost := w.nodeAt(ownOrigin, t.TempDir(), false)
	if err := lost.store.RequireCheckpoint(t.Context(), whole.logStatus(ownOrigin).Checkpoint, "a receipt"); err != nil {
		t.Fatal(err)
	}
	if err := lost.mirror.Confirm(t.Context(), ownOrigin, true); !errors.Is(err, mirror.ErrUnconfirmed) || !strings.Contains(err.Error(), "--origin-epoch 2") {
		t.Errorf("alone: %v", err)
	}
	if err := lost.store.Ready(); !errors.Is(err, store.ErrNotConfirmed) {
		t.Errorf("it takes entries: %v", err)
	}
}

// TestANodeRecoversItsEarlierLog: a node that lost its disk and began its next log gets the claims
// of the earlier one from its mirrors.
func TestANodeRecoversItsEarlierLog(t *testing.T) {
	synctest.Test(t, testANodeRecoversItsEarlierLog)
}

func testANodeRecoversItsEarlierLog(t *testing.T) {
	w := newWorld(t)
	two := w.node("node2.test")
	before := w.nodeAt(ownOrigin, t.TempDir(), true)
	before.takes(claims(t, 0, 260)...)
	two.page = 100
	two.pull(before, ownOrigin)

	next := ownOrigin
	next.Epoch = 2
	after := w.nodeAt(next, t.TempDir(), false)
	if err := after.mirror.RecoverEarlier(t.Context()); err != nil {
		t.Fatal(err)
	}
	after.holds(claims(t, 0, 260)...)
	if got, want := after.logStatus(ownOrigin), before.logStatus(ownOrigin); got.Root != want.Root || got.Processed != 260 || got.Own {
		t.Errorf("of its earlier log it holds %+v", got)
	}
	if _, err := after.mirror.Pull(t.Context(), two.peer, next, 1); !errors.Is(err, mirror.ErrNotAdmitted) {
		t.Errorf("a pull of its present log gives %v", err)
	}
}

func TestANodeThatHasAdmittedNobodySaysSo(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newWorld(t).nodeAt(ownOrigin, t.TempDir(), false)
		err := n.mirror.Confirm(t.Context(), ownOrigin, false)
		if !errors.Is(err, mirror.ErrUnconfirmed) || !strings.HasSuffix(err.Error(), "no peer has been admitted yet") {
			t.Errorf("Confirm returned %v", err)
		}
	})
}
