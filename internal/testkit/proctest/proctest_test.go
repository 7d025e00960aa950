package proctest_test

import (
	"bufio"
	"context"
	"io"
	"os"
	"os/exec"
	"testing"
	"time"

	"mirnode/internal/base/patience"
	"mirnode/internal/testkit/proctest"
)

// These scripts leave a program running in the background, which keeps their output open. The
// second one cannot be stopped gracefully.
const (
	leaves   = `sleep 300 & echo started; wait`
	stubborn = `trap '' TERM; ` + leaves
)

// start starts a command and waits for its first line. It returns a function that waits until every
// process that shares the command's output has ended.
func start(t *testing.T, command *exec.Cmd) (awaitEnd func()) {
	t.Helper()
	output, writer, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { output.Close() })
	output.SetReadDeadline(time.Now().Add(patience.Scale(30 * time.Second)))
	command.Stdout = writer
	if err := command.Start(); err != nil {
		t.Fatal(err)
	}
	writer.Close()
	if line, err := bufio.NewReader(output).ReadString('\n'); line != "started\n" {
		t.Fatalf("the command printed %q (%v), want started", line, err)
	}
	return func() {
		t.Helper()
		if _, err := io.Copy(io.Discard, output); err != nil {
			t.Fatalf("a process is still running: %v", err)
		}
		command.Wait()
	}
}

func TestProgramsEndWithTheirContext(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	awaitEnd := start(t, proctest.Command(ctx, t, "sh", "-c", leaves))
	cancel()
	awaitEnd()
}

func TestProgramsEndWithTheirTest(t *testing.T) {
	var awaitEnd func()
	t.Run("a test that stops nothing", func(inner *testing.T) {
		awaitEnd = start(t, proctest.Command(inner.Context(), inner, "sh", "-c", stubborn))
	})
	awaitEnd()
}

func TestProgramsEndWithTheTestBinary(t *testing.T) {
	const variable = "PROCTEST_CHILD"
	if os.Getenv(variable) != "" {
		shell := proctest.Command(t.Context(), t, "sh", "-c", stubborn)
		shell.Stdout = os.Stdout
		t.Fatal("the shell ended before this binary was killed:", shell.Run())
	}
	child := exec.CommandContext(t.Context(), os.Args[0], "-test.run", "^"+t.Name()+"$")
	child.Env = append(os.Environ(), variable+"=1")
	awaitEnd := start(t, child)
	child.Process.Kill()
	awaitEnd()
}
