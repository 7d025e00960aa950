package cluster

import (
	"os/exec"
	"testing"

	"mirnode/internal/base/freeport"
)

// A process that is being started has copies of all open sockets until it runs its program. The
// socket with which a port was tried must not be among them, or the port would still be in use.
func TestAChosenPortIsFreeWhileProcessesStart(t *testing.T) {
	// Before its first process, Go forks once without the lock. Start tries again after such a clash.
	if err := exec.CommandContext(t.Context(), "true").Run(); err != nil {
		t.Fatal(err)
	}
	at, err := freeport.Reserve(localhost)
	if err != nil {
		t.Fatal(err)
	}
	if err := repeatWhileProcessesStart(t, func() error { return freeport.Check(at) }); err != nil {
		t.Errorf("freeport.Check(%s) = %q, want no error", at, err)
	}
}
