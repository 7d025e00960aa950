// Package issuer has the commands of issuers, who sign assertions, `mir issuer`, and of the
// operator of their home node, `mir admin`.
package issuer

import (
	"cmp"
	"encoding/base64"
	"errors"
	"net/http"
	"path/filepath"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/keyfile"
	"mirnode/internal/base/lazyregexp"
	"mirnode/internal/reading/words"
	"mirnode/protocol"
)

// NewCommand returns `mir issuer`.
func NewCommand() *cobra.Command {
	return cli.Group("issuer", "Manage an issuer: its keys, its domain, its API keys",
		newNewCommand(), newShowCommand(), newUsageCommand(), newRunsCommand(), newMoveCommand(), newMigrateCommand(),
		newVerifyDomainCommand(), newRenameCommand(),
		cli.Group("key", "Create, list, endorse and revoke the issuer's signing keys",
			newKeyNewCommand(), newKeyListCommand(), newKeyEndorseCommand(), newKeyRevokeCommand(),
			newKeyVouchCommand(),
			newKeyTeamCommand(), newKeyLabelCommand(), newKeyApproveCommand(), newKeyDeclineCommand()),
		newAPIKeyCommand(), newEventsCommand())
}

func newNewCommand() *cobra.Command {
	var making keyFlags
	cmd := &cobra.Command{
		Use:   "new --issuer ISSUER-ID --api-key-file FILE --node URL",
		Short: "Set up an issuer on this machine: create its signing key and register it",
		Long: "The node's operator creates the issuer, and gives you its ID and an API key (mir admin issuer new). " +
			"This command creates a signing key here, registers its\n" +
			"public half with the node by proving that you have the private one, and writes " + cli.DefaultIdentity +
			", the identity that `mir assert` and others use.\n" +
			"Your configuration folder records that the file is yours: a file from elsewhere counts only if " +
			"--identity names it.\n" +
			"The private key never leaves this machine. The API key is copied into the identity's folder.",
		Example: "  mir issuer new --issuer issuer_0f5c… --api-key-file api-key.txt --node https://mir.example.com\n" +
			"  openssl genpkey -algorithm ed25519 -out k.pem && mir issuer new --issuer issuer_0f5c… " +
			"--api-key-file api-key.txt --key k.pem",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return runNew(cmd, &making) },
	}
	AddIssuerFlags(cmd)
	making.addFlags(cmd)
	cli.RequireFlags(cmd, cli.FlagIssuer)
	cli.MarkOtherMeaning(cmd, cli.FlagAPIKeyFile) // later commands use the identity's copy
	return cmd
}

func runNew(cmd *cobra.Command, making *keyFlags) (err error) {
	id := &Identity{cli.ReadContext(cmd)}
	path := id.File.Path()
	if cli.Exists(path) {
		return cli.WithHint(path+" already names an issuer", "To set up another issuer, name another file "+
			"with --"+cli.FlagIdentity+". To add a key to that one, see `mir issuer key new --help`.")
	}
	if err := id.MakeFolder(); err != nil {
		return err
	}
	id.File.Begin()
	if id.IssuerID, err = cli.IssuerArgument(id.IssuerID); err != nil {
		return err
	}
	home, err := id.HomeOfKey()
	if err != nil {
		return err
	}
	defer func() { making.conclude(cmd, id.IssuerID, err) }()
	registered, keyFile, err := making.register(cmd, id, home, keyfile.DefaultIssuerFile)
	if err != nil {
		return err
	}
	if id.File.KeyFile, err = id.File.RelativePath(keyFile); err != nil {
		return err
	}
	apiKeyFile, err := id.keepAPIKey(home.APIKey, home.APIKeyFile)
	if err != nil {
		return err
	}
	id.File.Node, id.File.IssuerID = id.Node, id.IssuerID
	if err := id.File.Write(cmd); err != nil {
		return err
	}
	noteCopiedKey(cmd, home.APIKeyFile, apiKeyFile)
	if cli.WantsJSON(cmd) {
		return cli.PrintJSON(cmd, struct {
			Identity    string `json:"identity"`
			IssuerID    string `json:"issuerId"`
			Node        string `json:"node"`
			KeyFile     string `json:"keyFile"`
			APIKeyFile  string `json:"apiKeyFile"`
			Algorithm   string `json:"algorithm"`
			Fingerprint string `json:"fingerprint"`
		}{path, id.IssuerID, id.Node, keyFile, apiKeyFile, string(registered.Algorithm), registered.Fingerprint})
	}
	err = cli.Print(cmd, "issuer       %s\nkey          %s, %s\nfingerprint  %s\n", id.IssuerID, keyFile,
		registered.Algorithm, registered.Fingerprint)
	if keyfile.HoldsPublicKey(keyFile) {
		cli.Note(cmd, "The node has the public key. Commands sign through ssh-agent or %s, and need %s for that.",
			keyfile.EnvSignCommand, keyFile)
	} else {
		cli.Note(cmd, "The node has the public key. Keep %s secret, and keep a copy in a safe place.", keyFile)
	}
	cli.Note(cmd,
		"Next, verify your domain if you have not done so: mir issuer verify-domain YOUR.DOMAIN. Then make an "+
			"assertion about a file: mir assert FILE --type ISSUED_BY")
	return err
}

