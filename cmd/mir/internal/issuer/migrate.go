package issuer

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/keyfile"
	"mirnode/protocol"
)

// anchorWait is how long the new home gets to find the key at a domain that was just verified.
const anchorWait = 20 * time.Second

func newMigrateCommand() *cobra.Command {
	var m migration
	cmd := &cobra.Command{
		Use:   "migrate --to ISSUER-ID --node URL --api-key-file FILE",
		Short: "Move the issuer to another home node, without the help of the old one",
		Long: "Moves the issuer to another home. Ask the new home's operator for an issuer and an\n" +
			"API key, and name them with --to and --api-key-file. The command registers your signing key there,\n" +
			"verifies your domain again, and signs the move. Your domain must vouch for the signing key.\n\n" +
			"The first run prints a TXT record. Add it to your DNS, keep the old record, and run the command again.\n" +
			"Afterwards readers see one issuer with one history, and nothing that the old home logs speaks for you.\n" +
			"A move cannot be undone, but you can move again.\n\n" +
			"If the old home signs your events, the command first saves your subject secret, your erased users and\n" +
			"the keys of your public events in the identity's folder. Run `mir issuer events setup` afterwards.\n\n" +
			"The move keeps only what the new home has copied from the old one. If the old home or your receipts\n" +
			"show more, the command waits for a minute, and then refuses to move. --log-size skips this check.\n\n" +
			"Exit code 0: the issuer has moved. 1: the record is not in DNS yet, the new home is behind, or it\n" +
			"refuses the move. 3: the node does not answer.",
		Example: "  mir issuer migrate --to issuer_7a1e… --node https://mir.example.org --api-key-file new.key",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			m.cmd = cmd
			return m.run()
		},
	}
	AddIssuerFlags(cmd)
	AddSigningFlags(cmd)
	cli.AddDiscoveryFlags(cmd)
	cmd.Flags().Lookup(cli.FlagNode).Usage = "URL of the new home node"
	cmd.Flags().Lookup(cli.FlagAPIKeyFile).Usage = "file with the API key of the issuer at the new home"
	cli.MarkOtherMeaning(cmd, cli.FlagNode, cli.FlagAPIKeyFile)
	cmd.Flags().StringVar(&m.move.To, "to", "", "ID of the issuer that the new home has created for you")
	cmd.Flags().StringVar(&m.move.Domain, "domain", "", "your domain (default: the one in the issuer's record)")
	cmd.Flags().Uint64Var(&m.move.LogSize, "log-size", 0,
		"recognise only this many entries of the old home's log (default: all that the new home has)")
	cmd.Flags().DurationVar(&m.wait, "wait", 0,
		"wait for up to this long for the TXT record, and again for the new home to catch up")
	cli.RequireFlags(cmd, "to", cli.FlagNode, cli.FlagAPIKeyFile)
	return cmd
}

// migration is one run of `mir issuer migrate`. Each step is skipped if an earlier run has done it.
type migration struct {
	move protocol.MovePayload // the flags fill in a part of it
	wait time.Duration

	cmd  *cobra.Command
	id   *Identity
	home *cli.Client // the new one
	key  keyfile.SigningKey

	isShop bool // the identity's folder has a subject secret for the new home
}

func (m *migration) run() (err error) {
	if err := cli.CheckWait(m.wait); err != nil {
		return err
	}
	if m.move.To, err = cli.IssuerArgument(m.move.To); err != nil {
		return err
	}
	if m.id, err = ReadIdentity(m.cmd); err != nil {
		return err
	}
	if m.move.IssuerID, err = cli.IssuerArgument(m.id.IssuerID); err != nil {
		return err
	}
	if m.move.IssuerID == m.move.To {
		return cli.WithHint("the issuer here already has the ID "+m.move.To,
			"--to names the issuer that the new home has created for you.")
	}
	m.id.ActFor(m.move.To, "to") // the API key is one of the new issuer
	if m.home, err = m.id.HomeOfKey(); err != nil {
		return err
	}
	old, _, err := cli.Get[client.IssuerRecord](m.home, "/issuers/"+m.move.IssuerID)
	if err != nil {
		return err
	}
	if old.Issuer.Party() != m.move.To {
		err = m.signMove(old)
	} else {
		err = m.packMovedShop(old)
	}
	if err != nil {
		return err
	}
	if err := m.saveIdentity(); err != nil {
		return err
	}
	if cli.WantsJSON(m.cmd) {
		return cli.PrintJSON(m.cmd, map[string]string{
			"from": m.move.IssuerID, "issuerId": m.move.To, "node": m.id.Node,
		})
	}
	err = cli.Print(m.cmd, "moved   %s\nissuer  %s\nhome    %s\n", m.move.IssuerID, m.move.To, m.id.Node)
	cli.Note(m.cmd, "Use the new ID wherever you sign. API keys, webhooks, private notes and your team do not move: "+
		"set them up again at the new home.")
	if m.isShop {
		cli.Note(m.cmd, "Next, take your users' subjects there: %s",
			cli.Suggested(m.cmd, "mir issuer events setup "+cmp.Or(m.move.Domain, "DOMAIN")))
	}
	return err
}

