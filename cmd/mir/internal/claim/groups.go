package claim

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/format/eventlist"
)

// showGroups shows a person the columns that divide a table's events into groups, before any event is
// signed. It then asks whether to go on. A script is not stopped, because most honest exports have
// such a column.
func showGroups(cmd *cobra.Command, table *eventlist.Table) error {
	_, watched := cli.Terminal(cmd.ErrOrStderr())
	if (!watched && !DryRun(cmd)) || cli.SaidYes(cmd) {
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
	if DryRun(cmd) || !cli.MayAsk(cmd) {
		return nil
	}
	agreed, err := cli.Confirm(cmd, "Claims are permanent. Sign the events of all these groups?")
	if err != nil || agreed {
		return err
	}
	return cli.Rejected(cli.WithHint("nothing was signed",
		"Choose the rows with --where, or sign all of them without this question with --"+cli.FlagYes+"."))
}
