package issuer

import (
	"errors"
	"io/fs"
	"net/http"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/atomicfile"
)

// newEventsCommand returns `mir issuer events`.
func newEventsCommand() *cobra.Command {
	return cli.Group("events", "Let the issuer's home sign events for the issuer's domain",
		newEventsSetupCommand(), newEventsStartCommand(),
		newEventKeysCommand("show", http.MethodGet, "", "Show the keys that sign events, and what to do next",
			"The home checks which of the keys the domain publishes."),
		newEventKeysCommand("rotate", http.MethodPost, "/rotate",
			"Create a new signing key, which replaces the old one once it is published",
			"The old key signs until the domain publishes the record of the new one beside it.\n"+
				"Keep the old record: without it nobody can verify the claims that the old key signed."),
		newEventsStopCommand(), newExportKeyCommand(), newExportSecretCommand(), newImportSecretCommand())
}

func newEventsStartCommand() *cobra.Command {
	cmd := newEventKeysCommand("start", http.MethodPost, "",
		"Create a signing key at the issuer's home, and print the TXT record to publish",
		"The home signs what `mir events send` sends, once the domain publishes the record, and until it removes "+
			"it.\n"+
			"A key that your domain publishes can also sign statements about files.\n"+
			"The command also creates the secret from which your users' subjects are derived: see export-secret.\n"+
			"If the domain has public claims or has moved here, also run import-secret, or add --new-secret.\n\n"+
			"Events are private unless you choose --public. Run the command again to change the choice for future\n"+
			"events; the key stays the same.")
	cmd.Flags().Bool(client.EventsPrivate, false,
		"keep events at the home node, where only you, the linked person and audited queries can reach them "+
			"(the default)")
	cmd.Flags().Bool(client.EventsPublic, false, "publish events at every node, where anybody can list them")
	cmd.MarkFlagsMutuallyExclusive(client.EventsPrivate, client.EventsPublic)
	addNewSecretFlag(cmd)
	return cmd
}

// eventsOrder is the body of a request that starts events.
type eventsOrder struct {
	Domain     string `json:"domain,omitempty"`
	Visibility string `json:"visibility,omitempty"`
	NewSecret  bool   `json:"newSecret,omitempty"`
}

// orderToStart returns the body of a request that starts events, or nil. Without a flag, it asks for private
// events unless the home reports a choice, because an older home would publish them. The path is that of
// the issuer.
func orderToStart(cmd *cobra.Command, home *cli.Client, path string) (body any, _ error) {
	order := eventsOrder{NewSecret: wantsNewSecret(cmd)}
	for _, visibility := range []string{client.EventsPrivate, client.EventsPublic} {
		if chosen, _ := cmd.Flags().GetBool(visibility); chosen {
			order.Visibility = visibility
			return order, nil
		}
	}
	before, _, err := cli.Get[client.EventKeys](home, path+"/events/key")
	switch {
	case err != nil:
		return nil, err
	case before.Visibility == "" || before.Warning != "":
		order.Visibility = client.EventsPrivate
	case !order.NewSecret:
		return nil, nil //nolint:nilnil // the request needs no body
	}
	return order, nil
}

// noteVisibility says who can see the issuer's future events.
func noteVisibility(cmd *cobra.Command, answer *client.EventKeys) {
	switch {
	case answer.Warning != "":
		cli.Note(cmd, "warning: %s.", cli.Printable(answer.Warning))
		cli.Note(cmd, "To keep them private, run: mir issuer events start --private")
	case len(answer.Keys) == 0:
	case answer.Visibility == client.EventsPrivate:
		cli.Note(cmd, "New events are private. No other node has a copy, so keep your own exports.")
	default:
		cli.Note(cmd, "New events are public: anybody can list them at any node.")
	}
}

// warnOfAnchoredKey tells an issuer whose home cannot yet speak for it that publishing the home's key
// changes that. The path is that of the issuer.
func warnOfAnchoredKey(cmd *cobra.Command, home *cli.Client, path string) {
	record, _, err := cli.Get[client.IssuerRecord](home, path)
	if err != nil || !record.Issuer.HasAnchoredKey { // the next request reports a failure
		return
	}
	cli.Note(cmd, "warning: your domain has anchored a key of its own. As long as it publishes the key for events, your home can "+
		"also use it to sign and withdraw statements about files in your domain's name.")
	cli.Note(cmd, "To avoid that, send events as another issuer under a subdomain, or sign them yourself with "+
		"`mir claim sign`.")
}

