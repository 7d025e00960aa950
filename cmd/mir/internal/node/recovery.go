package node

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"filippo.io/age"
	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/configs"
	"mirnode/internal/base/atomicfile"
	"mirnode/internal/base/secret"
	"mirnode/internal/base/textfile"
	"mirnode/internal/format/recovery"
	"mirnode/internal/serving/rules/problems"
	"mirnode/node"
)

// recoveryPath returns where a node keeps its recovery file: beside its settings.
func recoveryPath(settings string) string {
	return strings.TrimSuffix(settings, filepath.Ext(settings)) + ".recovery"
}

func readRecovery(path string) (*recovery.Recovery, error) {
	text, err := textfile.Read(path, recovery.MaxBytes)
	if err != nil {
		return nil, err
	}
	r, err := recovery.Parse(text)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return r, nil
}

// collectRecovery returns what the node's recovery file has to contain now.
func collectRecovery(settings string, c *node.Config, key *age.X25519Identity) (*recovery.Recovery, error) {
	r, err := c.Recovery(settings)
	if err == nil {
		r.Key = key
	}
	return r, err
}

// updateRecovery brings a node's recovery file up to date if it has one, and reports whether the operator
// has to copy it. An update needs no new copy if the backups have the same files.
// With create, it makes a file that is missing, and has the backups encrypted for it.
func updateRecovery(settings string, c *node.Config, create bool) (written bool, _ error) {
	path := recoveryPath(settings)
	old, err := readRecovery(path)
	if errors.Is(err, fs.ErrNotExist) {
		if !create {
			return false, nil
		}
		old, err = startRecovery(settings, c)
		written = true
	}
	if err != nil {
		return false, err
	}
	if create {
		if err := addToSetting(settings, "backup", "recipients", old.Key.Recipient().String()); err != nil {
			return written, err
		}
	}
	current, err := collectRecovery(settings, c, old.Key)
	if err != nil || bytes.Equal(current.Encode(), old.Encode()) {
		return written, err
	}
	return written || c.Store.URL != "" && c.Backup.Dir == "", atomicfile.ReplaceFile(path, current.Encode(), 0o600)
}

// startRecovery writes a recovery file with a new key. No backup may be encrypted for that key earlier.
func startRecovery(settings string, c *node.Config) (*recovery.Recovery, error) {
	key, err := age.GenerateX25519Identity() //nolint:staticcheck // a recovery file has an X25519 key
	if err != nil {
		return nil, err
	}
	r, err := collectRecovery(settings, c, key)
	if err != nil {
		return nil, err
	}
	return r, atomicfile.ReplaceFile(recoveryPath(settings), r.Encode(), 0o600)
}

// installRecovery puts back the files of a recovery file and of a backup, which may have none. It makes
// the command use the settings among them. It writes nothing if one of them exists with other content,
// except for the settings that the package has just brought.
func installRecovery(cmd *cobra.Command, r, ofBackup *recovery.Recovery) error {
	settings := r.Files[0].Path
	if len(ofBackup.Files) == 0 {
		ofBackup = r
	}
	files, moved := r.With(ofBackup)
	files = append(files, recovery.File{Path: recoveryPath(settings), Mode: 0o600, Data: r.Encode()})
	for _, file := range files {
		held, err := os.ReadFile(file.Path)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		if err == nil && !bytes.Equal(held, file.Data) && !configs.IsUnset(held) {
			return cli.WithHint(file.Path+" exists, and differs from the copy that would be restored",
				"If this machine still has the node's own settings, leave out --recovery. Otherwise move that file away.")
		}
	}
	for _, file := range files {
		if err := file.PutBack(); err != nil {
			return err
		}
		cli.Note(cmd, "Restored %s.", file.Path)
		if original, elsewhere := moved[file.Path]; elsewhere {
			cli.Note(cmd, "warning: check that file, and move it to %s before you start the node.",
				cli.Printable(original))
		}
	}
	if err := cmd.Flags().Set("config", settings); err != nil {
		return err
	}
	c, err := loadConfig(cmd)
	if err != nil {
		return err
	}
	return makeFolders(serviceOf(settings), c.Backup.Dir, filepath.Dir(c.Origin.SignedFile))
}

// checkRecovery finds out whether the node's recovery file would restore it as it is now. If not, it adds a problem
// to the status. Otherwise it returns a sentence about the file.
func checkRecovery(settings string, c *node.Config, status *client.Status) (state string) {
	path := recoveryPath(settings)
	if secret.Fixed(path) { // reading a pipe could wait forever
		return path + " is not a regular file, so it was not checked"
	}
	kept, err := readRecovery(path)
	if errors.Is(err, fs.ErrNotExist) {
		return "there is no recovery file; `mir setup --recovery` writes one"
	}
	var current *recovery.Recovery
	if err == nil {
		current, err = collectRecovery(settings, c, kept.Key)
	}
	report := func(name, message, remedy string) { problems.Add(status, problems.New(name, message, remedy)) }
	m := &status.Machine
	onlyCopy := m.Database && m.BackupEverySeconds == 0 // the database's own backups have no settings
	switch {
	case errors.Is(err, fs.ErrPermission):
		return "only the owner of " + path + " can check it"
	case errors.Is(err, fs.ErrNotExist): // other missing files are no error
		report(problems.MasterKey, "the master key is missing: "+err.Error(), problems.MasterKeyRemedy)
	case err != nil:
		report(problems.RecoveryFile, "the recovery file cannot be checked: "+err.Error(),
			"If it is damaged, put your copy back.")
	case onlyCopy && !bytes.Equal(current.Encode(), kept.Encode()):
		report(problems.RecoveryFile, "the recovery file is out of date",
			"If a key or a setting has changed by mistake, put it back. Otherwise run `mir setup`, and copy "+path+
				" again. Keep your earlier copy, because it may be the only one of a key that was replaced.")
	case onlyCopy:
		return path + " is up to date"
	case !slices.Contains(m.BackupRecipients, kept.Key.Recipient().String()):
		report(problems.RecoveryFile, "the recovery file cannot decrypt the node's backups",
			"Run `mir setup --recovery`, and restart the node.")
	default:
		return path + " decrypts the backups, which contain the settings"
	}
	return ""
}
