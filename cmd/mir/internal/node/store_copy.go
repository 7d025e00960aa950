package node

import (
	"context"
	"encoding/hex"
	"errors"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/serving/services/backup"
	"mirnode/store/kv"
	"mirnode/store/kv/postgres"
)

func newCopyCommand() *cobra.Command {
	var from, to string
	var options backup.CopyOptions
	cmd := &cobra.Command{
		Use:   "copy --from DIR|URL --to DIR|URL",
		Short: "Copy a stopped node's data to PostgreSQL, or back",
		Long: "Copies all data to an empty database or folder, and compares the copy with the original. If it\n" +
			"is interrupted, run it again to continue. It does not copy the keys, and the node builds the\n" +
			"index at its next start.",
		Example: "  mir store copy --from /var/lib/mirnode --to 'postgres://mir@db.example/mir?sslmode=verify-full'",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if from == "" || to == "" || from == to {
				return cli.WithHint("name a source and a different target", "usage: "+cmd.UseLine())
			}
			sum, err := backup.Copy(cmd.Context(), from, to, options)
			if err != nil {
				return copyFailure(err)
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
	cmd.Flags().BoolVar(&options.Synchronous, "synchronous", false, "the same as the store.synchronous setting")
	cmd.Flags().StringVar(&options.NeverPromoted, "never-promoted", "",
		"the names in the store.never_promoted setting, separated by commas")
	cmd.Flags().BoolVar(&options.Again, "again", false,
		"confirm that no node has run or will run on an earlier copy of this source")
	return cmd
}

func copyFailure(err error) error {
	switch {
	case errors.Is(err, postgres.ErrURL):
		return cli.Misuse(err)
	case errors.Is(err, context.Canceled):
		return cli.Unreachable(cli.WithHint("interrupted", "Run the same command again to continue."))
	case errors.Is(err, kv.ErrUnavailable):
		return cli.Unreachable(cli.WithHint(err.Error(),
			"Fix the problem, and run the same command again to continue."))
	case errors.Is(err, backup.ErrReadOnly):
		return cli.Rejected(cli.WithHint(err.Error(),
			"Use `mir backup` and then `mir restore --to` instead, which only have to read it. If the URL names a "+
				"standby, name the primary."))
	case errors.Is(err, backup.ErrMoved):
		return cli.Rejected(cli.WithHint(err.Error(),
			"Use that copy as the source. If no node has ever run on it, remove it and add --again."))
	}
	return storeFailure(err)
}
