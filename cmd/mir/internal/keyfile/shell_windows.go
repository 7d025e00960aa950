package keyfile

import (
	"context"
	"os/exec"
	"syscall"
)

// These files lead to the terminal even if the standard streams are redirected.
const terminalInput, terminalOutput = "CONIN$", "CONOUT$"

// shellCommand returns a command that runs the user's command line. cmd.exe does not understand the
// backslashes with which Go escapes quotation marks, so it gets the line unchanged. With /S, it removes
// just the outer pair of quotation marks.
func shellCommand(ctx context.Context, line string) *exec.Cmd {
	command := exec.CommandContext(ctx, "cmd")
	command.SysProcAttr = &syscall.SysProcAttr{CmdLine: `cmd /S /C "` + line + `"`}
	return command
}
