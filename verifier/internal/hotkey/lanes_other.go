//go:build !amd64 || purego

package hotkey

// computeInLanes leaves all signatures to the plain path, because this build has no vector path.
func computeInLanes(list []*pending) (rest []*pending) { return list }
