//go:build unix && !linux

package mapped

// adviseScattered does nothing, because package syscall has Madvise only on Linux.
func adviseScattered([]byte) {}
