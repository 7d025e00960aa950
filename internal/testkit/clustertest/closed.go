package clustertest

import (
	"testing"

	"mirnode/internal/testkit/proctest"
)

// ClosedAddress returns an address on loopback, with its port, that refuses TCP connections and UDP
// packets. The port is reserved, so no other test listens there.
func ClosedAddress(t testing.TB) string {
	t.Helper()
	return proctest.FreeAddress(t).String()
}
