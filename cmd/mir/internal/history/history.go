// Package history has a partner's commands about one of its users: `mir history` and `mir link`.
package history

import (
	"errors"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/issuer"
	"mirnode/internal/base/amount"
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

// printLogged says when the events were logged, and how many claims were logged too late to count.
func printLogged(cmd *cobra.Command, h *client.History) error {
	if !h.FirstLogged.IsZero() {
		first, last := cli.FormatDate(h.FirstLogged), cli.FormatDate(h.LastLogged)
		if err := cli.Print(cmd, "They were logged from %s to %s.\n", first, last); err != nil {
			return err
		}
	}
	if h.Excluded == 0 {
		return nil
	}
	return cli.Print(cmd, "This leaves out %s logged after the key had expired or was withdrawn, revoked or compromised.\n",
		amount.Count(int(h.Excluded), "claim"))
}

func printHistory(cmd *cobra.Command, h *client.History) error {
	noteMissing(cmd, h)
	cli.NoteBlocks(cmd, h.Blocked)
	if h.Events == 0 {
		return errors.Join(cli.Print(cmd, "no events: tier 0\n"), printLogged(cmd, h))
	}
	var rows [][]string
	for _, c := range h.Counts {
		events := strconv.FormatUint(c.Events, 10)
		rounded := func(p client.HistoryPlatform) bool { return p.Summary && p.Domain == c.Domain }
		if slices.ContainsFunc(h.Platforms, rounded) {
			events += " or more"
		}
		rows = append(rows, []string{c.Domain, c.Type, events})
	}
	return errors.Join(
		printTotal(cmd, h),
		printVoucher(cmd, h),
		cli.Print(cmd, "\n"),
		cli.PrintTable(cmd, "DOMAIN\tTYPE\tEVENTS", rows),
		printPlatforms(cmd, h.Platforms))
}

func printTotal(cmd *cobra.Command, h *client.History) error {
	if h.Summary {
		span := ""
		if h.Days > 0 {
			span = " over at least " + amount.Count(h.Days, "day")
		}
		return cli.Print(cmd, "at least %s%s, at the platforms that the person shares: tier %d\n"+
			"This is a summary, so other platforms' counts and spans are rounded down.\n",
			amount.Count(int(h.Events), "event"), span, h.Tier)
	}
	shared := ""
	if h.Linked {
		shared = ", at the platforms that the person shares"
	}
	return errors.Join(
		cli.Print(cmd, "%s over %s, from %s to %s%s: tier %d\n", amount.Count(int(h.Events), "event"),
			amount.Count(h.Days, "day"), cli.FormatDate(h.FirstSeen), cli.FormatDate(h.LastSeen), shared, h.Tier),
		printLogged(cmd, h))
}

func printPlatforms(cmd *cobra.Command, platforms []client.HistoryPlatform) error {
	if len(platforms) == 0 {
		return nil
	}
	var rows [][]string
	for _, p := range platforms {
		row := []string{p.Domain, string(p.Status), "-", "-", "-"}
		if p.FirstYear != 0 {
			row = append(row[:2], strconv.Itoa(p.FirstYear), strconv.Itoa(p.LastYear), strconv.Itoa(p.FirstLoggedYear))
		}
		rows = append(rows, row)
	}
	return errors.Join(cli.Print(cmd, "\n"), cli.PrintTable(cmd, "DOMAIN\tSTANDING\tFROM\tTO\tFIRST LOGGED", rows))
}

// noteMissing warns of the nodes and logs that the history lacks.
func noteMissing(cmd *cobra.Command, h *client.History) {
	for _, missing := range h.Unanswered {
		where := missing.Node
		if missing.About != "" {
			where += ", which was asked about " + missing.About
		}
		cli.Note(cmd, "warning: this history may be incomplete because of %s: %s",
			cli.Printable(where), cli.Printable(missing.Why))
	}
	if h.Coverage != nil && !slices.Equal(h.Coverage.Reasons, []string{client.ReasonUnanswered}) {
		cli.NoteListCoverage(cmd, h.Coverage)
	}
}

// printVoucher says on whose word a linked history rests.
func printVoucher(cmd *cobra.Command, h *client.History) error {
	if h.VouchedBy == "" {
		return nil
	}
	var domains []string
	for _, source := range h.Sources {
		if source.VouchedOnly {
			domains = append(domains, source.Domain)
		}
	}
	text := h.VouchedBy + " vouches that this is one person."
	if len(domains) > 0 {
		text += " The counts of " + strings.Join(domains, ", ") + " rest only on its word."
	}
	if h.SameAccount > 0 {
		text += " " + strconv.Itoa(h.SameAccount) + " of your customers share this account's history."
	}
	return cli.Print(cmd, "%s\n", cli.Printable(text))
}
