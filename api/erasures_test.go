package api_test

import (
	"strings"
	"testing"

	"mirnode/client"
)

// Peers recognise a node without erasure requests by its 404, so a request that has not arrived
// must not get one.
func TestAnUnknownErasureRequest(t *testing.T) {
	f := newFixture(t)
	target := "/erasures/erasure_" + strings.Repeat("0", 64)
	if got := decoded[client.ErasureStatus](t, f.get(t, target+"?peers=true")); got.State != client.ErasureUnknown {
		t.Errorf("the request's status is %+v, want the state unknown", got)
	}
	answered(t, "a malformed ID", f.get(t, "/erasures/erasure_1"), 400)
	answered(t, "a malformed parameter", f.get(t, target+"?peers=all"), 400)
}
