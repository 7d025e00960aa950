// Command mir runs a node, starts a cluster on one machine, and creates, signs, verifies, submits
// and looks up claims and assertions.
//
// Exit codes are the same for every command: 0 accepted or done, 1 rejected or not found, 2 misuse,
// 3 not reachable. mir conformance also has 4: only SHOULD requirements failed.
package main

import (
	"context"
	"os"

	"mirnode/cmd/mir/command"
	"mirnode/cmd/mir/internal/cli"
	_ "mirnode/cmd/mir/internal/earlyhangup" // a starting node survives SIGHUP
)

func main() {
	cli.Main(func(ctx context.Context) int {
		return command.Run(ctx, os.Args[1:], cli.Streams{In: os.Stdin, Out: os.Stdout, Err: os.Stderr})
	})
}
