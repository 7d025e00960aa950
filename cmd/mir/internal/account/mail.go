package account

import (
	"net/http"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
)

// NewAdminMailCommand returns `mir admin mail`.
func NewAdminMailCommand() *cobra.Command {
	test := operate("test EMAIL", "Send a test email through the node's mail server", cobra.ExactArgs(1),
		func(cmd *cobra.Command, operator *cli.Client, args []string) error {
			return cli.Show(operator, http.MethodPost, "/admin/mail/test", map[string]string{"email": args[0]},
				func(done *client.TestMail) error {
					cli.Note(cmd, "The mail server accepted it. Check that it arrives, and is not treated as spam.")
					return cli.Print(cmd, "sent a test email to %s\n", done.SentTo)
				})
		})
	test.Long = "The running node sends one email with its current settings and waits for the mail server's answer.\n" +
		"If the server refuses the email, the command prints the reason and fails."
	return cli.Group("mail", "Check that the node can send email", test)
}
