package cli

import (
	"context"
	"sync"

	"github.com/spf13/cobra"

	"mirnode/internal/base/progress"
)

// ShowProgress runs some work, and meanwhile shows its stages in a [Meter]. The work must print nothing.
func ShowProgress(cmd *cobra.Command, work func(context.Context) error) error {
	ctx, tracker := progress.Track(cmd.Context())
	showing, stop := context.WithCancel(ctx)
	var display sync.WaitGroup
	display.Go(func() {
		meter := NewMeter(cmd)
		defer meter.Clear()
		for Sleep(showing, progressInterval) {
			meter.Show(0, func(float64) string { return tracker.String() })
		}
	})
	defer display.Wait()
	defer stop()
	return work(ctx)
}
