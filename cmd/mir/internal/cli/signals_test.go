//go:build unix

package cli_test

import (
	"context"
	"fmt"
	"os"
	"strings"
	"syscall"
	"testing"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/testkit/proctest"
	"mirnode/internal/testkit/testtier"
)

// GNU timeout sends SIGTERM to its child, and then to their process group.
func TestACommandCleansUpAfterADoubledSIGTERM(t *testing.T) {
	const asCommand = "TEST_DOUBLED_SIGTERM"
	if os.Getenv(asCommand) != "" {
		cli.KeepRepeatWindowOpen()
		cli.Main(func(ctx context.Context) int {
			for range 1000 { // a single repeat could still be on its way when the command ends
				if err := syscall.Kill(os.Getpid(), syscall.SIGTERM); err != nil {
					return cli.ExitMisuse
				}
				<-ctx.Done()
			}
			fmt.Fprintln(os.Stdout, "cleaned up")
			return 0
		})
	}
	testtier.Long(t)
	command := proctest.Command(t.Context(), t, os.Args[0], "-test.run=^"+t.Name()+"$")
	command.Env = append(os.Environ(), asCommand+"=1")
	if output, err := command.CombinedOutput(); err == nil || !strings.Contains(string(output), "cleaned up") {
		t.Errorf("the command ends with %v and says %q, want it to clean up and die of the signal", err, output)
	}
}
