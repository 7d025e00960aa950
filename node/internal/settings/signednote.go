package settings

import (
	"os"
	"path/filepath"

	"mirnode/internal/base/atomicfile"
	"mirnode/internal/base/disk"
	"mirnode/internal/serving/services/backup"
)

// signedNote is a file in the data folder that names the node's log. Its name is a stored format.
const signedNote = "signed-outside"

// NoteSigned notes in the data folder that the file of origin.signed_file has a checkpoint, so that a start without
// that file can tell that the folder may be a copy. Otherwise it removes the note. Call it only once the log has
// opened. The result is false if a later call may have more to note.
//
// The default file counts only on the data's own file system. Elsewhere it may be in a container, and vanish with it.
func (c Effective) NoteSigned() (settled bool, _ error) {
	signed, err := c.SignedFile()
	if err != nil {
		return false, err
	}
	marks := backup.Marks{Dir: c.DataDir}
	lasts := c.Origin.SignedFile != "" || disk.Same(filepath.Dir(signed), c.DataDir)
	if !lasts || !c.HasSigned() {
		return !lasts, marks.Remove(signedNote)
	}
	path, log := filepath.Join(c.DataDir, signedNote), c.LogOrigin().String()
	if noted, _ := os.ReadFile(path); string(noted) == log { // it is written anew after an error
		return true, nil
	}
	return true, atomicfile.WriteFile(path, []byte(log), 0o600)
}
