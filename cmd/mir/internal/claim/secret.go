package claim

import (
	"bytes"
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/keyfile"
	"mirnode/internal/base/secret"
	"mirnode/internal/base/textfile"
	"mirnode/protocol"
)

const maxSecretBytes = 64 << 10

// addSecretFlags adds the flags about the secret, which newSubjects reads.
func addSecretFlags(cmd *cobra.Command) {
	cmd.Flags().String(flagSecretFile, "", "file with the domain's secret, to derive subjects with HMAC-SHA256")
	cmd.Flags().Bool(flagSecretAsIs, false,
		"use every byte of the secret's file, including a byte order mark, without a warning;\n"+
			"use this if earlier subjects were derived that way")
	cmd.Flags().Bool(flagGuessable, false,
		"hash short IDs without a secret, which lets anybody find their users' claims;\n"+
			"use this only if earlier subjects were derived that way")
	cmd.MarkFlagsMutuallyExclusive(flagSecretFile, flagGuessable)
}

// readSecret reads the domain's secret, nil if there is none.
func readSecret(cmd *cobra.Command) ([]byte, error) {
	path, asIs := cli.Flag(cmd, flagSecretFile), cli.Flag(cmd, flagSecretAsIs) == "true"
	if path == "" {
		return nil, nil
	}
	data, err := cli.ReadFile(path, maxSecretBytes)
	if err != nil {
		return nil, fmt.Errorf("--%s: %w", flagSecretFile, secret.File(err))
	}
	if !asIs {
		err := keyfile.RefuseByteOrderMark(flagSecretFile, path, data,
			"If subjects were derived with it, --"+flagSecretAsIs+" keeps them the same. Otherwise, remove it: ")
		if err != nil {
			return nil, err
		}
	}
	data = bytes.TrimRight(data, "\r\n") // as editors and `openssl rand -hex` leave them
	if added := addedToSecret(data); added != "" && !asIs {
		cli.Note(cmd,
			"warning: %s has %s, which is part of the secret: without it, subjects differ. If subjects were derived "+
				"this way, --%s turns this warning off", path, added, flagSecretAsIs)
	}
	if len(data) < protocol.MinSubjectSecret {
		return nil, cli.WithHint(
			fmt.Sprintf("--%s: the secret has %d bytes and needs at least %d", flagSecretFile, len(data),
				protocol.MinSubjectSecret),
			"If you have signed any claim with this file, put its secret back, because a new secret gives every user "+
				"another subject. Otherwise create one with `openssl rand -hex 32`.")
	}
	return data, nil
}

// addedToSecret names what a program or a person seems to have added around a secret, "" if
// nothing.
func addedToSecret(secret []byte) string {
	text := string(secret)
	switch {
	case !utf8.Valid(secret): // random bytes: nobody copies them by hand
		return ""
	case strings.HasPrefix(text, `{\rtf`):
		return "the formatting of a document (RTF) around the secret"
	case textfile.IsUnmarkedUTF16(secret):
		return "a zero after each character of the secret (UTF-16)"
	case len(strings.TrimSpace(text)) < len(text):
		return "white space around the secret"
	case strings.ContainsAny(text, "\r\n"):
		return "more than one line"
	case quotedText.MatchString(text):
		return "quotation marks around the secret"
	}
	return ""
}
