package account

import (
	"net/http"
	"net/url"
	"time"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
)

// NewOrganisationCommand returns `mir org`. Programs read; people change in the browser.
func NewOrganisationCommand() *cobra.Command {
	return cli.Group("org", "Show the organisations that you belong to; to change them, open /account at the node",
		readCommand("list", "List your organisations and invitations", cobra.NoArgs,
			func(cmd *cobra.Command, all *client.Organisations) error {
				var rows [][]string
				for _, o := range all.Organisations {
					rows = append(rows, []string{o.ID, o.Role, o.Name})
				}
				for _, o := range all.Invitations {
					rows = append(rows, []string{o.ID, "invited", o.Name})
				}
				return cli.PrintTable(cmd, "", rows)
			}),
		readCommand("show ORG", "Show an organisation with its members and issuers", cobra.ExactArgs(1),
			func(cmd *cobra.Command, o *client.OrganisationDetails) error {
				rows := [][]string{{"organisation", o.ID}, {"name", o.Name}, {"you are", o.Role}}
				for _, m := range o.Members {
					rows = append(rows, []string{m.Role, m.Email + " since " + m.Since.Format(time.DateOnly) +
						" (" + m.Account + ")"})
				}
				for _, i := range o.Invitations {
					rows = append(rows, []string{"invited", i.Email + " as " + i.Role + " until " +
						i.Expires.Format(time.DateOnly)})
				}
				for _, id := range o.Issuers {
					rows = append(rows, []string{"issuer", id})
				}
				return cli.PrintTable(cmd, "", rows)
			}))
}

// readCommand makes a command that shows an answer about organisations, of one if it is named.
func readCommand[T any](use, short string, args cobra.PositionalArgs, text func(*cobra.Command, *T) error) *cobra.Command {
	cmd := &cobra.Command{
		Use: use, Short: short, Args: args,
		RunE: func(cmd *cobra.Command, args []string) error {
			node, err := readLogin(cmd)
			if err != nil {
				return err
			}
			path := "/orgs"
			for _, id := range args {
				path += "/" + url.PathEscape(id)
			}
			return cli.Show(node, http.MethodGet, path, nil, func(answer *T) error { return text(cmd, answer) })
		},
	}
	cli.AddCAFlag(cmd)
	return cmd
}
