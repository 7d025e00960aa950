package feed

import (
	"cmp"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/issuer"
	"mirnode/internal/base/amount"
)

// NewWebhookCommand returns `mir webhook`.
func NewWebhookCommand() *cobra.Command {
	var q client.FeedQuery
	add := issuer.AtHomeOfKey(&cobra.Command{
		Use:   "add URL",
		Short: "Add a webhook, and print the secret that signs its events",
		Long: "The node sends an event of the type webhook.challenge to the address at once, and your server\n" +
			"must answer with the text of its data.challenge. Events are signed according to Standard\n" +
			"Webhooks. Use `mir watch test` to send a test event.",
		Args: cobra.ExactArgs(1),
	}, func(cmd *cobra.Command, home *cli.Client, args []string) error {
		warnAboutFilter(cmd, q)
		request := map[string]any{"url": args[0], "types": q.Types, "alerts": q.Alerts}
		return cli.Show(home, http.MethodPost, "/webhooks", request, func(w *client.Webhook) error {
			cli.Note(cmd, "Added %s. Its secret is only shown once:", cli.Printable(w.ID))
			return cli.Print(cmd, "%s\n", w.Secret)
		})
	})
	addFilterFlags(add, &q)
	return cli.Group("webhook", "Send the events of `mir watch` to your server", add,
		issuer.AtHomeOfKey(&cobra.Command{Use: "list", Short: "List the webhooks and their latest failures"}, listWebhooks),
		issuer.AtHomeOfKey(&cobra.Command{
			Use: "enable WEBHOOK-ID", Short: "Resume a webhook that the node has disabled", Args: cobra.ExactArgs(1),
			Long: "The address has to answer a new challenge. The node then delivers the events that the\n" +
				"webhook missed, as far as it still has them. The secret stays the same.",
		}, changeWebhook[client.Webhook](http.MethodPost, "/enable", "enabled")),
		issuer.AtHomeOfKey(&cobra.Command{Use: "remove WEBHOOK-ID", Short: "Delete a webhook", Args: cobra.ExactArgs(1)},
			changeWebhook[client.Removed](http.MethodDelete, "", "removed")))
}

// changeWebhook returns a command's action that sends a request about the webhook in its argument.
// T is the node's confirmation.
func changeWebhook[T any](method, suffix, done string) func(*cobra.Command, *cli.Client, []string) error {
	return func(cmd *cobra.Command, home *cli.Client, args []string) error {
		if !strings.HasPrefix(args[0], "hook_") {
			return cli.WithHint("the ID of a webhook begins with hook_", "`mir webhook list` shows the IDs.")
		}
		return cli.Show(home, method, "/webhooks/"+url.PathEscape(args[0])+suffix, nil,
			func(*T) error { return cli.Print(cmd, "%s: %s\n", done, args[0]) })
	}
}

func listWebhooks(cmd *cobra.Command, home *cli.Client, _ []string) error {
	return cli.Show(home, http.MethodGet, "/webhooks", nil, func(all *client.Webhooks) error {
		if len(all.Webhooks) == 0 {
			cli.Note(cmd, "The issuer has no webhooks.")
		}
		var rows [][]string
		for _, w := range all.Webhooks {
			events, state := cmp.Or(strings.Join(w.Types, ","), "all"), "ok"
			if w.Alerts {
				events += " alerts"
			}
			if !w.Disabled.IsZero() {
				state = fmt.Sprintf("disabled since %s: %s", cli.FormatTime(w.Disabled), w.LastError)
				cli.Note(cmd, "To resume a disabled webhook, fix its receiver and run `mir webhook enable %s`.",
					cli.Printable(w.ID))
			} else if w.Failures > 0 {
				state = fmt.Sprintf("%s: %s; again at %s", amount.Count(w.Failures, "failure"), w.LastError,
					cli.FormatTime(w.NextTry))
			}
			rows = append(rows, []string{w.ID, w.URL, events, state})
		}
		if err := cli.PrintTable(cmd, "WEBHOOK\tURL\tEVENTS\tSTATE", rows); err != nil {
			return err
		}
		return printPassedOver(cmd, all.Webhooks)
	})
}

func printPassedOver(cmd *cobra.Command, webhooks []client.Webhook) error {
	var rows [][]string
	for _, w := range webhooks {
		for _, e := range w.PassedOver {
			rows = append(rows, []string{w.ID, e.ID, e.Type, strconv.Itoa(e.Status), cli.FormatTime(e.At)})
		}
	}
	if len(rows) == 0 {
		return nil
	}
	cli.Note(cmd, "These events were refused, and will not be sent again. Read them with `mir watch --cursor 0`.")
	return cli.PrintTable(cmd, "WEBHOOK\tEVENT\tTYPE\tSTATUS\tPASSED OVER", rows)
}
