package cluster

import (
	"os/exec"
	"testing"

	"golang.org/x/sync/errgroup"
)

// repeatWhileProcessesStart calls step until it fails, or until 200 processes have run. Each of them
// has copies of all open files and sockets until it runs its program.
func repeatWhileProcessesStart(t *testing.T, step func() error) error {
	t.Helper()
	var starting errgroup.Group
	done := make(chan struct{})
	starting.Go(func() error {
		defer close(done)
		for range 200 {
			if err := exec.CommandContext(t.Context(), "true").Run(); err != nil {
				return err
			}
		}
		return nil
	})
	defer func() {
		if err := starting.Wait(); err != nil {
			t.Error(err)
		}
	}()
	for {
		if err := step(); err != nil {
			return err
		}
		select {
		case <-done:
			return nil
		default:
		}
	}
}

// Start locks its folder again at once if another program has taken one of its ports.
func TestAnUnlockedFolderIsFreeWhileProcessesStart(t *testing.T) {
	dir := t.TempDir()
	err := repeatWhileProcessesStart(t, func() error {
		unlock, err := lockFolder(dir)
		if err == nil {
			unlock()
		}
		return err
	})
	if err != nil {
		t.Errorf("locking a folder after unlocking it: got %q, want no error", err)
	}
}
