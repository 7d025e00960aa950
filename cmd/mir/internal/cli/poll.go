package cli

import (
	"context"
	"fmt"
	"time"

	"mirnode/internal/base/wait"
)

const (
	// maxWait bounds --wait. DNS changes reach every resolver within a day or two.
	maxWait = 48 * time.Hour
	// FirstPoll is the first pause between the checks of --wait.
	FirstPoll = time.Second
	// SlowestPoll is the longest pause between them.
	SlowestPoll = 30 * time.Second
)

// CheckWait checks the value of --wait.
func CheckWait(wait time.Duration) error {
	if wait < 0 || wait > maxWait {
		return fmt.Errorf("--wait %v: the maximum is %v", wait, maxWait)
	}
	return nil
}

// Sleep waits for d. It returns false if the context ends first.
func Sleep(ctx context.Context, d time.Duration) bool { return wait.For(ctx, d) }
