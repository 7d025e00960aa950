// Package history has a partner's commands about one of its users: `mir history` and `mir link`.
package history

import (
	"errors"
	"fmt"
	"net/http"
	"strconv"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/issuer"
)

// aboutPerson completes a command whose flags name a person.
func aboutPerson(cmd *cobra.Command, run func(*cobra.Command, *cli.Client, client.Person) error) *cobra.Command {
	var p client.Person
	cmd.Flags().StringVar(&p.User, "user", "", "your own ID of the user, if the node signs your events")
	cmd.Flags().StringVar(&p.Subject, "subject", "", "the subject, as mir subject prints it")
	return issuer.AtHomeOfKey(cmd, func(cmd *cobra.Command, home *cli.Client, _ []string) error {
		if cli.FlagTexts(nil, &p.User, &p.Subject); (p.User == "") == (p.Subject == "") {
			return errors.New("name the person with one of --user and --subject")
		}
		return run(cmd, home, p)
	})
}

// NewCommand returns `mir history`.
func NewCommand() *cobra.Command {
	return aboutPerson(&cobra.Command{
		Use:   "history",
		Short: "Show how many events a subject has, and since when",
		Long: "Shows the subject's counts by domain and type, and a tier from 0 to 3. The tier depends only on\n" +
			"volume and is not a score. The API key needs the scope history, and the person can see that you\n" +
			"asked.",
	}, func(cmd *cobra.Command, home *cli.Client, p client.Person) error {
		return cli.Show(home, http.MethodPost, "/resolve", p, func(h *client.History) error { return printHistory(cmd, h) })
	})
}

// loggedLines says when the events were logged, and how many claims were logged too late to count.
func loggedLines(h *client.History) (lines string) {
	if !h.FirstLogged.IsZero() {
		lines = fmt.Sprintf("They were logged from %s to %s.\n", cli.FormatDate(h.FirstLogged),
			cli.FormatDate(h.LastLogged))
	}
	if h.Excluded > 0 {
		lines += fmt.Sprintf("This leaves out %s logged after the key was withdrawn, revoked or compromised.\n",
			cli.Plural(int(h.Excluded), "claim"))
	}
	return lines
}

func printHistory(cmd *cobra.Command, h *client.History) error {
	cli.NoteCoverage(cmd, h.Coverage)
	cli.NoteBlocks(cmd, h.Blocked)
	if h.Events == 0 {
		return cli.Print(cmd, "no events: tier 0\n%s", loggedLines(h))
	}
	var rows [][]string
	for _, c := range h.Counts {
		rows = append(rows, []string{c.Domain, c.Type, strconv.FormatUint(c.Events, 10)})
	}
	shared := ""
	if h.Linked {
		shared = ", at the platforms that the person shares"
	}
	return errors.Join(
		cli.Print(cmd, "%s over %s, from %s to %s%s: tier %d\n%s\n", cli.Plural(int(h.Events), "event"),
			cli.Plural(h.Days, "day"), cli.FormatDate(h.FirstSeen), cli.FormatDate(h.LastSeen), shared, h.Tier,
			loggedLines(h)),
		cli.PrintTable(cmd, "DOMAIN\tTYPE\tEVENTS", rows))
}
