package node

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"mirnode/backup"
	"mirnode/client"
	"mirnode/internal/base/lazyregexp"
	"mirnode/internal/base/textfile"
	"mirnode/internal/command/cli"
	"mirnode/internal/format/recovery"
	"mirnode/internal/moderation/restore"
	"mirnode/node"
	"mirnode/protocol"
	"mirnode/store/kv"
)

// NewBackupCommand returns `mir backup`.
func NewBackupCommand() *cobra.Command {
	var folder backup.Folder
	cmd := &cobra.Command{
		Use:   "backup DIR",
		Short: "Write a backup of a running or stopped node into a folder",
		Long: "Writes the backup as one file, and prints its path. The file contains the node's private key, so\n" +
			"encrypt it or protect it as well as the node. Only an encrypted backup also contains the settings\n" +
			"and the master key. The data is checked first, and the command fails if a restore would refuse it.",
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
			path, err := folder.Save(time.Now(), write)
			if errors.Is(err, kv.ErrLocked) {
				return cli.Unreachable(cli.WithHint("the node is running, but its operator listener does not answer",
					"Name it with --operator, or stop the node."))
			}
			noteDamage(cmd, findings)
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
	if operator.Base.Port() != "" {
		cli.Note(cmd, "warning: a backup over TCP does not include the node's key. Keep a copy of node-key.pem.")
	}
	node, err := operator.Node()
	return func(w io.Writer) error {
		body, err := node.Stream(cmd.Context(), client.Request{Path: "/admin/backup"})
		if err != nil {
			return operator.Explain(err)
		}
		_, err = io.Copy(w, download{body})
		if _, status, _, err := askStatus(cmd); err == nil && status.Machine.Scrub != nil {
			*findings = status.Machine.Scrub.Damage
		}
		return errors.Join(err, body.Close())
	}, err
}

// download is a backup on its way from a node. Its errors give exit code 3, unlike those of the disk.
type download struct{ body io.Reader }

func (d download) Read(data []byte) (int, error) {
	n, err := d.body.Read(data)
	if err == nil || errors.Is(err, io.EOF) || errors.Is(err, context.Canceled) {
		return n, err
	}
	return n, cli.Unreachable(cli.WithHint("the node's backup did not arrive completely: "+err.Error(),
		"No backup was saved. Run the command again. If it fails again, check the node's log and any proxy."))
}

func backUpStopped(cmd *cobra.Command, config *node.Config, w io.Writer, findings *[]string) error {
	view, err := config.BackupSource().View(cmd.Context(), config.Expect())
	if err != nil {
		return err
	}
	*findings = view.Damage.Lines()
	return view.Write(cmd.Context(), w, 0)
}

// withSettings adds the node's settings and secrets to a backup that is encrypted. They are read here,
// because the operator's listener never hands them out. The error says which of them cannot be read,
// and the function is worth using even then.
func withSettings(
	cmd *cobra.Command, folder backup.Folder, write func(io.Writer) error,
) (func(io.Writer) error, error) {
	if len(folder.Recipients) == 0 {
		return write, nil
	}
	config, err := loadConfig(cmd)
	if err != nil {
		return write, err
	}
	if cli.ConfigFile(cmd) == "" || cmp.Or(config.Domain, "node") != folder.Name {
		cli.Note(cmd, "warning: this backup does not include the node's settings. Name their file with --config.")
		return write, nil
	}
	files, err := config.Recovery(cli.ConfigFile(cmd))
	if files == nil {
		return write, err
	}
	return files.Before(write), err
}

// NewRestoreCommand returns `mir restore`.
func NewRestoreCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "restore FILE|DIR",
		Short: "Check a backup, and replace a stopped node's data with it",
		Long: "Checks the backup's checksums, each record against its log, each log's root, and the signature\n" +
			"on the node's receipts. It then replaces the node's data, and keeps the previous files. The exit\n" +
			"code is 1 if the backup fails a check. Damaged records are reported, and peers return them later.\n" +
			"Given a folder, the command restores the newest backup in it.",
		Args: cobra.ExactArgs(1),
		RunE: runRestore,
	}
	cmd.Flags().String("identity", "", "the age key file, for an encrypted backup (default: the node's recovery file)")
	cmd.Flags().String("recovery", "",
		"on a new machine: the recovery file; the settings and keys are then restored too")
	cmd.Flags().Bool("dry-run", false, "only check the backup, in a temporary folder; the node can keep running")
	addCheckFlags(cmd)
	return cmd
}

