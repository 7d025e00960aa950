package issuer

import (
	"net/http"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
)

func newRenameCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "rename NAME",
		Short: "Change the issuer's public name",
		Long: "Changes the name that readers see next to the issuer's domain. The issuer keeps its ID, its keys and\n" +
			"its domain. Earlier names stay public, and each assertion shows the name under which it was signed.\n" +
			"You can change the name three times in 30 days.",
		Example: `  mir issuer rename "The Daily Herald"`,
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			home, path, _, err := atHome(cmd, nil)
			if err != nil {
				return err
			}
			body := map[string]string{"name": args[0]}
			renamed, raw, err := cli.Send[client.RenamedIssuer](home, http.MethodPatch, path, body)
			switch {
			case err != nil:
				return err
			case cli.WantsJSON(cmd):
				return cli.PrintRaw(cmd, raw)
			}
			cli.Note(cmd, "The issuer's earlier names stay visible to readers.")
			return cli.Print(cmd, "%s is now called %q\n", renamed.ID, renamed.Name)
		},
	}
	AddIssuerFlags(cmd)
	return cmd
}
