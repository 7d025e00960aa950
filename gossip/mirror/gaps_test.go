package mirror_test

import (
	"testing"
	"testing/synctest"
)

func TestASignedSizeIsRememberedWithoutItsEntries(t *testing.T) {
	synctest.Test(t, testASignedSizeIsRememberedWithoutItsEntries)
}

func testASignedSizeIsRememberedWithoutItsEntries(t *testing.T) {
	w := newWorld(t)
	long, short := w.forkingNodes(claims(t, 0, 10), claims(t, 0, 3))
	replica := w.node("node1.test")
	if err := replica.looksAt(long); err != nil {
		t.Fatal(err)
	}
	replica.pull(short, short.origin)
	signed, held := replica.mirror.SignedSize(long.origin.String()), replica.logStatus(long.origin).Processed
	if signed != 10 || held != 3 {
		t.Errorf("after the log went back, %d entries are signed and %d are held, want 10 and 3", signed, held)
	}
}
