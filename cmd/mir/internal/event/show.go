package event

import (
	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/issuer"
	"mirnode/protocol"
)

func newShowCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "show CLAIM-ID",
		Short: "Print a private event with its receipt, so that you can show it to somebody",
		Long: "Prints the claim, the salt and the receipt as JSON, which anybody can check with `mir events verify`.\n" +
			"Whoever gets the file learns this one event and the user's subject, and can pass both on.\n" +
			"An event from a list also reveals its position and the size of its request.",
		Example: "  mir events show claim_5f3c… > event.json",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if _, err := protocol.ParseClaimID(args[0]); err != nil {
				return cli.WithoutCode(err)
			}
			home, err := issuer.HomeOfKey(cmd)
			if err != nil {
				return err
			}
			_, raw, err := cli.Get[client.PrivateEvent](home, "/events/"+args[0])
			if err != nil {
				return err
			}
			return cli.PrintRaw(cmd, raw)
		},
	}
	issuer.AddHomeFlags(cmd)
	return cmd
}
