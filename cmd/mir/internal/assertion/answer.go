package assertion

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/issuer"
	"mirnode/internal/reading/gather"
	"mirnode/internal/reading/position"
	"mirnode/internal/reading/words"
	"mirnode/protocol"
)

// checkIDs refuses an answer with invalid IDs, since people copy them into command lines.
func checkIDs(list ...client.Assertion) error {
	if err := gather.CheckIDs(list...); err != nil {
		return cli.WrongAnswer("%w", err)
	}
	return nil
}

// These mark what a statement's signature covers.
const (
	markSigned     = " (signed)"
	markUnverified = " (signed, according to the node)"
)

// contextLine returns the context, and whether it was signed.
func contextLine(a *client.Assertion, mark string) []cli.Span {
	if !isContextSigned(a) {
		mark = " (not signed; the issuer or its home can edit it)"
	}
	return []cli.Span{cli.Untrusted(a.Context), cli.Trusted(mark)}
}

func isContextSigned(a *client.Assertion) bool { return a.ContextSigned == nil || *a.ContextSigned }

// fileLine describes the file, and whether that was signed.
func fileLine(a *client.Assertion, mark string) []cli.Span {
	var signed, beside []cli.Span
	if a.Signed.ArtifactMimeType != "" {
		signed = listed(signed, mediaSpan(a.Signed.ArtifactMimeType))
	}
	if size := a.Signed.ArtifactByteSize; size != nil {
		signed = listed(signed, cli.Trusted(fmt.Sprintf("%d bytes", *size)))
	}
	if m := a.Metadata; m != nil {
		if m.OriginalFilename != "" {
			beside = listed(beside, cli.Trusted("named "), cli.Untrusted(m.OriginalFilename))
		}
		if a.Signed.ArtifactMimeType == "" && m.ArtifactMimeType != "" {
			beside = listed(beside, mediaSpan(m.ArtifactMimeType))
		}
		if a.Signed.ArtifactByteSize == nil && m.ArtifactByteSize != nil {
			beside = listed(beside, cli.Trusted(fmt.Sprintf("%d bytes", *m.ArtifactByteSize)))
		}
	}
	if signed != nil {
		signed = append(signed, cli.Trusted(mark))
	}
	if beside != nil && signed != nil {
		signed = append(signed, cli.Trusted("; "))
	}
	if beside != nil {
		beside = append(beside, cli.Trusted(" (not signed)"))
	}
	return append(signed, beside...)
}

// mediaSpan returns a media type as plain text, and anything else as untrusted text.
func mediaSpan(text string) cli.Span {
	if (&protocol.AssertionMetadata{ArtifactMimeType: text}).Check() == nil {
		return cli.Trusted(text)
	}
	return cli.Untrusted(text)
}

// listed appends a part to a line, after a comma if it is not the first.
func listed(line []cli.Span, part ...cli.Span) []cli.Span {
	if line != nil {
		line = append(line, cli.Trusted(", "))
	}
	return append(line, part...)
}

// keyLine says who vouches for the signing key.
func keyLine(a *client.Assertion) string {
	text := "confirmed by the issuer's home, " + cli.OrDash(a.Issuer.Home)
	if position.AnchorUnchecked(a) {
		text += "; the node has not checked whether the issuer's domain publishes it"
	}
	if a.Anchor == "domain" {
		text = "published by the issuer's own domain"
	}
	if a.EndorsedBy != "" {
		text = "endorsed by the key " + a.EndorsedBy + ", for which the issuer's own domain vouches"
	}
	if !a.KeyRevokedAt.IsZero() {
		text += "; revoked " + shortTime(a.KeyRevokedAt)
	}
	if since := cmp.Or(position.ReportedSince(a), a.KeyStolenSince); !since.IsZero() {
		text += "; NOT TRUSTED since " + shortTime(since)
	}
	return text
}

// endLine says how the assertion ended; nothing for an active one.
func endLine(a *client.Assertion) []cli.Span {
	if !a.Revoked {
		return nil
	}
	text := strings.ToLower(cmp.Or(a.Revocation, "revoked"))
	if !a.RevokedAt.IsZero() {
		text += " " + shortTime(a.RevokedAt)
	}
	if a.SupersededBy != "" {
		text += " by " + a.SupersededBy
	}
	if a.RevocationReason == "" {
		return []cli.Span{cli.Trusted(text)}
	}
	return []cli.Span{cli.Trusted(text + ": "), cli.Untrusted(a.RevocationReason)}
}

