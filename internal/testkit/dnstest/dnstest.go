// Package dnstest starts DNS servers for tests: BIND as an authoritative server, unbound as a
// validating resolver in front of it, and a server in this process for unusual and invalid answers.
// All listen on free loopback ports, keep their files in the test's folder, and stop at the end of
// the test.
package dnstest

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"mirnode/internal/base/patience"
	"mirnode/internal/testkit/proctest"
	"mirnode/internal/testkit/testtier"
)

const (
	// startTimeout bounds the start of a server, stopTimeout its exit after SIGTERM.
	startTimeout = 20 * time.Second
	stopTimeout  = 10 * time.Second
	// startTries is the number of attempts to start a server, in case another process takes its
	// port.
	startTries = 3
)

// serverProgram returns the path of a DNS server that can work in a temporary folder. An AppArmor
// profile confines the system's service to its own folders, and applies to the installed path. Where
// there is one, the test runs a private copy of the program, and the profile stays as it is.
func serverProgram(t testing.TB, name string) string {
	t.Helper()
	installed := testtier.Program(t, name)
	if _, err := os.Stat("/etc/apparmor.d/" + strings.ReplaceAll(installed[1:], "/", ".")); err != nil {
		return installed
	}
	// If this process wrote the copy, a concurrent fork could keep it open and prevent its start.
	private := filepath.Join(t.TempDir(), name)
	run(t, "cp", installed, private)
	return private
}

// run runs a program, and fails the test with its output if the program fails.
func run(t testing.TB, path string, args ...string) string {
	t.Helper()
	var errors strings.Builder
	cmd := exec.CommandContext(t.Context(), path, args...) //nolint:gosec // the DNSSEC tools, from the system's folders
	cmd.Stderr = &errors
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s %s: %v\n%s", path, strings.Join(args, " "), err, errors.String())
	}
	return string(out)
}

// daemon is a server process.
type daemon struct {
	cmd    *exec.Cmd
	exited chan struct{}

	mu  sync.Mutex
	log strings.Builder // owned by mu
}

// start runs a server until the end of the test. The server is ready when a line of its log
// contains ready. arguments is called for each attempt, because another process may take a port.
func start(t testing.TB, ready, path string, arguments func() []string) {
	t.Helper()
	var last string
	for range startTries {
		d, err := launch(proctest.NewGroup(t), ready, path, arguments()...)
		if err == nil {
			t.Cleanup(func() { d.stop(t) })
			return
		}
		last = err.Error()
	}
	t.Fatal(last)
}

func launch(group proctest.Group, ready, path string, arguments ...string) (*daemon, error) {
	// Not the test's context, whose end would kill the server before SIGTERM.
	cmd := exec.CommandContext(context.Background(), path, arguments...) //nolint:gosec // the system's DNS servers
	d := &daemon{cmd: group.Add(cmd), exited: make(chan struct{})}
	pipe, err := cmd.StderrPipe()
	if err != nil {
		return nil, err
	}
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	up := make(chan struct{})
	go func() {
		defer close(d.exited)
		lines := bufio.NewScanner(pipe)
		seen := false
		for lines.Scan() {
			d.mu.Lock()
			fmt.Fprintln(&d.log, lines.Text())
			d.mu.Unlock()
			if !seen && strings.Contains(lines.Text(), ready) {
				seen = true
				close(up)
			}
		}
		_ = cmd.Wait() // it was stopped, or its log has the error
	}()
	ctx, cancel := context.WithTimeout(context.Background(), patience.Scale(startTimeout))
	defer cancel()
	select {
	case <-up:
		return d, nil
	case <-d.exited:
	case <-ctx.Done():
		_ = cmd.Process.Kill() // it has not started in time
		<-d.exited
	}
	return nil, fmt.Errorf("%s did not start:\n%s", cmd.Path, d.text())
}

func (d *daemon) text() string {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.log.String()
}

func (d *daemon) stop(t testing.TB) {
	_ = d.cmd.Process.Signal(syscall.SIGTERM) // it may have exited already
	timer := time.NewTimer(patience.Scale(stopTimeout))
	defer timer.Stop()
	select {
	case <-d.exited:
	case <-timer.C:
		_ = d.cmd.Process.Kill()
		<-d.exited
	}
	if t.Failed() {
		t.Logf("the log of %s:\n%s", d.cmd.Path, d.text())
	}
}
