package issuer

import (
	"net/url"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/runs"
)

func newRunsCommand() *cobra.Command {
	list := cli.List{Noun: "run", Header: runs.Header}
	cmd := &cobra.Command{
		Use:   "runs",
		Short: "List what has been signed and sent, so that you can undo it",
		Long: "Lists the issuer's runs, newest first, wherever they were made. A run is what one command or one\n" +
			"press of a button in the portal has stored. To undo one, give its ID to `mir assertion revoke --run`\n" +
			"or to `mir events undo --run`.\n\n" +
			"The API key needs the scope write to see runs of statements, and manage to see lists of events.",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			id, home, err := Home(cmd, true)
			if err != nil {
				return err
			}
			if manages, known := home.HasScope("manage"); known && !manages && !cli.WantsJSON(cmd) {
				cli.Note(cmd, "Lists of events are not shown, because this API key lacks the scope manage.")
			}
			path := runs.Home{Issuer: id.IssuerID}.Path()
			return cli.PrintList(&list, home, path, url.Values{}, func(page *client.RunPage) ([][]string, string, error) {
				rows := make([][]string, len(page.Runs))
				for i := range page.Runs {
					rows[i] = runs.Row(&page.Runs[i])
				}
				return rows, page.NextCursor, nil
			})
		},
	}
	list.AddFlags(cmd)
	AddIssuerFlags(cmd)
	return cmd
}
