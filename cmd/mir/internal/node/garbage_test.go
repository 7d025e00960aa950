package node

import "testing"

func TestOnlyALargeHeapIsCollectedMoreOften(t *testing.T) {
	for megabytes, want := range map[uint64]int{0: 100, 100: 100, 125: 80, 200: 50, 4000: 50} {
		if got := garbagePercent(megabytes<<20, 1<<30); got != want {
			t.Errorf("a live heap of %d MB gets GOGC=%d, want %d", megabytes, got, want)
		}
	}
}

func TestACalmNodeKeepsLessGarbage(t *testing.T) {
	for megabytes, want := range map[uint64]int{0: 100, 32: 100, 40: 80, 64: 50, 4000: 50} {
		if got := garbagePercent(megabytes<<20, 1<<20); got != want {
			t.Errorf("a calm node with a live heap of %d MB gets GOGC=%d, want %d", megabytes, got, want)
		}
	}
}
