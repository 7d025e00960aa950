package node

import (
	"net/http"
	"net/url"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/protocol"
)

// NewWithholdCommands returns `mir admin withhold` and `mir admin withheld`.
func NewWithholdCommands() []*cobra.Command {
	return []*cobra.Command{
		newWithholdCommand(),
		cli.Group("withheld", "List what this node withholds, or show it again",
			newWithheldListCommand(), newLiftCommand()),
	}
}

func newWithholdCommand() *cobra.Command {
	var record, legal bool
	cmd := &cobra.Command{
		Use:   "withhold ID...",
		Short: "Stop showing the text of an assertion, or the name of an issuer",
		Long: "Removes an assertion's free text, or an issuer's name, from everything that this node answers.\n" +
			"Readers see that you have withheld it, when and why, and the decision goes into the node's log.\n" +
			"Other nodes decide for themselves.\n\n" +
			"The records stay on disk and in backups, so `mir admin withheld lift` can show them again.",
		Example: "  mir admin withhold assertion_5d2c… --reason \"It contains a private address\"\n" +
			"  mir admin withhold issuer_91ab… --record --legal --reason \"Court order 2026/4711\"",
		Args: cobra.MinimumNArgs(1),
	}
	cmd.RunE = func(cmd *cobra.Command, ids []string) error {
		order := map[string]any{"what": client.WithheldText, "reason": cli.Flag(cmd, "reason"), "legal": legal}
		if record {
			order["what"] = client.WithheldRecord
		}
		return orderEach(cmd, ids, func(operator *cli.Client, id string) error {
			return cli.Show(operator, http.MethodPost, "/admin/withheld/"+url.PathEscape(id), order,
				func(w *client.Withheld) error {
					return cli.Print(cmd, "%s: the %s is withheld\n", cli.Printable(w.ID), withheldPart(w))
				})
		})
	}
	cmd.Flags().String("reason", "",
		"the reason; it is public and permanent, so do not repeat the text or name anybody")
	cmd.Flags().BoolVar(&record, "record", false,
		"withhold the whole record; for an issuer, that includes all its assertions")
	cmd.Flags().BoolVar(&legal, "legal", false,
		"you are acting on a legal demand, so the node answers 451 instead of 410")
	cli.RequireFlags(cmd, "reason")
	cli.AddOperatorFlag(cmd)
	return cmd
}

// withheldPart names what a decision covers.
func withheldPart(w *client.Withheld) string {
	switch {
	case w.Whole():
		return "whole record"
	case protocol.IsIssuerID(w.ID):
		return "name"
	}
	return "text"
}

func newWithheldListCommand() *cobra.Command {
	cmd := &cobra.Command{Use: "list", Short: "List what this node withholds", Args: cobra.NoArgs}
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		operator, err := cli.NewOperatorClient(cmd)
		if err != nil {
			return err
		}
		return cli.Show(operator, http.MethodGet, "/admin/withheld", nil, func(list *client.WithheldList) error {
			var rows [][]string
			for _, w := range list.Withheld {
				status := "410"
				if w.Legal {
					status = "451"
				}
				rows = append(rows, []string{w.ID, withheldPart(&w), status, cli.FormatTime(w.At), w.Reason})
			}
			if len(rows) == 0 {
				cli.Note(cmd, "This node withholds nothing.")
			}
			return cli.PrintTable(cmd, "ID\tWHAT\tSTATUS\tSINCE\tREASON", rows)
		})
	}
	cli.AddOperatorFlag(cmd)
	return cmd
}

func newLiftCommand() *cobra.Command {
	cmd := order[client.Lifted]("lift ID...", "Show an assertion or an issuer again",
		"withheld/%s/lift", "no longer withheld")
	cmd.Flags().String("reason", "", "the reason; it is public and permanent, so do not name anybody")
	cli.RequireFlags(cmd, "reason")
	return cmd
}
