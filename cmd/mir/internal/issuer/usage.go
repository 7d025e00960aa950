package issuer

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
)

func newUsageCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "usage",
		Short: "Show the issuer's plan, and how much of its quotas it has used",
		Long: "The issuers of an organisation share one plan and its quotas. Daily quotas reset at midnight\n" +
			"UTC, and monthly ones on the first day of the month.",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			home, path, _, err := atHome(cmd, nil)
			if err != nil {
				return err
			}
			return cli.Show(home, http.MethodGet, path+"/usage", nil,
				func(u *client.Usage) error { return printUsage(cmd, u) })
		},
	}
	AddIssuerFlags(cmd)
	return cmd
}

func printUsage(cmd *cobra.Command, u *client.Usage) error {
	if err := cli.Print(cmd, "plan   %s\npayer  %s\n", planText(u.Plan, u.PlanUntil), u.Payer); err != nil {
		return err
	}
	for _, r := range u.Rates {
		if err := cli.Print(cmd, "limit  %d %s a %s\n", r.Limit, r.Use, r.Per); err != nil {
			return err
		}
	}
	return errors.Join(cli.Print(cmd, "\n"), printCounts(cmd, u))
}

// printCounts prints what was used in this day and month.
func printCounts(cmd *cobra.Command, u *client.Usage) error {
	var rows [][]string
	for _, c := range u.Counts {
		limit := "none"
		if c.Limit > 0 {
			limit = strconv.Itoa(c.Limit)
		}
		rows = append(rows, []string{c.Use, c.Per, strconv.Itoa(c.Used), limit, cli.FormatTime(c.ResetsAt)})
	}
	return cli.PrintTable(cmd, "USE\tPER\tUSED\tQUOTA\tANEW AT", rows)
}

// planText describes a plan, and when it ends or has ended.
func planText(name string, until time.Time) string {
	if name == "" || until.IsZero() {
		return cmp.Or(name, "none")
	}
	ends := "ends"
	if until.Before(time.Now()) {
		ends = "ended"
	}
	return fmt.Sprintf("%s, which %s %s", name, ends, cli.FormatTime(until))
}
