package cli

import (
	"context"
	"sync"

	"github.com/spf13/cobra"
)

type cleanupsKey struct{}

// withCleanups returns a context for [AtEnd], and a function that runs the clean-ups.
func withCleanups(ctx context.Context) (_ context.Context, finish func()) {
	pending := new(cleanups)
	return context.WithValue(ctx, cleanupsKey{}, pending), func() {
		pending.mutex.Lock()
		defer pending.mutex.Unlock()
		for _, cleanUp := range pending.list {
			cleanUp()
		}
	}
}

type cleanups struct {
	mutex sync.Mutex
	list  []func()
}

// AtEnd has [Run] call a function when the command has ended, even if it has failed or was interrupted.
func AtEnd(cmd *cobra.Command, cleanUp func()) {
	if pending, ok := cmd.Context().Value(cleanupsKey{}).(*cleanups); ok {
		pending.mutex.Lock()
		defer pending.mutex.Unlock()
		pending.list = append(pending.list, cleanUp)
	}
}
