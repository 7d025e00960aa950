package claim

import (
	"cmp"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/format/eventlist"
)

// previewLine is what --dry-run prints for an event with --json.
type previewLine struct {
	Line      int    `json:"line"`
	Timestamp string `json:"timestamp"`
	Type      string `json:"type"`
	User      string `json:"user,omitzero"`
	Subject   string `json:"subject,omitzero"`
	ID        string `json:"id,omitzero"`
}

// Preview writes the line with which --dry-run shows an event that would be signed.
func Preview(cmd *cobra.Command, out io.Writer, line int, e eventlist.Event) error {
	if cli.WantsJSON(cmd) {
		return cli.WriteJSON(out, previewLine{line, e.Time, FullType(e.Type), e.User, e.Subject, e.ID})
	}
	text := fmt.Sprintf("line %d: %s  %s  %s", line, e.Time, FullType(e.Type), cmp.Or(e.User, e.Subject))
	if e.ID != "" {
		text += "  " + e.ID
	}
	_, err := fmt.Fprintln(out, cli.Printable(text))
	return err
}