// keyFlags says how to create a key, or which one to use.
type keyFlags struct {
	algorithm, out, taken string
	// file holds the key, once register has read or created it.
	file string
}

func (k *keyFlags) addFlags(cmd *cobra.Command) {
	cmd.Flags().StringVar(&k.algorithm, "algorithm", string(protocol.Ed25519),
		"algorithm of the new key: Ed25519 or ES256")
	cmd.Flags().StringVar(&k.out, "out", "", "file for the new private key (default: "+keyfile.DefaultIssuerFile+
		", beside the identity)")
	cmd.Flags().StringVar(&k.taken, keyfile.FlagIssuerKey, "",
		"register the existing key of this PEM file instead of a new one")
	keyfile.AddNewPassphraseFlags(cmd)
	cmd.MarkFlagsMutuallyExclusive(keyfile.FlagIssuerKey, "out")
	cmd.MarkFlagsMutuallyExclusive(keyfile.FlagIssuerKey, "algorithm")
	cmd.MarkFlagsMutuallyExclusive(keyfile.FlagIssuerKey, keyfile.FlagPassphrase)
}

// register creates a key, or reads an existing one, and registers it with the issuer's home. It
// also returns the key's file.
func (k *keyFlags) register(
	cmd *cobra.Command, id *Identity, home *cli.Client, fallback string,
) (*client.IssuerKey, string, error) {
	algorithm, err := keyfile.AlgorithmFlag(k.algorithm)
	if err != nil {
		return nil, "", err
	}
	if k.taken == "" && k.out == "" {
		if err := id.File.CheckFolder(); err != nil {
			return nil, "", err
		}
	}
	path := cmp.Or(k.taken, k.out, filepath.Join(id.Folder(), filepath.Base(fallback)))
	var key keyfile.SigningKey
	resumed := k.taken == "" && k.isUnfinished(cmd, id.IssuerID, path)
	if resumed {
		cli.Note(cmd, "An earlier run created %s and could not finish, so this run continues with that key.", path)
	}
	exists := resumed || k.taken != ""
	if exists {
		if key, err = keyfile.ReadSigningKey(cmd, path); err != nil {
			return nil, "", err
		}
	} else if cli.Exists(path) {
		return nil, "", cli.WithHint(path+" exists, and a key is never overwritten",
			"Name another file with --out, or use it with --"+keyfile.FlagIssuerKey+".")
	}
	// Ask for the challenge first, so that a refusal leaves no key file behind.
	issuer := "/issuers/" + id.IssuerID
	asked, _, err := cli.Send[client.Challenge](home, http.MethodPost, issuer+"/keys/challenge", nil)
	if err != nil {
		return nil, "", err
	}
	if !challengePattern.MatchString(asked.Challenge) {
		return nil, "", cli.WrongAnswer("its challenge is invalid")
	}
	if !exists {
		passphrase, err := keyfile.NewPassphrase(cmd)
		if err != nil {
			return nil, "", err
		}
		defer clear(passphrase)
		if key, err = keyfile.NewSigningKey(algorithm); err != nil {
			return nil, "", err
		}
		if err := keyfile.WriteSigningKey(path, key, passphrase); err != nil {
			return nil, "", err
		}
	}
	k.file = path
	registered, err := registerKey(home, id.IssuerID, key, asked.Challenge)
	// The issuer may already have the key, from an earlier run or as a browser's backup.
	exit, failed := errors.AsType[*cli.Exit](err)
	refused := failed && exit.Code == cli.ExitRejected
	if cli.AnswerLost(err) || (refused && exists && !id.signsWith(key, path)) {
		existing, lookupErr := findActiveKey(home, id.IssuerID, key)
		if existing != nil || unreachable(lookupErr) {
			registered, err = existing, lookupErr
		}
	}
	if err != nil && !unreachable(err) && k.taken == "" {
		cli.Note(cmd, "The private key is in %s, and not registered: try again with --%s %s", path,
			keyfile.FlagIssuerKey, cli.ShellQuote(path))
	}
	if err == nil {
		markOwnKey(cmd, id.IssuerID, key)
	}
	return registered, path, err
}

