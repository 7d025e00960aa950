package mirror_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/gossip/mirror"
	"mirnode/protocol"
	"mirnode/translog"
)

// request makes the body of a request to cosign the node's newest checkpoint.
func (n *node) request(old uint64) []byte {
	n.t.Helper()
	logStatus := n.logStatus(n.origin)
	proof, err := translog.ConsistencyProof(n.t.Context(), n.store.Tiles(n.origin.String()), min(old, logStatus.Size), logStatus.Size)
	if err != nil {
		n.t.Fatal(err)
	}
	return translog.AddCheckpoint{OldSize: old, Proof: proof, Note: logStatus.Checkpoint.Note}.Marshal()
}

func TestAWitnessCosignsWhatItHolds(t *testing.T) {
	synctest.Test(t, testAWitnessCosignsWhatItHolds)
}

func testAWitnessCosignsWhatItHolds(t *testing.T) {
	w := newWorld(t)
	one, two := w.node("node1.test"), w.node("node2.test")
	verifier, err := translog.NewCosignatureVerifier(two.origin.String(), public("node2.test"))
	if err != nil {
		t.Fatal(err)
	}
	one.takes(claims(t, 0, 10)...)
	reply, status, err := two.mirror.AddCheckpoint(t.Context(), one.request(0))
	if status != http.StatusOK || err != nil {
		t.Fatalf("the first request gave %d (%v)", status, err)
	}
	if _, sig, err := translog.VerifyCosignature(one.logStatus(one.origin).Checkpoint, reply, verifier); err != nil || !sig.Time.Equal(start) {
		t.Fatalf("the cosignature is of %v (%v)", sig.Time, err)
	}
	two.same(one) // it was pulled before it was cosigned

	one.takes(claims(t, 10, 40)...)
	if reply, status, _ := two.mirror.AddCheckpoint(t.Context(), one.request(0)); status != http.StatusConflict || string(reply) != "10" && string(reply) != "10\n" {
		t.Errorf("a request that builds on nothing gave %d %q", status, reply)
	}
	if _, status, err := two.mirror.AddCheckpoint(t.Context(), one.request(10)); status != http.StatusOK {
		t.Errorf("a request that builds on the last one gave %d (%v)", status, err)
	}
	if _, status, err := two.mirror.AddCheckpoint(t.Context(), one.request(40)); status != http.StatusOK {
		t.Errorf("the same checkpoint again gave %d (%v)", status, err)
	}
}

func TestWhatAWitnessRefuses(t *testing.T) {
	synctest.Test(t, testWhatAWitnessRefuses)
}

func testWhatAWitnessRefuses(t *testing.T) {
	w := newWorld(t)
	one, two, unknown := w.node("node1.test"), w.node("node2.test"), w.node("unknown.test")
	two.knowsOnly(one)
	one.takes(claims(t, 0, 10)...)
	unknown.takes(claim(t, 1))
	if _, status, err := two.mirror.AddCheckpoint(t.Context(), one.request(0)); status != http.StatusOK {
		t.Fatalf("%d (%v)", status, err)
	}
	one.takes(claims(t, 10, 20)...)
	signer, err := translog.NewSigner(one.origin.String(), keyOf("another node"))
	if err != nil {
		t.Fatal(err)
	}
	forged, err := translog.SignCheckpoint(signer, 20, translog.Hash{1})
	if err != nil {
		t.Fatal(err)
	}
	good := string(one.request(10))
	cases := map[string]struct {
		body string
		want int
	}{
		"nonsense":                {"hello", http.StatusBadRequest},
		"an unknown origin":       {string(unknown.request(0)), http.StatusNotFound},
		"a forged signature":      {string(translog.AddCheckpoint{Note: forged.Note}.Marshal()), http.StatusForbidden},
		"an old size that is new": {strings.Replace(good, "old 10\n", "old 21\n", 1), http.StatusBadRequest},
		"another old size":        {strings.Replace(good, "old 10\n", "old 9\n", 1), http.StatusConflict},
		"no proof":                {string(translog.AddCheckpoint{OldSize: 10, Note: one.logStatus(one.origin).Checkpoint.Note}.Marshal()), http.StatusUnprocessableEntity},
	}
	for name, c := range cases {
		t.Log("case:", name)
		if _, status, err := two.mirror.AddCheckpoint(t.Context(), []byte(c.body)); status != c.want || err == nil {
			t.Errorf("status %d (%v), want %d", status, err, c.want)
		}
	}
	one.server.Close() // the mirror cannot be updated
	if _, status, _ := two.mirror.AddCheckpoint(t.Context(), []byte(good)); status != http.StatusServiceUnavailable {
		t.Errorf("a checkpoint that is not held gave %d", status)
	}
}

