package erasure_test

import (
	"fmt"
	"runtime"
	"testing"
	"time"

	"mirnode/protocol"
)

func liveBytes() int {
	var stats runtime.MemStats
	runtime.GC()
	runtime.GC() // the second one empties the pools
	runtime.ReadMemStats(&stats)
	return int(stats.HeapAlloc)
}

func TestASettledRequestKeepsLittleMemory(t *testing.T) {
	const count, mostBytes = 500, 1100
	n := newNode(t, 0)
	for i := range count {
		subject := protocol.Subject(shop, fmt.Sprint(i))
		n.asks(shop, "old", subject, n.holds(shop, "old", subject))
	}
	for range 2 {
		n.must(n.round(n))
		n.pass(time.Hour)
	}
	earlier, before := n.requests, liveBytes()
	n.restart()
	if got := (liveBytes() - before) / count; got > mostBytes {
		t.Errorf("a settled request keeps %d bytes, want at most %d", got, mostBytes)
	}
	runtime.KeepAlive(earlier)
	if requests, claims := n.requests.Size(); requests != count || claims != count {
		t.Errorf("Size() = %d, %d, want %d requests with one claim each", requests, claims, count)
	}
}
