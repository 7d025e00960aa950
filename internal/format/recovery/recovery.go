// Package recovery keeps a node's settings and secrets for a restore on a new machine.
//
// A recovery file has everything that a restore needs besides a backup. It is a key file of age, so
// that age itself can decrypt a backup with it. The rest is in comments:
//
//	# Words for people
//	AGE-SECRET-KEY-1…
//	#: eyJ2ZXJzaW9uIjox…     the JSON of a recovery, in base64, on as many lines as it takes
//	#= 9f86d0…               the SHA-256 of that JSON
//
// Each encrypted backup begins with the same JSON as it was at that time (frame.go), so the first
// copy of a recovery file stays good.
package recovery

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

const (
	dataPrefix, sumPrefix = "#:", "#="
	version               = 1
	lineLength            = 76
	// MaxBytes bounds a recovery file.
	MaxBytes = 16 << 20
)

// Recovery is the content of a recovery file. Its JSON is a stored format.
type Recovery struct {
	Version int    `json:"version"`
	Domain  string `json:"domain"`
	Files   []File `json:"files"`         // the settings come first; a backup may have none
	Keys    Keys   `json:"keys,omitzero"` // only in a backup
	// Sealed replaces Files and Keys in a backup whose maker could not read them: see [Recovery.Seal].
	Sealed []byte `json:"sealed,omitzero"`

	Key *age.X25519Identity `json:"-"` // decrypts the backups
}

// New returns a Recovery for a domain's node, without files or keys.
func New(domain string) *Recovery { return &Recovery{Version: version, Domain: domain} }

// File is a file that a restore puts back.
type File struct {
	Path  string      `json:"path"` // absolute
	Mode  fs.FileMode `json:"mode"`
	User  string      `json:"user"` // by name, since the numbers differ between machines
	Group string      `json:"group"`
	Data  []byte      `json:"data"`
}

var errNoRecovery = errors.New("it is not a recovery file that `mir setup` wrote, or it is damaged or incomplete")

// Encode returns the same text for the same content.
func (r *Recovery) Encode() []byte {
	text := fmt.Appendf(nil, "# This is the recovery file of the node of %s. Keep it secret, and apart from the backups.\n"+
		"# To restore the node on a new machine, run: mir restore BACKUP --recovery THIS-FILE\n"+
		"# It contains the key of the backups, and these files:\n", r.Domain)
	for _, file := range r.Files {
		text = fmt.Appendf(text, "#   %q\n", file.Path)
	}
	text = fmt.Appendf(text, "%s\n", r.Key)
	data := r.marshal()
	for line := range slices.Chunk(base64.StdEncoding.AppendEncode(nil, data), lineLength) {
		text = fmt.Appendf(text, "%s %s\n", dataPrefix, line)
	}
	return fmt.Appendf(text, "%s %x\n", sumPrefix, sha256.Sum256(data))
}

// Parse reads a recovery file. White space around its lines does not matter.
func Parse(text []byte) (*Recovery, error) {
	r := new(Recovery)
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
			r.Key = key
		}
	}
	data, err := base64.StdEncoding.DecodeString(encoded.String())
	whole := err == nil && r.Key != nil && sum == fmt.Sprintf("%x", sha256.Sum256(data))
	if !whole {
		return nil, errNoRecovery
	}
	if err := r.unmarshal(data); err != nil {
		return nil, err
	}
	if len(r.Files) == 0 {
		return nil, errNoRecovery
	}
	return r, nil
}

func (r *Recovery) marshal() []byte {
	data, _ := json.Marshal(r) // strings, numbers and bytes cannot fail
	return data
}

func (r *Recovery) unmarshal(data []byte) error {
	err := json.Unmarshal(data, r)
	if r.Version > version {
		return errors.New("a newer version of this program wrote it")
	}
	if err != nil {
		return errNoRecovery
	}
	return nil
}
