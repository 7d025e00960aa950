package assertion

import (
	"slices"
	"strings"
	"unicode"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/issuer"
	"mirnode/internal/media/likeness/scan"
	"mirnode/internal/reading/ownmirror"
	"mirnode/internal/reading/position"
	"mirnode/internal/reading/words"
	"mirnode/protocol"
)

// This file prints a look-up in the order of the pages: the answer, and then how we know.

// file writes the answer about a file itself. The assertions are sorted for display.
func (p printer) file(l *lookup, node string, q *artifact) error {
	answer := l.answer()
	reading, alike := words.ReadAnswer(answer, node)
	page := cli.NewPage(p.out)
	if l.signed.found() && l.isMiss() {
		if l.signed.isRejected() {
			reading.Caveat = "" // it would say that the file may well be genuine
		}
		describeReading(page, reading)
		describeLabels(page, l.labels)
		return page.Print()
	}
	name := q.path
	if p.short && strings.ContainsFunc(name, unicode.IsSpace) { // the sender's words could pass for an answer
		name = cli.ShellQuote(name)
	}
	page.Text(cli.Printable(name))
	describeReading(page, reading)
	p.describeConflict(page, answer)
	if reading.State == words.None {
		if answer.Search == position.SearchSkipped && scan.Has(q.mime) {
			page.Sentence(cli.Trusted(words.Text("lookup.miss.exact")))
		}
		describeLabels(page, l.labels)
		// A screenshot is the next step only after a search for copies of the video itself.
		if answer.Search != position.SearchSkipped && strings.HasPrefix(q.mime, "video/") {
			page.Sentence(cli.Trusted(words.Text("js.miss.video")))
		}
		if l.copies.SoundUnsearched {
			page.Sentence(cli.Trusted(words.Text("miss.sound", "--"+flagSearchSound)))
		}
	}
	if p.short {
		l.describeWarnings(page)
	}
	l.describeVerification(page)
	if p.short {
		l.describeLeftOut(page)
	}
	if l.site != "" {
		page.Add("share", answer.Question().Link(ownmirror.Site(l.site, l.Coverage)))
	}
	if !p.short {
		l.describeHowWeKnow(page, node, q, reading, alike)
	}
	return page.Print()
}

// isMiss reports whether nothing was found about the file, or about any like it, without a filter.
func (l *lookup) isMiss() bool {
	answer := l.answer()
	nothing := answer.State == position.StateNone && len(answer.Listed) == 0 && len(l.Assertions) == 0
	return nothing && l.filter == (client.Filter{})
}

// describeHowWeKnow writes the evidence behind an answer.
func (l *lookup) describeHowWeKnow(
	page *cli.Page, node string, q *artifact, reading *words.Reading, alike []words.Likeness,
) {
	page.Text("\n" + page.Bold(words.Text("share.how")))
	brief := l.isOneStatement(reading) && len(alike) == 0
	if q.path != q.hash && !brief { // the link to share has the hash too
		page.Add("sha256", q.hash)
	}
	for _, byline := range reading.Bylines {
		page.Fact("who", issuer.Spans(page, byline)...)
	}
	page.Add("search", words.Checked(&l.copies.Similar))
	for i := range alike {
		describeLikeness(page, &alike[i])
		l.describeRegions(page, alike[i].ID)
		l.describeFrames(page, alike[i].ID, false)
	}
	l.describeStatements(page, node, reading, brief)
	if guidance := l.guidance(l.answer()); guidance != "" {
		if !brief {
			page.Line()
		}
		page.Sentence(cli.Trusted(guidance))
	}
}

// isOneStatement reports whether the file's only statement claims or denies it, was verified here, and is all
// that the answer's sentences are about. Its description then need not repeat them.
func (l *lookup) isOneStatement(r *words.Reading) bool {
	if l.verified == nil || len(l.Assertions) != 1 || len(r.Bylines) != 1 || l.Assertions[0].Revoked {
		return false
	}
	mentioned := position.Mentioned(l.verified)
	isAlone := len(mentioned) == 1 && len(l.verified.Counted) == 0 && mentioned[0].Assertion == &l.Assertions[0]
	if !isAlone || !mentioned[0].Verified || !mentioned[0].OwnWord {
		return false
	}
	a := mentioned[0].Assertion
	isQuoted := a.Signed.Context == "" || len(r.Quotes) > 0
	return isQuoted && (a.Type == protocol.IssuedBy || a.Type == protocol.NotIssuedBy)
}

