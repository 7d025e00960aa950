// Package command is the command line of mir. commands.go lists the commands. Each package in
// cmd/mir/internal has the commands of one subject, and package cli there has what they share.
//
// The program only calls [Run], so a test anywhere in the module can run the same commands in its
// own process. That is why this package is not internal.
//
// This package may change in any release, because it is not one of the promised packages that
// docs/reference/versions.md lists.
package command

import (
	"context"

	"mirnode/cmd/mir/internal/cli"
)

// Run executes one command line, given without the program's name, and returns the exit code. The
// command reads the process's environment, unless ctx has one from [WithEnvironment].
func Run(ctx context.Context, args []string, s Streams) int {
	return cli.Run(cli.WithContacts(ctx), newRootCommand(s), args)
}
