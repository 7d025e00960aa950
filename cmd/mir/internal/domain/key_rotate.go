package domain

import (
	"crypto"
	"crypto/ed25519"
	"crypto/rand"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/keyfile"
	"mirnode/protocol"
)

func newKeyRotateCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "rotate DOMAIN [--key FILE] --out FILE",
		Short: "Create the key that replaces a domain's key, and link the two",
		Long: "Creates a new key, signs a link with both keys, and submits the link to a node. Readers then see\n" +
			"that the new key continues the old one. Publish the new key next; the old one stays valid.\n" +
			"A spare key stays unpublished until you need it. For a key without a link, use `mir key new`.",
		Example: "  mir key rotate shop.example.com --key .mir/key.pem --out .mir/key-2027.pem",
		Args:    cobra.ExactArgs(1),
		RunE:    func(cmd *cobra.Command, args []string) error { return runKeyRotate(cmd, args[0]) },
	}
	cmd.Flags().String("key", keyfile.DefaultFile, "PEM file of the current private key")
	cmd.Flags().String("out", "", "file to write the new key to")
	cli.RequireFlags(cmd, "out")
	addDeclarationFlags(cmd, "link")
	return cmd
}

func runKeyRotate(cmd *cobra.Command, name string) error {
	domain, err := cli.DomainArgument(name)
	if err != nil {
		return err
	}
	previous, err := keyfile.DomainSigner(cmd, cli.Flag(cmd, "key"))
	if err != nil {
		return err
	}
	return rotate(cmd, domain, previous, cli.Flag(cmd, "out"), declare)
}

// rotate creates a key in the file out, and links it to the previous key, which --key names.
// deliver has the link signed, and sends or saves it.
func rotate(cmd *cobra.Command, domain string, previous crypto.Signer, out string,
	deliver func(*cobra.Command, crypto.Signer, signing) error) error {
	old := cli.Flag(cmd, "key")
	link := fmt.Sprintf("%s %s --previous %s --key %s", cli.Suggested(cmd, "mir key link", flagNetwork, flagSave), domain,
		cli.ShellQuote(old), cli.ShellQuote(out))
	// A link is permanent, so only the user can say that an existing file holds the right key.
	if cli.Exists(out) {
		return cli.WithHint(out+" exists, and a key is never overwritten",
			"Name another file with --out. If an earlier run created this one and then failed, finish with: "+link)
	}
	written := false
	err := deliver(cmd, previous, func(network protocol.Network) (protocol.Declaration, error) {
		_, next, err := ed25519.GenerateKey(rand.Reader)
		if err != nil {
			return nil, err
		}
		// The key is on disk before any log names it.
		if err := keyfile.Write(out, next); err != nil {
			return nil, err
		}
		written = true
		draft := protocol.KeySuccessionDraft{Domain: domain, Network: network, Issued: time.Now()}
		return draft.SignWith(previous, next)
	})
	switch {
	case err == nil && !cli.WantsJSON(cmd):
		cli.Note(cmd, "The new private key is in %s: keep it secret, and keep a copy in a safe place.", out)
		cli.Note(cmd, "Unless you keep it as a spare, publish it next: mir key publish %s --key %s", domain,
			cli.ShellQuote(out))
	case written && cli.AnswerLost(err):
		cli.FaultOf(err).Hint = "The new key is in " + out + ", but the node may not have its link. To finish: " + link
	case written && !cli.WantsJSON(cmd):
		cli.Note(cmd, "The new key is in %s, but it has no link yet. If the old key is revoked, publish your spare "+
			"key, or the new one if you have no spare. Otherwise, check that the old key is published, and run:", out)
		cli.Note(cmd, "%s", link)
	}
	return err
}

func newKeyLinkCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "link DOMAIN --previous FILE --key FILE",
		Short: "Declare that a key continues an earlier one",
		Long: "Signs a link with two keys that you have already, and submits it to a node. The domain must publish\n" +
			"the earlier key, or have signed claims with it. A revoked key can no longer sign a link.",
		Example: "  mir key link shop.example.com --previous old.pem --key new.pem",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			domain, err := cli.DomainArgument(args[0])
			if err != nil {
				return err
			}
			previous, err := keyfile.DomainSigner(cmd, cli.Flag(cmd, "previous"))
			if err != nil {
				return err
			}
			next, err := keyfile.DomainSigner(cmd, cli.Flag(cmd, "key"))
			if err != nil {
				return err
			}
			return declare(cmd, next, func(network protocol.Network) (protocol.Declaration, error) {
				draft := protocol.KeySuccessionDraft{Domain: domain, Network: network, Issued: time.Now()}
				return draft.SignWith(previous, next)
			})
		},
	}
	cmd.Flags().String("previous", "", "PEM file of the earlier private key")
	cmd.Flags().String("key", "", "PEM file of the new private key")
	cli.RequireFlags(cmd, "previous", "key")
	addDeclarationFlags(cmd, "link")
	return cmd
}
