package node

import (
	"encoding/hex"

	"github.com/spf13/cobra"

	"mirnode/backup"
	"mirnode/cmd/mir/internal/cli"
)

func newCopyCommand() *cobra.Command {
	var from, to string
	var vouched bool
	cmd := &cobra.Command{
		Use:   "copy --from DIR|URL --to DIR|URL",
		Short: "Copy a stopped node's data to PostgreSQL, or back",
		Long: "Copies all data to an empty place, and compares both. Run it again to continue after an interruption. " +
			"Keys are not copied, and the index is built at the next start.",
		Example: "  mir store copy --from /var/lib/mirnode --to 'postgres://mir@db.example/mir?sslmode=verify-full'",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if from == "" || to == "" || from == to {
				return cli.WithHint("name two places", "usage: "+cmd.UseLine())
			}
			sum, err := backup.Copy(cmd.Context(), from, to, vouched)
			if err != nil {
				return storeFailure(err)
			}
			if cli.WantsJSON(cmd) {
				return cli.PrintJSON(cmd, map[string]string{"sha256": hex.EncodeToString(sum)})
			}
			return cli.Print(cmd, "copied; both have the digest %x. From now on the node starts only from the copy\n",
				sum)
		},
	}
	cmd.Flags().StringVar(&from, "from", "", "the node's data_dir, or its store.url")
	cmd.Flags().StringVar(&to, "to", "", "an empty folder, or the URL of a database")
	cmd.Flags().BoolVar(&vouched, "synchronous", false, "as the setting store.synchronous")
	return cmd
}
