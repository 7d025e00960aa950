package cluster

import (
	"strings"

	"github.com/spf13/cobra"

	"mirnode/cluster"
	"mirnode/cmd/mir/internal/cli"
)

func newMailCommand() *cobra.Command {
	var at clusterAddress
	var to string
	cmd := &cobra.Command{
		Use:   "mail",
		Short: "Print the emails that the cluster's nodes would have sent, oldest first",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			state, err := at.running(cmd.Context())
			if err != nil {
				return err
			}
			mails, err := cluster.ReadMails(cluster.MailDir(state.Dir), to)
			if err != nil {
				return cli.Rejected(err)
			}
			if cli.WantsJSON(cmd) {
				return cli.PrintJSON(cmd, map[string]any{"mails": mails})
			}
			for _, m := range mails {
				for _, line := range append([]string{"To: " + m.To, "Subject: " + m.Subject, ""},
					strings.Split(m.Text, "\n")...) {
					if err := cli.Print(cmd, "%s\n", line); err != nil {
						return err
					}
				}
			}
			return nil
		},
	}
	cmd.Flags().StringVar(&to, "to", "", "print only the emails to this address")
	at.addTo(cmd)
	return cmd
}
