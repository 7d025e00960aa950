package cluster

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"time"

	"mirnode/internal/base/wait"
)

// suspendWithin bounds the wait for SIGSTOP to take effect.
const suspendWithin = 5 * time.Second

// awaitSuspended waits until SIGSTOP has taken effect. One thread has to handle the signal first, and on a
// busy machine the others can answer a request meanwhile. It returns at once on a system without /proc.
func awaitSuspended(pid int) {
	ctx, cancel := context.WithTimeout(context.Background(), suspendWithin)
	defer cancel()
	for {
		status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
		if err != nil || bytes.Contains(status, []byte("\nState:\tT")) || !wait.For(ctx, time.Millisecond) {
			return
		}
	}
}
