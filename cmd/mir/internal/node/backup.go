package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/serving/services/backup"
	"mirnode/node"
	"mirnode/store/kv"
	"mirnode/store/kv/postgres"
)

// NewBackupCommand returns `mir backup`.
func NewBackupCommand() *cobra.Command {
	var folder backup.Folder
	cmd := &cobra.Command{
		Use:   "backup DIR|-",
		Short: "Write a backup of a running or stopped node into a folder",
		Long: "Writes the backup as one file, and prints its path. The file contains the node's private key, so\n" +
			"encrypt it or protect it as well as the node. Only an encrypted backup also contains the settings\n" +
			"and the master key. The data is checked first, and the command fails if a restore would refuse it.\n" +
			"With - in place of the folder, it writes an encrypted backup to standard output.",
		Example: "  mir backup /var/backups/mirnode\n  mir backup /mnt/far --recipient age1…",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			folder.Dir = args[0]
			var findings []string
			write, running, err := backupWriter(cmd, &folder, &findings)
			if err != nil {
				return err
			}
			write, incomplete := withSettings(cmd, folder, running, write)
			if incomplete != nil {
				cli.Note(cmd, "warning: this backup does not include all of the node's settings and secrets: %v",
					incomplete)
			}
			var path string
			streams := folder.Dir == "-"
			if streams {
				err = streamBackup(cmd, folder.Recipients, write)
			} else {
				path, err = folder.Save(time.Now(), write)
			}
			if errors.Is(err, kv.ErrLocked) {
				return cli.Unreachable(cli.WithHint("the node is running, but its operator listener does not answer",
					"Name it with --operator, or stop the node."))
			}
			noteDamage(cmd, findings)
			if streams {
				return err
			}
			if err == nil && slices.ContainsFunc(findings, lackingRecords.MatchString) {
				path, err = markBackup(path, folder.Name, damagedMark)
			} else if err == nil && incomplete != nil {
				path, err = markBackup(path, folder.Name, incompleteMark)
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

// runningNode is a node that has answered at its operator listener.
type runningNode struct {
	api     *client.Client
	machine client.Machine // from its status
	overTCP bool
}

// backupWriter asks the running node, or else reads its data, and running is then nil. It completes the
// folder by the node's settings. The function that it returns sets findings to the damage in the data.
func backupWriter(
	cmd *cobra.Command, folder *backup.Folder, findings *[]string,
) (write func(io.Writer) error, running *runningNode, _ error) {
	complete := func(domain string, recipients []string) {
		if folder.Name = cmp.Or(domain, "node"); folder.Recipients == nil {
			folder.Recipients = recipients
		}
	}
	operator, status, _, err := askStatus(cmd)
	if err != nil {
		config, wrong := loadConfig(cmd)
		if config.Store.URL != "" && !cli.NamesOperator(cmd) {
			complete(config.Domain, config.Backup.Recipients)
			return func(w io.Writer) error { return backUpDatabase(cmd, &config, w, findings) }, nil, wrong
		}
		if cli.NamesOperator(cmd) || wrong == nil && !cli.Exists(config.DataDir) {
			return nil, nil, err
		}
		_, err = os.Stat(filepath.Join(config.DataDir, backup.LogFile))
		if wrong == nil && errors.Is(err, os.ErrNotExist) {
			return nil, nil, cli.WithHint("there is no data to back up in "+config.DataDir,
				"A node creates its data when it first starts. If this node has run before, check data_dir.")
		}
		complete(config.Domain, config.Backup.Recipients)
		return func(w io.Writer) error { return backUp(cmd, config.BackupSource(), config.Expect(), w, findings) }, nil, wrong
	}
	if config, err := loadConfig(cmd); err == nil && !cli.NamesOperator(cmd) && len(config.Backup.Recipients) > 0 {
		complete("", config.Backup.Recipients) // the node may not have read them yet
	}
	complete(*cmp.Or(status.Node.Domain, new(string)), status.Machine.BackupRecipients)
	running = &runningNode{machine: status.Machine, overTCP: operator.Base.Port() != ""}
	if running.overTCP && len(folder.Recipients) == 0 {
		cli.Note(cmd, "warning: a backup over TCP does not include the node's key. Keep a copy of node-key.pem.")
	}
	running.api, err = operator.Node()
	return func(w io.Writer) error {
		fetch := func(ctx context.Context) error { return fetchBackup(ctx, operator, running.api, w) }
		if err := cli.ShowProgress(cmd, fetch); err != nil {
			return err
		}
		once := *operator
		once.Patience = 0 // the backup is complete, and the node may have stopped since
		status, _, err := cli.Get[client.Status](&once, "/admin/status")
		if err == nil && status.Machine.Scrub != nil {
			*findings = status.Machine.Scrub.Damage
		}
		return nil
	}, running, err
}

// backUpDatabase reads the database itself, which is safe whether or not other processes run.
func backUpDatabase(cmd *cobra.Command, config *node.Config, w io.Writer, findings *[]string) error {
	server, err := postgres.Open(config.Store.URL, postgres.Options{
		Synchronous: config.Store.Synchronous, NeverPromoted: postgres.SplitNames(config.Store.NeverPromoted),
		Existing: true,
	})
	if errors.Is(err, kv.ErrUnavailable) {
		return cli.Unreachable(fmt.Errorf("store.url: %w", err))
	} else if err != nil {
		return fmt.Errorf("store.url: %w", err)
	}
	defer server.Close()
	source := config.BackupSource()
	source.Database = backup.NewDatabase(server)
	if !cli.Exists(source.Dir) { // no process has run on this machine
		source.Dir = os.TempDir()
	}
	return backUp(cmd, source, config.Expect(), w, findings)
}

func backUp(cmd *cobra.Command, source backup.Source, want backup.Expect, w io.Writer, findings *[]string) error {
	return cli.ShowProgress(cmd, func(ctx context.Context) error {
		view, err := source.View(ctx, want)
		if err != nil {
			return err
		}
		*findings = view.Damage.Lines()
		return view.Write(ctx, w, 0)
	})
}
