//go:build !windows

package command

import (
	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/bench"
	"mirnode/cmd/mir/internal/cluster"
	"mirnode/cmd/mir/internal/conformance"
	"mirnode/cmd/mir/internal/node"
)

// addServerCommands adds the commands that run nodes, or look after one.
func addServerCommands(root, admin *cobra.Command) {
	root.AddCommand(
		node.NewCommand(), node.NewSetupCommand(), node.NewStatusCommand(), node.NewHealthCommand(),
		node.NewBackupCommand(), node.NewRestoreCommand(), node.NewStoreCommand(), node.NewMirrorCommand(),
		cluster.NewCommand(), conformance.NewCommand(), bench.NewCommand(),
	)
	admin.AddCommand(node.NewAdminCommands()...)
	admin.AddCommand(node.NewWithholdCommands()...)
}
