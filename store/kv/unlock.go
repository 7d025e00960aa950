//go:build !windows

package kv

import "syscall"

func unlock(fd uintptr) error { return syscall.Flock(int(fd), syscall.LOCK_UN) }
