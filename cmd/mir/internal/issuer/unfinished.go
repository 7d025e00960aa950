package issuer

import (
	"fmt"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/keyfile"
	"mirnode/internal/base/textfile"
)

// A command that has created a signing key, and then loses its node, leaves a mark in the user's
// configuration folder. Only a marked file is taken up again. Any other may hold an old key, which a
// command that was asked for a new key must not return to.

const maxKeyFileBytes = 16 << 10

// unfinishedMark returns the path of a key file's mark, or "" if it cannot have one. The name is a
// hash of the file, because the fingerprint of an encrypted key cannot be read.
func unfinishedMark(cmd *cobra.Command, issuer, keyFile string) string {
	if info, err := os.Stat(keyFile); err != nil || !info.Mode().IsRegular() {
		return ""
	}
	content, err := textfile.Read(keyFile, maxKeyFileBytes)
	if err != nil {
		return ""
	}
	mark, err := ownKeyMark(cmd, issuer, string(content))
	if err != nil {
		return ""
	}
	return mark + ".unfinished"
}

// request describes the kind of key that the flags ask for. It is the content of a mark.
func (k *keyFlags) request(cmd *cobra.Command) string {
	return fmt.Sprintln(k.algorithm, cli.Flag(cmd, keyfile.FlagPassphrase), cmd.Flags().Changed("passphrase-file"))
}

// isUnfinished reports whether an earlier run with the same flags has left its key in a file.
func (k *keyFlags) isUnfinished(cmd *cobra.Command, issuer, keyFile string) bool {
	request, err := os.ReadFile(unfinishedMark(cmd, issuer, keyFile))
	return err == nil && string(request) == k.request(cmd)
}

// conclude marks the command's key if its result is an unreachable node, and otherwise removes the mark.
func (k *keyFlags) conclude(cmd *cobra.Command, issuer string, result error) {
	if k.file == "" {
		return
	}
	mark := unfinishedMark(cmd, issuer, k.file)
	if !unreachable(result) {
		_ = os.Remove(mark) // there is usually none
		return
	}
	how := "repeat the command"
	if k.taken == "" && writeMark(mark, k.request(cmd)) != nil {
		how += " with --" + keyfile.FlagIssuerKey + " " + cli.ShellQuote(k.file) + " and without --out"
	}
	cli.Note(cmd, "The key in %s does not sign here yet, but the node may have registered it. Keep that file, and %s.",
		k.file, how)
}

func writeMark(path, content string) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	return os.WriteFile(path, []byte(content), 0o600)
}
