package assertion

import (
	"encoding/hex"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/archive"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/issuer"
	"mirnode/cmd/mir/internal/keyfile"
	"mirnode/internal/base/lazyregexp"
	"mirnode/internal/format/sourcelink"
	"mirnode/internal/signing"
	"mirnode/protocol"
)

// assertionSigner signs statements for an issuer and sends them to its home.
type assertionSigner struct {
	cmd         *cobra.Command
	flags       *assertFlags
	id          *issuer.Identity
	home        *cli.Client
	key         keyfile.SigningKey
	fingerprint string
	policy      func() (client.Policy, error) // the home's
	receipts    []string                      // the files of the assertions that were printed as text
}

// newAssertionSigner returns the signer of new assertions. Except in a dry run, it refuses to work where
// their receipts would be published.
func newAssertionSigner(cmd *cobra.Command, flags *assertFlags) (*assertionSigner, error) {
	signer, err := readSigner(cmd, flags)
	if err != nil || flags.dryRun {
		return signer, err
	}
	return signer, signer.id.File.CheckFolder()
}

// readSigner reads the identity and its key. It asks for a passphrase before anything that takes time.
// It works in any folder, because a revocation matters more than its receipt.
func readSigner(cmd *cobra.Command, flags *assertFlags) (*assertionSigner, error) {
	if err := flags.check(cmd); err != nil {
		return nil, err
	}
	id, home, err := issuer.Home(cmd, !flags.dryRun)
	if err != nil {
		return nil, err
	}
	if _, err := cli.IssuerArgument(id.IssuerID); err != nil {
		return nil, err
	}
	key, err := id.Key(cmd)
	if err != nil {
		return nil, err
	}
	fingerprint, err := key.Fingerprint()
	return &assertionSigner{
		cmd: cmd, flags: flags, id: id, home: home, key: key, fingerprint: fingerprint, policy: policyOf(home),
	}, err
}

// artifacts reads all files before the first assertion is made, so that a wrong name fails early.
func (signer *assertionSigner) artifacts(files []string) ([]*artifact, error) {
	if signer.flags.hash != "" {
		if len(files) > 0 {
			return nil, errors.New("give either FILE or --hash, not both")
		}
		hash, err := findDigest([]byte(signer.flags.hash))
		if err != nil {
			return nil, explained("--hash", err)
		}
		if hash == "" {
			return nil, cli.WithHint(fmt.Sprintf("--hash %q is not a SHA-256", signer.flags.hash),
				"It has 64 hex digits; `mir hash FILE` prints it.")
		}
		files = []string{"sha256:" + hash} // a file may have the bare hash as its name
	}
	var list []*artifact
	for _, file := range files {
		a, err := argumentArtifact(signer.cmd, file)
		if err == nil && !signer.flags.asIs {
			err = a.checkSignable()
		}
		if err != nil {
			return nil, err
		}
		if a.digest != "" && !signer.flags.asIs {
			cli.Note(signer.cmd,
				"%s is a text that contains a SHA-256, and the assertion is about the text. For the file with that "+
					"hash, use: --hash %s",
				a.path, a.digest)
		}
		list = append(list, a)
	}
	return list, nil
}

// preview prints the assertion about an artifact that a dry run would make, and its codes.
func (signer *assertionSigner) preview(kind protocol.AssertionType, a *artifact) error {
	draft, err := signer.draft(kind, a)
	if err != nil {
		return err
	}
	request, payload, err := signer.request(draft, signer.metadata(a))
	if err != nil {
		return err
	}
	defer a.forgetPicture()
	if err := signer.printDry("/assertions", a.path, payload.ID(), request.Payload, request); err != nil {
		return err
	}
	statement := signing.Statement{ID: payload.ID(), Issuer: signer.id.IssuerID, Hash: a.hash, Type: kind}
	return signer.publisherOf(a).complete(statement, signing.Plan{MediaType: a.mime, Type: kind, Consent: consentOf(signer.cmd)})
}

// adviseOnRepeat returns the error of an assertion. If an earlier run has made the same one, the hint then
// names the codes that it lacks.
func (signer *assertionSigner) adviseOnRepeat(err error, kind protocol.AssertionType, a *artifact) error {
	if earlier, isRepeat := errors.AsType[repeatError](err); isRepeat {
		signer.noteMissingCodes(earlier, kind, a, func(signing.Plan) signing.Consent { return consentOf(signer.cmd) })
	}
	return err
}

// anybody returns a client of the home without the API key, which waits for nothing.
func (signer *assertionSigner) anybody() *cli.Client {
	anybody := *signer.home
	anybody.APIKey, anybody.Patience = "", 0
	return &anybody
}

