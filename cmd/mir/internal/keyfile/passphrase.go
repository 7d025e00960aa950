package keyfile

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/amount"
	"mirnode/internal/base/secret"
	"mirnode/internal/base/textfile"
)

const (
	// FlagPassphrase encrypts a new key.
	FlagPassphrase     = "passphrase"
	flagPassphraseFile = "passphrase-file"

	// maxPassphraseBytes bounds a passphrase.
	maxPassphraseBytes = 1024
	// minPassphraseChars is the minimum length of a new passphrase: anyone with the file can try a
	// dictionary offline.
	minPassphraseChars = 8
)

// AddPassphraseFileFlag adds the flag that gives a key's passphrase without a terminal.
func AddPassphraseFileFlag(cmd *cobra.Command) {
	cmd.Flags().String(flagPassphraseFile, "",
		"file whose first line is the key's passphrase; - is standard input (default: prompt for it)")
}

// PassphraseOnStdin reports whether the passphrase is to be read from standard input.
func PassphraseOnStdin(cmd *cobra.Command) bool {
	return cli.Flag(cmd, flagPassphraseFile) == cli.StdinName
}

// AddNewPassphraseFlags adds the flags that encrypt a new key.
func AddNewPassphraseFlags(cmd *cobra.Command) {
	cmd.Flags().Bool(FlagPassphrase, false,
		"encrypt the private key with a passphrase that you type at the terminal")
	AddPassphraseFileFlag(cmd)
}

// NewPassphrase returns the passphrase for a new key, nil for none.
func NewPassphrase(cmd *cobra.Command) ([]byte, error) {
	if cli.Flag(cmd, flagPassphraseFile) == "" && cli.Flag(cmd, FlagPassphrase) != "true" {
		return nil, nil
	}
	return ChoosePassphrase(cmd, flagPassphraseFile)
}

// ChoosePassphrase returns a new passphrase: the first line of the file that the flag names, or
// what the user types twice.
func ChoosePassphrase(cmd *cobra.Command, flag string) ([]byte, error) {
	passphrase, err := passphraseFrom(cmd, flag, "New passphrase for the key")
	if err != nil {
		return nil, err
	}
	file := cli.Flag(cmd, flag)
	if file != "" {
		if err := RefuseByteOrderMark(flag, file, passphrase,
			"It cannot be typed at a terminal. Remove it: "); err != nil {
			return nil, err
		}
	}
	if textfile.IsUnmarkedUTF16(passphrase) {
		return nil, fmt.Errorf("--%s: %w", flag, textfile.ErrNotText)
	}
	if n := len([]rune(string(passphrase))); n < minPassphraseChars {
		return nil, cli.WithHint(
			fmt.Sprintf("the passphrase has %s, but needs at least %d",
				amount.Count(n, "character"), minPassphraseChars),
			"Use four or five words that do not form a sentence.")
	}
	if file != "" {
		return passphrase, nil
	}
	again, err := askPassphrase(cmd.Context(), "Repeat the passphrase")
	if err == nil && !bytes.Equal(passphrase, again) {
		err = cli.WithHint("the two passphrases differ", "Nothing was written: try again.")
	}
	return passphrase, err
}

// passphraseFrom reads a passphrase from the file that the flag names, or asks for it if there is
// none.
func passphraseFrom(cmd *cobra.Command, flag, prompt string) ([]byte, error) {
	file := cli.Flag(cmd, flag)
	if file == "" {
		passphrase, err := askPassphrase(cmd.Context(), prompt)
		if errors.Is(err, errNoTerminal) && flag != flagPassphraseFile {
			err = cli.WithHint("there is no terminal to ask for the new passphrase", "Give a file with --"+flag+".")
		}
		return passphrase, err
	}
	data, err := cli.ReadInput(cmd, file, maxPassphraseBytes)
	if err != nil {
		return nil, fmt.Errorf("--%s: %w", flag, secret.File(err))
	}
	line, _, _ := bytes.Cut(data, []byte("\n"))
	if line = bytes.TrimSuffix(line, []byte("\r")); len(line) == 0 {
		return nil, fmt.Errorf("--%s %s: its first line is empty", flag, file)
	}
	return line, nil
}

// withoutBOM returns the passphrase without the byte order mark that an editor added.
func withoutBOM(line []byte) []byte {
	if cli.ByteOrderMark(line) == "UTF-16" {
		line = line[:len(line)&^1] // without half a line break
	}
	return bytes.TrimSuffix(textfile.Decode(line), []byte("\r"))
}

// errNoTerminal is returned if a passphrase is needed and there is no terminal to ask on.
var errNoTerminal = cli.WithHint("the key needs a passphrase, and there is no terminal to ask for it",
	"Give a file with --"+flagPassphraseFile+".")

// askPassphrase asks on the terminal, even if the standard streams are redirected, and does not
// echo. On an interrupt it restores the terminal.
func askPassphrase(ctx context.Context, prompt string) ([]byte, error) {
	keyboard, err := os.OpenFile(terminalInput, os.O_RDWR, 0)
	if err != nil {
		return nil, errNoTerminal
	}
	defer keyboard.Close() //nolint:errcheck // it is only read
	terminal, err := os.OpenFile(terminalOutput, os.O_RDWR, 0)
	if err != nil {
		return nil, errNoTerminal
	}
	defer terminal.Close() //nolint:errcheck // what was written is a prompt
	fd := int(keyboard.Fd())
	before, err := term.GetState(fd)
	if err != nil {
		return nil, err
	}
	fmt.Fprint(terminal, cli.Printable(prompt)+": ")
	typed := make(chan []byte, 1)
	failed := make(chan error, 1)
	go func() { // a terminal read cannot be cancelled: the goroutine stays
		passphrase, err := term.ReadPassword(fd)
		if err != nil {
			failed <- err
			return
		}
		typed <- passphrase
	}()
	defer fmt.Fprintln(terminal)
	select {
	case passphrase := <-typed:
		if len(passphrase) == 0 {
			return nil, errors.New("no passphrase was given")
		}
		return passphrase, nil
	case err := <-failed:
		return nil, fmt.Errorf("the passphrase cannot be read: %w", err)
	case <-ctx.Done():
		return nil, errors.Join(cli.ErrInterrupted, term.Restore(fd, before))
	}
}
