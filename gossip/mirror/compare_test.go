package mirror_test

import (
	"bytes"
	"errors"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"

	"mirnode/gossip/mirror"
)

// TestOneBadCheckpointHidesNoFork: a peer lists a checkpoint that this node cannot verify before one
// that proves a fork of another log.
func TestOneBadCheckpointHidesNoFork(t *testing.T) {
	synctest.Test(t, testOneBadCheckpointHidesNoFork)
}

func testOneBadCheckpointHidesNoFork(t *testing.T) {
	w := newWorld(t)
	a, b := w.forkingNodes(claims(t, 0, 10), claims(t, 20, 30))
	other, victim := w.node("node2.test"), w.node("node1.test")
	other.takes(claims(t, 40, 43)...)
	other.pull(b, b.origin)
	victim.pull(a, a.origin)
	other.alters(func(_ string, honest []byte) []byte {
		return bytes.ReplaceAll(honest, []byte(`mir-dev\n3\n`), []byte(`mir-dev\n4\n`))
	})
	_, next, err := victim.mirror.LogStatuses(t.Context(), other.peer, "")
	if !errors.As(err, new(*mirror.InvalidDataError)) || next != "" || victim.registry.reported(other.domain) == nil {
		t.Errorf("the poll gave the cursor %q and %v, want a complaint and the old cursor", next, err)
	}
	victim.frozen(a.origin)
}

// TestALogThatRedirectsIsShownAsHeldUp: a request's own error is cleared by the peer's next answer,
// such as the one to a hint, so that it cannot explain why the log stays behind.
func TestALogThatRedirectsIsShownAsHeldUp(t *testing.T) {
	synctest.Test(t, testALogThatRedirectsIsShownAsHeldUp)
}

func testALogThatRedirectsIsShownAsHeldUp(t *testing.T) {
	w := newWorld(t)
	one, two := w.node("node1.test"), w.node("node2.test")
	one.takes(claims(t, 0, 3)...)
	proxy := w.network.serve(t, func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusMultipleChoices) // a redirect that no client follows
	})
	moved := one.peer
	moved.URL = proxy.URL
	if _, err := two.mirror.Pull(t.Context(), moved, one.origin, 3); err == nil {
		t.Fatal("the pull succeeded")
	}
	if why := two.registry.heldUp(one.domain); why == nil || !strings.Contains(why.Error(), "300") {
		t.Errorf("the log is held up by %v, want the peer's answer", why)
	}
	two.pull(one, one.origin)
	if why := two.registry.heldUp(one.domain); why != nil {
		t.Errorf("after a complete pull the log is held up by %v", why)
	}
}