func runRestore(cmd *cobra.Command, args []string) error {
	path, err := chooseBackup(cmd, args[0])
	if err != nil {
		return err
	}
	if incompleteName.MatchString(filepath.Base(path)) {
		cli.Note(cmd, "warning: this backup lacks some of the settings or secrets. To take them from an earlier "+
			"backup, see \"An incomplete backup\" in docs/reference/operations.md.")
	}
	file, err := os.Open(path)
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
		if report.Damage != nil && report.Damage.Lacks() {
			return printReport(cmd, "the backup can be restored, but has damage", report, err)
		}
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
	return noteReview(cmd, folder, replaced == "")
}

// backupName matches the name of a backup, whose time sorts as text.
var backupName = lazyregexp.New(`^[^.].*-(?P<time>\d{8}T\d{6}\.\d{3}Z)\.tar\.zst(?:\.age)?$`)

// incompleteName matches the name of a backup that lacks settings or secrets.
var incompleteName = lazyregexp.New(incompleteMark + `-\d{8}T`)

// chooseBackup returns the path of a file, or that of the newest backup in a folder. It skips backups
// that a wrong clock has dated in the future.
func chooseBackup(cmd *cobra.Command, path string) (string, error) {
	if info, err := os.Stat(path); err != nil || !info.IsDir() {
		return path, nil //nolint:nilerr // opening the file says what is wrong
	}
	entries, err := os.ReadDir(path)
	if err != nil {
		return "", err
	}
	var newest, newestTime string
	future := time.Now().Add(protocol.ClockSkew).UTC().Format("20060102T150405")
	for _, entry := range entries {
		switch match := backupName.FindStringSubmatch(entry.Name()); {
		case match == nil:
		case match[1] > future:
			cli.Note(cmd, "warning: %s is dated in the future, and is skipped.", entry.Name())
		case match[1] > newestTime:
			newest, newestTime = filepath.Join(path, entry.Name()), match[1]
		}
	}
	if newest == "" {
		return "", cli.WithHint("there is no backup in "+path, "If you have renamed the backup, name the file itself.")
	}
	cli.Note(cmd, "The newest backup is %s.", newest)
	if strings.Contains(filepath.Base(newest), damagedMark+"-"+newestTime) {
		cli.Note(cmd, "warning: that backup lacks records. If no peer has them, restore the newest backup "+
			"without %s in its name instead.", damagedMark)
	}
	return newest, nil
}

// openBackup decrypts a backup. With --recovery it then restores the settings and the secrets,
// except in a dry run.
func openBackup(cmd *cobra.Command, file io.Reader) (_ io.Reader, err error) {
	var given *recovery.Recovery
	if path := cli.Flag(cmd, "recovery"); path != "" {
		if given, err = readRecovery(path); err != nil {
			return nil, err
		}
	}
	var identities []byte
	switch path := cli.Flag(cmd, "identity"); {
	case path != "":
		if identities, err = cli.ReadText(cmd, path, recovery.MaxBytes); err != nil {
			return nil, err
		}
	case given != nil:
		identities = []byte(given.Key.String())
	case cli.ConfigFile(cmd) != "":
		identities, _ = textfile.Read(recoveryPath(cli.ConfigFile(cmd)), recovery.MaxBytes) // the backup may need none
	}
	buffered := bufio.NewReader(file)
	start, _ := buffered.Peek(len("age-"))
	encrypted := string(start) == "age-"
	archive, err := backup.Open(buffered, string(identities))
	switch {
	case errors.Is(err, backup.ErrEncrypted):
		return nil, cli.WithHint(err.Error(),
			"Name your recovery file with --recovery FILE, or the file that age-keygen created with --identity FILE.")
	case err != nil:
		return nil, cli.Rejected(err)
	case given == nil:
		return archive, nil
	}
	decrypted := bufio.NewReader(archive)
	var ofBackup *recovery.Recovery
	if encrypted {
		if ofBackup, err = recovery.FromBackup(decrypted); err != nil {
			return nil, cli.Rejected(err)
		}
	}
	if ofBackup == nil {
		cli.Note(cmd, "warning: this backup contains no settings, so the node gets those in the recovery file. Repeat "+
			"any changes that you made after copying that file, such as new peers, a mail server or published keys.")
	}
	if cli.Flag(cmd, "dry-run") == "true" {
		return decrypted, nil
	}
	return decrypted, installRecovery(cmd, given, ofBackup)
}
