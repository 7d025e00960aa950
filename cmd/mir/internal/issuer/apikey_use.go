package issuer

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/atomicfile"
	"mirnode/internal/base/secret"
	"mirnode/internal/base/textfile"
)

func newAPIKeyUseCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "use FILE",
		Short: "Install a new API key in the identity",
		Long: "Asks the issuer's home whether the API key in FILE is one of this issuer, and copies it into the\n" +
			"identity's folder. The old key is kept. Use this command for a key that the operator created after\n" +
			"the old one was lost (mir admin issuer api-key new), or if the identity's key is still outside its\n" +
			"folder. If the home does not answer, the key is installed unchecked, with a warning.",
		Example: "  mir issuer api-key use new.key",
		Args:    cobra.ExactArgs(1),
		RunE:    func(cmd *cobra.Command, args []string) error { return runAPIKeyUse(cmd, args[0]) },
	}
	cli.DeclareKind(cmd, cli.ActsForIssuer)
	cli.AddRetryFlag(cmd)
	cli.AddCAFlag(cmd)
	return cmd
}

func runAPIKeyUse(cmd *cobra.Command, from string) error {
	id, err := ReadIdentity(cmd)
	if err != nil {
		return err
	}
	key, err := cli.ReadAPIKey(cmd, from)
	if err != nil {
		return err
	}
	if err := id.tryAPIKey(cmd, key, from); err != nil {
		return err
	}
	file, kept, err := id.installAPIKey(cmd, key, from)
	if err == nil {
		err = id.File.Adopt(cmd)
	}
	if err != nil {
		return err
	}
	if cli.WantsJSON(cmd) {
		return cli.PrintJSON(cmd, struct {
			File     string `json:"apiKeyFile"`
			Previous string `json:"previousFile,omitzero"`
		}{file, kept})
	}
	err = cli.Print(cmd, "API key  in %s\n", file)
	if kept != "" {
		cli.Note(cmd, "The previous one is kept in %s. To use it again: mir issuer api-key use %s", kept,
			cli.ShellQuote(kept))
	}
	noteCopiedKey(cmd, from, file)
	if id.HasVariableKey() {
		cli.Note(cmd, "warning: %s is set, and takes precedence over the file at the node that it is for",
			cli.EnvAPIKey)
	}
	return err
}

// installAPIKey makes a key the identity's own, and returns its file. kept is the file to which the
// previous key was moved, or "". A file outside the identity's folder is never changed.
func (id *Identity) installAPIKey(cmd *cobra.Command, key, from string) (file, kept string, err error) {
	if err := secret.CheckWritable(id.File.APIKeyFile); err != nil {
		return "", "", err
	}
	if id.File.APIKeyFile == "" || !id.File.InFolder(id.File.APIKeyFile) {
		if file, err = id.keepAPIKey(key, ""); err != nil {
			return "", "", err
		}
		return file, "", id.File.Write(cmd)
	}
	if file, err = id.File.Resolve(id.File.APIKeyFile); err != nil {
		return "", "", err
	}
	if sameFile(from, file) {
		return file, "", os.Chmod(file, 0o600)
	}
	if kept, err = keepReplaced(file, key); err != nil {
		return "", "", err
	}
	return file, kept, atomicfile.ReplaceSecret(filepath.Clean(file), []byte(key+"\n"))
}

// keepReplaced copies the API key of a file to a new file beside it, because there may be no other
// copy. It returns the new file; "" if there is no key to keep, or if it is the same one. A file that
// cannot be read as a key is what the caller mends.
func keepReplaced(file, key string) (string, error) {
	old, err := textfile.ReadBytes(file, cli.MaxAPIKeyBytes) // a key in any encoding is worth keeping
	if err != nil {
		return "", nil //nolint:nilerr // no key is lost
	}
	if text := string(bytes.TrimSpace(textfile.Decode(old))); text == "" || text == key {
		return "", nil
	}
	kept := file + ".old"
	for n := 2; ; n++ {
		if err := atomicfile.CreateSecret(kept, old); !errors.Is(err, fs.ErrExist) {
			return kept, err
		}
		kept = fmt.Sprintf("%s.old-%d", file, n)
	}
}

func sameFile(a, b string) bool {
	first, err := os.Stat(a)
	if err != nil {
		return false
	}
	second, err := os.Stat(b)
	return err == nil && os.SameFile(first, second)
}

// tryAPIKey asks the home whether an API key belongs to the issuer. If the home does not answer,
// the key is accepted.
func (id *Identity) tryAPIKey(cmd *cobra.Command, key, from string) error {
	home, err := id.Connect()
	if err != nil {
		return err
	}
	home.APIKey, home.APIKeyFile = key, from
	own, err := home.CheckAPIKey()
	if own != nil && !slices.Contains(own.Scopes, "manage") {
		cli.Note(cmd, "warning: this API key lacks the scope manage, so it cannot manage keys or domains")
	}
	if !unreachable(err) || cmd.Context().Err() != nil {
		return err
	}
	cli.Note(cmd, "warning: the key could not be checked: %s", cli.FaultOf(err).Message)
	return nil
}

// warnOfOwnKey warns if the API key that was replaced or revoked is the one in use here. The node
// does not say which key a request used, but it refuses that key now.
func warnOfOwnKey(cmd *cobra.Command, home *cli.Client, issuer, next string) {
	answer, err := home.Ask(http.MethodGet, issuer+"/api-keys", "", nil)
	if err == nil && answer.Refuses(http.StatusUnauthorized) {
		cli.Note(cmd, "warning: this was the API key in use here, and it is refused now. %s", next)
	}
}

// fileOr returns a file name for a command line, or a placeholder.
func fileOr(path string) string {
	if path == "" {
		return "FILE"
	}
	return cli.ShellQuote(path)
}
