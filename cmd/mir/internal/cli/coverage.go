package cli

import (
	"strings"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/internal/reading/words"
)

// NoteCoverage warns if the node is out of date, or has lost touch with a home that its answer depends on.
func NoteCoverage(cmd *cobra.Command, c *client.Coverage) {
	switch {
	case c.OutOfDate():
		Note(cmd, "warning: %s", words.Coverage(c))
	case c != nil && len(c.StaleHomes) > 0:
		Note(cmd, "warning: This node has lost touch with %s, so it may have missed a withdrawal.",
			Printable(strings.Join(c.StaleHomes, ", ")))
	}
}

// NoteListCoverage tells the user what a list or a count may lack, if any node could add records to it.
// It reports whether there was anything to tell.
func NoteListCoverage(cmd *cobra.Command, c *client.Coverage) bool {
	notice := words.Coverage(c)
	if c.OutOfDate() {
		notice = "warning: " + notice
	}
	if notice != "" {
		Note(cmd, "%s", notice)
	}
	return notice != ""
}
