package issuer

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/reading/words"
)

// Spans returns a sentence for a page: names are quoted, and registrable domains are bold.
func Spans(page *cli.Page, sentence words.Sentence) (line []cli.Span) {
	for _, part := range sentence {
		switch {
		case part.Name:
			line = append(line, cli.Untrusted(part.Text))
		case part.Domain != "":
			line = append(line, cli.Span{Text: part.Text, Painted: func(text string) string {
				if subdomain, found := strings.CutSuffix(text, part.Domain); found {
					return subdomain + page.Bold(part.Domain)
				}
				return text
			}}, cli.Trusted(part.Remark()))
		default:
			line = append(line, cli.Trusted(part.Text))
		}
	}
	return line
}

// ChosenName returns a name as the issuer's own choice, or nothing if the node does not know the name.
func ChosenName(name string) []cli.Span {
	return []cli.Span{cli.Untrusted(name), cli.Trusted(" (chosen by the issuer)")}
}

// AddCautions writes cautions to a page. That a domain is new is only a remark.
func AddCautions(page *cli.Page, cautions []words.Sentence) {
	for _, caution := range cautions {
		label := "CAUTION"
		if caution.Calm() {
			label = "also"
		}
		page.Fact(label, Spans(page, caution)...)
	}
}

// AddFacts writes what else the node knows about the issuer of an assertion, such as its namesakes.
func AddFacts(page *cli.Page, a *client.Assertion) {
	for _, fact := range words.IssuerFacts(a) {
		page.Add("also", fact.Label+": "+fact.Value)
	}
}

// keyState describes whether a key is valid.
func keyState(k *client.IssuerKey) string {
	switch {
	case !k.CompromisedAt.IsZero() && k.RevokedAt.IsZero():
		return "reported as stolen since " + cli.FormatTime(k.CompromisedAt) + ", but not revoked"
	case !k.CompromisedAt.IsZero():
		return fmt.Sprintf("revoked %s, not trusted since %s", cli.FormatTime(k.RevokedAt),
			cli.FormatTime(k.CompromisedAt))
	case !k.RevokedAt.IsZero():
		return "revoked " + cli.FormatTime(k.RevokedAt)
	}
	return "in use"
}

// printKeys lists an issuer's keys. With anchors it also shows who vouches for each.
func printKeys(cmd *cobra.Command, keys []client.IssuerKey, anchors bool) error {
	header := "KEY\tALGORITHM\tSINCE\tSTATE"
	if anchors {
		header += "\tVOUCHED FOR BY"
	}
	var rows [][]string
	for _, k := range keys {
		row := []string{k.Fingerprint, string(k.Algorithm), cli.FormatTime(k.Created), keyState(&k)}
		switch {
		case anchors && k.Anchor == client.AnchorDomain:
			row = append(row, "its own domain")
		case anchors && k.Anchor == client.AnchorEndorsement:
			row = append(row, fmt.Sprintf("its own domain, through the key %.8s", k.EndorsedBy))
		case anchors && !k.CompromisedAt.IsZero():
			row = append(row, "nobody")
		case anchors:
			row = append(row, "its home")
		}
		rows = append(rows, row)
	}
	return cli.PrintTable(cmd, header, rows)
}
