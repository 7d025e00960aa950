package node

import (
	"context"
	"os"
	"runtime/debug"
	"runtime/metrics"
	"time"

	"mirnode/internal/base/wait"
)

// ampleGarbage is enough garbage between two collections, in bytes, unless half the live heap is more.
const ampleGarbage = 100 << 20

// limitGarbage keeps a large heap from doubling between collections, until the context ends. Most of such a
// heap is indexes without pointers, which cost the collector little, so collecting more often is cheap and
// saves a quarter of the memory. An operator who sets GOGC has decided otherwise.
func limitGarbage(ctx context.Context) {
	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	for current := 100; os.Getenv("GOGC") == "" && wait.For(ctx, time.Second); {
		metrics.Read(live)
		if percent := garbagePercent(live[0].Value.Uint64()); percent != current {
			debug.SetGCPercent(percent)
			current = percent
		}
	}
}

// garbagePercent returns the value of GOGC for a live heap of so many bytes.
func garbagePercent(live uint64) int { return int(min(max(100*ampleGarbage/max(live, 1), 50), 100)) }
