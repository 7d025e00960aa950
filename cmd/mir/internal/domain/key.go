// Package domain has the commands that create, publish and watch a domain's keys: `mir key` and
// `mir domain`.
package domain

import (
	"crypto/ed25519"
	"crypto/rand"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/keyfile"
	"mirnode/protocol"
)

// NewKeyCommand returns `mir key`.
func NewKeyCommand() *cobra.Command {
	return cli.Group("key", "Create, publish, rotate and revoke signing keys, and watch what is published",
		newKeyNewCommand(), newKeyPassphraseCommand(), newKeyPublishCommand(), newKeyMonitorCommand(),
		newKeyRotateCommand(), newKeyLinkCommand(), newKeyRevokeCommand(), newKeyCompromisedCommand(),
		newKeySubmitCommand())
}

func newKeyNewCommand() *cobra.Command {
	var out string
	cmd := &cobra.Command{
		Use:   "new [--out FILE]",
		Short: "Create a signing key",
		Long: "Creates an Ed25519 key and writes it to a new file that only its owner can read (PKCS #8 in PEM, as\n" +
			"openssl reads and writes it). An existing file is never overwritten. The private key is never\n" +
			"printed.",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if !cmd.Flags().Changed("out") {
				if err := cli.CheckDefaultFolder(); err != nil {
					return err
				}
			}
			public, private, err := ed25519.GenerateKey(rand.Reader)
			if err != nil {
				return err
			}
			if err := keyfile.Write(out, private); err != nil {
				return err
			}
			encoded, fingerprint := protocol.EncodePublicKey(public), protocol.Fingerprint(public)
			if cli.WantsJSON(cmd) {
				return cli.PrintJSON(cmd, struct {
					File        string `json:"file"`
					Public      string `json:"pub"`
					Fingerprint string `json:"fingerprint"`
				}{out, encoded, fingerprint})
			}
			err = cli.Print(cmd, "public key   %s\nfingerprint  %s\n", encoded, fingerprint)
			cli.Note(cmd, "The private key is in %s: keep it secret, and keep a copy in a safe place.", out)
			cli.Note(cmd, "Next, publish the public key: mir key publish YOUR.DOMAIN --key %s", cli.ShellQuote(out))
			return err
		},
	}
	cmd.Flags().StringVar(&out, "out", keyfile.DefaultFile, "file to write")
	return cmd
}
