//go:build unix

package cli

import "golang.org/x/sys/unix"

// ownTerminal leads to the terminal even if all output is redirected.
const ownTerminal = "/dev/tty"

// isInForeground reports whether the process may read from a terminal. A job in the background would be stopped.
func isInForeground(terminal int) bool {
	foreground, err := unix.IoctlGetInt(terminal, unix.TIOCGPGRP)
	own, _ := unix.Getpgid(0) // it cannot fail for the process itself
	return err == nil && foreground == own
}
