//go:build unix

package main

import (
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"mirnode/internal/testkit/proctest"
	"mirnode/internal/testkit/testtier"
)

func TestAnInterruptedCommandDiesOfItsSignal(t *testing.T) {
	testtier.Long(t)
	// A shell's background job ignores SIGINT, and children inherit that unless the signal is caught.
	caught := make(chan os.Signal, 1)
	signal.Notify(caught, os.Interrupt)
	defer signal.Stop(caught)
	for _, cause := range []syscall.Signal{syscall.SIGINT, syscall.SIGTERM} {
		var messages strings.Builder
		command := proctest.Command(t.Context(), t, "mir", "hash", "-")
		command.Stderr = &messages
		input, err := command.StdinPipe()
		if err != nil {
			t.Fatal(err)
		}
		if err := command.Start(); err != nil {
			t.Fatal(err)
		}
		// This is more than a pipe holds, so the command is at work when the write returns.
		if _, err := input.Write(make([]byte, 2<<20)); err != nil {
			t.Fatal(err)
		}
		if err := command.Process.Signal(cause); err != nil {
			t.Fatal(err)
		}
		err = command.Wait()
		if deathOf(command.ProcessState) != cause || !strings.Contains(messages.String(), "interrupted") {
			t.Errorf("mir hash ends with %v and says %q, want a message and the signal %v", err, &messages, cause)
		}
	}
}

func TestAClosedPipeEndsACommand(t *testing.T) {
	testtier.Long(t)
	t.Parallel()
	command := proctest.Command(t.Context(), t, "mir", "version")
	syscall.ForkLock.Lock() // another test's child must not hold the pipe open
	var pipe [2]int
	err := syscall.Pipe(pipe[:])
	if err == nil {
		syscall.CloseOnExec(pipe[1])
		err = syscall.Close(pipe[0])
	}
	syscall.ForkLock.Unlock()
	if err != nil {
		t.Fatal(err)
	}
	output := os.NewFile(uintptr(pipe[1]), "pipe")
	defer output.Close()
	command.Stdout = output
	if err := command.Run(); deathOf(command.ProcessState) != syscall.SIGPIPE {
		t.Errorf("mir version ends with %v, want SIGPIPE", err)
	}
}

func TestANodeSurvivesAHangupBeforeItHasItsSettings(t *testing.T) {
	testtier.Long(t)
	t.Parallel()
	settings := filepath.Join(t.TempDir(), "node.yaml")
	if err := syscall.Mkfifo(settings, 0o600); err != nil {
		t.Fatal(err)
	}
	const script = `mir node --config "$0" &
exec 3> "$0"
kill -HUP $!
echo 'no_such_setting: 1' >&3
exec 3>&-
wait $!`
	command := proctest.Command(t.Context(), t, "/bin/sh", "-c", script, settings)
	if out, err := command.CombinedOutput(); !strings.Contains(string(out), "no_such_setting") {
		t.Errorf("the node ends with %v and says %q, want it to read its settings", err, out)
	}
}

// deathOf returns the signal of which a process has died, or -1.
func deathOf(state *os.ProcessState) syscall.Signal { return state.Sys().(syscall.WaitStatus).Signal() }
