package words

import (
	"embed"
	"slices"
	"strings"

	"mirnode/client"
	"mirnode/internal/format/language"
	"mirnode/internal/reading/inquiry"
	"mirnode/internal/reading/position"
)

//go:embed en/*.json
var untranslated embed.FS

// voice makes sentences in one language.
type voice struct{ *language.Language }

var english = voice{language.EnglishWith(untranslated, "en/*.json")}

func voiceOf(l *language.Language) voice {
	if l == nil || l.IsEnglish() {
		return english
	}
	return voice{l}
}

// say returns a text with its values. A value that is a Sentence or a Part keeps its marks.
func (v voice) say(key string, values ...any) (s Sentence) {
	for words, value := range v.Pieces(key, values...) {
		if words != "" {
			s = append(s, Part{Text: words})
		}
		parts := v.partsOf(value)
		// A translation may begin any of its sentences with a value such as "this issuer".
		begins := len(s) == 0 || strings.HasSuffix(words, ". ")
		if begins && len(parts) > 0 && !v.IsEnglish() {
			parts = parts.capitalised()
		}
		s = append(s, parts...)
	}
	return s
}

func (v voice) partsOf(value any) (parts Sentence) {
	switch value := value.(type) {
	case nil:
	case Sentence:
		parts = slices.Clone(value)
	case Part:
		parts = Sentence{value}
	default:
		return Sentence{v.adopt(Part{Text: v.Value(value)})}
	}
	for i, part := range parts {
		if part.Name || part.Domain != "" {
			parts[i] = v.adopt(part)
		}
	}
	return parts
}

// adopt tells a value its language, which decides how it is quoted and isolated.
func (v voice) adopt(value Part) Part {
	if !v.IsEnglish() {
		value.in = v.Language
	}
	return value
}

// sentence is say for an English text that may begin with a value, such as "this issuer".
func (v voice) sentence(key string, values ...any) Sentence {
	return v.say(key, values...).capitalised()
}

func (v voice) text(key string, values ...any) string { return v.say(key, values...).String() }

// Translator has the functions of this package that the public's pages need, in one language. Use it
// inside language.Whole, so that a missing translation cannot mix two languages.
type Translator struct{ voice voice }

// In returns the translator for a language, where nil means English.
func In(l *language.Language) Translator { return Translator{voiceOf(l)} }

// Text is [Text] in the translator's language.
func (t Translator) Text(key string, values ...any) string { return t.voice.text(key, values...) }

// Phrase is [Phrase] in the translator's language.
func (t Translator) Phrase(key string, values ...string) Sentence {
	parts := make([]any, len(values))
	for i, value := range values {
		parts[i] = Part{Text: value, Name: true}
	}
	return t.voice.say(key, parts...)
}

// Quoted is [Quoted] in the translator's language.
func (t Translator) Quoted(text string) Sentence { return t.voice.partsOf(Quoted(text)) }

// With is [With] in the translator's language. It leaves out the texts that are never translated.
func (t Translator) With(prefixes ...string) map[string]string {
	return t.voice.ForScripts(prefixes...)
}

// OutOfDate returns the warning that [Coverage] gives if the node itself is out of date, and otherwise "".
func (t Translator) OutOfDate(c *client.Coverage) string { return t.voice.outOfDate(c) }

// ReadAnswer is [ReadAnswer] in the translator's language.
func (t Translator) ReadAnswer(a *position.Answer, node string) (*Reading, []Likeness) {
	return t.voice.readAnswer(a, node)
}

// ReadBadge puts the answer for a badge into words. One that speaks for the site's own domain only
// mentions that others have objected. Any other has no issuer's name, and quotes only issuers with a
// checked domain that are not suspended.
func (t Translator) ReadBadge(badge inquiry.Badge, node string) *Reading {
	return t.voice.readBadge(badge, node)
}

// ReadInquiry puts the answer about a file or a claim into words, like [ReadAnswer].
func (t Translator) ReadInquiry(a *inquiry.Answer, node string) (*Reading, []Likeness) {
	if a.Claim == nil {
		return t.voice.readAnswer(a.File, node)
	}
	r := t.voice.readClaim(a.Claim.Signed)
	r.AddClaimKey(a.Claim.LoggedAt, &a.Claim.Key)
	if warning := t.voice.outOfDate(a.Coverage); warning != "" {
		r.Cautions = append(r.Cautions, Sentence{{Text: warning}})
	}
	return r, nil
}
