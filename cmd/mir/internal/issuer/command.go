package issuer

import (
	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
)

// AtHomeOfKey completes a command that asks the home of the issuer whose API key is set up or named.
func AtHomeOfKey(cmd *cobra.Command, run func(cmd *cobra.Command, home *cli.Client, args []string) error) *cobra.Command {
	if cmd.Args == nil {
		cmd.Args = cobra.NoArgs
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		home, err := HomeOfKey(cmd)
		if err != nil {
			return err
		}
		return run(cmd, home, args)
	}
	AddHomeFlags(cmd)
	return cmd
}