// warnOfContradiction warns about an active assertion of the same issuer that contradicts the new
// one. If the node does not answer, there is no warning.
func (signer *assertionSigner) warnOfContradiction(p *protocol.AssertionPayload) {
	opposite := archive.Opposites[p.Type]
	if opposite == "" {
		return
	}
	found, err := askAbout(signer.anybody(), []*artifact{{hash: hex.EncodeToString(p.Artifact[:])}})
	if err != nil {
		return
	}
	for _, a := range found[0].Assertions {
		if a.Type == opposite && a.Issuer.Party() == p.IssuerID && !a.Revoked {
			cli.Note(signer.cmd,
				"warning: you also assert the opposite, but a look-up's headline shows only one of your two "+
					"statements: %s is active. To revoke it: mir assertion revoke %s", opposite, a.ID)
			return
		}
	}
}

// create sends an assertion that supersedes another, and prints the result. With --dry-run
// it prints what would be sent.
func (signer *assertionSigner) create(
	path string, body any, request *assertionRequest, payload *protocol.AssertionPayload, file string,
) error {
	if signer.flags.dryRun {
		return signer.printDry(path, file, payload.ID(), request.Payload, body)
	}
	created, raw, err := signer.sendAssertion(path, body, payload.ID())
	if err != nil {
		return signer.explainRefusal(err, payload)
	}
	answer, kept, err := signer.keep(raw, payload.ID())
	if err != nil {
		return err
	}
	return signer.printAnswer(created, answer, payload, file, kept)
}

// printAnswer prints a new assertion, as text or as the home's answer. kept is the file of its receipt, or "".
func (signer *assertionSigner) printAnswer(
	created *client.Written, answer []byte, payload *protocol.AssertionPayload, file, kept string,
) error {
	signer.warnOfLink(created.Assertion.Issuer.Verification)
	if !cli.WantsJSON(signer.cmd) {
		if kept != "" {
			signer.receipts = append(signer.receipts, kept)
		}
		return signer.printCreated(created, payload, file, kept)
	}
	members := [][2]string{{"file", file}}
	if kept != "" {
		members = append(members, [2]string{"receiptFile", kept})
	}
	return printWith(signer.cmd, answer, members...)
}

// warnOfLink warns if readers will not be able to click the link of --link.
func (signer *assertionSigner) warnOfLink(v *client.Verification) {
	_, link := sourcelink.Split(signer.flags.context)
	if signer.flags.link != "" && (v == nil || !sourcelink.OnDomain(link, v.Domain)) {
		cli.Note(signer.cmd, "warning: the link is not on your verified domain, so readers see it only as text.")
	}
}

// submit sends a signed statement about the assertion with this ID. It keeps the receipt, and
// returns the answer, also as JSON without the private note, and the receipt's file.
func (signer *assertionSigner) submit(path string, request any, id string) (*client.Written, []byte, string, error) {
	written, raw, err := cli.Send[client.Written](signer.home, http.MethodPost, path, request)
	if err != nil {
		return nil, nil, "", withCommands(err)
	}
	answer, kept, err := signer.keep(raw, id)
	return written, answer, kept, err
}

// keep saves the receipt of an assertion. It returns the home's answer without the private note,
// and the receipt's file.
func (signer *assertionSigner) keep(raw []byte, id string) ([]byte, string, error) {
	answer, err := withoutPrivate(raw)
	if err != nil {
		return nil, "", err
	}
	return answer, signer.keepReceipt(id, answer), nil
}

var assertionIDPattern = lazyregexp.New(`assertion_[0-9a-f]{64}`)

// withCommands replaces the hint of a refusal by the commands that help: those that end the
// assertion which the refusal names, or give the issuer a valid key.
func withCommands(err error) error {
	got, ok := errors.AsType[*cli.Fault](err)
	if !ok {
		return err
	}
	ids := assertionIDPattern.FindAllString(got.Message, -1)
	switch {
	case got.Code == protocol.KeyExpired:
		got.Hint = "To sign with a new key from now on: mir issuer key new. To sign with another valid key of the " +
			"issuer: --" + keyfile.FlagIssuerKey + " FILE. `mir issuer key list` lists them."
	case got.Code != "" || len(ids) == 0:
	case strings.Contains(got.Message, "was superseded"):
		next := ids[len(ids)-1]
		got.Hint = "To revoke that one: mir assertion revoke " + next + ". To replace it: mir assertion supersede " +
			next
	case strings.Contains(got.Message, "already"):
		got.Hint = "Replace it: mir assertion supersede " + ids[0] + ", or revoke it: mir assertion revoke " + ids[0]
	}
	return err
}
