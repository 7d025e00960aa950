//go:build !windows

package command

import (
	"bytes"
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"mirnode/cmd/mir/internal/cli"
)

//go:generate go test -vet=off . -run TestCommandsPage|TestEveryFlagWithAnEmptyValue -update-commands

var updateCommands = flag.Bool("update-commands", false, "write docs/reference/commands.md and docs/flags.txt")

// TestCommandsPage checks that the reference names every command and flag.
func TestCommandsPage(t *testing.T) {
	root := newRootCommand(cli.Streams{})
	var page strings.Builder
	page.WriteString("# Commands\n\nThis page is generated from the program's help. `mir --help` shows where to " +
		"start, and\n`mir help COMMAND` describes a command with its flags and examples. At a node, this page\n" +
		"also lists the flags of every command. [Exit codes and scripts](scripts.md) has the rules that all\n" +
		"commands share.\n\n" +
		"```text\n" + root.Long + "\n```\n\n| Command | What it does | Subcommands |\n|---|---|---|\n")
	listCommands(&page, root)
	checkGenerated(t, "../../../docs/reference/commands.md", page.String())

	var flags strings.Builder
	flags.WriteString("\n## Flags\n")
	listFlags(&flags, root)
	checkGenerated(t, "../../../docs/flags.txt", flags.String())
}

// listFlags writes a section for the command and for each command below it, with the flags as its help
// shows them. The flags that all commands inherit appear only once.
func listFlags(page *strings.Builder, cmd *cobra.Command) {
	cli.ShowSwitchesPlainly(cmd)
	flags := pflag.NewFlagSet(cmd.Name(), pflag.ContinueOnError)
	flags.AddFlagSet(cmd.LocalFlags())
	cmd.InheritedFlags().VisitAll(func(inherited *pflag.Flag) {
		if cmd.Root().PersistentFlags().Lookup(inherited.Name) == nil {
			flags.AddFlag(inherited)
		}
	})
	if !cmd.HasSubCommands() || cmd.LocalNonPersistentFlags().HasAvailableFlags() {
		usage := strings.TrimSpace(cmd.UseLine() + "\n\n" + flags.FlagUsagesWrapped(100))
		fmt.Fprintf(page, "\n### %s\n\n%s.\n\n```text\n%s\n```\n", cmd.CommandPath(), cmd.Short, usage)
	}
	for _, child := range cmd.Commands() {
		if !child.Hidden {
			listFlags(page, child)
		}
	}
}

func checkGenerated(t *testing.T, path, want string) {
	t.Helper()
	if *updateCommands {
		if err := os.WriteFile(path, []byte(want), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if got, err := os.ReadFile(path); err != nil || string(got) != want {
		t.Errorf("%s is out of date (%v): run `go generate ./cmd/mir/command`", path, err)
	}
}

// listCommands writes a row for each command of the program, and for each deeper command that has
// subcommands. A row names the subcommands that have no row of their own.
func listCommands(page *strings.Builder, parent *cobra.Command) {
	for _, cmd := range parent.Commands() {
		if cmd.Hidden || parent.HasParent() && !cmd.HasSubCommands() {
			continue
		}
		var names []string
		for _, child := range cmd.Commands() {
			if !child.Hidden && !child.HasSubCommands() {
				names = append(names, "`"+child.Name()+"`")
			}
		}
		fmt.Fprintf(page, "| `%s` | %s | %s |\n", cmd.CommandPath(), cmd.Short, strings.Join(names, ", "))
		listCommands(page, cmd)
	}
}

// TestHelpShowsTheFirstSteps also notices a renamed command, which the help would leave out.
func TestHelpShowsTheFirstSteps(t *testing.T) {
	var out bytes.Buffer
	if code := Run(t.Context(), []string{"--help"}, cli.Streams{Out: &out, Err: &out}); code != 0 {
		t.Fatalf("mir --help exited with %d:\n%s", code, &out)
	}
	first, all, _ := strings.Cut(out.String(), "All commands:")
	for _, steps := range firstSteps {
		for _, path := range steps.commands {
			if !strings.Contains(first, "\n  "+path+"  ") {
				t.Errorf("mir --help does not begin with %q:\n%s", path, first)
			}
		}
	}
	for _, cmd := range newRootCommand(cli.Streams{}).Commands() {
		if !strings.Contains(all, "  "+cmd.Name()) {
			t.Errorf("mir --help does not name %q:\n%s", cmd.Name(), all)
		}
	}
}

func TestHelpListsSwitchesByTheirNamesAlone(t *testing.T) {
	for _, line := range []string{"--help", "assert --help", "help claim verify"} {
		var out bytes.Buffer
		Run(t.Context(), strings.Fields(line), cli.Streams{Out: &out, Err: &out})
		if help := out.String(); !strings.Contains(help, "--json  ") || strings.Contains(help, "true|false") {
			t.Errorf("mir %s printed\n%s\nwant --json and the other switches without values", line, help)
		}
	}
}
