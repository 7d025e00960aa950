package cli

import (
	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/words"
)

// NoteCoverage warns if the node says that its answer may lack records.
func NoteCoverage(cmd *cobra.Command, c *client.Coverage) {
	if c.Incomplete() {
		Note(cmd, "warning: %s", words.Coverage(c))
	}
}
