package command

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
)

// firstSteps has the commands that each kind of user needs first, in the order of their use.
var firstSteps = []struct {
	task     string
	commands []string
}{
	{"Verify something", []string{"lookup", "mirror", "assertion verify", "claim verify"}},
	{"Sign or deny files", []string{"issuer new", "issuer verify-domain", "assert"}},
	{"Send a shop's events", []string{"issuer events start", "events send", "history"}},
	{"Run a node", []string{"setup", "node", "status", "backup"}},
	{"Try MIR, or test an implementation", []string{"cluster", "conformance"}},
}

const conventions = `Data goes to standard output, and messages and errors go to standard error. With --json, results
are JSON, and an error is one line of JSON: {"error":…,"hint":…}. A verdict also has a "code".

Exit codes: 0 accepted or done, 1 rejected or not found, 2 misuse, 3 not reachable.
mir conformance also uses 4, which means that only SHOULDs failed.`

// showFirstSteps makes the root's help lead with firstSteps, and only name the other commands. It
// must be called after all commands have been added.
func showFirstSteps(root *cobra.Command) {
	usualHelp := root.HelpFunc()
	root.SetHelpFunc(func(cmd *cobra.Command, args []string) {
		cli.ShowSwitchesPlainly(cmd)
		if cmd != root {
			usualHelp(cmd, args)
			return
		}
		_, _ = fmt.Fprint(cmd.OutOrStdout(), rootHelp(root)) // help has no way to report an error
	})
}

func rootHelp(root *cobra.Command) string {
	var help strings.Builder
	help.WriteString(root.Short + ".\n\nUsage:\n  mir [command]\n")
	for _, steps := range firstSteps {
		heading := "\n" + steps.task + ":\n"
		for _, path := range steps.commands {
			// Find fails for the commands that Windows lacks.
			if cmd, rest, err := root.Find(strings.Fields(path)); err == nil && len(rest) == 0 {
				fmt.Fprintf(&help, "%s  %-21s %s\n", heading, path, cmd.Short)
				heading = ""
			}
		}
	}
	help.WriteString("\nAll commands:\n")
	var names []string
	for _, cmd := range root.Commands() {
		if !cmd.Hidden {
			names = append(names, cmd.Name())
		}
	}
	for line := range slices.Chunk(names, 10) {
		help.WriteString("  " + strings.Join(line, "  ") + "\n")
	}
	help.WriteString("\nRun \"mir help COMMAND\" for details, or open /manual at any node.\n")
	fmt.Fprintf(&help, "\nFlags:\n%s\n%s\n", root.LocalFlags().FlagUsages(), root.Long)
	return help.String()
}
