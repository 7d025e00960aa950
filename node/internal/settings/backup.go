package settings

import (
	"crypto/ed25519"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"mirnode/internal/base/masterkey"
	"mirnode/internal/base/pemfile"
	"mirnode/internal/base/secret"
	"mirnode/internal/format/recovery"
	"mirnode/internal/serving/moderation/restore"
	"mirnode/internal/serving/services/backup"
	"mirnode/node/internal/peerlist"
)

// Backup has the settings of scheduled backups.
type Backup struct {
	Dir        string
	Every      time.Duration
	Keep       int
	Recipients []string
}

func (c *Config) backupSettings() []Setting {
	return []Setting{
		path("backup.dir", "DIR", "the folder for scheduled backups; without it, the node makes none", &c.Backup.Dir),
		duration("backup.every", "the time between scheduled backups", &c.Backup.Every),
		number("backup.keep", "how many scheduled backups are kept", &c.Backup.Keep),
		list("backup.recipients", "KEY", "age public keys (age1…) for which backups are encrypted",
			&c.Backup.Recipients),
	}
}

func (c *Config) checkBackup() error {
	if _, err := backup.ParseRecipients(c.Backup.Recipients); err != nil {
		return fmt.Errorf("backup.recipients: %w", err)
	}
	return nil
}

// BackupSource returns what a backup of the stopped node is made of. A key outside of data_dir is
// not in it.
func (c *Config) BackupSource() backup.Source {
	s := backup.Source{Dir: c.DataDir}
	if c.Domain != "" && c.NodeKey == "" {
		s.KeyPath = c.nodeKeyPath()
	}
	return s
}

// Expect returns what the node's data must fit.
func (c *Config) Expect() backup.Expect {
	return backup.Expect{Origin: c.effective().LogOrigin(), KeyPath: c.nodeKeyPath()}
}

// CheckRestored refuses a data folder that a copy or a restore has left unfit for a start.
func (c Effective) CheckRestored() error {
	if c.Store.URL != "" {
		return nil
	}
	if err := backup.CheckFolder(c.DataDir); err != nil {
		return err
	}
	if backup.Interrupted(c.DataDir) {
		return errors.New("a restore was interrupted: run `mir restore` again")
	}
	return c.CheckRestoredLog(backup.Marks{Dir: c.DataDir})
}

// CheckRestoredLog refuses to continue a restored log if nothing can tell where it ended. After a run on a database, the
// file of origin.signed_file cannot, because another process may have signed more. A data folder that has lost that
// file counts as restored too: see [Effective.NoteSigned].
func (c Effective) CheckRestoredLog(marks backup.Marks) error {
	mark, err := marks.Read(backup.RestoredFile)
	mayBeCopy := mark == nil && err == nil && marks.Server == nil
	if mayBeCopy {
		mark, err = marks.Read(signedNote)
	}
	log, fromDatabase := strings.CutSuffix(string(mark), backup.FromDatabase)
	continuesLog := c.Domain != "" && !c.Inspect && log == c.LogOrigin().String()
	knowsEnd := marks.Server == nil && !fromDatabase && c.HasSigned()
	if !continuesLog || knowsEnd || c.Origin.StartAlone || len(c.Peers.Addresses) > 0 {
		return err
	}
	revocations, err := c.RevocationsFile()
	if err != nil {
		return err
	}
	changes, err := marks.Revocations(restore.Peer, revocations)
	isPeer := func(domain string) bool { return domain != c.Domain }
	if err != nil || slices.ContainsFunc(peerlist.Named(c.Peers.Domains, changes), isPeer) {
		return err
	}
	cause, older := "it was restored, and no peer can tell what the node signed after the backup.", "the backup"
	if mayBeCopy {
		signed, _ := c.SignedFile() // RevocationsFile has met any error
		cause = "it may be an older copy, because " + signed + " is missing, empty or unreadable, and no peer can " +
			"tell what the node signed later. If you still have the file that the node wrote last, put it there."
		older = "this copy was made"
	}
	return fmt.Errorf("%s If the node had peers, name them in peers.domains, so that they return those records. "+
		"Otherwise the records are lost. Set origin.epoch to %d, or higher if the node has used that number before. "+
		"Set origin.start_alone instead only if the node was stopped before %s and never ran again. Remove that "+
		"setting once the node has started, or a later restore can fork the log", cause, c.Origin.Epoch+1, older)
}

