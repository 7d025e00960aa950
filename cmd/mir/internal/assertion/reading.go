package assertion

import (
	"cmp"
	"io"
	"slices"
	"strings"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/issuer"
	"mirnode/iscc/media"
	"mirnode/words"
)

// This file prints a look-up in the order of the pages: the answer, and then how we know.

// print writes the answer as text. The assertions are sorted for display. A blank line follows if
// there is more.
func (l *lookup) print(out io.Writer, node string, q *artifact, more bool) error {
	reading, alike := words.ReadAsked(&l.Lookup, &l.similar, node, strings.ToLower(l.filter.Domain))
	if reading.State == words.None && l.filter != (client.Filter{}) && !l.Coverage.Incomplete() {
		asked := cmp.Or(l.filter.Issuer, l.filter.Domain)
		reading.Headline = words.Sentence{{Text: words.Text("state.none.filtered", asked)}}
	}
	page := cli.NewPage(out)
	page.Text(page.Bold(cli.Printable(q.path)))
	page.Line()
	describeReading(page, reading)
	if conflict := l.conflictLine(page, reading); conflict != "" {
		page.Text(conflict)
	}
	if reading.State == words.None {
		if l.similar.Code == "" && media.Has(q.mime) {
			page.Sentence(cli.Trusted(words.Text("lookup.miss.exact")))
		}
		describeMiss(page, l.labels, q.mime)
	}
	if l.site != "" {
		page.Add("share", l.site+"/a/"+q.hash+reading.Query())
	}

	page.Text("\n" + page.Bold(words.Text("share.how")))
	if q.path != q.hash {
		page.Add("sha256", q.hash)
	}
	for _, byline := range reading.Bylines {
		page.Sentence(issuer.Spans(page, byline)...)
	}
	if checked := words.Checked(&l.similar); checked != "" {
		page.Sentence(cli.Trusted(checked))
	}
	for i := range alike {
		describeLikeness(page, &alike[i])
		l.describeRegions(page, alike[i].ID)
	}
	l.describeStatements(page, node)
	if guidance := l.guidance(reading); guidance != "" {
		page.Text("\n" + cli.Printable(guidance))
	}
	if more {
		page.Line()
	}
	return page.Print()
}

// describeReading writes each leading sentence with its cautions and its issuer's words, and the caveat.
func describeReading(page *cli.Page, r *words.Reading) {
	lead := words.Addition{Says: r.Headline, Cautions: r.Cautions, Quotes: r.Quotes}
	for _, said := range slices.Concat([]words.Addition{lead}, r.Additions, r.Related) {
		for _, line := range append([]words.Sentence{said.Says}, said.Cautions...) {
			page.Sentence(issuer.Spans(page, line)...)
		}
		for _, quote := range said.Quotes {
			page.Fact("they say", cli.Untrusted(quote.Text))
			page.Add("source", quote.Link)
		}
	}
	page.Sentence(cli.Trusted(strings.TrimSpace(r.Caveat + " " + r.Others)))
}

// conflictLine returns the line that scripts look for if statements contradict each other, or "".
func (l *lookup) conflictLine(page *cli.Page, r *words.Reading) string {
	switch {
	case r.State == words.Disagree:
		return page.Red("CONFLICT: the statements about this file contradict each other. Read who says what.")
	case r.Contested && len(l.Assertions) == 0:
		return "CONFLICT: other issuers contradict each other. To read what they say, remove the filter."
	case r.Contested:
		return "CONFLICT: other statements contradict the headline, but do not replace it."
	case l.Conflicts && l.filter != (client.Filter{}):
		return "To see whether other issuers disagree, remove the filter."
	}
	return ""
}

// describeStatements lists the assertions about the file itself.
func (l *lookup) describeStatements(page *cli.Page, node string) {
	ended := false
	for i := range l.Assertions {
		a := &l.Assertions[i]
		if a.Revoked && !ended {
			ended = true
			page.Text("\n" + page.Dim("Withdrawn or replaced:"))
		}
		page.Line()
		describe(page, a, node)
	}
	if l.Truncated {
		rest := "There are more statements."
		if l.More > 0 {
			rest = words.Count("lookup.more", l.More)
		}
		page.Text("\n" + page.Bold(rest+" The cursor in --json continues the list."))
	}
}

// guidance returns the node's own advice, without its sentences about blocks. Those refer to a member
// of the JSON answer, and the reading has already described the blocks.
func (l *lookup) guidance(r *words.Reading) string {
	guidance := l.Guidance
	if r.State == words.Similar {
		guidance = l.similar.Guidance
	}
	before, _, found := strings.Cut(guidance, "blocked")
	if len(l.Blocked) == 0 || !found {
		return guidance
	}
	return before[:strings.LastIndex(before, ". ")+1]
}
