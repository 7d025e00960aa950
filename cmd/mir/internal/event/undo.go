package event

import (
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/issuer"
	"mirnode/internal/base/amount"
)

const lastRun = "last"

func newUndoCommand() *cobra.Command {
	var name string
	var yes bool
	cmd := &cobra.Command{
		Use:   "undo --run last",
		Short: "Remove the private events that a wrong list has stored",
		Long: "Shows when the list was sent and how many events it stored, and asks before it removes them. Unlike\n" +
			"erased events, they can be sent again. Each list that has stored private events is a run. Without\n" +
			"--run, the command lists the latest runs. The API key needs the scope manage.\n\n" +
			"Public events cannot be undone. docs/guides/something-went-wrong.md says how to erase them.",
		Example: "  mir events undo --run last",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			identity, home, err := issuer.Home(cmd, true)
			if err != nil {
				return err
			}
			path := "/issuers/" + identity.IssuerID + "/events/runs"
			list, _, err := cli.Get[client.EventRuns](home, path)
			if err != nil {
				return err
			}
			if name == "" && cli.WantsJSON(cmd) {
				return cli.PrintJSON(cmd, list)
			}
			if name == lastRun && sendsPublic(home, identity.IssuerID) {
				cli.Note(cmd, "Your events are public now, so the last list may not be among the runs.")
				name = ""
			}
			i, err := chooseRun(cmd, list.Runs, name)
			if err != nil {
				return err
			}
			run := list.Runs[i]
			if err := home.BeforeWriting(); err != nil {
				return err
			}
			if run.UndoneAt.IsZero() {
				if err := confirmUndo(cmd, run, yes); err != nil {
					return err
				}
			}
			return cli.Show(home, http.MethodPost, path+"/"+run.ID+"/undo", nil,
				func(undone *client.UndoneEvents) error {
					return printUndone(cmd, list.Runs[i:], undone.Removed)
				})
		},
	}
	cmd.Flags().StringVar(&name, "run",
		"", `"last" for the latest list that has stored a private event, or the ID of a run`)
	cmd.Flags().BoolVar(&yes, "yes", false, "do not ask")
	issuer.AddIssuerFlags(cmd)
	return cmd
}

// sendsPublic reports whether the home says that the issuer's new events are public.
func sendsPublic(home *cli.Client, issuer string) bool {
	keys, _, err := cli.Get[client.EventKeys](home, "/issuers/"+issuer+"/events/key")
	return err == nil && keys.Visibility == client.EventsPublic
}

// chooseRun returns the index of the run that the user has named. Otherwise it lists the runs.
func chooseRun(cmd *cobra.Command, runs []client.EventRun, name string) (int, error) {
	const others = "Public events, and lists from before version 1.0, can only be erased: " +
		"see docs/guides/something-went-wrong.md."
	if len(runs) == 0 {
		return 0, cli.Rejected(cli.WithHint("the node has no run of private events to undo", others))
	}
	if name == lastRun {
		return 0, nil
	}
	if i := slices.IndexFunc(runs, func(run client.EventRun) bool { return run.ID == name }); i >= 0 {
		return i, nil
	}
	for _, run := range runs {
		events := amount.Count(run.Events, "event")
		if !run.UndoneAt.IsZero() {
			events += ", undone"
		}
		cli.Note(cmd, "%s  %s  %s", cli.Printable(run.ID), cli.FormatTime(run.SentAt), events)
	}
	if name != "" {
		return 0, cli.WithHint("--run names none of these runs", others)
	}
	return 0, cli.WithHint("choose one of these runs with --run ID", others)
}

// confirmUndo says what would be removed, and returns an error unless the user agrees.
func confirmUndo(cmd *cobra.Command, run client.EventRun, yes bool) error {
	cli.Note(cmd, "The list of %s has stored %s. Undoing it also removes those that a later list has only repeated.",
		cli.FormatTime(run.SentAt), amount.Count(run.Events, "private event"))
	if yes {
		return nil
	}
	if !cli.Attended(cmd) {
		return cli.WithHint("nothing was removed, because there is no terminal to confirm it at",
			fmt.Sprintf("To remove them, run: mir events undo --run %s --yes", cli.Printable(run.ID)))
	}
	agreed, err := cli.Confirm(cmd, "Remove them?")
	if err == nil && !agreed {
		return cli.Rejected(errors.New("nothing was removed"))
	}
	return err
}

// printUndone reports on the first of some runs. A list that was sent in two attempts is two runs, so it
// also names the run before.
func printUndone(cmd *cobra.Command, runs []client.EventRun, removed int) error {
	if !runs[0].UndoneAt.IsZero() {
		return cli.Print(cmd, "The list of %s has already been undone.\n", cli.FormatTime(runs[0].SentAt))
	}
	if len(runs) > 1 && runs[1].UndoneAt.IsZero() {
		cli.Note(cmd, "The list of %s stays, with %s. If that was wrong too, run: mir events undo --run %s",
			cli.FormatTime(runs[1].SentAt), amount.Count(runs[1].Events, "event"), cli.Printable(runs[1].ID))
	}
	return cli.Print(cmd, "The node has removed %s. Now send the right list.\n", amount.Count(removed, "event"))
}
