package node

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"os/user"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"filippo.io/age"
	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/configs"
	"mirnode/internal/base/atomicfile"
	"mirnode/internal/base/textfile"
	"mirnode/node"
)

// recoveryPath returns where a node keeps its recovery file: beside its settings.
func recoveryPath(settings string) string {
	return strings.TrimSuffix(settings, filepath.Ext(settings)) + ".recovery"
}

func readRecovery(path string) (*recovery, error) {
	text, err := textfile.Read(path, maxRecoveryBytes)
	if err != nil {
		return nil, err
	}
	r, err := parseRecovery(text)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return r, nil
}

// notRecovered are the settings whose files a recovery file leaves out. An old copy of the first two
// would do harm, and a certificate would have expired.
var notRecovered = []string{"origin.signed_file", "ready_file", "tls.cert", "tls.key"}

// filesOf returns the paths of the settings and of the files that they name, which need not exist.
func filesOf(settings string, c *node.Config) []string {
	paths := []string{settings}
	if dir, err := filepath.Abs(c.DataDir); err == nil && c.Accounts.KeyFile == "" {
		paths = append(paths, dir+".accounts-key")
	}
	for _, setting := range c.Settings() {
		if setting.Unit == "FILE" && setting.Value() != "" && !slices.Contains(notRecovered, setting.Key) {
			paths = append(paths, setting.Value())
		}
	}
	for _, domain := range slices.Sorted(maps.Keys(c.Publish)) {
		paths = append(paths, c.Publish[domain]...) // a public key among them names no file
	}
	return paths
}

// collectRecovery returns what the node's recovery file has to contain now.
func collectRecovery(settings string, c *node.Config, key *age.X25519Identity) (*recovery, error) {
	r := &recovery{Version: recoveryVersion, Domain: c.Domain, key: key}
	for _, path := range filesOf(settings, c) {
		file, err := keep(path)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
		if err == nil {
			r.Files = append(r.Files, file)
		}
	}
	if len(r.encode()) > maxRecoveryBytes {
		return nil, fmt.Errorf("the files that the settings name are too large for a recovery file of %s",
			inBytes(maxRecoveryBytes))
	}
	return r, nil
}

func keep(path string) (file keptFile, _ error) {
	info, err := os.Stat(path)
	if err != nil {
		return file, err
	}
	file.Mode = info.Mode().Perm()
	owner := info.Sys().(*syscall.Stat_t)
	if account, err := user.LookupId(fmt.Sprint(owner.Uid)); err == nil {
		file.User = account.Username
	}
	if group, err := user.LookupGroupId(fmt.Sprint(owner.Gid)); err == nil {
		file.Group = group.Name
	}
	if file.Path, err = filepath.Abs(path); err != nil {
		return file, err
	}
	file.Data, err = os.ReadFile(path)
	return file, err
}

// updateRecovery brings a node's recovery file up to date if it has one, and reports whether it wrote the
// file. With create, it makes a file that is missing, and has the backups encrypted for it.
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
		if err := addToSetting(settings, "backup", "recipients", old.key.Recipient().String()); err != nil {
			return written, err
		}
	}
	current, err := collectRecovery(settings, c, old.key)
	if err != nil || bytes.Equal(current.encode(), old.encode()) {
		return written, err
	}
	return true, atomicfile.WriteFile(path, current.encode(), 0o600)
}

// startRecovery writes a recovery file with a new key. No backup may be encrypted for that key earlier.
func startRecovery(settings string, c *node.Config) (*recovery, error) {
	key, err := age.GenerateX25519Identity()
	if err != nil {
		return nil, err
	}
	r, err := collectRecovery(settings, c, key)
	if err != nil {
		return nil, err
	}
	return r, atomicfile.WriteFile(recoveryPath(settings), r.encode(), 0o600)
}

// install puts the files back, and makes the command use the settings among them. It writes nothing if
// one of them exists with other content, except for the settings that the package has just brought.
func (r *recovery) install(cmd *cobra.Command) error {
	settings := r.Files[0].Path
	files := append(slices.Clone(r.Files), keptFile{Path: recoveryPath(settings), Mode: 0o600, Data: r.encode()})
	for _, file := range files {
		held, err := os.ReadFile(file.Path)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		if err == nil && !bytes.Equal(held, file.Data) && !configs.IsUnset(held) {
			return cli.WithHint(file.Path+" exists, and differs from its copy in the recovery file",
				"If this machine still has the node's own settings, leave out --recovery. Otherwise move that file away.")
		}
	}
	for _, file := range files {
		if err := file.putBack(); err != nil {
			return err
		}
		cli.Note(cmd, "Restored %s.", file.Path)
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

// putBack writes the file. It gets its owner if that user exists here and root is asking.
func (f keptFile) putBack() error {
	uid, gid := -1, -1
	if account, err := user.Lookup(f.User); err == nil && os.Geteuid() == 0 {
		uid = number(account.Uid)
	}
	if group, err := user.LookupGroup(f.Group); err == nil && os.Geteuid() == 0 {
		gid = number(group.Gid)
	}
	if dir := filepath.Dir(f.Path); !cli.Exists(dir) {
		err := os.MkdirAll(dir, 0o755) //nolint:gosec // a secret file has a mode of its own
		if err := errors.Join(err, os.Chown(dir, uid, gid)); err != nil {
			return err
		}
	}
	if err := atomicfile.WriteFile(f.Path, f.Data, f.Mode); err != nil {
		return err
	}
	return errors.Join(os.Chmod(f.Path, f.Mode), os.Chown(f.Path, uid, gid))
}

// recovery says whether the node's recovery file would restore it as it is now.
func (s *screen) recovery(settings string, c *node.Config) {
	path := recoveryPath(settings)
	kept, err := readRecovery(path)
	if errors.Is(err, fs.ErrNotExist) {
		s.Add("recovery", "there is no recovery file; `mir setup --recovery` writes one")
		return
	}
	var current *recovery
	if err == nil {
		current, err = collectRecovery(settings, c, kept.key)
	}
	switch {
	case errors.Is(err, fs.ErrPermission):
		s.Add("recovery", "only the owner of "+path+" can check it")
	case err != nil:
		s.needs("the recovery file cannot be checked: "+err.Error(), "If it is damaged, put your copy back.")
	case !bytes.Equal(current.encode(), kept.encode()):
		s.needs("the recovery file is out of date", "Run `mir setup`, and replace your copy of %s.", cli.Printable(path))
	case !s.Machine.Database && !slices.Contains(s.Machine.BackupRecipients, kept.key.Recipient().String()):
		s.needs("the recovery file cannot decrypt the node's backups", "Run `mir setup --recovery`, and restart the node.")
	default:
		s.Add("recovery", path+" is up to date")
	}
}
