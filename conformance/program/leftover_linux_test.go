package program_test

import (
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"mirnode/conformance/program"
	"mirnode/internal/base/patience"
)

// aPipe makes and opens a named pipe. Reading from it ends once keep is closed and no other process
// holds it open.
func aPipe(t *testing.T) (path string, pipe, keep *os.File) {
	t.Helper()
	path = filepath.Join(t.TempDir(), "pipe")
	if err := syscall.Mkfifo(path, 0o600); err != nil {
		t.Fatal(err)
	}
	pipe, err := os.OpenFile(path, os.O_RDONLY|syscall.O_NONBLOCK, 0)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = pipe.Close() })
	keep, keepErr := os.OpenFile(path, os.O_WRONLY, 0)
	// otherwise a failure takes a minute
	if err := errors.Join(keepErr, pipe.SetReadDeadline(time.Now().Add(patience.Scale(20*time.Second)))); err != nil {
		t.Fatal(err)
	}
	return path, pipe, keep
}

// ended waits until no process holds a pipe, and checks that one did.
func ended(t *testing.T, pipe io.Reader) {
	t.Helper()
	if output, err := io.ReadAll(pipe); err != nil || string(output) != "held" {
		t.Errorf("the process lives on, or never lived: %q, %v", output, err)
	}
}

// TestDaemonsAreKilled: a process in a session of its own is killed with the program that started it,
// and reported.
func TestDaemonsAreKilled(t *testing.T) {
	path, pipe, keep := aPipe(t)
	f := verifier(t, fakeLine(t, "daemon", path), program.Options{}).Verify(t.Context(), aCase(t, "claim-schema/ordinary"))
	check(t, f, "")
	if output := string(f.Exchanges[0].Received); !strings.Contains(output, "left behind, and that were ended: 1") {
		t.Errorf("the exchange says %q", output)
	}
	_ = keep.Close()
	ended(t, pipe)
}

// TestProgramsEndWithTheSuite: this also holds if the suite is killed, and can do nothing more.
func TestProgramsEndWithTheSuite(t *testing.T) {
	path, pipe, keep := aPipe(t)
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	suite := exec.CommandContext(t.Context(), self, "fake", "suite", path)
	suite.Env = append(os.Environ(), "TMPDIR="+t.TempDir()) // its folder remains
	if err := suite.Start(); err != nil {
		t.Fatal(err)
	}
	first := make([]byte, 1)
	_, err = pipe.Read(first)
	_ = keep.Close()
	_ = suite.Process.Kill()
	_ = suite.Wait()
	if err != nil {
		t.Fatal(err)
	}
	ended(t, io.MultiReader(strings.NewReader(string(first)), pipe))
}
