package node

import (
	"cmp"
	"errors"
	"io"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/textfile"
	"mirnode/internal/format/recovery"
	"mirnode/internal/serving/services/backup"
	"mirnode/node"
	"mirnode/store/kv"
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
			write, err := backupWriter(cmd, &folder, &findings)
			if err != nil {
				return err
			}
			write, incomplete := withSettings(cmd, folder, write)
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

// backupWriter asks the running node, or else reads its files. It completes the folder by the node's settings.
// The function that it returns sets findings to the damage in the data.
func backupWriter(cmd *cobra.Command, folder *backup.Folder, findings *[]string) (func(io.Writer) error, error) {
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
		return func(w io.Writer) error { return backUpStopped(cmd, &config, w, findings) }, wrong
	}
	if config, err := loadConfig(cmd); err == nil && !cli.NamesOperator(cmd) && len(config.Backup.Recipients) > 0 {
		complete("", config.Backup.Recipients) // the node may not have read them yet
	}
	complete(*cmp.Or(status.Node.Domain, new(string)), status.Machine.BackupRecipients)
	if operator.Base.Port() != "" && len(folder.Recipients) == 0 {
		cli.Note(cmd, "warning: a backup over TCP does not include the node's key. Keep a copy of node-key.pem.")
	}
	node, err := operator.Node()
	return func(w io.Writer) error {
		body, err := node.Stream(cmd.Context(), client.Request{Path: "/admin/backup"})
		if err != nil {
			return operator.Explain(err)
		}
		err = receiveBackup(w, body)
		if _, status, _, err := askStatus(cmd); err == nil && status.Machine.Scrub != nil {
			*findings = status.Machine.Scrub.Damage
		}
		return errors.Join(err, body.Close())
	}, err
}

func backUpStopped(cmd *cobra.Command, config *node.Config, w io.Writer, findings *[]string) error {
	view, err := config.BackupSource().View(cmd.Context(), config.Expect())
	if err != nil {
		return err
	}
	*findings = view.Damage.Lines()
	return view.Write(cmd.Context(), w, 0)
}

// withSettings adds the node's settings and secrets to a backup that is encrypted. Without a settings
// file, or if the data folder has lost files, it prefers those of the running node. The error says which of
// them cannot be read, and the function is worth using even then.
func withSettings(
	cmd *cobra.Command, folder backup.Folder, write func(io.Writer) error,
) (func(io.Writer) error, error) {
	if len(folder.Recipients) == 0 {
		return write, keysAtRisk(cmd)
	}
	isRescue := needsRescue(cmd)
	if cli.ConfigFile(cmd) == "" || cli.NamesOperator(cmd) || isRescue {
		if held, err := askSecrets(cmd, folder, isRescue); held != nil {
			return held.Before(write), err
		}
	}
	if isRescue {
		cli.Note(cmd, "warning: the node hands over the keys in its memory only for its own backup.recipients. %s.", checkKeys)
	}
	config, err := loadConfig(cmd)
	if err != nil {
		return write, err
	}
	if !cli.HasSettings(cmd) || cmp.Or(config.Domain, "node") != folder.Name {
		cli.Note(cmd, "warning: this backup does not include the node's settings, and may lack its keys. Name the "+
			"settings with --config, or set the node's MIR_* variables.")
		return write, nil
	}
	secrets, err := config.BackupSecrets()
	if errors.Is(err, os.ErrNotExist) || secrets.Keys.Master == nil { // a running node still has its keys
		if held, err := askSecrets(cmd, folder, err != nil); held != nil {
			return held.Before(write), err
		}
	}
	return secrets.Before(write), err
}

// checkKeys is the advice for a backup of missing data that cannot have both keys from the node's memory.
const checkKeys = "Before you stop the node, make sure that you still have node-key.pem and any master key, as files or " +
	"in an earlier encrypted backup"

// keysAtRisk returns an error if the node's data is missing, and a backup without encryption lacks a key whose file
// may have gone with that data.
func keysAtRisk(cmd *cobra.Command) error {
	operator, status, _, err := askStatus(cmd)
	if err != nil || status.Machine.MissingData == "" {
		return nil //nolint:nilerr // a stopped node is backed up from its files
	}
	if operator.Base.Port() != "" {
		return errors.New("the node does not send its key over TCP, and no restore works without it. " + checkKeys)
	}
	cli.Note(cmd, "warning: only an encrypted backup contains the master key. %s.", checkKeys)
	return nil
}

// needsRescue reports whether a running node has lost a database or the key in its data folder.
func needsRescue(cmd *cobra.Command) bool {
	_, status, _, err := askStatus(cmd)
	return err == nil && (status.Machine.MissingData != "" || status.Machine.KeyFileError != "")
}

// askSecrets returns the secrets that the running node has loaded, or nil if it cannot supply them. The
// node encrypts them, and only for its own backup.recipients. With takesPart, a node that cannot supply
// all of them returns those that it has, and the error says why the others are missing.
func askSecrets(cmd *cobra.Command, folder backup.Folder, takesPart bool) (*recovery.Recovery, error) {
	operator, status, _, err := askStatus(cmd)
	foreign := func(key string) bool { return !slices.Contains(status.Machine.BackupRecipients, key) }
	if err != nil || slices.ContainsFunc(folder.Recipients, foreign) {
		return nil, err
	}
	running, err := operator.Node()
	if err != nil {
		return nil, err
	}
	request := client.Request{Path: "/admin/backup/secrets"}
	body, err := running.Stream(cmd.Context(), request)
	incomplete := err
	if err != nil && takesPart {
		request.Query = url.Values{"partial": {"true"}}
		body, err = running.Stream(cmd.Context(), request)
	}
	if err != nil {
		return nil, err
	}
	defer body.Close() //nolint:errcheck // it is only read
	secrets := recovery.New(folder.Name)
	if secrets.Sealed, err = textfile.ReadBounded(body, recovery.MaxBytes); err != nil {
		return nil, err
	}
	return secrets, incomplete
}
