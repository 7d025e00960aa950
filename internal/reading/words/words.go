// Package words has what people read about a record: the table of states, and every text of the pages. Pages,
// badge, link previews and the command line take theirs from here, so that they never disagree. The texts for the
// public are in internal/format/language, with their translations. Those that exist only in English are in the
// folder en. All functions are safe for concurrent use.
package words

import (
	"cmp"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"mirnode/internal/format/language"
)

// Part is a piece of a sentence.
type Part struct {
	Text string `json:"text"`
	Name bool   `json:"name,omitzero"` // somebody chose it: set it apart from the words around it
	// Domain is set if Text is a checked domain. It is the registrable part, with which Text ends: make
	// that part stand out, because its owner controls whatever comes before it.
	Domain string `json:"domain,omitzero"`

	recent bool // the sentence only says that this domain is new
	// in is the language of the sentence in which this part is a value. It is nil for English.
	in *language.Language
}

// Subdomain returns what comes before the registrable part of a checked domain, with its final dot.
func (p Part) Subdomain() string { return strings.TrimSuffix(p.Text, p.Domain) }

// Remark returns what plain text adds to a subdomain, where the registrable part cannot stand out. It
// is "" for every other part.
func (p Part) Remark() string {
	if p.Domain == "" || p.Domain == p.Text {
		return ""
	}
	return voiceOf(p.in).text("subdomain", p.Domain)
}

// Sentence is text with names and domains in it.
type Sentence []Part

// String returns the sentence with its names in quotation marks, and a Remark after each subdomain.
func (s Sentence) String() string {
	var b strings.Builder
	for _, part := range s {
		switch in := cmp.Or(part.in, language.English); {
		case part.Name:
			b.WriteString(in.Quote(part.Text))
		case part.Domain != "":
			b.WriteString(in.Value(part.Text) + part.Remark())
		default:
			b.WriteString(part.Text)
		}
	}
	return b.String()
}

// Text returns an English text with its values. It panics for an unknown key.
func Text(key string, values ...any) string { return english.text(key, values...) }

// capitalised gives our own words a capital letter at the start. Names and domains stay as they are.
func (s Sentence) capitalised() Sentence {
	if first := &s[0]; !first.Name && first.Domain == "" && first.in == nil {
		letter, size := utf8.DecodeRuneInString(first.Text)
		first.Text = string(unicode.ToUpper(letter)) + first.Text[size:]
	}
	return s
}

// Count returns a text about a number of things. In the folder en, the key for one thing ends in ".1".
func Count(key string, n int) string {
	if n == 1 && Has(key+".1") {
		key += ".1"
	}
	return Text(key, n)
}

// Time returns a time to the minute, in UTC.
func Time(t time.Time) string { return english.Time(t) }
