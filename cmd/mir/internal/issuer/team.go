package issuer

import (
	"fmt"
	"net/http"
	"strings"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
)

// AtHome completes a command that asks the home of the issuer that is set up or named. run gets the
// issuer's path in the API.
func AtHome(
	cmd *cobra.Command, run func(cmd *cobra.Command, home *cli.Client, path string, args []string) error,
) *cobra.Command {
	if cmd.Args == nil {
		cmd.Args = cobra.NoArgs
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		id, home, err := Home(cmd, true)
		if err != nil {
			return err
		}
		return run(cmd, home, "/issuers/"+id.IssuerID, args)
	}
	AddIssuerFlags(cmd)
	return cmd
}

func newKeyTeamCommand() *cobra.Command {
	return AtHome(&cobra.Command{
		Use:   "team",
		Short: "List the keys with their labels, owners and last uses, and those that await approval",
		Long: "Lists what only the issuer's home node knows about its keys. An owner is shown as the ID of an\n" +
			"account; `mir org show` lists the account of each member.",
	}, func(cmd *cobra.Command, home *cli.Client, path string, _ []string) error {
		return cli.Show(home, http.MethodGet, path+"/signing-keys", nil,
			func(all *client.TeamKeys) error { return printTeamKeys(cmd, all.Keys...) })
	})
}

func printTeamKeys(cmd *cobra.Command, keys ...client.TeamKey) error {
	rows := make([][]string, len(keys))
	for i := range keys {
		key, used := &keys[i], "never"
		if !key.LastUsed.IsZero() {
			used = cli.FormatTime(key.LastUsed)
		}
		rows[i] = []string{key.Fingerprint, key.State, used, cli.OrDash(key.Owner), cli.OrDash(key.Label)}
	}
	return cli.PrintTable(cmd, "FINGERPRINT\tSTATE\tLAST USED\tOWNER\tLABEL", rows)
}

func newKeyLabelCommand() *cobra.Command {
	var owner string
	cmd := AtHome(&cobra.Command{
		Use:   "label FINGERPRINT LABEL",
		Short: "Give a key a label and an owner, which only your team can see",
		Args:  cobra.ExactArgs(2),
	}, func(cmd *cobra.Command, home *cli.Client, path string, args []string) error {
		fingerprint, err := wholeFingerprint(home, path, args[0])
		if err != nil {
			return err
		}
		change := map[string]string{"label": args[1]}
		if cmd.Flags().Changed("owner") {
			change["owner"] = owner
		}
		return cli.Show(home, http.MethodPatch, path+"/signing-keys/"+fingerprint, change,
			func(key *client.TeamKey) error { return printTeamKeys(cmd, *key) })
	})
	cmd.Flags().StringVar(&owner, "owner", "", `the ID of the account of the member who has the key; "" for nobody`)
	return cmd
}

// requestPath returns the path of a request for a key. It takes no abbreviation, because the admin
// should have the whole fingerprint from the key's holder. The portal shows it in groups.
func requestPath(issuer, text string) (string, error) {
	fingerprint := strings.ToLower(strings.ReplaceAll(text, " ", ""))
	if !cli.SubjectPattern.MatchString(fingerprint) {
		return "", cli.WithHint(fmt.Sprintf("%q is not a whole fingerprint", text),
			"It has 64 hex digits. Ask the key's owner for it, and compare it with `mir issuer key team`.")
	}
	return issuer + "/key-requests/" + fingerprint, nil
}

func newKeyApproveCommand() *cobra.Command {
	return AtHome(&cobra.Command{
		Use:   "approve FINGERPRINT",
		Short: "Approve a key that a member has created in the portal",
		Args:  cobra.ExactArgs(1),
	}, func(cmd *cobra.Command, home *cli.Client, path string, args []string) error {
		request, err := requestPath(path, args[0])
		if err != nil {
			return err
		}
		return cli.Show(home, http.MethodPost, request+"/approve", nil, func(key *client.TeamKey) error {
			if key.Anchor == client.AnchorHome {
				cli.Note(cmd, "The key is not anchored yet. If an anchored key signs here, run: mir issuer key endorse %s",
					key.Fingerprint)
			}
			if record := key.Record; record != nil {
				cli.Note(cmd, "Or add this DNS record: %s. 300 IN TXT %q", record.Name, record.Value)
			}
			return printTeamKeys(cmd, *key)
		})
	})
}

func newKeyDeclineCommand() *cobra.Command {
	return AtHome(&cobra.Command{
		Use:   "decline FINGERPRINT",
		Short: "Decline a key that a member has created in the portal",
		Args:  cobra.ExactArgs(1),
	}, func(cmd *cobra.Command, home *cli.Client, path string, args []string) error {
		request, err := requestPath(path, args[0])
		if err != nil {
			return err
		}
		return cli.Show(home, http.MethodDelete, request, nil,
			func(declined *client.Removed) error { return cli.Print(cmd, "%s: declined\n", declined.ID) })
	})
}
