package command

import "github.com/spf13/cobra"

// addServerCommands adds none: a node needs Unix's signals, sockets and locks.
func addServerCommands(root, _ *cobra.Command) {
	root.Long += "\n\nOn Windows, only the tools are available. To run a node or a cluster, use WSL."
}