func TestAWitnessCatchesAFork(t *testing.T) {
	for name, second := range map[string]int{"of the same size": 10, "of another size": 25} {
		runInBubble(t, name, func(t *testing.T) {
			w := newWorld(t)
			a, b := w.forkingNodes(claims(t, 0, 10), claims(t, 50, 50+second))
			two := w.node("node2.test")
			two.meet(a)
			if _, status, err := two.mirror.AddCheckpoint(t.Context(), a.request(0)); status != http.StatusOK {
				t.Fatalf("%d (%v)", status, err)
			}
			two.meet(b)
			if _, status, _ := two.mirror.AddCheckpoint(t.Context(), b.request(10)); status != http.StatusUnprocessableEntity {
				t.Fatalf("the other history gave %d", status)
			}
			if second == 10 {
				two.frozen(a.origin)
			}
		})
	}
}

func TestTheCosignedSizeSurvivesARestart(t *testing.T) {
	synctest.Test(t, testTheCosignedSizeSurvivesARestart)
}

func testTheCosignedSizeSurvivesARestart(t *testing.T) {
	w := newWorld(t)
	one := w.node("node1.test")
	dir, origin := t.TempDir(), protocol.Origin{Domain: "node2.test", Network: protocol.Development, Epoch: 1}
	two := w.nodeAt(origin, dir, true)
	one.takes(claims(t, 0, 10)...)
	if _, status, err := two.mirror.AddCheckpoint(t.Context(), one.request(0)); status != http.StatusOK {
		t.Fatalf("%d (%v)", status, err)
	}
	if err := two.store.Close(); err != nil {
		t.Fatal(err)
	}
	again := w.nodeAt(origin, dir, true)
	if reply, status, _ := again.mirror.AddCheckpoint(t.Context(), one.request(0)); status != http.StatusConflict || !strings.HasPrefix(string(reply), "10") {
		t.Errorf("after a restart: %d %q", status, reply)
	}
}

// TestNoOlderCheckpointIsCosigned: after a checkpoint was cosigned, on request or by a pull, an
// older one gets no new cosignature, even after a restart. In data folders of earlier versions only
// the mirrors show what pulls cosigned, as here.
func TestNoOlderCheckpointIsCosigned(t *testing.T) {
	for name, asked := range map[string]bool{"pulls alone": false, "a request and then a pull": true} {
		runInBubble(t, name, func(t *testing.T) {
			w := newWorld(t)
			one := w.node("node1.test")
			dir, origin := t.TempDir(), protocol.Origin{Domain: "node2.test", Network: protocol.Development, Epoch: 1}
			two := w.nodeAt(origin, dir, true)
			one.takes(claims(t, 0, 10)...)
			known := uint64(0)
			if asked {
				if _, status, err := two.mirror.AddCheckpoint(t.Context(), one.request(0)); status != http.StatusOK {
					t.Fatalf("%d (%v)", status, err)
				}
				known = 10
			}
			one.takes(claims(t, 10, 20)...)
			old := one.request(known)
			one.takes(claims(t, 20, 30)...)
			two.pull(one, one.origin)
			refuses := func(n *node, when string) {
				t.Helper()
				for _, body := range [][]byte{old, one.request(known)} {
					if reply, status, _ := n.mirror.AddCheckpoint(t.Context(), body); status != http.StatusConflict || string(reply) != "30" {
						t.Errorf("%s: AddCheckpoint() = %d %q, want 409 with the size 30", when, status, reply)
					}
				}
			}
			refuses(two, "after a pull")
			if err := two.store.Close(); err != nil {
				t.Fatal(err)
			}
			again := w.nodeAt(origin, dir, true)
			refuses(again, "after a restart")
			if _, status, err := again.mirror.AddCheckpoint(t.Context(), one.request(30)); status != http.StatusOK {
				t.Errorf("the newest checkpoint: %d (%v)", status, err)
			}
		})
	}
}

