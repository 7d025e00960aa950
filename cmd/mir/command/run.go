// Package command is the command line of mir. commands.go lists the commands, and each package below
// this one has those of one subject. Package cli has what they share.
//
// cmd/mir only calls [Run], so a test can run the same commands in its own process.
package command

import (
	"context"

	"mirnode/cmd/mir/internal/cli"
)

// Run executes one command line, given without the program's name, and returns the exit code. The
// command reads the process's environment, unless ctx has one from [cli.WithEnvironment].
func Run(ctx context.Context, args []string, s cli.Streams) int {
	return cli.Run(cli.WithContacts(ctx), newRootCommand(s), args)
}