// signMove prepares the new issuer, and then signs and submits the move.
func (m *migration) signMove(old *client.IssuerRecord) error {
	record, err := parseRecord(old)
	if err != nil {
		return err
	}
	if m.move.Domain = cmp.Or(m.move.Domain, record.Domain); m.move.Domain == "" {
		return cli.Rejected(cli.WithHint("the issuer's record names no domain, but a move needs a domain to prove it",
			"If the old home has removed your domain from the record, name it with --domain."))
	}
	if m.move.Domain, err = cli.DomainArgument(m.move.Domain); err != nil {
		return err
	}
	if m.key, err = m.id.Key(m.cmd); err != nil {
		return err
	}
	if old.Issuer.MovedFrom != nil {
		m.noteStolenKeys(record)
	}
	if err := m.prepare(); err != nil {
		return err
	}
	if err := m.chooseLog(record.Home); err != nil {
		return err
	}
	if err := m.packShop(old, m.move.Domain); err != nil {
		return err
	}
	for deadline := time.Now().Add(anchorWait); ; {
		m.move.Time = time.Now()
		move, err := SignRecord(m.key, m.move.Encode(), protocol.NewMove)
		if err != nil {
			return err
		}
		// The node answers 404 while it has not found the key at the domain yet.
		if _, err = Declare(m.home, move); statusOf(err) != http.StatusNotFound || time.Now().After(deadline) {
			return err
		}
		if !cli.Sleep(m.cmd.Context(), cli.FirstPoll) {
			return cli.ErrInterrupted
		}
	}
}

// noteStolenKeys says how to keep the warnings about stolen keys through a further move. A home's word
// counts only for its own ID once the issuer has left. The command does not sign that word by itself,
// because the issuer may be leaving a home that has invented the theft.
func (m *migration) noteStolenKeys(record *protocol.Issuer) {
	for i := range record.Keys {
		key := &record.Keys[i]
		if key.CompromisedAt.IsZero() {
			continue
		}
		cli.Note(m.cmd, "warning: %s lists the key %.8s as stolen. After the move, that home's word no longer counts "+
			"for statements from earlier homes. If the key was stolen, sign its revocation before you add the TXT "+
			"record: mir issuer key revoke %s --compromised-at %s --node %s",
			record.Home, key.Fingerprint, key.Fingerprint, cli.FormatTime(key.CompromisedAt), m.home.Base)
	}
}

// prepare registers the signing key with the new issuer, and verifies the domain for it.
func (m *migration) prepare() error {
	path := "/issuers/" + m.move.To
	next, _, err := cli.Get[client.IssuerRecord](m.home, path)
	if err != nil {
		return err
	}
	fingerprint, err := m.key.Fingerprint()
	if err != nil {
		return err
	}
	if !slices.ContainsFunc(next.Keys, func(k client.IssuerKey) bool { return k.Fingerprint == fingerprint }) {
		asked, _, err := cli.Send[client.Challenge](m.home, http.MethodPost, path+"/keys/challenge", nil)
		if err != nil {
			return err
		}
		if !challengePattern.MatchString(asked.Challenge) {
			return cli.WrongAnswer("its challenge is invalid")
		}
		if _, err := registerKey(m.home, m.move.To, m.key, asked.Challenge); err != nil {
			return err
		}
	}
	if v := next.Issuer.Verification; v != nil && v.Domain == m.move.Domain {
		return nil
	}
	return m.verifyDomain(path)
}

// verifyDomain has the new home look for its TXT record, and prints the record if it is not there.
func (m *migration) verifyDomain(path string) error {
	v := &domainVerification{cmd: m.cmd, home: m.home, issuer: path, domain: m.move.Domain}
	if m.wait == 0 { // otherwise the record may not exist yet
		if found, _, err := v.look(); unreachable(err) || (err == nil && found.Verified) {
			return err
		}
	}
	task, raw, err := cli.Send[client.DomainTask](m.home, http.MethodPost, path+"/domain",
		map[string]string{"domain": m.move.Domain})
	if err != nil {
		return err
	}
	cli.Note(m.cmd, "Your DNS needs this TXT record. Keep the old record until the issuer has moved.")
	switch {
	case !cli.WantsJSON(m.cmd):
		err = cli.Print(m.cmd, "%s\n", task.Record)
	case m.wait == 0:
		err = cli.PrintRaw(m.cmd, raw)
	default:
		cli.Note(m.cmd, "%s", task.Record)
	}
	if err != nil {
		return err
	}
	if m.wait == 0 {
		return notMovedYet()
	}
	deadline := time.Now().Add(m.wait)
	if err := v.awaitPropagation(task, deadline); err != nil {
		return err
	}
	for pause := cli.FirstPoll; ; pause = min(pause*2, cli.SlowestPoll) {
		found, _, err := v.look()
		if err != nil && !client.Busy(statusOf(err)) || err == nil && found.Verified {
			return err
		}
		if time.Now().After(deadline) {
			return cmp.Or(err, notMovedYet())
		}
		if !cli.Sleep(m.cmd.Context(), min(pause, time.Until(deadline))) {
			return cli.ErrInterrupted
		}
	}
}

func notMovedYet() error {
	return cli.Rejected(cli.WithHint("the issuer has not moved yet, because the new home has not found its TXT record",
		"Add the record, and run the same command again."))
}

// saveIdentity makes the identity name the new issuer, its home and its API key.
func (m *migration) saveIdentity() error {
	id := m.id
	if id.File.IssuerID != m.move.IssuerID { // the flags named the issuer
		return nil
	}
	apiKeyFile, err := id.keepAPIKey(m.home.APIKey, m.home.APIKeyFile)
	if err != nil {
		return err
	}
	if m.cmd.Flags().Changed(keyfile.FlagIssuerKey) {
		if id.File.KeyFile, err = id.File.RelativePath(cli.Flag(m.cmd, keyfile.FlagIssuerKey)); err != nil {
			return err
		}
	}
	id.File.Node, id.File.IssuerID = id.Node, m.move.To
	if err := id.File.Write(m.cmd); err != nil {
		return fmt.Errorf("the issuer has moved, but %s could not be updated; run the command again: %w",
			id.File.Path(), err)
	}
	noteCopiedKey(m.cmd, m.home.APIKeyFile, apiKeyFile)
	return nil
}
