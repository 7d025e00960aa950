package node

import (
	"cmp"
	"errors"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"mirnode/backup"
	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/moderation/restore"
	"mirnode/node"
	"mirnode/store/kv"
)

// NewBackupCommand returns `mir backup`.
func NewBackupCommand() *cobra.Command {
	var folder backup.Folder
	cmd := &cobra.Command{
		Use:   "backup DIR",
		Short: "Write a backup of a running or stopped node into a folder",
		Long: "Writes the backup as one file, and prints its path. The file contains the node's private key, so\n" +
			"encrypt it or protect it as well as the node. It does not contain the settings or the master\n" +
			"key.",
		Example: "  mir backup /var/backups/mirnode\n  mir backup /mnt/far --recipient age1…",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			folder.Dir = args[0]
			write, err := backupWriter(cmd, &folder)
			if err != nil {
				return err
			}
			path, err := folder.Save(time.Now(), write)
			if errors.Is(err, kv.ErrLocked) {
				return cli.Unreachable(cli.WithHint("the node is running, but its operator listener does not answer",
					"Name it with --operator, or stop the node."))
			}
			if err != nil {
				return err
			}
			if cli.WantsJSON(cmd) {
				return cli.PrintJSON(cmd, map[string]string{"file": path})
			}
			return cli.Print(cmd, "%s\n", path)
		},
	}
	cmd.Flags().StringArrayVar(&folder.Recipients, "recipient", nil,
		"an age public key to encrypt the backup for; may be repeated (default: the node's backup.recipients)")
	cli.AddOperatorFlag(cmd)
	return cmd
}

// backupWriter asks the running node, or else reads its files. It completes the folder by the node's settings.
func backupWriter(cmd *cobra.Command, folder *backup.Folder) (func(io.Writer) error, error) {
	complete := func(domain string, recipients []string) {
		if folder.Name = cmp.Or(domain, "node"); folder.Recipients == nil {
			folder.Recipients = recipients
		}
	}
	operator, status, _, err := askStatus(cmd)
	if err != nil {
		config, wrong := loadConfig(cmd)
		if cli.NamesOperator(cmd) || wrong == nil && !cli.Exists(config.DataDir) {
			return nil, err
		}
		if config.Store.URL != "" {
			return nil, node.ErrInDatabase
		}
		_, err = os.Stat(filepath.Join(config.DataDir, backup.LogFile))
		if wrong == nil && errors.Is(err, os.ErrNotExist) {
			return nil, cli.WithHint("there is no data to back up in "+config.DataDir,
				"A node creates its data when it first starts. If this node has run before, check data_dir.")
		}
		complete(config.Domain, config.Backup.Recipients)
		return config.BackupSource().Write, wrong
	}
	if config, err := loadConfig(cmd); err == nil && !cli.NamesOperator(cmd) && len(config.Backup.Recipients) > 0 {
		complete("", config.Backup.Recipients) // the node may not have read them yet
	}
	complete(*cmp.Or(status.Node.Domain, new(string)), status.Machine.BackupRecipients)
	if operator.Base.Port() != "" {
		cli.Note(cmd, "warning: a backup over TCP does not include the node's key. Keep a copy of node-key.pem.")
	}
	node, err := operator.Node(0)
	return func(w io.Writer) error {
		body, err := node.Stream(cmd.Context(), client.Request{Path: "/admin/backup"})
		if err != nil {
			return operator.Explain(err)
		}
		_, err = io.Copy(w, body)
		return errors.Join(err, body.Close())
	}, err
}

// NewRestoreCommand returns `mir restore`.
func NewRestoreCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "restore FILE",
		Short: "Check a backup, and replace a stopped node's data with it",
		Long: "Checks the backup's checksums, each record against its log, each log's root, and the signature\n" +
			"on the node's receipts. It then replaces the node's data, and keeps the previous files. The exit\n" +
			"code is 1 if the backup fails a check.",
		Args: cobra.ExactArgs(1),
		RunE: runRestore,
	}
	cmd.Flags().String("identity", "", "the age key file, for an encrypted backup (default: the node's recovery file)")
	cmd.Flags().String("recovery", "", "on a new machine: a recovery file, whose settings and keys are restored first")
	cmd.Flags().Bool("dry-run", false, "only check the backup, in a temporary folder; the node can keep running")
	cmd.MarkFlagsMutuallyExclusive("recovery", "dry-run")
	addCheckFlags(cmd)
	return cmd
}

func runRestore(cmd *cobra.Command, args []string) error {
	file, err := os.Open(args[0])
	if err != nil {
		return err
	}
	defer file.Close() //nolint:errcheck // it is only read
	archive, err := openBackup(cmd, file)
	if err != nil {
		return err
	}
	dir, want, err := asOwner(cmd)
	if err != nil {
		return err
	}
	if cli.Flag(cmd, "dry-run") == "true" {
		if dir, err = os.MkdirTemp("", "mir-restore-"); err != nil {
			return err
		}
		defer os.RemoveAll(dir) //nolint:errcheck // a temporary folder
		report, err := backup.Unpack(cmd.Context(), archive, dir, want)
		return printReport(cmd, "the backup is good", report, err)
	}
	folder := restore.Folder(dir)
	untouched := folder.Untouched()
	report, replaced, err := backup.Restore(cmd.Context(), archive, dir, want)
	if err = printReport(cmd, "restored into "+dir, report, err); replaced != "" {
		cli.Note(cmd, "The previous data is in %s. Remove it once you are sure that the node works.", replaced)
	}
	if err != nil {
		return err
	}
	if replaced != "" {
		if err := folder.Salvage(restore.Folder(replaced), untouched); err != nil {
			cli.Note(cmd, "warning: the revocations in the replaced data could not be kept: %v", err)
		}
	}
	cli.Note(cmd, "If the node has no peers, set origin.epoch to a higher number than it has ever used. Then start "+
		"the node. Any peers will return the records that came after the backup.")
	return noteReview(cmd, folder)
}

// openBackup decrypts a backup. With --recovery it then restores the files in the recovery file, which
// has proved by then to belong to an encrypted backup.
func openBackup(cmd *cobra.Command, file io.Reader) (_ io.Reader, err error) {
	var given *recovery
	if path := cli.Flag(cmd, "recovery"); path != "" {
		if given, err = readRecovery(path); err != nil {
			return nil, err
		}
	}
	var identities []byte
	switch path := cli.Flag(cmd, "identity"); {
	case path != "":
		if identities, err = cli.ReadText(cmd, path, maxRecoveryBytes); err != nil {
			return nil, err
		}
	case given != nil:
		identities = []byte(given.key.String())
	case cli.ConfigFile(cmd) != "":
		identities, _ = os.ReadFile(recoveryPath(cli.ConfigFile(cmd))) // the backup may need none
	}
	archive, err := backup.Open(file, string(identities))
	switch {
	case errors.Is(err, backup.ErrEncrypted):
		return nil, cli.WithHint(err.Error(),
			"Name your recovery file with --recovery FILE, or the file that age-keygen created with --identity FILE.")
	case err != nil:
		return nil, cli.Rejected(err)
	case given != nil:
		return archive, given.install(cmd)
	}
	return archive, nil
}