// newEventKeysCommand returns a command that shows the keys that a request returns.
func newEventKeysCommand(name, method, path, short, long string) *cobra.Command {
	cmd := &cobra.Command{
		Use: name, Short: short, Long: long, Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			id, home, err := Home(cmd, true)
			if err != nil {
				return err
			}
			issuer := "/issuers/" + id.IssuerID
			var body any
			if name == "start" {
				if err := checkNewSecret(cmd, id, home, ""); err != nil {
					return err
				}
				warnOfAnchoredKey(cmd, home, issuer)
				if body, err = orderToStart(cmd, home, issuer); err != nil {
					return err
				}
			}
			return cli.Show(home, method, issuer+"/events/key"+path, body, func(answer *client.EventKeys) error {
				return printEventKeys(cmd, home, answer)
			})
		},
	}
	AddIssuerFlags(cmd)
	return cmd
}

// printEventKeys prints the records to publish as lines of a zone file, and the rest as notes.
func printEventKeys(cmd *cobra.Command, home *cli.Client, answer *client.EventKeys) error {
	for _, key := range answer.Keys {
		state := key.State
		if !key.PublishedSince.IsZero() {
			state += " since " + cli.FormatTime(key.PublishedSince)
		}
		cli.Note(cmd, "key %s…  %s", key.Fingerprint[:min(12, len(key.Fingerprint))], cli.Printable(state))
		if err := cli.Print(cmd, "%s\n", cli.Printable(key.Record)); err != nil {
			return err
		}
	}
	noteVisibility(cmd, answer)
	if answer.SecretState == client.SecretNeeded {
		cli.Note(cmd, "warning: %s.", secretIsNeeded(answer.Domain))
		if !slices.ContainsFunc(answer.Keys, isPublished) { // otherwise it is the next step
			cli.Note(cmd, "%s", chooseSecretHint)
		}
	}
	cli.Note(cmd, "Next: %s", cli.Suggested(cmd, withSendingKey(home, cli.InCommands(answer.Next))))
	return nil
}

func isPublished(key client.EventKey) bool { return key.State == "published" }

func secretIsNeeded(domain string) string {
	return cli.Printable(domain) + " has public claims or has moved here, so the node accepts no events until you " +
		"choose its subject secret"
}

// withSendingKey rewords the advice to send events if the API key in use cannot send them, as the first
// key from the operator cannot.
func withSendingKey(home *cli.Client, next string) string {
	const send = "mir events send FILE"
	if !strings.Contains(next, send) {
		return next
	}
	if sends, known := home.HasScope("send", "events"); sends || !known {
		return next
	}
	return "create an API key that can send events with `mir issuer api-key new --label server --scope send --out " +
		"server.key`, and then " + strings.Replace(next, send, "`mir events send --api-key-file server.key FILE`", 1)
}

func newExportKeyCommand() *cobra.Command {
	return newExportCommand("export-key", "the newest signing key",
		"Whoever has it can sign for your domain. `mir claim sign --key FILE` reads it.",
		func(_ *cobra.Command, home *cli.Client, issuer, _ string) (string, error) {
			return exportNewestKey(home, issuer)
		})
}

// exportNewestKey returns the newest private key that signs an issuer's events, as PEM.
func exportNewestKey(home *cli.Client, issuer string) (string, error) {
	answer, _, err := cli.Send[client.ExportedEventKeys](home, http.MethodPost, "/issuers/"+issuer+"/events/key/export",
		nil)
	if err != nil {
		return "", err
	}
	if len(answer.PrivateKeys) == 0 {
		return "", cli.WrongAnswer("it has no key")
	}
	return answer.PrivateKeys[len(answer.PrivateKeys)-1], nil
}

const flagDomain = "domain"

// newExportCommand returns a command that writes a secret to a new file.
func newExportCommand(
	name, what, long string, get func(cmd *cobra.Command, home *cli.Client, issuer, file string) (string, error),
) *cobra.Command {
	cmd := &cobra.Command{
		Use: name + " FILE", Short: "Write " + what + " to a new file, which only its owner can read", Long: long,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := checkFree(args[0]); err != nil {
				return err
			}
			id, home, err := Home(cmd, true)
			if err != nil {
				return err
			}
			text, err := get(cmd, home, id.IssuerID, args[0])
			if err != nil {
				return err
			}
			if err := atomicfile.CreateSecret(args[0], []byte(text)); errors.Is(err, fs.ErrExist) {
				return checkFree(args[0])
			} else if err != nil {
				return err
			}
			if cli.WantsJSON(cmd) {
				return cli.PrintJSON(cmd, map[string]string{"file": args[0]})
			}
			return cli.Print(cmd, "%s is in %s\n", what, args[0])
		},
	}
	AddIssuerFlags(cmd)
	return cmd
}
