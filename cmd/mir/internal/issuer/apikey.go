package issuer

import (
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/keyfile"
	"mirnode/internal/base/atomicfile"
	"mirnode/internal/base/secret"
)

// newAPIKeyCommand is `mir issuer api-key`.
func newAPIKeyCommand() *cobra.Command {
	revoke := newAPIKeyRevokeCommand(&cobra.Command{
		Use:   "revoke KEY-ID",
		Short: "Revoke an API key: it is refused from now on",
		Args:  cobra.ExactArgs(1),
	}, atHome, AddIssuerFlags)
	revoke.Flags().Bool(cli.FlagYes, false, "revoke it even if it is the last API key that can manage the issuer")
	return cli.Group("api-key", "Create, list, replace and revoke the issuer's API keys",
		newAPIKeyNewCommand(&cobra.Command{
			Use:   "new --label TEXT",
			Short: "Create another API key; it is shown once",
			Args:  cobra.NoArgs,
		}, atHome, AddIssuerFlags, "lookup, write"),
		newAPIKeyListCommand(), newAPIKeyRotateCommand(), newAPIKeyUseCommand(), revoke)
}

// connection returns a client for requests about an issuer, their path, and the arguments that do
// not name the issuer.
type connection func(cmd *cobra.Command, args []string) (node *cli.Client, path string, rest []string, err error)

// atHome is a connection to the home of the issuer that is set up here.
func atHome(cmd *cobra.Command, args []string) (*cli.Client, string, []string, error) {
	id, home, err := Home(cmd, true)
	if err != nil {
		return nil, "", nil, err
	}
	return home, "/issuers/" + id.IssuerID, args, nil
}

const outUsage = "write the API key to this new file, which only its owner can read, and do not print it"

// checkFree checks that the file for a secret does not exist, before the secret is created.
func checkFree(path string) error {
	if path == "" {
		return nil
	}
	if err := secret.CheckWritable(path); err != nil {
		return err
	}
	if err := keyfile.MakeFolder(filepath.Dir(path)); err != nil {
		return err
	}
	if cli.Exists(path) {
		return cli.WithHint(path+" already exists, and a secret is never overwritten",
			"Name another file, or move this one away.")
	}
	return nil
}

// saveKey writes a new API key to a file, if one is named.
func saveKey(cmd *cobra.Command, key, file string) error {
	if file == "" {
		return nil
	}
	err := atomicfile.CreateSecret(file, []byte(key+"\n"))
	if err != nil {
		cli.Note(cmd, "warning: the key was created but could not be saved: revoke it")
	}
	if errors.Is(err, fs.ErrExist) {
		return cli.WithHint(file+" already exists, and a secret is never overwritten", "Name another file.")
	}
	return err
}

// shownKey is what is printed of a new API key.
func shownKey(key, file string) string {
	if file == "" {
		return key
	}
	return "in " + file
}

// printNewKey prints a new API key, or the file that it is in.
func printNewKey(cmd *cobra.Command, made *client.FreshAPIKey, raw []byte, file string) error {
	switch {
	case cli.WantsJSON(cmd) && file == "":
		return cli.PrintRaw(cmd, raw)
	case cli.WantsJSON(cmd):
		return cli.PrintJSON(cmd, struct {
			File string        `json:"apiKeyFile"`
			Key  client.APIKey `json:"key"`
		}{file, made.Key})
	}
	err := cli.Print(cmd, "API key  %s\nID       %s\nscopes   %s\n", shownKey(made.Secret, file), made.Key.ID,
		strings.Join(made.Key.Scopes, ", "))
	cli.Note(cmd, "It is not shown again.")
	return err
}

func printAPIKeys(cmd *cobra.Command, keys []client.APIKey) error {
	var rows [][]string
	for _, k := range keys {
		rows = append(rows, []string{k.ID, strings.Join(k.Scopes, ","), cli.FormatTime(k.CreatedAt),
			cli.FormatTime(k.ExpiresAt), cli.FormatTime(k.LastUsedAt), k.CreatedBy, k.Label})
	}
	return cli.PrintTable(cmd, "API KEY\tSCOPES\tSINCE\tUNTIL\tLAST USED\tCREATED BY\tLABEL", rows)
}

