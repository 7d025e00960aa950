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
	"mirnode/cmd/mir/internal/runs"
	"mirnode/internal/base/amount"
)

func newUndoCommand() *cobra.Command {
	var name string
	cmd := &cobra.Command{
		Use:   "undo --run RUN",
		Short: "Remove the private events that a wrong list has stored",
		Long: "Shows who sent the list, when, and how many events it stored, and asks before it removes them. Unlike\n" +
			"erased events, they can be sent again. Each list that has stored private events is a run, wherever it\n" +
			"was sent, and `mir issuer runs` lists them. The API key needs the scope manage.\n\n" +
			"Public events cannot be undone. docs/guides/something-went-wrong.md says how to erase them.",
		Example: "  mir events undo --run last",
		Args:    cobra.MatchAll(runs.RefuseID, cobra.NoArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			identity, node, err := issuer.Home(cmd, true)
			if err != nil {
				return err
			}
			return undo(runs.Home{Command: cmd, Node: node, Issuer: identity.IssuerID}, name)
		},
	}
	cmd.Flags().StringVar(&name, "run", "", "the ID of the run to undo, or last for the latest list if it is yours")
	cmd.Flags().Bool(cli.FlagYes, false, "do not ask")
	issuer.AddIssuerFlags(cmd)
	return cmd
}

// undo removes the events of the run with an ID, or of the last one. Without a name, it lists the runs.
func undo(home runs.Home, name string) error {
	cmd, path := home.Command, "/issuers/"+home.Issuer+"/events/runs"
	if name == "" && cli.WantsJSON(cmd) {
		return cli.Show[client.EventRuns](home.Node, http.MethodGet, path, nil, nil)
	}
	latest, err := home.Latest(client.EventsRun)
	if err != nil {
		return err
	}
	run, err := chooseRun(home, latest, name)
	if err != nil {
		return err
	}
	if err := home.Node.BeforeWriting(); err != nil {
		return err
	}
	if run.UndoneAt.IsZero() {
		if err := confirmUndo(cmd, run); err != nil {
			return err
		}
	}
	return cli.Show(home.Node, http.MethodPost, path+"/"+run.ID+"/undo", nil, func(undone *client.UndoneEvents) error {
		if !run.UndoneAt.IsZero() {
			return cli.Print(cmd, "The list of %s has already been undone.\n", cli.FormatTime(run.StartedAt))
		}
		noteEarlierAttempt(cmd, run, latest)
		return cli.Print(cmd, "The node has removed %s. Now send the right list.\n", amount.Count(undone.Removed, "event"))
	})
}

// sendsPublic reports whether the home says that the issuer's new events are public.
func sendsPublic(home runs.Home) bool {
	keys, _, err := cli.Get[client.EventKeys](home.Node, "/issuers/"+home.Issuer+"/events/key")
	return err == nil && keys.Visibility == client.EventsPublic
}

// keepsRuns reports false if the home says that it lacks the routes for runs.
func keepsRuns(home runs.Home) bool {
	about, _, err := cli.Get[client.Node](home.Node, "/node")
	return err != nil || about.Policy.Runs
}

// chooseRun returns the run that the user has named. Otherwise it lists the latest runs.
func chooseRun(home runs.Home, latest []client.Run, name string) (*client.Run, error) {
	const others = "Public events, and events that a program has sent outside a run, can only be erased: " +
		"see docs/guides/something-went-wrong.md."
	found, err := home.Find(client.EventsRun, name, "")
	switch {
	case err != nil:
		return nil, err
	case found != nil:
		return &found.Run, nil
	case len(latest) == 0 && !keepsRuns(home):
		return nil, cli.Rejected(cli.WithHint("your home runs an earlier release, whose lists this command cannot undo",
			"Ask its operator to upgrade it, or use the portal."))
	case len(latest) == 0:
		return nil, cli.Rejected(cli.WithHint("the node has no run of private events to undo", others))
	case name == runs.Last && !sendsPublic(home):
		return &latest[0], home.CheckLast(latest)
	case name == runs.Last:
		cli.Note(home.Command, "Your events are public now, so the last list may not be among the runs.")
	}
	home.Note(latest)
	const hint = "`mir issuer runs` lists all runs. " + others
	if name != "" && name != runs.Last {
		return nil, cli.WithHint(fmt.Sprintf("there is no run of events called %q", name), hint)
	}
	return nil, cli.WithHint("choose one of these runs with --run ID", hint)
}

// confirmUndo says what would be removed, and returns an error unless the user agrees.
func confirmUndo(cmd *cobra.Command, run *client.Run) error {
	cli.Note(cmd, "The run %s has %s. Undoing it also removes those that a later list has only repeated.",
		run.ID, runs.Describe(run))
	if cli.SaidYes(cmd) {
		return nil
	}
	if !cli.Attended(cmd) {
		return cli.WithHint("nothing was removed, because there is no terminal to confirm it at",
			"To remove them, run: "+runs.UndoCommand(run)+" --yes")
	}
	agreed, err := cli.Confirm(cmd, "Remove them?")
	if err == nil && !agreed {
		return cli.Rejected(errors.New("nothing was removed"))
	}
	return err
}

// noteEarlierAttempt names the run before an undone one, if its file has the same name. A list that was sent
// in two attempts is two runs.
func noteEarlierAttempt(cmd *cobra.Command, undone *client.Run, latest []client.Run) {
	i := slices.IndexFunc(latest, func(run client.Run) bool {
		return run.StartedAt.Before(undone.StartedAt) && run.Source == undone.Source && run.Source != ""
	})
	if i >= 0 && latest[i].UndoneAt.IsZero() {
		cli.Note(cmd, "An earlier run stays, with %s. If that was wrong too, run: %s",
			runs.Describe(&latest[i]), runs.UndoCommand(&latest[i]))
	}
}