// describeReading writes each leading sentence with its cautions and its issuer's words, and the caveat.
func describeReading(page *cli.Page, r *words.Reading) {
	for _, preface := range r.Prefaces() {
		page.Sentence(cli.Trusted(preface))
	}
	lead := words.Addition{Says: r.Headline, Cautions: r.Cautions, Quotes: r.Quotes}
	for i, said := range slices.Concat([]words.Addition{lead}, r.Additions, r.Related) {
		says := issuer.Spans(page, said.Says)
		if i == 0 {
			says = page.Emphasised(says...)
		}
		page.Sentence(says...)
		for _, caution := range said.Cautions {
			page.Sentence(issuer.Spans(page, caution)...)
		}
		if i == 0 && r.Method != "" {
			page.Sentence(cli.Trusted(r.Method))
		}
		for _, quote := range said.Quotes {
			if quote.About != "" {
				page.Sentence(cli.Trusted(quote.About+" "), cli.Untrusted(quote.Text))
			} else {
				page.Fact("they say", cli.Untrusted(quote.Text))
			}
			page.Add("source", quote.Link)
		}
	}
	if caveat := strings.TrimSpace(r.Caveat + " " + r.Others); caveat != "" {
		page.Sentence(cli.Trusted(caveat))
	}
}

// describeConflict writes the line that scripts look for if the file is disputed.
func (p printer) describeConflict(page *cli.Page, a *position.Answer) {
	switch {
	case a.Dispute == position.InShown:
		const disputed = "CONFLICT: what is said about this file is disputed. Read who says what."
		page.Sentence(cli.Span{Text: disputed, Painted: page.Red})
	case a.Dispute == position.InListed && p.short:
		page.Sentence(cli.Trusted("CONFLICT: there is a dispute among the statements that --" + flagVerbose + " lists."))
	case a.Dispute == position.InListed:
		page.Sentence(cli.Trusted("CONFLICT: there is a dispute among the statements below."))
	case a.Unseen && a.Only != "":
		page.Sentence(cli.Trusted("To read what other issuers say, remove the filter."))
	}
}

// describeStatements lists the assertions about the file itself.
func (l *lookup) describeStatements(page *cli.Page, node string, r *words.Reading, brief bool) {
	ended := false
	for i := range l.Assertions {
		a := &l.Assertions[i]
		if a.Revoked && !ended {
			ended = true
			page.Text("\n" + page.Dim("Withdrawn or replaced:"))
		}
		if !brief {
			page.Line()
		}
		listed := slices.IndexFunc(r.Statements, func(s words.Statement) bool { return s.ID == a.ID })
		checked, mark := l.verificationOf(a)
		describeWith(page, a, node, listing{cautions: r.Statements[listed].Cautions, mark: mark, brief: brief})
		if !brief {
			page.Add("checked", checked)
		}
	}
	if l.Truncated {
		rest := "There are more statements."
		if l.More > 0 {
			rest = words.Count("lookup.more", l.More)
		}
		page.Line()
		page.Sentence(page.Emphasised(cli.Trusted(rest + " The cursor in --json continues the list."))...)
	}
}

// guidance returns the node's own advice, without its sentences about blocks. Those refer to a member
// of the JSON answer, and the reading has already described the blocks.
func (l *lookup) guidance(a *position.Answer) string {
	guidance := l.Guidance
	switch {
	case a.State == position.StateSimilar || a.State == position.StateNone && len(a.Listed) > 0:
		guidance = l.copies.Similar.Guidance
	case l.Conflicts && a.Dispute == "": // the node would call a correction, or two true statements, a disagreement
		return ""
	}
	before, _, found := strings.Cut(guidance, "blocked")
	if len(l.Blocked) == 0 || !found {
		return guidance
	}
	return before[:strings.LastIndex(before, ". ")+1]
}
