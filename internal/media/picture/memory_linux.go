package picture

import (
	"math"
	"syscall"

	"github.com/KimMachineGun/automemlimit/memlimit"
)

// mayAllocate reports whether the limits of this process leave room for so many more bytes. Go cannot
// recover from a failed allocation, so the kernel is asked beforehand.
func mayAllocate(bytes int64) bool {
	if bytes > math.MaxInt {
		return false
	}
	if limit, err := memlimit.FromCgroup(); err == nil && uint64(bytes) > limit {
		return false
	}
	// The pages are never touched, so this costs no memory. It fails under `ulimit -v` and `ulimit -d`.
	trial, err := syscall.Mmap(-1, 0, int(bytes), syscall.PROT_READ|syscall.PROT_WRITE,
		syscall.MAP_PRIVATE|syscall.MAP_ANON)
	return err == nil && syscall.Munmap(trial) == nil
}
