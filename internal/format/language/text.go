package language

import (
	"fmt"
	"iter"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/text/feature/plural"
)

// Form chooses one of a text's forms, such as "video". Pass it after the text's values.
type Form string

// Other is the form that every text has.
const Other Form = "other"

var pluralForms = [...]Form{
	plural.Other: Other, plural.Zero: "zero", plural.One: "one", plural.Two: "two", plural.Few: "few",
	plural.Many: "many",
}

// Plural returns the form that a number of things takes.
func (l *Language) Plural(n uint64) Form {
	const cycle = 10_000_000 // the rules look only at the last digits of larger numbers
	if n > cycle {
		n = cycle + n%cycle
	}
	return pluralForms[plural.Cardinal.MatchPlural(l.parsed, int(n), 0, 0, 0, 0)]
}

// Has reports whether there is a text with this key, even if only in English.
func (l *Language) Has(key string) bool {
	_, own := l.catalogue().texts[key]
	_, english := sources()[key]
	return own || english
}

// find returns a text, in English if the language lacks it. It panics for an unknown key.
func (l *Language) find(key string) text {
	if t, found := l.catalogue().texts[key]; found {
		return t
	}
	t, found := sources()[key]
	if !found {
		panic("language: there is no text " + key)
	}
	if l.metGap != nil {
		*l.metGap = true
	}
	return t
}

// formOf returns the wording of a text that fits its values. A form such as "2" is for exactly that count.
func (l *Language) formOf(t text, values []any) string {
	if len(t.forms) == 1 {
		return t.forms[Other]
	}
	var wanted []Form
	for i, value := range values {
		if form, isForm := value.(Form); isForm {
			wanted = append(wanted, form)
		} else if i == slices.Index(t.names, "count") {
			digits := fmt.Sprint(value)
			if n, err := strconv.ParseUint(digits, 10, 64); err == nil {
				wanted = append(wanted, Form(digits), l.Plural(n))
			}
		}
	}
	for _, form := range wanted {
		if wording, found := t.forms[form]; found {
			return wording
		}
	}
	return t.forms[Other]
}

// Pieces yields each run of a text's own words with the value that follows it, which is nil after the
// last run. It panics for an unknown key or a missing value.
func (l *Language) Pieces(key string, values ...any) iter.Seq2[string, any] {
	t := l.find(key)
	return func(yield func(string, any) bool) {
		for rest := l.formOf(t, values); ; {
			before, after, found := strings.Cut(rest, "{")
			if !found {
				yield(before, nil)
				return
			}
			name, after, _ := strings.Cut(after, "}")
			if !yield(before, values[t.positionOf(name)]) {
				return
			}
			rest = after
		}
	}
}

func (t text) positionOf(name string) int {
	if t.names == nil {
		return int(name[0] - '0')
	}
	return slices.Index(t.names, name)
}

// Text returns a text with its values, each written by [Language.Value]. It panics for an unknown key.
func (l *Language) Text(key string, values ...any) string {
	var b strings.Builder
	for words, value := range l.Pieces(key, values...) {
		b.WriteString(words)
		if value != nil {
			b.WriteString(l.Value(value))
		}
	}
	return b.String()
}

// Refusal translates the English message or hint of an error. It reports false, and returns the text
// as it is, unless the catalogue has it under a key that begins with "refused.".
func (l *Language) Refusal(english string) (string, bool) {
	if l.IsEnglish() {
		return english, true
	}
	for key, source := range sources() {
		if strings.HasPrefix(key, "refused.") && source.forms[Other] == english {
			return l.Text(key), true
		}
	}
	return english, false
}

// ForScripts returns the texts whose keys have one of the prefixes, as api/pages/js/dom.js reads
// them. Values are numbered from {0}, and a form other than the default is under "KEY#FORM".
func (l *Language) ForScripts(prefixes ...string) map[string]string {
	known := sources()
	if l.IsEnglish() {
		known = l.catalogue().texts
	}
	found := map[string]string{}
	for key := range known {
		if !slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(key, prefix) }) {
			continue
		}
		t := l.find(key)
		for form, wording := range t.forms {
			for i, name := range t.names {
				wording = strings.ReplaceAll(wording, "{"+name+"}", "{"+strconv.Itoa(i)+"}")
			}
			found[strings.TrimSuffix(key+"#"+string(form), "#"+string(Other))] = wording
		}
	}
	return found
}
