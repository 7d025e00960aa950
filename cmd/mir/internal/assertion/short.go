package assertion

import (
	"cmp"
	"fmt"
	"slices"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/amount"
	"mirnode/internal/reading/position"
	"mirnode/internal/reading/words"
)

// This file has the parts of "How we know" that the short answer in a terminal must not lose.

// hasWarning reports whether the answer about a file with no statements warns that it may lack some.
func (l *lookup) hasWarning() bool {
	reading, _ := words.ReadAnswer(l.answer(), l.host)
	return len(reading.Cautions) > 0 || l.answer().Incomplete || l.Coverage.OutOfDate()
}

// withSentence returns the statements that the answer's sentences are about.
func withSentence(a *position.Answer) []*position.Said {
	mentioned := position.Mentioned(a)
	return mentioned[:len(mentioned)-len(a.Counted)]
}

// describeWarnings says where a copy differs, and which keys have ended, for the statements with a sentence.
func (l *lookup) describeWarnings(page *cli.Page) {
	var compared []string
	shown := withSentence(l.answer())
	for _, said := range shown {
		a := said.Assertion
		if !slices.Contains(compared, said.File) {
			compared = append(compared, said.File)
			l.describeRegions(page, a.ID)
			l.describeFrames(page, a.ID, true)
		}
		whose := ""
		if len(shown) > 1 { // these lines follow all sentences, and would seem to be about the last one
			whose = cmp.Or(said.Domain, "an issuer without a domain") + ": "
		}
		if warning := warnLine(a); warning != "" {
			page.Fact("WARNING", cli.Span{Text: whose + warning, Painted: page.Red})
		}
		if hasEndedKey(said) {
			page.Add("key", whose+keyLine(a))
		}
	}
}

// hasEndedKey reports whether a statement's key is revoked or stolen, even if the statement came first.
func hasEndedKey(said *position.Said) bool {
	a := said.Assertion
	stolen := !a.KeyStolenSince.IsZero() || !position.ReportedSince(a).IsZero()
	return stolen || position.Disowned(a) || !a.KeyRevokedAt.IsZero()
}

// describeLeftOut counts the statements that have no sentence.
func (l *lookup) describeLeftOut(page *cli.Page) {
	answer := l.answer()
	shown := withSentence(answer)
	count, withdrawn, endedKeys := l.More, 0, 0
	for _, said := range answer.Listed {
		if slices.Contains(shown, said) {
			continue
		}
		count++
		if said.Assertion.Revoked {
			withdrawn++
		}
		if hasEndedKey(said) {
			endedKeys++
		}
	}
	text := amount.Count(count, "more statement")
	switch {
	case l.Truncated && l.More == 0:
		text = "at least " + amount.Count(count+1, "more statement")
	case count == 0:
		return
	}
	if withdrawn > 0 {
		text += fmt.Sprintf(", %d withdrawn or replaced", withdrawn)
	}
	if endedKeys > 0 {
		text += fmt.Sprintf(", %d with a revoked or stolen key", endedKeys)
	}
	page.Sentence(cli.Trusted("Not shown: " + text + ". Add --" + flagVerbose + " for “How we know”."))
}
