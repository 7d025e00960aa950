//go:build !linux

package picture

// mayAllocate reports true, because the limits of a process are known only on Linux.
func mayAllocate(int64) bool { return true }
