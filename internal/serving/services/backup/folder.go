package backup

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"filippo.io/age"

	"mirnode/internal/base/atomicfile"
)

// Folder is where backups are kept, as NAME-20261225T064300.000Z.tar.zst, and .age if they are encrypted.
type Folder struct {
	Dir, Name  string
	Recipients []string // public keys of age; none: no encryption
}

const stamp, extension = "20060102T150405.000Z", ".tar.zst"

// ParseRecipients parses public keys of age. Its error quotes none, since it may be a private one.
func ParseRecipients(keys []string) ([]age.Recipient, error) {
	if len(keys) == 0 {
		return nil, nil
	}
	//nolint:staticcheck // existing settings and recovery files have X25519 keys, which the replacement refuses
	recipients, err := age.ParseRecipients(strings.NewReader(strings.Join(keys, "\n")))
	if err != nil {
		return nil, errors.New("this is not an age public key, which begins with age1: `age-keygen -y FILE` prints one")
	}
	return recipients, nil
}

// Save adds a backup, whole or not at all, and returns its path.
func (f Folder) Save(now time.Time, write func(io.Writer) error) (string, error) {
	recipients, err := ParseRecipients(f.Recipients)
	if err == nil {
		err = os.MkdirAll(f.Dir, 0o700)
	}
	if err != nil {
		return "", err
	}
	path := filepath.Join(f.Dir, fmt.Sprint(f.Name, "-", now.UTC().Format(stamp), extension))
	if recipients == nil {
		return path, atomicfile.Write(path, 0o600, write)
	}
	return path + ".age", atomicfile.Write(path+".age", 0o600, func(file io.Writer) error {
		encrypted, err := age.Encrypt(file, recipients...)
		if err != nil {
			return err
		}
		return errors.Join(write(encrypted), encrypted.Close())
	})
}

// List returns the backups with the folder's Name up to now, oldest first, and when the last was made.
func (f Folder) List(now time.Time) (paths []string, last time.Time) {
	entries, _ := os.ReadDir(f.Dir) // Save says what is wrong with it
	for _, entry := range entries {
		rest, ours := strings.CutPrefix(strings.TrimSuffix(entry.Name(), ".age"), f.Name+"-")
		if made, err := time.Parse(stamp+extension, rest); ours && err == nil && !made.After(now) {
			paths, last = append(paths, filepath.Join(f.Dir, entry.Name())), made
		}
	}
	return paths, last
}

// Prune removes all of them but the newest, and what a killed process left unfinished an hour ago.
func (f Folder) Prune(now time.Time, keep int) (err error) {
	paths, _ := f.List(now)
	paths = paths[:max(0, len(paths)-keep)]
	unfinished, _ := filepath.Glob(filepath.Join(f.Dir, atomicfile.Unfinished+"*"))
	for _, path := range unfinished {
		if info, err := os.Stat(path); err == nil && now.Sub(info.ModTime()) > time.Hour {
			paths = append(paths, path)
		}
	}
	for _, path := range paths {
		if failed := os.Remove(path); !errors.Is(failed, os.ErrNotExist) { // processes may share the folder
			err = errors.Join(err, failed)
		}
	}
	return err
}
