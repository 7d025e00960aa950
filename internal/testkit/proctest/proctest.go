// Package proctest makes sure that the programs which a test starts end with it, together with all
// that they have started.
//
// The programs run in a process group of their own. Its leader is a shell that reads from a pipe
// whose other end only the test binary holds. If that binary dies without cleaning up, as it does
// at Ctrl-C or when `go test` times out, the kernel closes the pipe and the shell kills the group.
package proctest

import (
	"context"
	"os/exec"
	"syscall"
	"testing"
	"time"

	"mirnode/internal/base/patience"
)

// leaderScript survives the SIGTERM with which Command asks a group to stop.
const leaderScript = `trap '' TERM; read -r line; kill -s KILL 0`

// stopTimeout is how long a program may take to stop and to close its output.
const stopTimeout = 15 * time.Second

// Group is a process group that is killed when its test ends. It is safe for concurrent use.
type Group struct {
	ID int // the ID of the process group, which stays reserved until the test ends
}

// NewGroup returns an empty group. Cleanups that are registered later run before it is killed, so
// they can still stop its programs gracefully.
func NewGroup(t testing.TB) Group {
	t.Helper()
	leader := exec.CommandContext(context.Background(), "/bin/sh", "-c", leaderScript)
	leader.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if _, err := leader.StdinPipe(); err != nil { // it stays open until Wait
		t.Fatal(err)
	}
	if err := leader.Start(); err != nil {
		t.Fatal(err)
	}
	g := Group{ID: leader.Process.Pid}
	t.Cleanup(func() {
		_ = syscall.Kill(-g.ID, syscall.SIGKILL) // the group may be empty already
		_ = leader.Wait()                        // it reports that signal
	})
	return g
}

// Add makes a command start in the group, and returns the command.
func (g Group) Add(command *exec.Cmd) *exec.Cmd {
	if command.SysProcAttr == nil {
		command.SysProcAttr = &syscall.SysProcAttr{}
	}
	command.SysProcAttr.Setpgid, command.SysProcAttr.Pgid = true, g.ID
	return command
}

// Command is like [exec.CommandContext], but the command gets a new [Group]. When ctx ends, the
// whole group gets SIGTERM.
func Command(ctx context.Context, t testing.TB, program string, args ...string) *exec.Cmd {
	t.Helper()
	g := NewGroup(t)
	command := g.Add(exec.CommandContext(ctx, program, args...)) //nolint:gosec // the test chooses the program
	command.Cancel = func() error { return syscall.Kill(-g.ID, syscall.SIGTERM) }
	command.WaitDelay = patience.Scale(stopTimeout)
	return command
}
