package assertion

import (
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/issuer"
	"mirnode/cmd/mir/internal/keyfile"
	"mirnode/internal/base/atomicfile"
	"mirnode/internal/format/sourcelink"
	"mirnode/internal/format/strictjson"
	"mirnode/protocol"
	"mirnode/words"
)

// assertionSigner signs statements for an issuer and sends them to its home.
type assertionSigner struct {
	cmd         *cobra.Command
	flags       *assertFlags
	id          *issuer.Identity
	home        *cli.Client
	key         keyfile.SigningKey
	fingerprint string
	receipts    []string // the files of the assertions that were printed as text
}

// newAssertionSigner reads the identity and its key. It asks for a passphrase before anything that
// takes time.
func newAssertionSigner(cmd *cobra.Command, flags *assertFlags) (*assertionSigner, error) {
	if err := flags.check(); err != nil {
		return nil, err
	}
	id, home, err := issuer.Home(cmd, !flags.dryRun)
	if err != nil {
		return nil, err
	}
	if _, err := cli.IssuerArgument(id.IssuerID); err != nil {
		return nil, err
	}
	home.Patience, home.WaitForRestart = flags.retryFor, cmd.Flags().Changed("retry-for")
	key, err := id.Key(cmd)
	if err != nil {
		return nil, err
	}
	fingerprint, err := key.Fingerprint()
	return &assertionSigner{cmd: cmd, flags: flags, id: id, home: home, key: key, fingerprint: fingerprint}, err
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
		files = []string{hash}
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

// signedPart is a signed statement in a request.
type signedPart struct {
	Payload        json.RawMessage `json:"payload"`
	Signature      string          `json:"signature"`
	KeyFingerprint string          `json:"keyFingerprint"`
}

// metadataPart is the unsigned metadata of a request. Empty members are absent.
type metadataPart struct {
	client.Metadata
	Note string `json:"note,omitzero"`
}

// check validates the metadata, with errors that name the flags.
func (m *metadataPart) check() error {
	public := protocol.AssertionMetadata{DisplayName: m.DisplayName, OriginalFilename: m.OriginalFilename,
		ArtifactMimeType: m.ArtifactMimeType,
		ArtifactByteSize: m.ArtifactByteSize, Context: m.Context, Tags: m.Tags}
	if err := public.Check(); err != nil {
		return cli.WithoutCode(err)
	}
	return nil
}

// assertionRequest is the body of POST /assertions.
type assertionRequest struct {
	*signedPart
	metadataPart
}

// sign signs a payload in its canonical form.
func (signer *assertionSigner) sign(payload []byte) (*signedPart, error) {
	if codes, err := protocol.ParseContentCodePayload(payload); err == nil { // a vault may not sign them all
		fitted := signer.key.FitCodes(*codes)
		payload = fitted.Encode()
	}
	signature, err := signer.key.Sign(payload)
	return &signedPart{payload, signature, signer.fingerprint}, err
}

func timestampNow() string { return time.Now().UTC().Format(cli.AnswerTime) }

// draft returns the payload of an assertion about an artifact.
func (signer *assertionSigner) draft(kind protocol.AssertionType, a *artifact) (*protocol.AssertionPayload, error) {
	p := &protocol.AssertionPayload{
		Type: kind, IssuerID: signer.id.IssuerID, Timestamp: timestampNow(), Scope: signer.flags.scope,
		Disputes: signer.flags.disputes, MimeType: signer.flags.mime,
	}
	if _, err := hex.Decode(p.Artifact[:], []byte(a.hash)); err != nil {
		return nil, err
	}
	if !signer.flags.unsignedContext {
		p.Context = signer.flags.context
	}
	if !a.remote {
		p.ByteSize = &a.size
		if p.MimeType == "" {
			p.MimeType = a.mime
		}
	}
	return p, nil
}

// metadata returns the metadata of an assertion about an artifact.
func (signer *assertionSigner) metadata(a *artifact) metadataPart {
	m := metadataPart{Note: signer.flags.note}
	m.DisplayName, m.Tags = signer.flags.displayName, signer.flags.tags
	if signer.flags.unsignedContext {
		m.Context = signer.flags.context
	}
	if !signer.flags.withoutName {
		m.OriginalFilename = a.name(protocol.MaxFilename)
		if m.DisplayName == "" {
			m.DisplayName = a.name(protocol.MaxDisplayName)
		}
	}
	return m
}

// request signs a payload and adds its metadata. Invalid values are misuse, since nothing was sent
// yet.
func (signer *assertionSigner) request(
	p *protocol.AssertionPayload, m metadataPart,
) (*assertionRequest, *protocol.AssertionPayload, error) {
	payload := p.Encode()
	checked, err := protocol.ParsePayload(payload)
	if err != nil {
		return nil, nil, cli.WithoutCode(err)
	}
	if err := m.check(); err != nil {
		return nil, nil, err
	}
	signed, err := signer.sign(payload)
	return &assertionRequest{signed, m}, checked, err
}

// assert makes one assertion about one artifact.
func (signer *assertionSigner) assert(kind protocol.AssertionType, a *artifact) error {
	draft, err := signer.draft(kind, a)
	if err != nil {
		return err
	}
	request, payload, err := signer.request(draft, signer.metadata(a))
	if err != nil {
		return err
	}
	if err := signer.create("/assertions", request, request, payload, a.path); err != nil {
		return err
	}
	if !signer.flags.dryRun {
		signer.warnOfContradiction(payload)
	}
	signer.publishCode(payload.ID(), a)
	return nil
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
	opposite := map[protocol.AssertionType]protocol.AssertionType{
		protocol.IssuedBy: protocol.NotIssuedBy, protocol.NotIssuedBy: protocol.IssuedBy,
	}[p.Type]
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
				"warning: you also assert the opposite, and readers see both statements: %s is active. To revoke it: "+
					"mir assertion revoke %s", opposite, a.ID)
			return
		}
	}
}

