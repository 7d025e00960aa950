// Package feed has the commands by which an issuer hears of what concerns it: `mir watch` and
// `mir webhook`.
package feed

import (
	"cmp"
	"fmt"
	"net/http"
	"strings"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/issuer"
)

func addFilterFlags(cmd *cobra.Command, q *client.FeedQuery) {
	cmd.Flags().StringSliceVar(&q.Types, "type", nil, "events of these types: "+strings.Join([]string{
		client.FeedClaim, client.FeedKey, client.FeedAssertion, client.FeedDispute, client.FeedFork,
		client.FeedWebhookFailing, client.FeedWebhookDisabled, client.FeedNamesake,
		client.FeedKeyAdded, client.FeedKeyRevoked, client.FeedKeyEndorsed, client.FeedKeyUnanchored,
		client.FeedKeyVouched, client.FeedAssertionRevoked, client.FeedLinkAccepted, client.FeedLinkEnded,
		client.FeedErasure, client.FeedDomainFailing, client.FeedDomainLost, client.FeedDomainChanged,
		client.FeedEventsLost, client.FeedEventsWaiting, client.FeedDomainKeyReported,
		client.FeedDomainKeyRevoked}, ", "))
	cmd.Flags().BoolVar(&q.Alerts, "alerts", false,
		"only alerts: unknown keys and their first claims, revocations, erasures, disputes, forks and failing webhooks")
}

// warnAboutFilter warns if --alerts excludes every event of a type that --type asks for. A test event
// passes any filter, so `mir watch test` would not reveal the mistake.
func warnAboutFilter(cmd *cobra.Command, q client.FeedQuery) {
	for _, name := range q.Types {
		if q.Alerts && (name == client.FeedLinkAccepted || name == client.FeedLinkEnded) {
			cli.Note(cmd, "warning: %s is never an alert. To receive it, leave out --alerts.", name)
		}
	}
}

// NewWatchCommand returns `mir watch`.
func NewWatchCommand() *cobra.Command {
	var q client.FeedQuery
	var count uint
	cmd := issuer.AtHomeOfKey(&cobra.Command{
		Use:   "watch",
		Short: "Show claims, keys, assertions and forks that concern your issuer, as they happen",
		Long: "Prints a line for each event until it is interrupted, and prints each event once, even if the node\n" +
			"restarts. A line begins with the event's ID, which --cursor takes. The API key needs the scope audit\n" +
			"or manage.\n\n" +
			"With --issuer, it follows that issuer's new signing keys and revocations at any node with a domain,\n" +
			"and needs no API key. A mirror keeps no alerts. Name a node other than the home with --node, so that\n" +
			"the alerts do not depend on the home.",
		Example: "  mir watch --alerts\n  mir watch --issuer issuer_0f5c… --node https://other-node.example",
	}, func(cmd *cobra.Command, home *cli.Client, _ []string) error { return watch(cmd, home, q, count) })
	atHome := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if cmd.Flags().Changed(cli.FlagIssuer) {
			cli.DeclareKind(cmd, cli.AsksAnyNode)
			return follow(cmd, cli.Flag(cmd, cli.FlagIssuer), q, count)
		}
		return atHome(cmd, args)
	}
	cmd.Flags().String(cli.FlagIssuer, "",
		"follow the signing keys and revocations of the issuer with this ID, at any node with a domain")
	cli.MarkOtherMeaning(cmd, cli.FlagIssuer)
	addFilterFlags(cmd, &q)
	cmd.Flags().StringVar(&q.Cursor, "cursor", "",
		"start after the event with this ID; 0 starts with the oldest event that is kept")
	cmd.Flags().StringVar(&q.Subject, "subject", "", "show only your domain's claims about this subject")
	cmd.Flags().UintVar(&count, "count", 0, "exit after this many events")
	cmd.MarkFlagsMutuallyExclusive(cli.FlagIssuer, "subject")
	cmd.MarkFlagsMutuallyExclusive(cli.FlagIssuer, cli.FlagAPIKeyFile)
	cmd.AddCommand(
		newAttentionCommand(), newDismissCommand(),
		issuer.AtHomeOfKey(&cobra.Command{Use: "test", Short: "Send a test event to the feed and to all webhooks"},
			func(cmd *cobra.Command, home *cli.Client, _ []string) error {
				return cli.Show(home, http.MethodPost, "/feed/test", nil,
					func(e *client.FeedEvent) error { return printEvent(cmd, e) })
			}),
		issuer.AtHomeOfKey(&cobra.Command{Use: "keys", Short: "List the keys that were seen under your domain"},
			func(cmd *cobra.Command, home *cli.Client, _ []string) error {
				return cli.Show(home, http.MethodGet, "/feed/keys", nil, printKeys(cmd))
			}),
		issuer.AtHomeOfKey(&cobra.Command{
			Use: "acknowledge FINGERPRINT", Short: "Confirm that a key is yours, even before you publish it",
			Args: cobra.ExactArgs(1),
		}, func(cmd *cobra.Command, home *cli.Client, args []string) error {
			return cli.Show(home, http.MethodPost, "/feed/acknowledge", map[string]string{"fingerprint": args[0]},
				printKeys(cmd))
		}))
	return cmd
}

