// Package runs finds and describes an issuer's runs at its home, for the commands that list and undo them.
// A home of an earlier release counts as one without any runs.
package runs

import (
	"cmp"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/amount"
	"mirnode/internal/base/lazyregexp"
)

const (
	// Last stands for the issuer's latest run of a kind.
	Last = "last"
	// Header names the columns of [Row].
	Header = "RUN\tSTARTED\tSTORED\tSOURCE\tMAKER"
	// mostNamed bounds the runs that a message lists.
	mostNamed = 10
)

var idPattern = lazyregexp.New(`^run_[0-9a-f]{32}$`)

// IsID reports whether a text is the ID of a run.
func IsID(text string) bool { return idPattern.MatchString(text) }

// RefuseID returns the error for a command that has a run's ID as its argument, or nil.
func RefuseID(cmd *cobra.Command, args []string) error {
	if len(args) == 1 && (IsID(args[0]) || args[0] == Last) {
		return cli.WithHint("a run needs the flag --run", "Did you mean: "+cmd.CommandPath()+" --run "+args[0])
	}
	return nil
}

// Home asks about the runs of one issuer.
type Home struct {
	Command *cobra.Command
	Node    *cli.Client // with the API key
	Issuer  string
}

// Path returns the path of the issuer's runs, followed by further segments.
func (h Home) Path(segments ...string) string {
	return strings.Join(append([]string{"/issuers", h.Issuer, "runs"}, segments...), "/")
}

// Latest returns the latest few runs of a kind, beginning with the one that started last.
func (h Home) Latest(kind client.RunKind) ([]client.Run, error) {
	page, _, err := cli.Get[client.RunPage](h.Node, fmt.Sprintf("%s?kind=%s&limit=%d", h.Path(), kind, mostNamed))
	if err != nil {
		return nil, unlessUnknown(err)
	}
	for _, run := range page.Runs {
		if !IsID(run.ID) {
			return nil, cli.WrongAnswer("%q is not the ID of a run", run.ID)
		}
	}
	return page.Runs, nil
}

// Find returns a run with the page of its assertions that begins at a cursor, which may be "". The result is
// nil if the home has no such run. A run of another kind is an error that names the command for it.
func (h Home) Find(kind client.RunKind, id, cursor string) (*client.RunDetails, error) {
	if !IsID(id) {
		return nil, nil //nolint:nilnil // no home has it
	}
	query := url.Values{"limit": {"1000"}}
	if cursor != "" {
		query.Set("cursor", cursor)
	}
	run, _, err := cli.Get[client.RunDetails](h.Node, h.Path(id)+"?"+query.Encode())
	switch {
	case err != nil:
		return nil, unlessUnknown(err)
	case run.ID != id:
		return nil, cli.WrongAnswer("it is about another run")
	case run.Kind != kind:
		return nil, cli.WithHint(fmt.Sprintf("the run %s has stored %s", id, Stored(&run.Run)),
			"To undo it, run: "+UndoCommand(&run.Run))
	}
	return run, nil
}

func unlessUnknown(err error) error {
	if refusal := cli.FaultOf(err).Refusal; refusal != nil && refusal.Status == http.StatusNotFound {
		return nil
	}
	return err
}

// CheckLast returns an error if [Last] must not stand for the first of the latest runs, because somebody
// else may have made it. It then lists them.
func (h Home) CheckLast(latest []client.Run) error {
	run := &latest[0]
	if run.Maker != nil && run.Maker.Own {
		return nil
	}
	h.Note(latest)
	return cli.WithHint("nothing was undone, because the latest run is by "+cmp.Or(maker(run), "an unknown sender"),
		"Give --run the ID of the run that you mean.")
}

// Note lists runs on standard error.
func (h Home) Note(runs []client.Run) {
	for i := range runs {
		cli.Note(h.Command, "%s  %s", runs[i].ID, Describe(&runs[i]))
	}
}

// Describe says what a run has stored, as in: 3 statements from photos, sent at 2027-01-09T03:00:00Z by the
// API key "CI".
func Describe(run *client.Run) string {
	text := Stored(run)
	if run.Source != "" {
		text += " from " + run.Source
	}
	text += ", sent at " + cli.FormatTime(run.StartedAt)
	if run.Maker != nil {
		text += " by " + maker(run)
	}
	if !run.UndoneAt.IsZero() {
		text += " (undone)"
	}
	return cli.Printable(text)
}

// Row returns a run as a row of a table.
func Row(run *client.Run) []string {
	stored := Stored(run)
	if !run.UndoneAt.IsZero() {
		stored += ", undone"
	}
	return []string{run.ID, cli.FormatTime(run.StartedAt), stored, run.Source, maker(run)}
}

// Stored counts what a run has stored, as in "3 statements".
func Stored(run *client.Run) string {
	if run.Kind == client.EventsRun {
		return amount.Count(run.Count, "private event")
	}
	return amount.Count(run.Count, "statement")
}

// UndoCommand returns the command that undoes a run.
func UndoCommand(run *client.Run) string {
	if run.Kind == client.EventsRun {
		return "mir events undo --run " + run.ID
	}
	return "mir assertion revoke --run " + run.ID
}

// maker returns "" for a run whose maker is not known.
func maker(run *client.Run) string {
	switch m := run.Maker; {
	case m == nil:
		return ""
	case m.APIKey != "" && m.Name != "":
		return fmt.Sprintf("the API key %q", m.Name)
	case m.APIKey != "":
		return "the API key " + m.APIKey
	case m.Name != "":
		return m.Name
	}
	return "a member of the team"
}
