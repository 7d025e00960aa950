package mapped

import "syscall"

func adviseScattered(mapping []byte) {
	_ = syscall.Madvise(mapping, syscall.MADV_RANDOM) // it is only advice
}
