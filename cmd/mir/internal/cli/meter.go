package cli

import (
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"
)

// progressInterval is how often a terminal shows progress.
const progressInterval = 500 * time.Millisecond

// Meter shows progress in one line on the error stream, if that is a terminal. Elsewhere it is
// silent.
type Meter struct {
	out          io.Writer // nil: silent
	began, shown time.Time
}

// NewMeter begins to measure.
func NewMeter(cmd *cobra.Command) *Meter {
	m := &Meter{began: time.Now()}
	if _, on := Terminal(cmd.ErrOrStderr()); on {
		m.out = cmd.ErrOrStderr()
	}
	return m
}

// Seconds returns how long the work has taken so far, never 0.
func (m *Meter) Seconds() float64 { return max(time.Since(m.began).Seconds(), 0.001) }

// Show replaces the line if it is due: some time after the last one, and after quiet from the
// start.
func (m *Meter) Show(quiet time.Duration, line func(seconds float64) string) {
	if m.out == nil || time.Since(m.began) < quiet || time.Since(m.shown) < progressInterval {
		return
	}
	m.shown = time.Now()
	fmt.Fprintf(m.out, "\r\x1b[K%s", line(m.Seconds()))
}

// Clear removes the line.
func (m *Meter) Clear() {
	if !m.shown.IsZero() {
		fmt.Fprint(m.out, "\r\x1b[K")
	}
}
