package proctest

import (
	"net/netip"
	"testing"

	"mirnode/internal/base/freeport"
)

// FreeAddress reserves a port of 127.0.0.1 for a server that cannot choose one itself.
func FreeAddress(t testing.TB) netip.AddrPort {
	t.Helper()
	at, err := freeport.Reserve(netip.AddrFrom4([4]byte{127, 0, 0, 1}))
	if err != nil {
		t.Fatal(err)
	}
	return at
}
