package node

import "testing"

func TestOnlyALargeHeapIsCollectedMoreOften(t *testing.T) {
	for megabytes, want := range map[uint64]int{0: 100, 100: 100, 125: 80, 200: 50, 4000: 50} {
		if got := garbagePercent(megabytes << 20); got != want {
			t.Errorf("a live heap of %d MB gets GOGC=%d, want %d", megabytes, got, want)
		}
	}
}