// TestABusyLogIsCosigned: the log grows while a witness that is behind is asked. The witness pulls
// up to the checkpoint in the request, and no further.
func TestABusyLogIsCosigned(t *testing.T) {
	synctest.Test(t, testABusyLogIsCosigned)
}

func testABusyLogIsCosigned(t *testing.T) {
	w := newWorld(t)
	one, two := w.node("node1.test"), w.node("node2.test")
	one.takes(claims(t, 0, 10)...)
	body := one.request(0)
	one.takes(claims(t, 10, 300)...)
	if _, status, err := two.mirror.AddCheckpoint(t.Context(), body); status != http.StatusOK || two.logStatus(one.origin).Size != 10 {
		t.Errorf("%d (%v), with %d entries", status, err, two.logStatus(one.origin).Size)
	}
}

// TestAnInvalidCosignatureIsNotPassedOn: readers would refuse the mirror's checkpoint.
func TestAnInvalidCosignatureIsNotPassedOn(t *testing.T) {
	synctest.Test(t, testAnInvalidCosignatureIsNotPassedOn)
}

func testAnInvalidCosignatureIsNotPassedOn(t *testing.T) {
	w := newWorld(t)
	one, witness := w.node("node1.test"), w.node("node2.test")
	one.takes(claims(t, 0, 10)...)
	cosigner, err := translog.NewCosigner(witness.origin.String(), witness.key, w.clock.Now)
	if err != nil {
		t.Fatal(err)
	}
	good, other := one.logStatus(one.origin).Checkpoint, one.logStatus(one.origin).Checkpoint
	other.Size++
	for name, test := range map[string]struct {
		signed translog.Checkpoint
		want   int // cosigners of the mirror's checkpoint, the mirror's node included
	}{"good": {good, 2}, "false": {other, 1}} {
		line, err := cosigner.Cosign(test.signed)
		if err != nil {
			t.Fatal(err)
		}
		one.alters(func(path string, honest []byte) []byte {
			if strings.HasSuffix(path, "/checkpoint") {
				return append(honest[:len(honest):len(honest)], line...)
			}
			return honest
		})
		reader := w.node(name + ".test")
		reader.pull(one, one.origin)
		if got := reader.logStatus(one.origin).Checkpoint.ClaimedCosigners(); len(got) != test.want {
			t.Errorf("%s: cosigned by %v", name, got)
		}
	}
}

func TestCosignaturesAreCollected(t *testing.T) {
	synctest.Test(t, testCosignaturesAreCollected)
}

func testCosignaturesAreCollected(t *testing.T) {
	w := newWorld(t)
	one, two, three, gone := w.node("node1.test"), w.node("node2.test"), w.node("node3.test"), w.node("gone.test")
	gone.server.Close()
	one.takes(claims(t, 0, 10)...)
	if n, err := one.mirror.CollectCosignatures(t.Context()); err != nil || n != 2 {
		t.Fatalf("%d cosigned (%v)", n, err)
	}
	one.cosignedBy(two, three)
	one.takes(claims(t, 10, 20)...)
	if n, _ := one.mirror.CollectCosignatures(t.Context()); n != 0 {
		t.Error("a round began at once after another")
	}
	w.clock.move(time.Minute)
	if n, err := one.mirror.CollectCosignatures(t.Context()); err != nil || n != 2 {
		t.Fatalf("%d cosigned (%v)", n, err)
	}
	one.cosignedBy(two, three)
	asked := two.requests("/witness/add-checkpoint")
	w.clock.move(time.Minute)
	if n, _ := one.mirror.CollectCosignatures(t.Context()); n != 0 || two.requests("/witness/add-checkpoint") != asked {
		t.Error("who has cosigned was asked again")
	}

	// A node that does not know its witnesses' sizes learns them from their answers.
	one.takes(claims(t, 20, 30)...)
	if _, status, err := two.mirror.AddCheckpoint(t.Context(), one.request(20)); status != http.StatusOK {
		t.Fatalf("%d (%v)", status, err)
	}
	one.takes(claims(t, 30, 40)...)
	w.clock.move(time.Minute)
	if n, err := one.mirror.CollectCosignatures(t.Context()); err != nil || n != 2 {
		t.Fatalf("%d cosigned (%v)", n, err)
	}
	one.cosignedBy(two, three)
}