// notRecovered are the settings whose files a recovery file leaves out. An old copy of the first two
// would do harm, and a certificate or a token would have expired.
var notRecovered = []string{"origin.signed_file", "ready_file", "tls.cert", "tls.key", "accounts.smtp_token_file"}

// Recovery reads the file with these settings and the files that they name, for a recovery file or an
// encrypted backup. If only some of them can be read, it returns those along with the error.
func (c *Config) Recovery(settings string) (*recovery.Recovery, error) {
	files, err := c.collectFiles(settings)
	return files, errors.Join(err, c.checkKeyNotLost())
}

func (c *Config) collectFiles(settings string) (*recovery.Recovery, error) {
	paths := []string{settings}
	if dir, err := filepath.Abs(c.DataDir); err == nil && c.Accounts.KeyFile == "" {
		paths = append(paths, dir+".accounts-key")
	}
	for _, setting := range c.Settings() {
		isKey := setting.Key == "node_key" || setting.Key == "accounts.key_file"
		if isKey && secret.Fixed(setting.Value()) {
			continue // there is no file to put back, and BackupSecrets adds the key itself
		}
		if setting.Unit == "FILE" && setting.Value() != "" && !slices.Contains(notRecovered, setting.Key) {
			paths = append(paths, setting.Value())
		}
	}
	for _, domain := range slices.Sorted(maps.Keys(c.Publish)) {
		paths = append(paths, c.Publish[domain]...) // a public key among them names no file
	}
	return recovery.Collect(c.Domain, paths)
}

// KeyPaths returns where the node's key and the master key belong, each as a path or as env:NAME.
func (c *Config) KeyPaths() (nodeKey, masterKey string) {
	masterKey, _ = c.effective().MasterKeyFile() // Check reports a path that cannot be resolved
	return c.nodeKeyPath(), masterKey
}

// BackupSecrets returns what an encrypted backup has besides the data: both keys and, if the settings
// were loaded from a file, the files of Recovery. After an error, the result has what could be read.
func (c *Config) BackupSecrets() (*recovery.Recovery, error) { return c.secrets(HeldKeys{}) }

func (c *Config) secrets(held HeldKeys) (*recovery.Recovery, error) {
	var lost error
	if held.Master == nil {
		lost = c.checkKeyNotLost()
	}
	if c.sources == nil || secret.Fixed(c.sources.File) {
		return c.withKeys(nil, lost, held)
	}
	files, err := c.collectFiles(c.sources.File)
	return c.withKeys(files, errors.Join(err, lost), held)
}

// withKeys adds the keys to files, which may be nil, and its own errors to unread.
func (c *Config) withKeys(files *recovery.Recovery, unread error, held HeldKeys) (*recovery.Recovery, error) {
	if files == nil {
		files = recovery.New(c.Domain)
	}
	if held.Node != nil {
		files.Keys.Node, _ = pemfile.EncodeKey(held.Node) // it cannot fail for a key that has signed
	}
	files.Keys.Master = held.Master.Text()
	return files, errors.Join(unread, files.AddKeys(c.KeyPaths()))
}

// HeldKeys are the keys in the memory of a node whose files may be gone. Either may be nil.
type HeldKeys struct {
	Node   ed25519.PrivateKey // takes the place of its file
	Master *masterkey.Key     // is used only if its file is missing or has no key
}

// PresentSecrets is BackupSecrets for the settings as their file has them now, which the next start
// would use.
func (c Effective) PresentSecrets(held HeldKeys) (*recovery.Recovery, error) {
	if c.sources == nil {
		return c.secrets(held)
	}
	present, err := Load(*c.sources)
	if err != nil { // a restore could not read them either
		return c.withKeys(nil, err, held)
	}
	return present.secrets(held)
}