// apiKeyPath returns the path of an API key. The key itself is refused, so that it gets into no
// URL: proxies and servers log those.
func apiKeyPath(issuer, id string) (string, error) {
	if secret.HasAPIKey(id) {
		return "", cli.WithHint("this is an API key, not the key's ID",
			"The ID begins with key_. `mir issuer api-key list` shows it, and the operator can use `mir admin issuer "+
				"show`. The key may now be in your shell's history.")
	}
	return issuer + "/api-keys/" + url.PathEscape(id), nil
}

// allScopes returns the scopes that together allow everything. Homes of every release know them.
func allScopes() []string {
	return []string{"lookup", "write", "manage", "claims", "events", "history", "audit"}
}

// newAPIKeyNewCommand completes a command that creates an API key. unnamed has the home's default scopes.
func newAPIKeyNewCommand(
	cmd *cobra.Command, connect connection, addFlags func(*cobra.Command), unnamed string,
) *cobra.Command {
	var draft client.NewAPIKey
	var expires, out string
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		known := append(allScopes(), "send", "erase")
		for _, scope := range draft.Scopes {
			if !slices.Contains(known, scope) {
				return cli.WithHint(fmt.Sprintf("--scope %q is not a scope", scope),
					cli.Suggest(scope, known, "It is "+strings.Join(known, ", ")+"."))
			}
		}
		if err := errors.Join(checkFree(out), cli.ParseEnd(&draft.Expires, "expires", expires)); err != nil {
			return err
		}
		node, path, _, err := connect(cmd, args)
		if err != nil {
			return err
		}
		made, raw, err := cli.Send[client.FreshAPIKey](node, http.MethodPost, path+"/api-keys", draft)
		if err != nil {
			return forOperator(path, err)
		}
		if err := saveKey(cmd, made.Secret, out); err != nil {
			return err
		}
		return printNewKey(cmd, made, raw, out)
	}
	addFlags(cmd)
	cmd.Flags().StringVar(&draft.Label, "label", "", "what the key is for, so that you can tell it from the others")
	cmd.Flags().StringSliceVar(&draft.Scopes, "scope", nil,
		"what it may do: lookup (many at once), write (assert, revoke, edit), send (events), events (send and list), "+
			"history, erase, audit, claims (submit them where only partners may), manage (all keys, secrets, the "+
			"domain, and erase); may be repeated (default: "+unnamed+")")
	cmd.Flags().StringVar(&expires, "expires", "", "when it expires, or its last day (default: never)")
	cmd.Flags().StringVar(&out, "out", "", outUsage)
	cli.RequireFlags(cmd, "label")
	return cmd
}

func newAPIKeyListCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "list",
		Short: "List the issuer's API keys, without the keys themselves",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			home, path, _, err := atHome(cmd, nil)
			if err != nil {
				return err
			}
			return cli.Show(home, http.MethodGet, path+"/api-keys", nil, func(list *struct {
				APIKeys []client.APIKey `json:"apiKeys" answer:"required"`
			}) error {
				return printAPIKeys(cmd, list.APIKeys)
			})
		},
	}
	AddIssuerFlags(cmd)
	return cmd
}

func newAPIKeyRotateCommand() *cobra.Command {
	var out string
	var use bool
	var overlap time.Duration
	cmd := &cobra.Command{
		Use:   "rotate KEY-ID [--use]",
		Short: "Replace an API key with a new one; the old one is refused from then on, or after --overlap",
		Args:  cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := checkFree(out); err != nil {
				return err
			}
			home, issuer, _, err := atHome(cmd, nil)
			if err != nil {
				return err
			}
			if _, err := apiKeyPath(issuer, args[0]); err != nil {
				return err
			}
			if use && (home.APIKeyFile == "" || home.APIKeyFile == cli.StdinName || secret.Fixed(home.APIKeyFile)) {
				return cli.WithHint("--use: no file holds the API key that is in use",
					"Name one for the new key with --out.")
			}
			r := replacement{
				cmd: cmd, home: home, keys: issuer + "/api-keys", oldID: args[0], overlap: overlap, use: use, out: out,
			}
			if err := r.run(); err != nil || use {
				return err
			}
			install := cli.Suggested(cmd, "mir issuer api-key use ") + fileOr(out)
			if cmd.Flags().Changed(cli.FlagAPIKeyFile) { // so the identity has another key, or even another issuer
				install = "name " + fileOr(out) + " with --" + cli.FlagAPIKeyFile + "."
			}
			if overlap > 0 {
				next := "Before then, install the new one wherever the old one is used."
				if isOwnKey(home, issuer, args[0]) {
					next = "Before then, install the new one: " + install
				}
				cli.Note(cmd, "The old one stays valid %s. %s", r.remaining(), next)
				return nil
			}
			warnOfOwnKey(cmd, home, issuer, "Install the new one: "+install)
			return nil
		},
	}
	AddIssuerFlags(cmd)
	cmd.Flags().StringVar(&out, "out", "", outUsage)
	cmd.Flags().DurationVar(&overlap, "overlap", 0,
		"how long the old key stays valid, such as 24h; at most 168h (default: it stops working at once)")
	cmd.Flags().BoolVar(&use, "use", false, "write it to the identity's API key file before the old one ends")
	cmd.MarkFlagsMutuallyExclusive("use", "out")
	return cmd
}

