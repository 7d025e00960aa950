package domain

import (
	"bytes"
	"cmp"
	"crypto"
	"crypto/ed25519"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"time"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/keyfile"
	"mirnode/internal/base/atomicfile"
	"mirnode/internal/base/lazyregexp"
	"mirnode/protocol"
)

// The flags of the commands that sign a declaration.
const (
	flagSave    = "save"
	flagNetwork = "network"
)

// addDeclarationFlags adds the flags that declare reads.
func addDeclarationFlags(cmd *cobra.Command, what string) {
	cmd.Flags().String(flagSave, "", "write the "+what+" to this new file, and send nothing")
	cmd.Flags().String(flagNetwork, "",
		"production, staging or development (default: the node's network, or production with --save)")
	keyfile.AddPassphraseFileFlag(cmd)
	cli.AddNodeFlags(cmd, cli.AsksAnyNode)
}

// signing signs a declaration for a network.
type signing func(protocol.Network) (protocol.Declaration, error)

// declare signs a declaration, and then saves or submits it as the flags say. key is the one that signs.
func declare(cmd *cobra.Command, key crypto.Signer, sign signing) error {
	network, err := networkOf(cmd)
	if err != nil {
		return err
	}
	d, err := sign(network)
	if err != nil {
		return cli.WithoutCode(err)
	}
	if path := cli.Flag(cmd, flagSave); path != "" {
		return saveDeclaration(cmd, path, d, network)
	}
	return submitDeclaration(cmd, d, key)
}

// networkOf returns the network to sign for. It asks the node unless the flags decide.
func networkOf(cmd *cobra.Command) (protocol.Network, error) {
	name := cli.Flag(cmd, flagNetwork)
	if name == "" && cli.Flag(cmd, flagSave) == "" {
		c, err := cli.NewClient(cmd)
		if err != nil {
			return "", err
		}
		node, _, err := cli.Get[client.Node](c, "/node")
		if err != nil {
			return "", err
		}
		name = node.Network
	}
	network, err := protocol.ParseNetwork(cmp.Or(name, string(protocol.Production)))
	if err != nil {
		return "", cli.AboutFlag(flagNetwork, name, err)
	}
	return network, nil
}

// saveDeclaration writes a file that only its owner can read, since anybody could submit it.
func saveDeclaration(cmd *cobra.Command, path string, d protocol.Declaration, network protocol.Network) error {
	err := atomicfile.CreateSecret(path, fmt.Appendf(nil, "%s\n", d.Raw()))
	if errors.Is(err, fs.ErrExist) {
		return cli.WithHint(path+" exists already", "Name another file with --"+flagSave+".")
	} else if err != nil {
		return err
	}
	if cli.WantsJSON(cmd) {
		return cli.PrintJSON(cmd, map[string]any{"file": path, "kind": d.Kind()})
	}
	cli.Note(cmd, "Nothing was sent. Anybody who has %s can submit it, so keep it private.", path)
	// A record for the wrong network would otherwise be noticed only when its key is already lost.
	cli.Note(cmd, "Only nodes of the %s network accept it.", network)
	if !cmd.Flags().Changed(flagNetwork) {
		cli.Note(cmd, "If your node is in another network, save it again with --%s staging or development.",
			flagNetwork)
	}
	if d.Kind() == protocol.KindKeyRevocation {
		cli.Note(cmd, "Also link a spare key with `mir key rotate`, because a revoked or lost key cannot sign a link.")
	}
	cli.Note(cmd, "To submit it, run: mir key submit %s", cli.ShellQuote(path))
	return nil
}

// submitDeclaration reviews a declaration, sends it, and says what it has achieved. key may be nil.
func submitDeclaration(cmd *cobra.Command, d protocol.Declaration, key crypto.Signer) error {
	node, err := cli.NewClient(cmd)
	if err != nil {
		return err
	}
	if err := Review(cmd, node, d, key); err != nil {
		return err
	}
	raw, err := sendDeclaration(cmd, d)
	if err != nil {
		return err
	}
	if cli.WantsJSON(cmd) {
		return cli.PrintRaw(cmd, raw)
	}
	if err := cli.Print(cmd, "%s\n", effectOf(d)); err != nil {
		return err
	}
	if notice, ok := d.(*protocol.KeyCompromise); ok {
		noteReport(cmd, notice)
	}
	return nil
}