// TestAWitnessThatIsAheadIsAskedAgain: while the local log grows, a peer may pull and cosign more
// than it is asked to. That is no failure.
func TestAWitnessThatIsAheadIsAskedAgain(t *testing.T) {
	synctest.Test(t, testAWitnessThatIsAheadIsAskedAgain)
}

func testAWitnessThatIsAheadIsAskedAgain(t *testing.T) {
	w := newWorld(t)
	one, two, three := w.node("node1.test"), w.node("node2.test"), w.node("node3.test")
	one.takes(claims(t, 0, 10)...)
	three.alters(func(path string, honest []byte) []byte {
		if size := int(one.logStatus(one.origin).Size); path == "/witness/add-checkpoint" {
			one.takes(claims(t, size, size+10)...)
		}
		return honest
	})
	for round := range 4 {
		asked := two.requests("/witness/add-checkpoint")
		two.conflicts(fmt.Sprint(one.logStatus(one.origin).Size + 10))
		if n, err := one.mirror.CollectCosignatures(t.Context()); n != 1 || err != nil || two.requests("/witness/add-checkpoint") == asked {
			t.Fatalf("round %d: %d cosigned (%v), and the other was asked %d times", round, n, err, two.requests("/witness/add-checkpoint")-asked)
		}
		w.clock.move(mirror.DefaultCollectEvery)
	}
}

// cosignedBy fails the test unless the node's newest checkpoint has the peers' cosignatures.
func (n *node) cosignedBy(others ...*node) {
	n.t.Helper()
	cosigned := n.logStatus(n.origin).Cosigned
	if cosigned.Size != n.logStatus(n.origin).Size {
		n.t.Fatalf("cosigned are %d entries of %d", cosigned.Size, n.logStatus(n.origin).Size)
	}
	for _, other := range others {
		v, err := translog.NewCosignatureVerifier(other.origin.String(), public(other.domain))
		if err != nil {
			n.t.Fatal(err)
		}
		if _, _, err := translog.VerifyCosignature(n.logStatus(n.origin).Checkpoint, signatures(cosigned.Note), v); err != nil {
			n.t.Errorf("the cosignature of %s: verifying gives %v, want no error", other.domain, err)
		}
	}
}

func TestAnInvalidCosignatureIsReported(t *testing.T) {
	synctest.Test(t, testAnInvalidCosignatureIsReported)
}

func testAnInvalidCosignatureIsReported(t *testing.T) {
	w := newWorld(t)
	one, two := w.node("node1.test"), w.node("node2.test")
	one.takes(claims(t, 0, 10)...)
	two.alters(func(path string, honest []byte) []byte {
		if path == "/witness/add-checkpoint" {
			return []byte(strings.Replace(string(honest), "node2", "node3", 1))
		}
		return honest
	})
	if n, err := one.mirror.CollectCosignatures(t.Context()); err != nil || n != 0 {
		t.Fatalf("%d cosigned (%v)", n, err)
	}
	if two := one.registry.reported("node2.test"); two == nil {
		t.Error("the invalid cosignature is not reported")
	}
}

// TestAnOlderCheckpointIsNoRollback: the log may grow between a request to cosign a checkpoint and
// the pull that the request starts.
func TestAnOlderCheckpointIsNoRollback(t *testing.T) {
	synctest.Test(t, testAnOlderCheckpointIsNoRollback)
}

func testAnOlderCheckpointIsNoRollback(t *testing.T) {
	w := newWorld(t)
	one, two := w.node("node1.test"), w.node("node2.test")
	two.takes(claims(t, 0, 3)...)
	older := two.logStatus(two.origin).Checkpoint
	two.takes(claims(t, 3, 6)...)
	one.pull(two, two.origin)
	if err := one.mirror.PullCheckpoint(t.Context(), two.peer, two.origin, older); err != nil {
		t.Error(err)
	}
	if got := one.registry.reported(two.domain); got != nil {
		t.Errorf("there is a complaint about an honest peer: %v", got)
	}
}
