//go:build !windows

package keyfile

import (
	"context"
	"os/exec"
)

// These files lead to the terminal even if the standard streams are redirected.
const terminalInput, terminalOutput = "/dev/tty", "/dev/tty"

// shellCommand returns a command that runs the user's command line.
func shellCommand(ctx context.Context, line string) *exec.Cmd {
	return exec.CommandContext(ctx, "/bin/sh", "-c", line) //nolint:gosec // the user's own command
}