// sendDeclaration submits a declaration, and returns the node's answer.
func sendDeclaration(cmd *cobra.Command, d protocol.Declaration) ([]byte, error) {
	c, err := cli.NewClient(cmd)
	if err != nil {
		return nil, err
	}
	answer, err := c.Ask(http.MethodPost, "/declarations/"+string(d.Kind()), "", d.Raw())
	if err != nil {
		return nil, err
	}
	if answer.Refuses(http.StatusNotFound) {
		return nil, cli.Rejected(cli.WithHint("this node does not accept this kind of record",
			"Any other node will do: name it with --"+cli.FlagNode+"."))
	}
	if err := answer.Err(); err != nil {
		return nil, err
	}
	var logged client.Declaration
	if client.Decode(answer.Body, &logged) != nil || logged.Body != string(d.Raw()) {
		return nil, cli.WrongAnswer("it does not confirm the record that was sent")
	}
	return answer.Body, nil
}

// effectOf says what a declaration means once it is logged.
func effectOf(d protocol.Declaration) string {
	switch r := d.(type) {
	case *protocol.KeyRevocation:
		return fmt.Sprintf("The key %s of %s is permanently revoked.", short(r.Fingerprint), r.Domain)
	case *protocol.KeySuccession:
		return fmt.Sprintf("The key %s of %s continues the key %s.", short(r.Fingerprint), r.Domain,
			short(r.PreviousFingerprint))
	case *protocol.KeyCompromise:
		return fmt.Sprintf("The key %s of %s is reported as compromised since %s.", short(r.Compromised), r.Domain,
			r.Since.Format(time.RFC3339))
	}
	return "The record is logged."
}

// short abbreviates a fingerprint.
func short(fingerprint string) string { return fingerprint[:min(len(fingerprint), 16)] + "…" }

func newKeyRevokeCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "revoke DOMAIN --key FILE [--save FILE]",
		Short: "Revoke a key permanently at all nodes, or prepare its revocation",
		Long: "Signs a revocation with the key itself and submits it to a node, which passes it on. Nodes then\n" +
			"refuse new claims with the key, whatever DNS and their caches say. Claims that were logged earlier\n" +
			"stay valid. A revocation cannot be undone. If the key is yours, run `mir key rotate` first.\n\n" +
			"The command warns if no key continues this one, and names any compromise notices that the revocation\n" +
			"will cancel. At a terminal, it then offers to link a spare key, and asks before it revokes. In a script,\n" +
			"it stops unless you give --yes. If the node cannot tell what the revocation costs, a script sends it.\n\n" +
			"With --save nothing is sent. Keep that file apart from the key, for the day when the key is lost.\n" +
			"The file is for the production network, unless you give --network.",
		Example: "  mir key revoke shop.example.com --key .mir/key.pem --save revocation.json\n" +
			"  mir key revoke shop.example.com --key stolen.pem",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			domain, err := cli.DomainArgument(args[0])
			if err != nil {
				return err
			}
			key, err := keyfile.DomainSigner(cmd, cli.Flag(cmd, "key"))
			if err != nil {
				return err
			}
			return declare(cmd, key, func(network protocol.Network) (protocol.Declaration, error) {
				return protocol.NewKeyRevocation(domain, network, key)
			})
		},
	}
	cmd.Flags().String("key", "", "PEM file of the private key to revoke")
	cli.RequireFlags(cmd, "key")
	addDeclarationFlags(cmd, "revocation")
	addYesFlag(cmd)
	return cmd
}

func newKeyCompromisedCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "compromised DOMAIN --stolen KEY --since TIME [--key FILE]",
		Short: "Report a key that was stolen, or that is not yours",
		Long: "Signs a notice with a key that the domain publishes, and submits it to a node. If the notice counts,\n" +
			"whatever the reported key has signed since the time is flagged. No record is removed, and the key is\n" +
			"not revoked. To correct the time, run the command again.\n\n" +
			"For a stolen key, sign with a key that continues it (see `mir key rotate`). For a key that was never\n" +
			"yours, sign with an older key, and remove the reported one from your DNS and website.\n\n" +
			"The command says where the key is still published, what it has signed, and whether the notice counts.\n" +
			"It warns first if the key is unknown, or is published and unrelated to yours, and asks at a terminal.\n" +
			"A script needs --yes to report a key that is published and unrelated to yours.\n" +
			"Without --since it sends nothing, suggests a time, and exits with code 2.",
		Example: "  mir key compromised shop.example.com --stolen stolen.pem --since 2026-11-20 --key new.pem\n" +
			"  mir key compromised shop.example.com --stolen FINGERPRINT",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error { return runKeyCompromised(cmd, args[0]) },
	}
	cmd.Flags().String("stolen", "", "the compromised key: its fingerprint, its 43 characters, or a PEM file")
	cmd.Flags().String("since", "", "the earliest time or date at which somebody else may have had it")
	cmd.Flags().String("key", keyfile.DefaultFile, "PEM file of the published key that signs the notice")
	cli.RequireFlags(cmd, "stolen")
	addDeclarationFlags(cmd, "notice")
	addYesFlag(cmd)
	return cmd
}

func runKeyCompromised(cmd *cobra.Command, name string) (err error) {
	draft := protocol.KeyCompromiseDraft{Compromised: cli.Flag(cmd, "stolen"), Issued: time.Now()}
	if draft.Domain, err = cli.DomainArgument(name); err != nil {
		return err
	}
	if err := cli.ParseTime(&draft.Since, "since", cli.Flag(cmd, "since")); err != nil {
		return err
	}
	if draft.Since.After(draft.Issued) {
		return errors.New("--since is in the future")
	}
	if !isFingerprint.MatchString(draft.Compromised) {
		stolen, err := keyfile.PublicArgument(cmd, draft.Compromised)
		if err != nil {
			return fmt.Errorf("--stolen: %w", err)
		}
		draft.Compromised = protocol.Fingerprint(stolen)
	}
	if cli.Flag(cmd, "since") == "" {
		return askForDate(cmd, draft.Domain, draft.Compromised)
	}
	if !cmd.Flags().Changed("key") && !cli.Exists(keyfile.DefaultFile) {
		return askForSigner(cmd, draft.Domain, draft.Compromised)
	}
	key, err := keyfile.DomainSigner(cmd, cli.Flag(cmd, "key"))
	if err != nil {
		return err
	}
	if protocol.Fingerprint(key.Public().(ed25519.PublicKey)) == draft.Compromised {
		return cli.WithHint("--key is the stolen key, so the notice could just as well come from the thief",
			"Publish a new key, and name its file with --key.")
	}
	return declare(cmd, key, func(network protocol.Network) (protocol.Declaration, error) {
		draft.Network = network
		return draft.SignWith(key)
	})
}

var isFingerprint = lazyregexp.New(`^[0-9a-f]{64}$`)

func newKeySubmitCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "submit FILE",
		Short: "Submit a saved revocation, link or compromise notice to a node",
		Long: "Submits a file that was written with --save. It needs no key and no account, and any node will do.\n" +
			"Submitting cannot be undone, so it warns, asks or stops like `mir key revoke` and `mir key compromised`.",
		Example: "  mir key submit revocation.json --node https://node.example",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			data, err := cli.ReadText(cmd, args[0], protocol.MaxStatementBytes)
			if err != nil {
				return err
			}
			// An editor or a password manager may have indented the file. ParseDeclaration explains other faults.
			if canonical, err := protocol.CanonicalPayload(data); err == nil {
				data = canonical
			}
			for member, kind := range map[string]protocol.Kind{
				`"mirKeyRevocation"`: protocol.KindKeyRevocation,
				`"mirKeyCompromise"`: protocol.KindKeyCompromise,
				`"mirKeySuccession"`: protocol.KindKeySuccession,
			} {
				if !bytes.Contains(data, []byte(member)) {
					continue
				}
				d, err := protocol.ParseDeclaration(kind, data)
				if err != nil {
					return cli.RejectInvalid(err)
				}
				return submitDeclaration(cmd, d, nil)
			}
			return cli.WithHint(cli.InputName(args[0])+" is not a revocation, a link or a compromise notice",
				"Name a file that was written with --"+flagSave+".")
		},
	}
	cli.AddNodeFlags(cmd, cli.AsksAnyNode)
	addYesFlag(cmd)
	return cmd
}
