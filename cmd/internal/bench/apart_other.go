//go:build !linux

package bench

// placeChildrenApart does nothing, because only Linux has ext4.
func placeChildrenApart(string) {}
