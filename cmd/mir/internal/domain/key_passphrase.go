package domain

import (
	"encoding/pem"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/keyfile"
	"mirnode/internal/base/atomicfile"
	"mirnode/internal/base/pemfile"
)

const flagNewPassphraseFile = "new-passphrase-file"

func newKeyPassphraseCommand() *cobra.Command {
	var remove bool
	cmd := &cobra.Command{
		Use:   "passphrase FILE [--remove]",
		Short: "Encrypt a private key with a passphrase, change the passphrase, or remove it",
		Long: "Encrypts the private key in FILE with a passphrase that you type at the terminal, or decrypts it.\n" +
			"The key itself and its signatures stay the same. The file is replaced atomically, and only its\n" +
			"owner can read it. Copies of the file stay unchanged.",
		Example: "  mir key passphrase .mir/issuer-key.pem\n  mir key passphrase .mir/issuer-key.pem --remove",
		Args:    cobra.ExactArgs(1),
		RunE:    func(cmd *cobra.Command, args []string) error { return runKeyPassphrase(cmd, args[0], remove) },
	}
	cmd.Flags().BoolVar(&remove, "remove", false, "store the key without a passphrase")
	keyfile.AddPassphraseFileFlag(cmd)
	cmd.Flags().String(flagNewPassphraseFile, "",
		"file whose first line is the new passphrase (default: prompt for it)")
	cmd.MarkFlagsMutuallyExclusive("remove", flagNewPassphraseFile)
	return cmd
}

func runKeyPassphrase(cmd *cobra.Command, path string, remove bool) error {
	key, err := keyfile.ReadPrivateKey(cmd, path)
	if err != nil {
		return err
	}
	if err := keyAlone(path); err != nil {
		return err
	}
	var passphrase []byte
	if !remove {
		if passphrase, err = keyfile.ChoosePassphrase(cmd, flagNewPassphraseFile); err != nil {
			return err
		}
		defer clear(passphrase)
	}
	block, err := keyfile.SigningKeyBlock(key, passphrase)
	if err != nil {
		return err
	}
	if err := atomicfile.ReplaceSecret(path, pem.EncodeToMemory(block)); err != nil {
		return err
	}
	if cli.WantsJSON(cmd) {
		return cli.PrintJSON(cmd, map[string]any{"file": path, "encrypted": !remove})
	}
	state := "with a passphrase"
	if remove {
		state = "without a passphrase"
	}
	return cli.Print(cmd, "%s: %s\n", path, state)
}

// keyAlone refuses a file that contains more than the key, which would be lost.
func keyAlone(path string) error {
	blocks, err := pemfile.ReadBlocks(path)
	if err != nil {
		return err
	}
	keys := 0
	for _, block := range blocks {
		switch {
		case block.Type == pemfile.OpenSSHType:
			return cli.WithHint(path+" is an OpenSSH key, and OpenSSH could not read it after this change",
				"Change its passphrase with: ssh-keygen -p -f "+cli.ShellQuote(path))
		case strings.HasSuffix(block.Type, keyfile.PlainKeyBlock):
			keys++
		case block.Type != "EC PARAMETERS": // the key contains them too
			return cli.WithHint(fmt.Sprintf("%s contains a %q besides the key, which would be lost", path, block.Type),
				"Put the private key into its own file.")
		}
	}
	if keys > 1 {
		return cli.WithHint(path+" contains several private keys, and all but the first would be lost",
			"Put each into its own file.")
	}
	return nil
}