// warnLine warns of an active assertion that was signed after its key was compromised, according to
// the issuer or its home.
func warnLine(a *client.Assertion) string {
	if a.Revoked || !position.Compromised(position.ReportedSince(a), a.CreatedAt) {
		return ""
	}
	return "signed after its key was compromised, according to the issuer or its home: somebody else may have " +
		"made this assertion"
}

// shortTime formats a time to the second. The zero time is "".
func shortTime(t time.Time) string {
	if t.IsZero() {
		return ""
	}
	return t.UTC().Format("2006-01-02 15:04:05 UTC")
}

// describe writes an assertion to a page. node is the host of the answering node.
func describe(page *cli.Page, a *client.Assertion, node string) {
	describeWith(page, a, node, listing{cautions: words.Cautions(a), mark: markUnverified})
}

// listing is what a look-up's answer decides about the description of one statement.
type listing struct {
	cautions []words.Sentence
	mark     string // for the signed members
	// brief leaves out the statement's sentence, the issuer's name and its signed words, which the answer has given.
	brief bool
}

// describeWith is describe for a look-up, which may have verified the signature.
func describeWith(page *cli.Page, a *client.Assertion, node string, how listing) {
	painted := page.Bold
	switch {
	case a.Revoked:
		painted = page.Dim
	case a.Type == protocol.NotIssuedBy || a.Type == protocol.Dispute:
		painted = page.Red
	}
	heading := cli.Span{Text: string(a.Type), Painted: painted}
	if how.brief {
		page.Headline(heading, cli.Trusted("since "+shortTime(a.CreatedAt)))
	} else {
		page.Headline(heading, issuer.Spans(page, words.Says(a))...)
	}
	page.Fact("WARNING", cli.Span{Text: warnLine(a), Painted: page.Red})
	issuer.AddCautions(page, how.cautions)
	if a.Withheld.Whole() {
		page.Add("since", shortTime(a.CreatedAt))
		page.Add("id", a.ID)
		return
	}
	if !how.brief {
		page.Fact("name", issuer.ChosenName(words.Name(&a.Issuer))...)
		if a.Issuer.Name == "" && a.Issuer.Withheld == nil {
			page.Add("name", "unknown to this node; the ID is "+a.Issuer.ID)
		}
		page.Fact("ended", endLine(a)...)
		page.Add("since", shortTime(a.CreatedAt))
	}
	page.Add("issuer", words.StatementOf(a, node).Standing)
	page.Add("seen", a.Issuer.Detail)
	issuer.AddFacts(page, a)
	page.Add("key", keyLine(a))
	page.Fact("scope", cli.Untrusted(a.Scope))
	if !how.brief || !isContextSigned(a) {
		page.Fact("context", contextLine(a, how.mark)...)
	}
	page.Add("disputes", a.Signed.Disputes)
	page.Add("replaces", a.Signed.Supersedes)
	if m := a.Metadata; m != nil && m.DisplayName != m.OriginalFilename {
		page.Fact("title", cli.Untrusted(m.DisplayName))
	}
	page.Fact("file", fileLine(a, how.mark)...)
	if a.Metadata != nil {
		var tags []cli.Span
		for _, tag := range a.Metadata.Tags {
			tags = listed(tags, cli.Untrusted(tag))
		}
		page.Fact("tags", tags...)
	}
	page.Fact("file name", cli.Untrusted(a.OriginalFilename))
	page.Fact("note", cli.Untrusted(a.Note))
	page.Add("id", a.ID)
}

// rank orders assertions for display: contradictions, then other active ones, then revoked ones.
func rank(a *client.Assertion, conflicts bool) int {
	switch {
	case a.Revoked:
		return 4
	case conflicts && a.Type == protocol.Dispute:
		return 0
	case conflicts && a.Type == protocol.NotIssuedBy:
		return 1
	case conflicts && a.Type == protocol.IssuedBy:
		return 2
	}
	return 3
}

// sortForDisplay puts active assertions first, and among them those of verified domains. Then rank
// decides, and then the node's order.
func sortForDisplay(list []client.Assertion, conflicts bool) {
	slices.SortStableFunc(list, func(a, b client.Assertion) int {
		byRank := rank(&a, conflicts) - rank(&b, conflicts)
		if a.Revoked != b.Revoked {
			return byRank
		}
		return cmp.Or(words.Rank(&a)-words.Rank(&b), byRank)
	})
}