// create sends a new assertion, which may supersede another, and prints the result. With --dry-run
// it prints what would be sent.
func (signer *assertionSigner) create(
	path string, body any, request *assertionRequest, payload *protocol.AssertionPayload, file string,
) error {
	if signer.flags.dryRun {
		return signer.printDry(path, file, payload.ID(), request.Payload, body)
	}
	created, answer, kept, err := signer.submit(path, body, payload.ID())
	if err != nil {
		return err
	}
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
	signer.home.WaitForRestart = true // it was there a moment ago
	if written.Assertion.ID != id {
		return nil, nil, "", cli.WrongAnswer("it calls the assertion %q, but its ID is %s", written.Assertion.ID, id)
	}
	body, err := withoutNote(raw)
	if err != nil {
		return nil, nil, "", err
	}
	return written, body, signer.keepReceipt(id, body), nil
}

var assertionIDPattern = regexp.MustCompile(`assertion_[0-9a-f]{64}`)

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

// keepReceipt writes the proof beside the identity: the document that verifies offline, or without
// one the node's answer. The file may be passed on, so it is requested without the API key and
// contains no private note. keepReceipt returns the file; "" if none was written, which does not
// affect the assertion.
func (signer *assertionSigner) keepReceipt(id string, answer []byte) string {
	folder := filepath.Join(signer.id.Folder(), "receipts")
	file := filepath.Join(folder, id+".json")
	if _, proven, err := cli.Get[struct{}](signer.anybody(), "/assertions/"+id); err == nil {
		answer = proven
	} else {
		cli.Note(signer.cmd,
			"warning: the proof cannot be read now (%v); the receipt contains the node's answer instead. Later: mir "+
				"assertion get %s --json", err, id)
	}
	answer, err := withoutNote(answer)
	if err == nil {
		err = os.MkdirAll(folder, 0o700)
	}
	if err == nil {
		err = atomicfile.WriteFile(file, answer, 0o600)
	}
	if err != nil {
		cli.Note(signer.cmd, "warning: the receipt could not be saved: %v", err)
		return ""
	}
	return file
}

// withoutNote removes the issuer's private note from an answer. An answer without one stays
// unchanged.
func withoutNote(answer []byte) ([]byte, error) {
	var members, inner map[string]json.RawMessage
	if err := json.Unmarshal(answer, &members); err != nil {
		return nil, cli.WrongAnswer("%w", err)
	}
	_, noted := members["note"]
	delete(members, "note")
	if json.Unmarshal(members["assertion"], &inner) == nil {
		if _, ok := inner["note"]; ok {
			noted = true
			delete(inner, "note")
			cut, err := strictjson.Marshal(inner)
			if err != nil {
				return nil, err
			}
			members["assertion"] = cut
		}
	}
	if !noted {
		return answer, nil
	}
	return strictjson.Marshal(members)
}

