package mirror_test

import (
	"bytes"
	"encoding/base64"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/gossip/mirror"
	"mirnode/internal/serving/peers"
	"mirnode/internal/testkit/traces"
	"mirnode/protocol"
	"mirnode/store"
)

// damage overwrites a part of each of these claims in a store's file.
func damage(t *testing.T, dir string, list ...*protocol.Claim) {
	t.Helper()
	for _, claim := range list {
		overwrite(t, dir, traces.Binary(claim.Sig))
	}
}

// overwrite damages every copy of a text in a store's file.
func overwrite(t *testing.T, dir string, text []byte) {
	t.Helper()
	path := filepath.Join(dir, "log.db")
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.Contains(data, text) {
		t.Fatalf("%x is not in the file", text)
	}
	data = bytes.ReplaceAll(data, text, bytes.Repeat([]byte("x"), len(text)))
	file, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := file.WriteAt(data, 0); err != nil || file.Close() != nil {
		t.Fatal(err)
	}
}

// TestDamagedRecordsAreRepaired: a node fetches its own damaged records from mirrors of its log,
// and mirrored ones from any peer. While nobody has them, it asks less and less often.
func TestDamagedRecordsAreRepaired(t *testing.T) {
	synctest.Test(t, testDamagedRecordsAreRepaired)
}

func testDamagedRecordsAreRepaired(t *testing.T) {
	w := newWorld(t)
	dir := t.TempDir()
	one := w.nodeAt(protocol.Origin{Domain: "node1.test", Network: protocol.Development, Epoch: 1}, dir, true)
	two := w.node("node2.test")
	own, theirs := claims(t, 0, 20), claims(t, 20, 40)
	one.takes(own...)
	two.takes(theirs...)
	two.pull(one, one.origin)
	one.pull(two, two.origin)
	before := make(map[[32]byte]store.Record)
	for _, claim := range append(own, theirs...) {
		before[claim.SigHash()], _ = one.store.Claim(t.Context(), claim.SigHash())
	}

	damage(t, dir, own[3], own[4], theirs[7])
	for _, claim := range []*protocol.Claim{own[3], own[4], theirs[7]} {
		if _, err := one.store.Claim(t.Context(), claim.SigHash()); err == nil {
			t.Fatal("it is not damaged")
		}
	}
	if two.busy = "/records/fetch"; one.store.Stats().Damaged != 3 {
		t.Fatalf("before the repair, the store has %+v, want 3 damaged records", one.store.Stats())
	}
	for range 100 {
		if _, _, err := one.mirror.RetryMissing(t.Context()); err != nil {
			t.Fatal(err)
		}
		w.clock.move(time.Minute)
	}
	if asked := two.requests("/records/fetch"); asked < 2 || asked > 40 {
		t.Errorf("a peer that has nothing was asked %d times", asked)
	}
	two.busy = ""
	w.clock.move(time.Hour)
	if _, _, err := one.mirror.RetryMissing(t.Context()); err != nil {
		t.Fatal(err)
	}
	if stats := one.store.Stats(); stats.Damaged != 0 {
		t.Errorf("after the repair, the store has %+v, want no damaged records", stats)
	}
	for id, was := range before {
		r, err := one.store.Claim(t.Context(), id)
		if err != nil || r.Seq != was.Seq || !bytes.Equal(r.Raw, was.Raw) || len(r.Positions) != len(was.Positions) || r.Positions[0] != was.Positions[0] {
			t.Errorf("%+v was %+v: %v", r, was, err)
		}
	}
}

// TestDamagedCheckpointsAreFetchedAgain: a node that finds a mirror's checkpoint damaged on its disk
// does not show it, and fetches it again.
func TestDamagedCheckpointsAreFetchedAgain(t *testing.T) {
	for name, encode := range map[string]func([]byte) string{
		"with cosignatures": func(signed []byte) string { return string(signed) },
		"without":           base64.StdEncoding.EncodeToString,
	} {
		runInBubble(t, name, func(t *testing.T) {
			w := newWorld(t)
			dir := t.TempDir()
			one, two := w.nodeAt(ownOrigin, dir, true), w.node("node2.test")
			two.takes(claims(t, 0, 20)...)
			one.pull(two, two.origin)
			signed := one.logStatus(two.origin).Checkpoint
			if err := one.store.SetCosignatures(t.Context(), two.origin.String(), signed.Size, signed.Note); err != nil {
				t.Fatal(err)
			}
			one.store.Close()

			whole := encode(signed.Note)
			at := strings.LastIndex(whole, " ") + 40 // within a signature
			if name == "without" {
				at = len(whole) - 40
			}
			flipped := []byte(whole)
			flipped[at] ^= 1
			path := filepath.Join(dir, "log.db")
			data, err := os.ReadFile(path)
			if err != nil || !bytes.Contains(data, []byte(whole)) {
				t.Fatalf("the checkpoint is not in the file: %v", err)
			}
			if err := os.WriteFile(path, bytes.ReplaceAll(data, []byte(whole), flipped), 0o600); err != nil {
				t.Fatal(err)
			}

			again := w.nodeAt(ownOrigin, dir, true, func(o *mirror.Options) {
				o.Registry.(*registry).peers = []peers.Peer{two.peer}
			})
			if status := again.logStatus(two.origin); status.Checkpoint.Note != nil || status.Cosigned.Note != nil {
				t.Errorf("a damaged checkpoint is shown: %s%s", status.Checkpoint.Note, status.Cosigned.Note)
			}
			again.pull(two, two.origin)
			again.same(two)
			if got := again.logStatus(two.origin).Checkpoint; !bytes.Equal(got.Note, signed.Note) && got.Size != signed.Size {
				t.Errorf("the checkpoint is %s, want the signed one again", got.Note)
			}
		})
	}
}

// An entry and its record are both damaged, so neither can be made from the other.
func TestDamagedEntriesAreFetchedFromPeers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, dir := newWorld(t), t.TempDir()
		one := w.nodeAt(protocol.Origin{Domain: "node1.test", Network: protocol.Development, Epoch: 1}, dir, true)
		own := claims(t, 0, 260)
		one.takes(own...)
		two := w.node("node2.test")
		two.takes(claims(t, 260, 261)...)
		two.pull(one, one.origin)
		one.pull(two, two.origin)
		hash := own[3].RecordHash()
		overwrite(t, dir, hash[:])
		for range 2 { // the first scrub finds the entry, and the second its record
			if one.store.Check(t.Context()) == nil {
				t.Fatal("Check() finds no damage")
			}
			if _, _, err := one.mirror.RetryMissing(t.Context()); err != nil {
				t.Fatal(err)
			}
		}
		if err := one.store.Check(t.Context()); err != nil {
			t.Errorf("after the peer was asked, Check() = %v, want no damage", err)
		}
	})
}