// findActiveKey returns the key's entry in the issuer's record. It returns nil if the key is not
// listed or has been revoked.
func findActiveKey(home *cli.Client, issuer string, key keyfile.SigningKey) (*client.IssuerKey, error) {
	fingerprint, err := key.Fingerprint()
	if err != nil {
		return nil, err
	}
	record, _, err := cli.Get[client.IssuerRecord](home, "/issuers/"+issuer)
	if err != nil {
		return nil, err
	}
	for i := range record.Keys {
		listed := &record.Keys[i]
		if listed.Fingerprint == fingerprint && listed.RevokedAt.IsZero() {
			return listed, nil
		}
	}
	return nil, nil
}

var challengePattern = lazyregexp.New(`^[A-Za-z0-9_-]{16,128}$`)

// registerKey proves possession of the key and registers it. The signed text is built here: a node
// must not choose what is signed.
func registerKey(home *cli.Client, issuer string, key keyfile.SigningKey, challenge string) (*client.IssuerKey, error) {
	signature, err := key.Sign(protocol.PossessionText(issuer, challenge))
	if err != nil {
		return nil, err
	}
	public, err := key.Public()
	if err != nil {
		return nil, err
	}
	path := "/issuers/" + issuer + "/keys"
	registered, _, err := cli.Send[client.KeyAnswer](home, http.MethodPost, path, map[string]string{
		"algorithm": string(key.Algorithm()), "publicKey": base64.RawURLEncoding.EncodeToString(public),
		"challenge": challenge, "signature": signature,
	})
	if err != nil {
		return nil, err
	}
	if fingerprint, err := key.Fingerprint(); err != nil || registered.Key.Fingerprint != fingerprint {
		return nil, cli.WrongAnswer("it registered another key")
	}
	return &registered.Key, nil
}

func newShowCommand() *cobra.Command {
	return publicCommand(&cobra.Command{
		Use:   "show [ISSUER-ID]",
		Short: "Show an issuer as a node sees it: badge, how it was verified, keys",
	}, func(cmd *cobra.Command, node *cli.Client, record *client.IssuerRecord) error {
		i, page := &record.Issuer, cli.NewPage(cmd.OutOrStdout())
		page.Line(Spans(page, words.Identity(i))...)
		AddCautions(page, words.IssuerCautions(i))
		page.Fact("name", ChosenName(words.Name(i))...)
		page.Add("issuer", i.ID)
		page.Add("home", i.Home)
		page.Add("badge", words.Standing(i, node.Base.Host))
		page.Add("seen", i.Detail)
		for _, fact := range words.NameHistory(record.FormerNames) {
			page.Add("was", fact.Value)
		}
		listed := *i
		listed.FormerNames = nil
		AddFacts(page, &client.Assertion{Issuer: listed})
		page.Line()
		NoteNode(cmd, node)
		return errors.Join(page.Print(), printKeys(cmd, record.Keys, true))
	})
}

// publicCommand completes a command that shows public data about an issuer: the one in the
// arguments, or the one that is set up here.
func publicCommand(
	cmd *cobra.Command, show func(*cobra.Command, *cli.Client, *client.IssuerRecord) error,
) *cobra.Command {
	cmd.Args = cobra.MaximumNArgs(1)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if len(args) == 0 {
			id, err := ReadIdentity(cmd)
			if err != nil {
				return err
			}
			args = []string{id.IssuerID}
		}
		issuer, err := cli.IssuerArgument(args[0])
		if err != nil {
			return err
		}
		node, err := cli.NewReader(cmd)
		if err != nil {
			return err
		}
		record, raw, err := cli.Get[client.IssuerRecord](node, "/issuers/"+issuer)
		switch {
		case err != nil:
			return err
		case cli.WantsJSON(cmd):
			return cli.PrintRaw(cmd, raw)
		}
		return show(cmd, node, record)
	}
	cli.AddNodeListFlags(cmd, cli.AsksAnyNode)
	return cmd
}
