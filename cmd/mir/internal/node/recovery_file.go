package node

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"filippo.io/age"
)

// A recovery file has everything that a restore needs besides a backup. It is a key file of age, so
// that age itself can decrypt a backup with it. The rest is in comments:
//
//	# Words for people
//	AGE-SECRET-KEY-1…
//	#: eyJ2ZXJzaW9uIjox…     the JSON of a recovery, in base64, on as many lines as it takes
//	#= 9f86d0…               the SHA-256 of that JSON
const (
	dataPrefix, sumPrefix = "#:", "#="
	recoveryVersion       = 1
	recoveryLineLength    = 76
	// maxRecoveryBytes bounds a recovery file.
	maxRecoveryBytes = 16 << 20
)

// recovery is the content of a recovery file. Its JSON is a stored format.
type recovery struct {
	Version int        `json:"version"`
	Domain  string     `json:"domain"`
	Files   []keptFile `json:"files"` // the settings come first

	key *age.X25519Identity // decrypts the backups
}

// keptFile is a file that a restore puts back.
type keptFile struct {
	Path  string      `json:"path"` // absolute
	Mode  fs.FileMode `json:"mode"`
	User  string      `json:"user"` // by name, since the numbers differ between machines
	Group string      `json:"group"`
	Data  []byte      `json:"data"`
}

var errNoRecovery = errors.New("it is not a recovery file that `mir setup` wrote, or it is damaged or incomplete")

// encode returns the same text for the same content.
func (r *recovery) encode() []byte {
	text := fmt.Appendf(nil, "# This is the recovery file of the node of %s. Keep it secret, and apart from the backups.\n"+
		"# To restore the node on a new machine, run: mir restore BACKUP --recovery THIS-FILE\n"+
		"# It contains the key of the backups, and these files:\n", r.Domain)
	for _, file := range r.Files {
		text = fmt.Appendf(text, "#   %q\n", file.Path)
	}
	text = fmt.Appendf(text, "%s\n", r.key)
	data, _ := json.Marshal(r) // strings, numbers and bytes cannot fail
	for line := range slices.Chunk(base64.StdEncoding.AppendEncode(nil, data), recoveryLineLength) {
		text = fmt.Appendf(text, "%s %s\n", dataPrefix, line)
	}
	return fmt.Appendf(text, "%s %x\n", sumPrefix, sha256.Sum256(data))
}

// parseRecovery reads a recovery file. White space around its lines does not matter.
func parseRecovery(text []byte) (*recovery, error) {
	r := new(recovery)
	var encoded strings.Builder
	var sum string
	for _, line := range strings.FieldsFunc(string(text), func(c rune) bool { return c == '\n' || c == '\r' }) {
		line = strings.TrimSpace(line)
		if part, found := strings.CutPrefix(line, dataPrefix); found {
			encoded.WriteString(strings.TrimSpace(part))
		}
		if part, found := strings.CutPrefix(line, sumPrefix); found {
			sum = strings.TrimSpace(part)
		}
		if key, err := age.ParseX25519Identity(line); err == nil {
			r.key = key
		}
	}
	data, err := base64.StdEncoding.DecodeString(encoded.String())
	whole := err == nil && r.key != nil && sum == fmt.Sprintf("%x", sha256.Sum256(data))
	switch {
	case !whole || json.Unmarshal(data, r) != nil:
		return nil, errNoRecovery
	case r.Version > recoveryVersion:
		return nil, errors.New("a newer version of this program wrote it")
	case len(r.Files) == 0:
		return nil, errNoRecovery
	}
	return r, nil
}
