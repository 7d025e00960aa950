package assertionapi

import "testing"

// A node with millions of codes takes too long to build for a test of the route.
func TestThePriceOfViewsFollowsTheIndex(t *testing.T) {
	for indexed, want := range map[int]int{0: 6, 600_000: 6, 2_500_000: 24, 5_000_000: 48, 2_000_000_000: 48} {
		if got := readsOfViews(24, indexed); got != want {
			t.Errorf("readsOfViews(24, %d) = %d, want %d", indexed, got, want)
		}
	}
}
