package node

import (
	"net/http"
	"os"

	"github.com/gofrs/flock"
	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/serving/moderation/restore"
	"mirnode/internal/serving/rules/problems"
	"mirnode/node"
)

// inspectCommand returns the command that serves the restored copy in a folder.
func inspectCommand(cmd *cobra.Command, dir string) string {
	inspect := "mir node --inspect --data-dir " + cli.ShellQuote(dir)
	if settings := cli.ConfigFile(cmd); settings != "" {
		inspect += " --config " + cli.ShellQuote(settings)
	}
	return inspect
}

// noteFolderReview is noteReview for a node on files, whose restore may be a rehearsal. fresh is set if the restore
// has replaced no data.
func noteFolderReview(cmd *cobra.Command, config *node.Config, fresh bool) error {
	inspect := inspectCommand(cmd, config.DataDir)
	if isLocked(config.Origin.SignedFile) {
		cli.Note(cmd, "The node is still running on its own data. To look at this copy, run: %s", inspect)
		cli.Note(cmd, "To replace the node's data instead, stop the node and restore the backup again. That undoes "+
			"every later change that no peer has.")
		return nil
	}
	if config.Domain != "" && fresh {
		cli.Note(cmd, "If this is only a rehearsal, skip the advice below and run: %s", inspect)
	}
	file, err := config.RevocationsFile()
	if err != nil {
		return err
	}
	review, err := restore.Folder(config.DataDir).Forecast(file)
	if err == nil {
		noteReview(cmd, config, review, file)
	}
	return err
}

// noteReview tells the operator after `mir restore` how to start the node, what the node will repeat,
// and what it will not. file is the path of the file of revocations.
func noteReview(cmd *cobra.Command, config *node.Config, review restore.Review, file string) {
	cli.Note(cmd, "Any peers will return the public records that came after the backup. A node without peers loses "+
		"them, and needs origin.epoch set to one more than the highest number that it has used. Read the list "+
		"below before you start the node.")
	if cli.ConfigFile(cmd) == "" {
		cli.Note(cmd, "The variable for origin.epoch is MIR_ORIGIN_EPOCH.")
	}
	switch {
	case !review.Incomplete:
		cli.Note(cmd, "When it starts, the node ends all sessions and repeats the revocations, deletions and erasures "+
			"that it recorded until it stopped at %s. Leave %s in place, and review what else changed after the "+
			"backup:", problems.InUTC(review.Until), file)
	case review.Since.IsZero():
		cli.Note(cmd, "warning: this backup was made by an earlier version, which did not record revocations. The node "+
			"ends all sessions and repeats what is in %s, but it cannot repeat anything that was revoked before the "+
			"upgrade. You must review these:", file)
	case review.Until.IsZero():
		cli.Note(cmd, "warning: %s is missing, damaged or incomplete, so the node may not repeat what was revoked after "+
			"the backup. If you have a newer copy of that file, put it there before you start the node. Otherwise "+
			"you must review these:", file)
	default:
		cli.Note(cmd, "warning: the node ends all sessions and repeats the revocations in %s, but it can show that they "+
			"are complete only up to %s. You must review these:", file, problems.InUTC(review.Until))
	}
	has := problems.Features{Issuers: config.Domain != "", Accounts: config.Accounts.URL != ""}
	for _, line := range problems.Review(review.Incomplete, has) {
		cli.Note(cmd, "%s", cli.Suggested(cmd, line))
	}
}

func newAcknowledgeCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "acknowledge-restore",
		Short: "Confirm that you have reviewed what a restore may have undone",
		Long: "After a restore, `mir status` lists what you have to review. This command removes that list.\n" +
			"If the restore has made answers say that they may be incomplete, it ends that too.",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			operator, err := cli.NewOperatorClient(cmd)
			if err != nil {
				return err
			}
			return cli.Show(operator, http.MethodPost, "/admin/restore/acknowledge", struct{}{},
				func(answer *client.Acknowledgement) error {
					if !answer.Acknowledged {
						return cli.Print(cmd, "No restore was waiting for a review.\n")
					}
					return cli.Print(cmd, "The restore is acknowledged.\n")
				})
		},
	}
	cli.AddOperatorFlag(cmd)
	return cmd
}

// isLocked reports whether another process has locked a file. It returns false if the file cannot
// be opened, or if its file system has no locks.
func isLocked(path string) bool {
	lock := flock.New(path, flock.SetFlag(os.O_RDONLY))
	defer lock.Unlock() //nolint:errcheck // the lock was only tried
	locked, err := lock.TryLock()
	return err == nil && !locked
}
