// Package report has the form in which programs get the answer about a file. The Go library, `mir
// lookup --json` and the route that the JavaScript library calls all return it.
package report

import (
	"slices"
	"strings"

	"mirnode/client"
	"mirnode/internal/base/lazyregexp"
	"mirnode/internal/base/strictjson"
	"mirnode/internal/format/language"
	"mirnode/internal/reading/ownmirror"
	"mirnode/internal/reading/position"
	"mirnode/internal/reading/words"
)

// Report is an answer with its sentences.
type Report struct {
	position.Answer

	Headline string `json:"headline"` // the text of the first sentence
	// Sentences are those of the page, in its order. There is at least one.
	Sentences []Sentence `json:"sentences"`
	Caveat    string     `json:"caveat"` // what was compared, what that does not mean, and what is left out
	// Language is the tag of the sentences' language, or "" for English.
	Language string `json:"language,omitzero"`
	// Notice says that a model has translated the sentences. Show it with them.
	Notice string `json:"notice,omitzero"`
	// Coverage says which logs the answer draws on. It is nil if the node does not say.
	Coverage *client.Coverage `json:"coverage,omitempty"`
	Node     string           `json:"node"` // the URL of the node that answered
	Link     string           `json:"link"` // the page that shows this answer, at a public node
}

// Sentence is one sentence of an answer, with everything that belongs under it. All of it is plain text.
type Sentence struct {
	Text     string   `json:"text"`
	Cautions []string `json:"cautions,omitempty"` // show them wherever you show the text
	// About introduces a quote that is about another picture than the reader's.
	About  string `json:"about,omitzero"`
	Quote  string `json:"quote,omitzero"`  // the issuer's own words
	Source string `json:"source,omitzero"` // an https address on the issuer's verified domain
}

// New puts an answer into words. The node has a URL without a final slash, and a name for sentences.
func New(a *position.Answer, nodeURL, nodeName string) Report {
	return NewIn(language.English, a, nodeURL, nodeName)
}

// NewIn is New in a language. The report is in English if that is nil, or lacks one of its sentences.
func NewIn(l *language.Language, a *position.Answer, nodeURL, nodeName string) Report {
	r, _ := language.Whole(l, func(l *language.Language) (Report, error) {
		return translated(l, a, nodeURL, nodeName), nil
	})
	return r
}

func translated(l *language.Language, a *position.Answer, nodeURL, nodeName string) Report {
	reading, _ := words.In(l).ReadAnswer(a, nodeName)
	r := Report{
		Answer: *a, Headline: reading.Headline.String(), Coverage: CoverageOf(a),
		Caveat: strings.TrimSpace(reading.Method + " " + reading.Caveat + " " + reading.Others),
		Node:   nodeURL, Link: a.Question().Link(ownmirror.Site(nodeURL, CoverageOf(a))),
	}
	if !l.IsEnglish() {
		r.Language = l.Tag
		r.Link = language.Link(r.Link, l.Tag)
	}
	if !l.Reviewed {
		r.Notice = l.Text("language.model")
	}
	lead := words.Addition{Says: reading.Headline, Cautions: reading.Cautions, Quotes: reading.Quotes}
	for _, said := range slices.Concat([]words.Addition{lead}, reading.Additions, reading.Related) {
		r.Sentences = append(r.Sentences, sentenceOf(said))
	}
	r.Sentences[0].Cautions = slices.Concat(reading.Prefaces(), r.Sentences[0].Cautions)
	return r
}

func sentenceOf(said words.Addition) Sentence {
	s := Sentence{Text: said.Says.String()}
	for _, caution := range said.Cautions {
		s.Cautions = append(s.Cautions, caution.String())
	}
	if len(said.Quotes) > 0 { // a statement has at most one
		quote := said.Quotes[0]
		s.About, s.Quote, s.Source = quote.About, quote.Text, quote.Link
	}
	return s
}

// zeroTime matches a member such as revokedAt if it has no value. Quotes in strings are escaped, so no
// issuer's text can match.
var zeroTime = lazyregexp.New(`(?P<name>"\w*(?:At|[Ss]ince)":)"0001-01-01T00:00:00\.000Z"`)

// Marshal encodes a value that contains a report. As in the API's other answers, a time that is not set
// is null, so that no program takes an active statement for one that was revoked in the year 1.
func Marshal(value any) ([]byte, error) {
	text, err := strictjson.MarshalAnswer(value)
	return zeroTime.ReplaceAll(text, []byte("${name}null")), err
}

// CoverageOf returns the coverage of an answer's look-up, or that of its search if only that one is out of date.
func CoverageOf(a *position.Answer) *client.Coverage {
	ofLookup, ofSearch := a.Evidence.Lookup.Coverage, a.Evidence.Similar.Coverage
	if ofSearch.OutOfDate() && !ofLookup.OutOfDate() {
		return ofSearch
	}
	return ofLookup
}
