package issuer

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/atomicfile"
	"mirnode/internal/base/lazyregexp"
	"mirnode/internal/base/textfile"
)

// maxShopBytes bounds the file of a [shopFiles].
const maxShopBytes = 64 << 10

// shopFiles says which files in the identity's folder a shop takes to its next home. It is saved for
// each issuer, because a folder can have several identities, and several secrets of one domain. The JSON
// is a stored format.
type shopFiles struct {
	Domain string `json:"domain"`
	// Secret is the name of the file with the domain's subject secret, or "".
	Secret string `json:"secret,omitempty"`
	// NoEvents means that the issuer's earlier homes had no subject secret for the domain.
	NoEvents bool `json:"noEvents,omitempty"`
	// Linked has the names of the saved keys that no longer need a link to a key at this home.
	Linked []string `json:"linked,omitempty"`

	cmd    *cobra.Command
	id     *Identity
	issuer string
}

// eventsFileName begins the names of a domain's saved keys and secrets.
func eventsFileName(domain string) string {
	return fmt.Sprintf("events-%.200s", domain) // a domain can be longer than a file's name
}

// readShopFiles returns what is saved for an issuer's domain, which may be nothing.
func readShopFiles(cmd *cobra.Command, id *Identity, issuer, domain string) (*shopFiles, error) {
	issuer, err := cli.IssuerArgument(issuer) // it becomes part of a file's name
	if err != nil {
		return nil, err
	}
	empty := shopFiles{Domain: domain, cmd: cmd, id: id, issuer: issuer}
	data, err := textfile.Read(empty.path(), maxShopBytes)
	if errors.Is(err, fs.ErrNotExist) {
		return &empty, nil
	} else if err != nil {
		return nil, err
	}
	saved := empty
	if json.Unmarshal(data, &saved) != nil || (saved.Secret != "" && !filepath.IsLocal(saved.Secret)) {
		return nil, cli.WithHint(empty.path()+" is damaged", "Delete it, and run the command again.")
	}
	if saved.Domain != domain {
		return &empty, nil
	}
	return &saved, nil
}

func (f *shopFiles) path() string { return filepath.Join(f.id.Folder(), "shop-"+f.issuer+".json") }

func (f *shopFiles) secretFile() string { return filepath.Join(f.id.Folder(), f.Secret) }

func (f *shopFiles) write() error {
	data, err := json.Marshal(f) //nolint:gosec // it has only the name of the secret's file
	if err != nil {
		return err
	}
	if err := f.id.MakeFolder(); err != nil {
		return err
	}
	return atomicfile.WriteFile(f.path(), append(data, '\n'), 0o600)
}

// secret returns the saved secret with its erased users. Its text is "" if none is saved.
func (f *shopFiles) secret() (*client.ExportedSecret, error) {
	if f.Secret == "" || !cli.Exists(f.secretFile()) {
		return &client.ExportedSecret{}, nil
	}
	return readSecret(f.cmd, f.secretFile())
}

// keep saves a secret as the shop's present one. An earlier secret stays in its own file.
func (f *shopFiles) keep(s *client.ExportedSecret) error {
	file, err := f.id.keepSubjectSecret(f.Domain, s)
	if err != nil || filepath.Base(file) == f.Secret {
		return err
	}
	if f.Secret != "" {
		cli.Note(f.cmd, "%s has another subject secret, which is no longer used.", f.secretFile())
	}
	f.Secret, f.NoEvents = filepath.Base(file), false
	cli.Note(f.cmd, "The subject secret of %s is saved in %s. Keep it secret, and keep a copy.", f.Domain, file)
	return f.write()
}

// keepSubjectSecret saves a domain's secret and its erased users, and returns the secret's file.
func (id *Identity) keepSubjectSecret(domain string, s *client.ExportedSecret) (string, error) {
	file, err := id.keepSecret(eventsFileName(domain), ".secret", []byte(s.Secret))
	if err != nil {
		return "", err
	}
	return file, keepErased(file, s.ErasedUsers)
}

// savedKeyName matches the files that [keyRescue] writes.
var savedKeyName = lazyregexp.New(`^(?P<name>events-.+)-[0-9a-f]{12}(?:-\d+)?\.pem$`)

// savedKeys returns the names of the files with the domain's earlier keys for events.
func (f *shopFiles) savedKeys() (names []string, _ error) {
	entries, err := os.ReadDir(f.id.Folder())
	for _, entry := range entries {
		if savedKeyName.ReplaceAllString(entry.Name(), "${name}") == eventsFileName(f.Domain) {
			names = append(names, entry.Name())
		}
	}
	return names, err
}