// isOwnKey reports whether an API key is the one in use here; false if in doubt. The node does not
// say which key a request used, but the key that lists the keys may manage, and was used last.
func isOwnKey(home *cli.Client, issuer, id string) bool {
	list, _, err := cli.Get[struct {
		APIKeys []client.APIKey `json:"apiKeys" answer:"required"`
	}](home, issuer+"/api-keys")
	if err != nil {
		return false
	}
	var used, others time.Time
	for _, key := range list.APIKeys {
		switch {
		case !slices.Contains(key.Scopes, "manage"):
		case key.ID == id:
			used = key.LastUsedAt
		case key.LastUsedAt.After(others):
			others = key.LastUsedAt
		}
	}
	return used.After(others)
}

// rotation returns the body of a request to replace a key.
func rotation(overlap time.Duration) any {
	if overlap == 0 {
		return nil
	}
	return map[string]int64{"overlapSeconds": int64((overlap + time.Second - 1) / time.Second)}
}

// checkNotLast refuses the last API key that may manage the issuer, unless --yes is given. If the node
// does not list the keys, there is nothing to refuse.
func checkNotLast(cmd *cobra.Command, home *cli.Client, issuer, id string) error {
	if cli.SaidYes(cmd) {
		return nil
	}
	list, _, err := cli.Get[struct {
		APIKeys []client.APIKey `json:"apiKeys" answer:"required"`
	}](home, issuer+"/api-keys")
	if err != nil {
		return nil //nolint:nilerr // the revocation says what is wrong
	}
	last := false
	for _, key := range list.APIKeys {
		manages := slices.Contains(key.Scopes, "manage") && (key.ExpiresAt.IsZero() || key.ExpiresAt.After(time.Now()))
		if manages && key.ID != id {
			return nil
		}
		last = last || manages
	}
	if !last {
		return nil
	}
	return cli.WithHint(id+" is the last API key that can manage the issuer",
		"Create another one first: mir issuer api-key new --label TEXT --scope manage --out FILE. With --"+
			cli.FlagYes+" it is revoked, and only the operator of the node can create another: mir admin issuer "+
			"api-key new.")
}

// newAPIKeyRevokeCommand completes a command that revokes an API key.
func newAPIKeyRevokeCommand(cmd *cobra.Command, connect connection, addFlags func(*cobra.Command)) *cobra.Command {
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		node, issuer, rest, err := connect(cmd, args)
		if err != nil {
			return err
		}
		path, err := apiKeyPath(issuer, rest[0])
		if err != nil {
			return err
		}
		if node.APIKey != "" {
			if err := checkNotLast(cmd, node, issuer, rest[0]); err != nil {
				return err
			}
		}
		if err := cli.Show(node, http.MethodDelete, path, nil, func(*struct {
			Revoked string `json:"revoked" answer:"required"`
		}) error {
			return cli.Print(cmd, "%s: revoked\n", rest[0])
		}); err != nil {
			return forOperator(issuer, err)
		}
		if node.APIKey != "" {
			warnOfOwnKey(cmd, node, issuer, "Install another one: mir issuer api-key use FILE. If you have none, the "+
				"node's operator can create one: mir admin issuer api-key new")
		}
		return nil
	}
	addFlags(cmd)
	return cmd
}
