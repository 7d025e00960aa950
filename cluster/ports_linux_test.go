package cluster

import (
	"net/netip"
	"os/exec"
	"testing"

	"golang.org/x/sync/errgroup"
)

// A process that is being started has copies of all open sockets until it runs its program. The
// socket with which a port was tried must not be among them, or the port would still be in use.
func TestAChosenPortIsFreeWhileProcessesStart(t *testing.T) {
	run := func() error { return exec.CommandContext(t.Context(), "true").Run() }
	// Before its first process, Go forks once without the lock. Start tries again after such a clash.
	if err := run(); err != nil {
		t.Fatal(err)
	}
	var starting errgroup.Group
	done := make(chan struct{})
	starting.Go(func() error {
		defer close(done)
		for range 200 {
			if err := run(); err != nil {
				return err
			}
		}
		return nil
	})
	at, err := freePort(localhost, map[netip.AddrPort]bool{})
	for running := true; running && err == nil; {
		select {
		case <-done:
			running = false
		default:
			err = tryPort(at)
		}
	}
	if err != nil {
		t.Error(err)
	}
	if err := starting.Wait(); err != nil {
		t.Error(err)
	}
}
