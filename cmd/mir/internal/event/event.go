// Package event has `mir events`: sending events to the issuer's home, which signs them for the
// issuer's domain, and listing them.
package event

import (
	"net/url"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/issuer"
	"mirnode/cmd/mir/internal/log"
	"mirnode/protocol"
)

// NewCommand returns `mir events`.
func NewCommand() *cobra.Command {
	return cli.Group("events", "Send your users' events, which the issuer's home signs for your domain",
		newSendCommand(), newListCommand(), newShowCommand(), newUndoCommand(), log.NewEventVerifyCommand())
}

func newListCommand() *cobra.Command {
	list := cli.List{Noun: "claim", Header: "HAPPENED\tTYPE\tSUBJECT\tCLAIM"}
	cmd := &cobra.Command{
		Use:   "list",
		Short: "List the claims of the issuer's domain",
		Long: "Lists the domain's claims, newest first, including those that the node signed for your events.\n" +
			"Use `mir subject` to find a user's subject.",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			query := url.Values{}
			if kind := cli.Flag(cmd, "type"); kind != "" {
				query.Set("type", kind)
			}
			for _, name := range []string{"after", "before"} {
				value := cli.Flag(cmd, name)
				if value == "" {
					continue
				}
				at, err := cli.TimeFilter(name, value)
				if err != nil {
					return err
				}
				query.Set(name, at)
			}
			home, err := issuer.HomeOfKey(cmd)
			if err != nil {
				return err
			}
			return cli.PrintList(&list, home, "/events", query, rows)
		},
	}
	cmd.Flags().String("type", "", "events of this type, such as transaction.completed")
	cmd.Flags().String("after", "", "events later than a time like 2026-02-16T15:30:00Z, or from a day like 2026-02-16 on")
	cmd.Flags().String("before", "", "events before this time")
	list.AddFlags(cmd)
	issuer.AddHomeFlags(cmd)
	return cmd
}

func rows(page *client.ClaimPage) (rows [][]string, next string, err error) {
	for _, stored := range page.Claims {
		claim, err := protocol.ParseClaim(stored.Claim)
		if err != nil {
			return nil, "", cli.WrongAnswer("%q is not a claim: %w", stored.ClaimID, err)
		}
		kind := claim.Type
		if stored.Private {
			kind += " (private)"
		}
		rows = append(rows, []string{claim.Timestamp, kind, claim.Subject[:12] + "…", claim.ID()})
	}
	return rows, page.NextCursor, nil
}
