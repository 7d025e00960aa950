package cluster

import (
	"errors"
	"os"
	"syscall"
)

// errLocked reports that another process holds the lock.
var errLocked = errors.New("locked by another process")

// lockFile takes the lock file at path for this process. If another has it, it waits, or returns
// errLocked. The kernel releases the lock when the process ends, however it ends.
func lockFile(path string, waits bool) (unlock func(), err error) {
	how := syscall.LOCK_EX
	if !waits {
		how |= syscall.LOCK_NB
	}
	file, err := os.OpenFile(path, os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return nil, err
	}
	for {
		err = syscall.Flock(int(file.Fd()), how)
		if !errors.Is(err, syscall.EINTR) {
			break
		}
	}
	if err != nil {
		_ = file.Close()
		if errors.Is(err, syscall.EWOULDBLOCK) {
			err = errLocked
		}
		return nil, err
	}
	return func() {
		// Closing is not enough: a child process has a copy of the file until it runs its program.
		_ = syscall.Flock(int(file.Fd()), syscall.LOCK_UN)
		_ = file.Close()
	}, nil
}
