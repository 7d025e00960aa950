package claim

import (
	"bufio"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/format/eventlist"
)

// showGroups shows a person the columns that divide a table's events into groups, before any event is
// signed. It asks whether to go on only if all three streams are a terminal, so that neither a
// scheduled job nor a pipeline ever waits for an answer.
func showGroups(cmd *cobra.Command, table *eventlist.Table) error {
	_, watched := cli.Terminal(cmd.ErrOrStderr())
	if !watched && !DryRun(cmd) || cli.Flag(cmd, flagYes) == "true" {
		return nil
	}
	divisions, err := table.Divisions()
	if err != nil || len(divisions) == 0 {
		return explained(err)
	}
	cli.Note(cmd, "These columns are not part of the events, but divide them into groups:")
	for _, d := range divisions {
		counts := make([]string, len(d.Groups))
		for i, group := range d.Groups {
			counts[i] = fmt.Sprintf("%s (%d)", group.Value, group.Count)
		}
		cli.Note(cmd, "  %.80s: %s", d.Column, strings.Join(counts, ", "))
	}
	cli.Note(cmd, "If a group does not belong, such as refunds, choose the other rows with --where COLUMN=VALUE.")
	_, typed := cli.Terminal(cmd.InOrStdin())
	_, shown := cli.Terminal(cmd.OutOrStdout())
	if DryRun(cmd) || !typed || !shown {
		return nil
	}
	return askToGoOn(cmd)
}

// askToGoOn returns an error unless the person at the terminal answers yes.
func askToGoOn(cmd *cobra.Command) error {
	fmt.Fprint(cmd.ErrOrStderr(), "Claims are permanent. Sign the events of all these groups? [y/N] ")
	answers := make(chan string, 1)
	go func() { // a terminal read cannot be cancelled, so the goroutine may stay
		answer, _ := bufio.NewReader(cmd.InOrStdin()).ReadString('\n') // no answer means no
		answers <- strings.ToLower(strings.TrimSpace(answer))
	}()
	select {
	case <-cmd.Context().Done():
		return cli.ErrInterrupted
	case answer := <-answers:
		if answer == "y" || answer == "yes" {
			return nil
		}
	}
	return cli.Rejected(cli.WithHint("nothing was signed",
		"Choose the rows with --where, or sign all of them without this question with --"+flagYes+"."))
}
