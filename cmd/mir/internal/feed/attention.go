package feed

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/issuer"
	"mirnode/internal/base/amount"
)

func newAttentionCommand() *cobra.Command {
	return issuer.AtHome(&cobra.Command{
		Use:   "attention",
		Short: "List contested files, namesakes, new keys and anything else that needs attention",
		Long: "Lists what the portal shows under \"Needs attention\". An item stays until its cause ends, or until\n" +
			"somebody dismisses it. The API key needs the scope manage.",
	}, func(cmd *cobra.Command, home *cli.Client, path string, _ []string) error {
		return cli.Show(home, http.MethodGet, path+"/attention", nil, printAttention(cmd, home, path))
	})
}

func newDismissCommand() *cobra.Command {
	var asOf string
	cmd := issuer.AtHome(&cobra.Command{
		Use:   "dismiss ITEM-ID",
		Short: "Dismiss an item that needs attention, for the whole team",
		Args:  cobra.ExactArgs(1),
	}, func(cmd *cobra.Command, home *cli.Client, path string, args []string) error {
		if asOf == "" {
			now, _, err := cli.Get[client.Attention](home, path+"/attention")
			if err != nil {
				return err
			}
			listed := slices.ContainsFunc(now.Items, func(item client.AttentionItem) bool { return item.ID == args[0] })
			if !listed && !now.More {
				return cli.Rejected(cli.WithHint(fmt.Sprintf("no item that needs attention has the ID %q", args[0]),
					"Use the ID in the last column of `mir watch attention`."))
			}
			asOf = now.AsOf
		}
		body := map[string]string{"id": args[0], "asOf": asOf}
		return cli.Show(home, http.MethodPost, path+"/attention/dismiss", body, printAttention(cmd, home, path))
	})
	cmd.Flags().StringVar(&asOf, "as-of", "", "keep conflicts that arrived after the JSON answer with this asOf")
	return cmd
}

// printAttention returns a printer of the items of the issuer with this path.
func printAttention(cmd *cobra.Command, home *cli.Client, path string) func(*client.Attention) error {
	return func(attention *client.Attention) error {
		if len(attention.Items) == 0 {
			cli.Note(cmd, "Nothing needs your attention.")
			return nil
		}
		rows := make([][]string, len(attention.Items))
		for i := range attention.Items {
			item := &attention.Items[i]
			rows[i] = []string{item.Kind, cli.FormatTime(item.Since), describeItem(cmd, item), cli.OrDash(item.ID)}
		}
		if attention.More {
			cli.Note(cmd, "There are more items. They will appear as you deal with these.")
		}
		if slices.ContainsFunc(attention.Items, isPublishedKey) {
			defer issuer.NoteUnpublishedKey(cmd, home, path, "")
		}
		return cli.PrintTable(cmd, "KIND\tSINCE\tDETAILS\tID", rows)
	}
}

func isPublishedKey(item client.AttentionItem) bool { return item.Kind == client.AttentionPublishedKey }

func describeItem(cmd *cobra.Command, item *client.AttentionItem) string {
	suggested := func(command string) string { return "`" + cli.Suggested(cmd, command) + "`" }
	switch item.Kind {
	case client.AttentionConflict:
		who, files := cmp.Or(item.Domain, item.Issuer+" (no verified domain)"), fmt.Sprint(item.Files)
		if item.Subdomains {
			who = "subdomains of " + who
		}
		if item.MoreFiles {
			files = "more than " + files
		}
		return fmt.Sprintf("%s of your files, contested by %s", files, who)
	case client.AttentionBeforeDomain:
		count := amount.Count(item.Files, "statement")
		if item.MoreFiles {
			count = "more than " + count
		}
		return fmt.Sprintf("readers do not see %s on %s: run %s", item.Domain, count, suggested("mir assertion sign-again"))
	case client.AttentionUnknownKey:
		return cli.Suggested(cmd, ifNotOurs(item.Domain, item.Fingerprint))
	case client.AttentionPublishedKey:
		return item.Fingerprint + " is revoked, but can sign claims until " + item.Domain + " stops publishing it"
	case client.AttentionFormerKey:
		return item.Fingerprint + " belongs to a former member: run " + suggested("mir issuer key revoke")
	case client.AttentionKeyLimit:
		return "the issuer is running out of keys: move to a new issuer at this node with " + suggested("mir issuer migrate")
	case client.AttentionLostEvents:
		task := "send your private events again"
		if item.RepeatRemovals {
			task = "repeat your recent erasures and undos, and " + task
		}
		return "the node was restored: " + task + ", then run " + suggested("mir watch dismiss lost-events")
	case client.AttentionEventKey:
		return "events are refused until " + item.Domain + " publishes their key again: run " +
			suggested("mir issuer events show")
	case client.AttentionWebhook:
		return item.Webhook + ": " + item.Error
	}
	return cmp.Or(item.Fingerprint, item.Domain)
}
