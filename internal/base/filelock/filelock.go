//go:build !windows

// Package filelock marks a file or folder as being in use, until it is released or the process ends.
// On a file system without locks, nothing is ever in use.
package filelock

import (
	"errors"
	"os"
	"syscall"
)

// Take locks an open file without waiting. It returns false if somebody else has the lock.
func Take(file *os.File) bool {
	return !errors.Is(syscall.Flock(int(file.Fd()), syscall.LOCK_EX|syscall.LOCK_NB), syscall.EWOULDBLOCK)
}

// Release unlocks and closes a file to which nothing was written. Closing it is not enough, because a
// child process has a copy of it until it runs its program.
func Release(file *os.File) {
	_ = syscall.Flock(int(file.Fd()), syscall.LOCK_UN)
	_ = file.Close()
}

// Taken reports whether somebody has locked the file. It returns false if the file cannot be opened.
func Taken(path string) bool {
	file, err := os.Open(path)
	if err != nil {
		return false
	}
	defer Release(file)
	return !Take(file)
}
