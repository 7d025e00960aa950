package account

import (
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/amount"
)

const adminAccounts = "/admin/accounts"

const sendPrivately = "Send them this link privately, because whoever uses it gets the account. " +
	"It works once, until %s."

// NewAdminCommand returns `mir admin account`.
func NewAdminCommand() *cobra.Command {
	return cli.Group("account", "Manage the accounts of people who log in at a node",
		newListCommand(),
		order("show ACCOUNT", "Show an account, by its ID or email address", http.MethodGet, "",
			func(cmd *cobra.Command, a *client.Account) error { return printAccounts(cmd, []client.Account{*a}) }),
		newInviteCommand(), newUninviteCommand(), newInvitationsCommand(), newSuspendCommand(), newResetCommand(),
		order("logout ACCOUNT", "End all sessions of an account", http.MethodPost, "/logout",
			func(cmd *cobra.Command, done *client.LoggedOut) error {
				return cli.Print(cmd, "logged out everywhere: %s\n", done.Account)
			}),
		order("delete ACCOUNT",
			"Delete an account and all its data, and revoke its signing keys", http.MethodDelete, "",
			func(cmd *cobra.Command, done *client.Deleted) error {
				return cli.Print(cmd, "deleted: %s\n", done.ID)
			}))
}

// operate makes a command of the node's operator.
func operate(use, short string, args cobra.PositionalArgs, run func(*cobra.Command, *cli.Client, []string) error) *cobra.Command {
	cmd := &cobra.Command{
		Use: use, Short: short, Args: args,
		RunE: func(cmd *cobra.Command, args []string) error {
			operator, err := cli.NewOperatorClient(cmd)
			if err != nil {
				return err
			}
			return run(cmd, operator, args)
		},
	}
	cli.AddOperatorFlag(cmd)
	return cmd
}

// order makes a command about one account.
func order[T any](use, short, method, path string, text func(*cobra.Command, *T) error) *cobra.Command {
	return operate(use, short, cobra.ExactArgs(1), func(cmd *cobra.Command, operator *cli.Client, args []string) error {
		if args[0] == "" {
			return errNoAccount()
		}
		return cli.Show(operator, method, adminAccounts+"/"+url.PathEscape(args[0])+path, nil,
			func(answer *T) error { return text(cmd, answer) })
	})
}

// orderEmail makes a command that sends an e-mail address.
func orderEmail[T any](use, short, path string, text func(*cobra.Command, *T) error) *cobra.Command {
	return operate(use, short, cobra.ExactArgs(1), func(cmd *cobra.Command, operator *cli.Client, args []string) error {
		return cli.Show(operator, http.MethodPost, adminAccounts+path, map[string]string{"email": args[0]},
			func(answer *T) error { return text(cmd, answer) })
	})
}

func newSuspendCommand() *cobra.Command {
	var reason string
	cmd := operate("suspend ACCOUNT", "Suspend every issuer that an account created", cobra.ExactArgs(1),
		func(cmd *cobra.Command, operator *cli.Client, args []string) error {
			if args[0] == "" {
				return errNoAccount()
			}
			return cli.Show(operator, http.MethodPost, adminAccounts+"/"+url.PathEscape(args[0])+"/suspend",
				map[string]string{"reason": reason}, func(done *client.SuspendedIssuers) error {
					if len(done.Issuers) == 0 {
						cli.Note(cmd, "The account %s has not created any issuers.", done.Account)
					}
					for _, id := range done.Issuers {
						if err := cli.Print(cmd, "suspended: %s\n", id); err != nil {
							return err
						}
					}
					return nil
				})
		})
	cmd.Flags().StringVar(&reason, "reason", "", "the reason, which the issuers can see but the public cannot")
	return cmd
}

