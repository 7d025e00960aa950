package assertion

import (
	"encoding/hex"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/issuer"
	"mirnode/internal/base/strictjson"
	"mirnode/internal/format/sharelink"
	"mirnode/internal/reading/position"
	"mirnode/internal/reading/words"
	"mirnode/protocol"
)

// This file prints what was signed, or with --dry-run what would be sent.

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
	page.Fact("context", contextLine(&created.Assertion, markSigned)...)
	page.Add("hash", hex.EncodeToString(p.Artifact[:]))
	page.Add("id", p.ID())
	page.Add("link", created.Lookup)
	if site, found := sharelink.SiteOf(created.Lookup); found {
		page.Add("share", position.QuestionAbout(hex.EncodeToString(p.Artifact[:]), &created.Assertion).Link(site))
	}
	page.Add("receipt", kept)
	if created.Duplicate {
		cli.Note(signer.cmd, "The node has had it since %s.", shortTime(created.Assertion.CreatedAt))
	}
	return page.Print()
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
