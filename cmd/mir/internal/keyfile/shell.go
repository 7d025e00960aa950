//go:build !windows

package keyfile

import (
	"context"
	"os/exec"
)

// shellCommand returns a command that runs the user's command line.
func shellCommand(ctx context.Context, line string) *exec.Cmd {
	return exec.CommandContext(ctx, "/bin/sh", "-c", line) //nolint:gosec // the user's own command
}
