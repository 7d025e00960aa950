package mirror_test

import (
	"encoding/hex"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/protocol"
)

// TestADenialWaitsOnlyForItsIssuer: an assertion under a held issuer record is served at once, even
// if the home's domain does not answer, so that another issuer's new record is quarantined, and the
// body of an earlier assertion is missing.
func TestADenialWaitsOnlyForItsIssuer(t *testing.T) {
	synctest.Test(t, testADenialWaitsOnlyForItsIssuer)
}

func testADenialWaitsOnlyForItsIssuer(t *testing.T) {
	w := newWorld(t)
	home, replica := w.node("home.test"), w.node("node1.test")
	replica.knowsOnly(home)
	one, two := home.issuer("a newspaper"), home.issuer("a shop")
	home.writesNow(one.record(), two.record())
	replica.pull(home, home.origin)

	w.domains.silence("home.test")
	lost, p := two.asserts("a photo"), one.payload("a video")
	p.Type = protocol.NotIssuedBy
	denial := one.assertion(p, &one.keys[0])
	home.writesNow(two.record(), lost, denial)
	home.withhold(lost)
	replica.pull(home, home.origin)
	if log := replica.logStatus(home.origin); log.Quarantined != 1 || log.Missing != 1 {
		t.Fatalf("quarantined %d, missing %d", log.Quarantined, log.Missing)
	}
	replica.active(denial)
}

// TestARestoredHomeAgreesWithItsPeers: a home that was restored without the body of a revocation
// logs another one. When a peer returns the first body, the home and its replicas answer with the
// revocation that is first in the log.
func TestARestoredHomeAgreesWithItsPeers(t *testing.T) {
	synctest.Test(t, testARestoredHomeAgreesWithItsPeers)
}

func testARestoredHomeAgreesWithItsPeers(t *testing.T) {
	w := newWorld(t)
	peer := w.node("node2.test")
	before := w.nodeAt(ownOrigin, t.TempDir(), true)
	i := before.issuer("a newspaper")
	a := i.asserts("a photo")
	first := i.revokes(a)
	before.appends(i.record(), a, first)
	peer.pull(before, ownOrigin)

	hash := first.RecordHash()
	peer.alters(bodyLines(func(line map[string]any) {
		if line["record"] == hex.EncodeToString(hash[:]) {
			delete(line, "body")
			line["missing"] = true
		}
	}))
	restored := w.nodeAt(ownOrigin, t.TempDir(), false)
	if err := restored.mirror.Confirm(t.Context(), ownOrigin, false); err != nil {
		t.Fatal(err)
	}
	restored.active(a)
	second := i.revokesWith(a, &i.keys[1], "again")
	restored.appends(second)
	restored.revoked(a, second)

	peer.alters(nil)
	w.clock.move(time.Hour)
	restored.retry()
	restored.revoked(a, first)
	replica := w.node("node3.test")
	replica.pull(restored, ownOrigin)
	replica.revoked(a, first)
}
