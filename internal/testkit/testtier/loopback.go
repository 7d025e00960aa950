package testtier

import (
	"net"
	"testing"
)

// WholeLoopback declares that the test uses loopback addresses other than 127.0.0.1. Linux has all of
// 127.0.0.0/8, but macOS does not. Without them, the first tier skips the test and the second fails it.
func WholeLoopback(t testing.TB) {
	t.Helper()
	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp4", "127.0.9.9:0")
	if err != nil {
		System(t, "needs all addresses of 127.0.0.0/8")
		t.Fatalf("This test needs all addresses of 127.0.0.0/8, as Linux has them: %v", err)
	}
	_ = listener.Close() // it was only a probe
}
