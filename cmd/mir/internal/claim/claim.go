// Package claim has the commands for claims, `mir claim`, and for their subjects, `mir subject`.
package claim

import (
	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
)

// NewCommand returns `mir claim`.
func NewCommand() *cobra.Command {
	return cli.Group("claim", "Create, sign, verify, submit and look up claims",
		newClaimNewCommand(),
		newClaimSignCommand(),
		newClaimVerifyCommand(),
		newClaimCanonicalCommand(),
		newClaimSubmitCommand(),
		newClaimGetCommand(),
		newClaimListCommand(),
	)
}
