package backup

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"mirnode/internal/serving/moderation/restore"
	"mirnode/store/kv"
	"mirnode/store/kv/postgres"
)

// The marks that a restore leaves. Their names are a stored format.
const (
	// RestoredFile stays until the node has confirmed where its log ends. It names that log, unless the restore
	// has found its end in the data that it replaced.
	RestoredFile = "restored"
	// UnseenFile stays until the node has recorded the restore in its journal of revocations.
	UnseenFile = "restore-unseen"
)

// FromDatabase follows the log's name in [RestoredFile] if the node ran on a database, and so on several processes.
const FromDatabase = " from a database"

var restoreMarks = []string{RestoredFile, UnseenFile, restore.ReplacedFile}

// Marks are what a restore leaves for the node's next start. They are files in the data folder, or rows of a
// database, whose processes may all start with empty disks.
type Marks struct {
	Dir    string
	Server *postgres.Server // nil for a node on files
}

// Read returns the content of a mark, which may be empty. It returns nil if the mark is not there.
func (m Marks) Read(name string) ([]byte, error) {
	if m.Server != nil {
		return m.Server.Note(name)
	}
	content, err := os.ReadFile(filepath.Join(m.Dir, name))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return content, err
}

// Has reports whether a mark is there. After an error, it assumes so.
func (m Marks) Has(name string) bool {
	content, err := m.Read(name)
	return content != nil || err != nil
}

// Remove removes a mark if it is there.
func (m Marks) Remove(name string) error {
	switch {
	case !m.Has(name): // a database that takes no writes would refuse even a deletion of nothing
		return nil
	case m.Server != nil:
		return m.Server.SetNote(name, nil)
	}
	return os.Remove(filepath.Join(m.Dir, name))
}

// Revocations returns the states of a kind that the journal of revocations will have at the node's next start. path
// is that of the journal's file. The node's data must not be open in this process.
func (m Marks) Revocations(kind restore.Kind, path string) (restore.States, error) {
	replaced, err := m.Read(restore.ReplacedFile)
	if err != nil {
		return nil, err
	}
	data := place{dir: m.Dir, server: m.Server, open: map[string]kv.DB{}}
	log, err := data.db(LogFile, false)
	if file := data.open[LogFile]; file != nil && m.Server == nil {
		defer file.Close() //nolint:errcheck // it is only read
	}
	if log == nil {
		return nil, err
	}
	return restore.Expected(kind, log, replaced, path)
}