func newResetCommand() *cobra.Command {
	var email string
	cmd := operate("reset ACCOUNT", "End an account's sessions and passkeys, and print a link that opens it once",
		cobra.ExactArgs(1), func(cmd *cobra.Command, operator *cli.Client, args []string) error {
			if args[0] == "" {
				return errNoAccount()
			}
			if email == "" && cmd.Flags().Changed("email") {
				return cli.WithHint("--email is empty",
					"Give the new address, or leave the flag out to keep the old one.")
			}
			return cli.Show(operator, http.MethodPost, adminAccounts+"/"+url.PathEscape(args[0])+"/reset",
				map[string]string{"email": email}, func(done *client.AccountReset) error {
					cli.Note(cmd, sendPrivately, done.Expires.Local().Format("15:04 MST"))
					return cli.Print(cmd, "reset: %s\n%s\n", done.Email, done.URL)
				})
		})
	cmd.Flags().StringVar(&email, "email", "",
		"a new address for the account, if the old mailbox is gone or somebody else can read it")
	return cmd
}

func errNoAccount() error {
	return cli.WithHint("ACCOUNT is empty", "Give its ID or email address: mir admin account list")
}

func newInviteCommand() *cobra.Command {
	var withLink bool
	cmd := operate("invite EMAIL", "Allow an email address to sign up within 14 days; you must tell the person yourself",
		cobra.ExactArgs(1), func(cmd *cobra.Command, operator *cli.Client, args []string) error {
			request := map[string]any{"email": args[0]}
			if withLink {
				request["link"] = true
			}
			return cli.Show(operator, http.MethodPost, adminAccounts+"/invite", request,
				func(done *client.Invited) error { return printInvitation(cmd, done) })
		})
	cmd.Flags().BoolVar(&withLink, "link", false, "print a link that creates the account without email, and works "+
		"once within an hour (the default if the node has no mail server)")
	return cmd
}

func printInvitation(cmd *cobra.Command, done *client.Invited) error {
	if strings.HasSuffix(done.URL, "/login") {
		cli.Note(cmd, "Tell them to sign up at %s by %s.", done.URL, done.Expires.Local().Format(time.DateOnly))
		return cli.Print(cmd, "invited: %s\n", done.Email)
	}
	cli.Note(cmd, sendPrivately, done.Expires.Local().Format("15:04 MST"))
	return cli.Print(cmd, "invited: %s\n%s\n", done.Email, done.URL)
}

func newUninviteCommand() *cobra.Command {
	return orderEmail("uninvite EMAIL", "Withdraw all invitations for an email address", "/uninvite",
		func(cmd *cobra.Command, done *client.WithdrawnInvitation) error {
			return cli.Print(cmd, "withdrawn: %s\n", done.Email)
		})
}

func newInvitationsCommand() *cobra.Command {
	return operate("invitations", "List the invited email addresses", cobra.NoArgs,
		func(cmd *cobra.Command, operator *cli.Client, _ []string) error {
			return cli.Show(operator, http.MethodGet, adminAccounts+"/invitations", nil,
				func(all *client.Invitations) error {
					rows := make([][]string, len(all.Invitations))
					for i, invited := range all.Invitations {
						rows[i] = []string{invited.Email, "until " + invited.Expires.Local().Format(time.DateOnly)}
					}
					return cli.PrintTable(cmd, "", rows)
				})
		})
}

func newListCommand() *cobra.Command {
	var limit int
	var after string
	cmd := operate("list", "List the accounts", cobra.NoArgs, func(cmd *cobra.Command, operator *cli.Client, _ []string) error {
		query := url.Values{}
		if after != "" {
			query.Set("after", after)
		}
		if limit != 0 {
			query.Set("limit", strconv.Itoa(limit))
		}
		return cli.Show(operator, http.MethodGet, adminAccounts+"?"+query.Encode(), nil, func(page *client.AccountPage) error {
			if page.NextAfter != nil {
				cli.Note(cmd, "There are more accounts. To see them, add: --after %s", *page.NextAfter)
			}
			return printAccounts(cmd, page.Accounts)
		})
	})
	cmd.Flags().IntVar(&limit, "limit", 0, "accounts per page (default: the node's page size)")
	cmd.Flags().StringVar(&after, "after", "", "continue after this account")
	return cmd
}

func printAccounts(cmd *cobra.Command, accounts []client.Account) error {
	rows := make([][]string, len(accounts))
	for i, a := range accounts {
		rows[i] = []string{
			a.ID, a.Email, a.Created.Format(time.DateOnly), amount.Count(a.Sessions, "session"),
			amount.Count(a.Passkeys, "passkey"),
		}
	}
	return cli.PrintTable(cmd, "", rows)
}