func watch(cmd *cobra.Command, home *cli.Client, q client.FeedQuery, count uint) error {
	warnAboutFilter(cmd, q)
	// A node that is not there at the start is a wrong address more often than one that will come back.
	watched, _, err := cli.Get[client.WatchedKeys](home, "/feed/keys")
	if err != nil {
		return err
	}
	if watched.Domain == "" {
		cli.Note(cmd, "The issuer has no verified domain, so there are no events of claims and keys.")
	}
	node, err := home.Node()
	if err != nil {
		return err
	}
	for event, err := range node.Watch(cmd.Context(), q) {
		if client.Final(err) {
			return home.Explain(err)
		}
		if err != nil {
			cause, _, _ := strings.Cut(home.Explain(err).Error(), "\n") // without the hint
			cli.Note(cmd, "%s: trying again", cause)
			continue
		}
		if err := printEvent(cmd, event); err != nil || count == 1 {
			return err
		}
		count -= min(count, 1)
	}
	return nil
}

func printEvent(cmd *cobra.Command, e *client.FeedEvent) error {
	if cli.WantsJSON(cmd) {
		return cli.PrintJSON(cmd, e)
	}
	d, text := &e.Data, ""
	switch e.Type {
	case client.FeedClaim:
		if text = fmt.Sprintf("%s %s %s", d.Domain, cli.OrDash(d.Type), d.ClaimID); e.Alert {
			text += ", by the unknown key " + d.Fingerprint
		}
	case client.FeedKey:
		text = fmt.Sprintf("%s %s, seen by %s", d.Domain, d.Fingerprint, d.SeenBy)
		if e.Alert {
			text += ". " + ifNotOurs(d.Domain, d.Fingerprint)
		}
	case client.FeedDomainKeyReported:
		text = fmt.Sprintf("%s %s, since %s, by the key %s", d.Domain, d.Fingerprint, cli.FormatTime(d.Since),
			d.ReportedBy)
	case client.FeedDomainKeyRevoked:
		text = d.Domain + " " + d.Fingerprint
	case client.FeedAssertion, client.FeedDispute:
		text = fmt.Sprintf("%s by %s about the file %s", d.Type, d.Issuer, d.Artifact)
	case client.FeedKeyAdded, client.FeedKeyRevoked, client.FeedKeyUnanchored:
		text = d.Fingerprint
	case client.FeedKeyEndorsed, client.FeedKeyVouched:
		text = d.Fingerprint + ", by the key " + d.EndorsedBy
	case client.FeedAssertionRevoked:
		text = d.AssertionID + ", by the key " + d.Fingerprint
	case client.FeedErasure:
		text = fmt.Sprintf("%s %s, by the key %s", d.Domain, cmp.Or(d.ErasureID, "through its node"), d.Fingerprint)
	case client.FeedLinkAccepted, client.FeedLinkEnded:
		text = d.Domain + " " + d.Reference
	case client.FeedNamesake:
		text = d.Domain + ", verified by " + d.Issuer
	case client.FeedDomainFailing, client.FeedDomainLost:
		text = d.Domain
	case client.FeedDomainChanged:
		text = fmt.Sprintf("from %s to %s, by the key %s", d.FormerDomain, d.Domain, d.Fingerprint)
	case client.FeedEventsLost:
		text = "the node was restored, so send your private events again"
	case client.FeedEventsWaiting:
		text = "the events of " + d.Domain + " are refused until you choose its subject secret"
		if d.Fingerprint != "" {
			text = "the events of " + d.Domain + " are refused until it publishes the key " + d.Fingerprint + " again"
		}
	case client.FeedFork:
		text = fmt.Sprintf("%s, found by %s", d.Origin, d.SeenBy)
	case client.FeedWebhookFailing, client.FeedWebhookDisabled:
		text = d.Webhook + ": " + d.Error
	case client.FeedGap:
		text = "earlier events are no longer kept"
	}
	if text = e.Type + "  " + text; e.Alert {
		text = "ALERT " + text
	}
	return cli.Print(cmd, "%s  %s  %s\n", e.ID, cli.FormatTime(e.Time), strings.TrimSpace(text))
}

func printKeys(cmd *cobra.Command) func(*client.WatchedKeys) error {
	return func(watched *client.WatchedKeys) error {
		if len(watched.Keys) == 0 {
			cli.Note(cmd, "No key was seen under a domain that the issuer verified.")
		}
		var rows [][]string
		for _, k := range watched.Keys {
			state := "known"
			if k.Reported {
				state = "reported"
			} else if !k.Known {
				state = "UNKNOWN"
				cli.Note(cmd, "The key %.8s is unknown. %s", k.Fingerprint, cli.Suggested(cmd, ifNotOurs(k.Domain, k.Fingerprint)))
			}
			if k.Signed {
				state += ", has signed"
			}
			domains := strings.Join(append([]string{k.Domain}, k.Also...), ", ")
			rows = append(rows, []string{k.Fingerprint, domains, cli.FormatTime(k.Seen), state})
		}
		return cli.PrintTable(cmd, "KEY\tDOMAIN\tFIRST SEEN\tSTATE", rows)
	}
}

// ifNotOurs gives the harmless cause of an unknown key, and then the command that shows what the key has
// signed and leads to its report.
func ifNotOurs(domain, fingerprint string) string {
	key := cli.ShellQuote(fingerprint)
	return "If a colleague or one of your services uses this key, run `mir watch acknowledge " + key +
		"`. Otherwise, run: mir key compromised " + cli.ShellQuote(domain) + " --stolen " + key
}
