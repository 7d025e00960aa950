package issuer

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/atomicfile"
	"mirnode/internal/base/secret"
	"mirnode/internal/base/textfile"
)

func newAPIKeyUseCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "use FILE",
		Short: "Install a new API key in the identity",
		Long: "Asks the issuer's home whether the API key in FILE is valid, and writes it to the file that the\n" +
			"identity names. The old one is kept beside it. Use this command for a key that the operator created\n" +
			"after the old one was lost (mir admin issuer api-key new). FILE stays where it is, so delete it\n" +
			"afterwards. If the home does not answer, the key is installed unchecked, with a warning.",
		Example: "  mir issuer api-key use new.key",
		Args:    cobra.ExactArgs(1),
		RunE:    func(cmd *cobra.Command, args []string) error { return runAPIKeyUse(cmd, args[0]) },
	}
	AddIdentityFlag(cmd)
	cli.AddRetryFlag(cmd)
	cli.AddCAFlag(cmd)
	return cmd
}

func runAPIKeyUse(cmd *cobra.Command, from string) error {
	id, err := ReadIdentity(cmd)
	if err != nil {
		return err
	}
	key, err := readAPIKey(cmd, from)
	if err != nil {
		return err
	}
	if err := id.tryAPIKey(cmd, key); err != nil {
		return err
	}
	file, err := id.file(id.APIKeyFile)
	if err != nil {
		return err
	}
	if err := secret.CheckWritable(file); err != nil {
		return err
	}
	fresh := file == ""
	if fresh {
		file = filepath.Join(id.Folder(), filepath.Base(defaultAPIKey))
		if cli.Exists(file) {
			return cli.WithHint(file+" exists, and the identity names no API key", "Move it away.")
		}
	}
	same, kept := sameFile(from, file), ""
	if same {
		err = os.Chmod(file, 0o600)
	} else if kept, err = keepReplaced(file, key); err == nil {
		err = atomicfile.ReplaceSecret(filepath.Clean(file), []byte(key+"\n"))
	}
	if err == nil && fresh {
		if id.APIKeyFile, err = id.relativePath(file); err == nil {
			err = id.write(cmd)
		}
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
	if !same && from != cli.StdinName && !secret.Fixed(from) {
		cli.Note(cmd, "%s still contains the key, so delete that file.", from)
	}
	if cli.Getenv(cmd, cli.EnvAPIKey) != "" {
		cli.Note(cmd, "warning: %s is set, and takes precedence over the file at the node that it is for",
			cli.EnvAPIKey)
	}
	return err
}

// keepReplaced copies the API key of a file to a new file beside it, because there may be no other
// copy. It returns the new file; "" if there is no key to keep, or if it is the same one. A file that
// cannot be read as a key is what the caller mends.
func keepReplaced(file, key string) (string, error) {
	old, err := textfile.ReadBytes(file, maxAPIKeyBytes) // a key in any encoding is worth keeping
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
func (id *Identity) tryAPIKey(cmd *cobra.Command, key string) error {
	home, err := cli.NewClientOf(cmd, id.Node)
	if err != nil {
		return err
	}
	home.APIKey = key
	_, _, err = cli.Get[client.APIKeys](home, "/issuers/"+id.IssuerID+"/api-keys")
	if err == nil || cmd.Context().Err() != nil {
		return err
	}
	fault := cli.FaultOf(err)
	if answer := fault.Refusal; answer != nil && !answer.Temporary() {
		if answer.Status == http.StatusForbidden && strings.Contains(answer.Message, "scope") {
			cli.Note(cmd, "warning: this API key lacks the scope manage, so it cannot manage keys or domains")
			return nil
		}
		return err
	}
	cli.Note(cmd, "warning: the key could not be checked: %s", fault.Message)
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
