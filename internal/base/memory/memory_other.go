//go:build !linux

package memory

// Limit returns 0, because the limits of a process are known only on Linux.
func Limit() int64 { return 0 }
