package mirror_test

import (
	"bytes"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/protocol"
	"mirnode/store"
)

// forkedHome is a home whose two branches share an issuer. Only the second has an assertion, which a
// peer mirrors. The victim mirrors the first, and has found the fork.
type forkedHome struct {
	*world
	home, peer, victim *node
	denial             *protocol.Assertion
}

func newForkedHome(t *testing.T) forkedHome {
	w := newWorld(t)
	a, b := w.forkingNodes(nil, nil)
	f := forkedHome{world: w, home: b, peer: w.node("node2.test"), victim: w.node("node1.test")}
	i := b.issuer("a newspaper")
	record := i.record()
	a.appends(record)
	b.appends(record)
	f.denial = i.asserts("a photo")
	b.appends(f.denial)
	b.takes(claim(t, 1))
	w.clock.move(time.Minute)
	a.takes(claim(t, 2), claim(t, 3))
	f.peer.pull(b, b.origin)
	f.victim.pull(a, a.origin)
	_ = f.victim.pullsFrom(b)
	f.victim.frozen(a.origin)
	return f
}

// merges lets some hours pass and the victim look at its peers, and checks whether the log is merged.
func (f forkedHome) merges(want bool) {
	f.t.Helper()
	f.clock.move(2 * time.Hour)
	err := f.victim.mirror.MergeForks(f.t.Context())
	if got := f.victim.logStatus(f.home.origin).Merged; got != want {
		f.t.Fatalf("merged is %v (%v), want %v", got, err, want)
	}
}

func (f forkedHome) wantLoggedAt(want time.Time) {
	f.t.Helper()
	if k, _ := f.victim.knows(f.denial); !k.at.Equal(want) {
		f.t.Errorf("the adopted assertion counts as logged at %v, want %v", k.at, want)
	}
}

func TestRecordsOfTheOtherBranchAreAdopted(t *testing.T) {
	synctest.Test(t, testRecordsOfTheOtherBranchAreAdopted)
}

func testRecordsOfTheOtherBranchAreAdopted(t *testing.T) {
	f := newForkedHome(t)
	f.victim.knowsOnly(f.peer)
	f.victim.registry.earlier[f.home.origin.String()] = f.home.peer.Verifier

	f.peer.away("/mirror/")
	f.merges(false)
	f.peer.away("")
	f.peer.alters(func(path string, honest []byte) []byte { // it hides the assertion behind a kind of the future
		return bytes.ReplaceAll(honest, []byte(`"kind":"assertion"`), []byte(`"kind":"unknown"`))
	})
	f.merges(false)
	f.peer.alters(bodyLines(func(line map[string]any) {
		delete(line, "body")
		line["missing"] = true
	}))
	f.merges(false)
	f.peer.alters(nil)
	f.merges(true)

	f.victim.active(f.denial)
	f.victim.holds(claim(t, 1), claim(t, 2))
	f.wantLoggedAt(start.Add(time.Minute)) // the time of the victim's last entry
	if !f.victim.logStatus(f.home.origin).Unindexed {
		t.Error("the log's index still counts as complete")
	}
	if _, err := f.victim.store.LogReceipt(t.Context(), f.denial.RecordHash()); !errors.Is(err, store.ErrNotFound) {
		t.Errorf("asking for the receipt of an adopted record: got %v, want ErrNotFound", err)
	}
	if err := f.victim.store.Check(t.Context()); err != nil {
		t.Errorf("checking the store: %v", err)
	}
}

func TestAHomeCannotBackdateWithABranch(t *testing.T) {
	synctest.Test(t, testAHomeCannotBackdateWithABranch)
}

func testAHomeCannotBackdateWithABranch(t *testing.T) {
	f := newForkedHome(t)
	f.victim.knowsOnly(f.home)
	f.merges(false) // nothing is taken from a node while the frozen log is its current one
	f.home.peer.Origin.Epoch = 2
	f.victim.meet(f.home)
	f.merges(true)
	f.wantLoggedAt(f.clock.Now())
}
