package node

import (
	"context"
	"os"
	"runtime/debug"
	"runtime/metrics"
	"time"

	"mirnode/internal/base/wait"
)

// Between two collections, the garbage may grow to what the node allocates in a second, within these
// bounds in bytes, or to half the live heap if that is more.
const leastGarbage, ampleGarbage = 32 << 20, 100 << 20

// limitGarbage keeps a heap from doubling between collections, until the context ends. Most of a large heap
// is indexes without pointers, which cost the collector little, and a calm node seldom collects anyway. In
// both cases, collecting more often is cheap and saves a quarter of the memory. An operator who sets GOGC
// has decided otherwise.
func limitGarbage(ctx context.Context) {
	samples := []metrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/gc/heap/allocs:bytes"}}
	var before uint64
	for current := 100; os.Getenv("GOGC") == "" && wait.For(ctx, time.Second); {
		metrics.Read(samples)
		live, allocated := samples[0].Value.Uint64(), samples[1].Value.Uint64()
		if percent := garbagePercent(live, allocated-before); percent != current {
			debug.SetGCPercent(percent)
			current = percent
		}
		before = allocated
	}
}

// garbagePercent returns the value of GOGC for a live heap, and for the bytes allocated in the last second.
func garbagePercent(live, allocated uint64) int {
	garbage := min(max(allocated, leastGarbage), ampleGarbage)
	return int(min(max(100*garbage/max(live, 1), 50), 100))
}