// printWith writes a JSON object with additional members before its own, on its own line.
func printWith(cmd *cobra.Command, body []byte, members ...[2]string) error {
	text := strings.TrimSpace(string(body))
	rest, ok := strings.CutPrefix(text, "{")
	if !ok || !json.Valid(body) {
		return cli.WrongAnswer("it is not a JSON object")
	}
	b := new(strings.Builder)
	b.WriteByte('{')
	for i, m := range members {
		if i > 0 {
			b.WriteByte(',')
		}
		value, err := strictjson.Marshal(strings.ToValidUTF8(m[1], "\uFFFD"))
		if err != nil {
			return err
		}
		fmt.Fprintf(b, "%q:%s", m[0], value)
	}
	if rest = strings.TrimSpace(rest); rest != "}" {
		b.WriteByte(',')
	}
	b.WriteString(rest)
	return cli.PrintRaw(cmd, []byte(b.String()))
}

// printCreated prints the new assertion as text.
func (signer *assertionSigner) printCreated(
	created *client.Written, p *protocol.AssertionPayload, file, kept string,
) error {
	page := cli.NewPage(signer.cmd.OutOrStdout())
	page.Headline(cli.Span{Text: string(p.Type), Painted: page.Green}, cli.Trusted(file))
	page.Fact("said", issuer.Spans(page, words.Says(&created.Assertion))...)
	issuer.AddCautions(page, words.Cautions(&created.Assertion))
	page.Fact("scope", cli.Untrusted(p.Scope))
	page.Fact("context", contextLine(&created.Assertion)...)
	page.Add("hash", hex.EncodeToString(p.Artifact[:]))
	page.Add("id", p.ID())
	page.Add("link", created.Lookup)
	if domain := words.StatementOf(&created.Assertion, "").Domain; domain != "" && created.Lookup != "" {
		page.Add("share", created.Lookup+"&domain="+domain) // its page leads with this domain
	}
	page.Add("receipt", kept)
	if created.Duplicate {
		cli.Note(signer.cmd, "The node has had it since %s.", created.Assertion.CreatedAt)
	}
	return page.Print()
}

// noteReceipts says how to verify the receipts of the assertions that were made.
func (signer *assertionSigner) noteReceipts() {
	switch len(signer.receipts) {
	case 0:
	case 1:
		noteProof(signer.cmd, signer.home, cli.ShellQuote(signer.receipts[0]))
	default:
		noteProof(signer.cmd, signer.home, "FILE, for each receipt above")
	}
}

// noteProof says how to verify a receipt that the home of an issuer answered.
func noteProof(cmd *cobra.Command, home *cli.Client, file string) {
	cli.Note(cmd, "To verify the receipt: mir assertion verify%s %s", sameNodeFlags(cmd, home), file)
}

// printDry prints what would be signed and sent.
func (signer *assertionSigner) printDry(path, file, id string, payload json.RawMessage, request any) error {
	body, err := strictjson.Marshal(request)
	if err != nil {
		return err
	}
	target := signer.home.Base.JoinPath(path).String()
	if cli.WantsJSON(signer.cmd) {
		return cli.PrintJSON(signer.cmd, struct {
			File    string          `json:"file,omitzero"`
			ID      string          `json:"id,omitzero"`
			URL     string          `json:"url"`
			Payload json.RawMessage `json:"payload"`
			Request json.RawMessage `json:"request"`
		}{strings.ToValidUTF8(file, "\uFFFD"), id, target, payload, body})
	}
	cli.Note(signer.cmd, "Nothing was sent. This is the signed content:")
	if err := cli.PrintRaw(signer.cmd, payload); err != nil {
		return err
	}
	cli.Note(signer.cmd, "This request would be sent, and is valid for five minutes:")
	return cli.PrintRaw(signer.cmd, []byte(signer.curl(target, body)))
}

// curl returns the command that sends a body. It does not contain the API key.
func (signer *assertionSigner) curl(target string, body []byte) string {
	key := "YOUR_API_KEY"
	switch file := signer.home.APIKeyFile; {
	case signer.home.APIKey == "" || file == cli.StdinName:
	case file == "":
		key = "$" + cli.EnvAPIKey
	default:
		key = "$(cat " + cli.ShellQuote(file) + ")"
	}
	return fmt.Sprintf("curl -X POST %s \\\n  -H \"x-api-key: %s\" \\\n  -H 'Content-Type: application/json' \\\n "+
		" -d %s\n", cli.ShellQuote(target), key, cli.ShellQuote(string(body)))
}
