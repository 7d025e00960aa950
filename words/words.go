// Package words has what people read about a record: the table of states, and every text of the pages. Pages,
// badge, link previews and the command line take theirs from here, so that they never disagree. The texts are in
// the folder en, with one file for each area. All functions are safe for concurrent use.
package words

import (
	"embed"
	"encoding/json"
	"fmt"
	"io/fs"
	"strings"
	"sync"
	"time"
	"unicode"
	"unicode/utf8"
)

//go:embed en/*.json
var english embed.FS

// texts panics if a file is invalid or a key occurs in two files. The files are embedded, and every
// test of this package reads them.
var texts = sync.OnceValue(func() map[string]string {
	all := map[string]string{}
	names, _ := fs.Glob(english, "en/*.json") // the pattern is valid
	for _, name := range names {
		data, _ := english.ReadFile(name) // it was listed
		var part map[string]string
		if err := json.Unmarshal(data, &part); err != nil {
			panic(fmt.Sprintf("words: %s: %v", name, err))
		}
		for key, text := range part {
			if _, taken := all[key]; taken {
				panic(fmt.Sprintf("words: %s repeats the key %s", name, key))
			}
			all[key] = text
		}
	}
	return all
})

// Part is a piece of a sentence.
type Part struct {
	Text string `json:"text"`
	Name bool   `json:"name,omitzero"` // somebody chose it: set it apart from the words around it
	// Domain is set if Text is a checked domain. It is the registrable part, with which Text ends: make
	// that part stand out, because its owner controls whatever comes before it.
	Domain string `json:"domain,omitzero"`

	recent bool // the sentence only says that this domain is new
}

// Subdomain returns what comes before the registrable part of a checked domain, with its final dot.
func (p Part) Subdomain() string { return strings.TrimSuffix(p.Text, p.Domain) }

// Remark returns what plain text adds to a subdomain, where the registrable part cannot stand out. It
// is "" for every other part.
func (p Part) Remark() string {
	if p.Domain == "" || p.Domain == p.Text {
		return ""
	}
	return Text("subdomain", p.Domain)
}

// Sentence is text with names and domains in it.
type Sentence []Part

// innerQuotes keeps a name from closing its own quotation marks.
var innerQuotes = strings.NewReplacer("“", "‘", "”", "’")

// String returns the sentence with its names in quotation marks, and a Remark after each subdomain.
func (s Sentence) String() string {
	var b strings.Builder
	for _, part := range s {
		if part.Name {
			part.Text = "“" + innerQuotes.Replace(part.Text) + "”"
		}
		b.WriteString(part.Text + part.Remark())
	}
	return b.String()
}

// Text returns a text with the values in place of {0}, {1}, …. It panics for an unknown key.
func Text(key string, values ...any) string { return say(key, values...).String() }

func say(key string, values ...any) (s Sentence) {
	rest, known := texts()[key]
	if !known {
		panic("words: there is no text " + key)
	}
	for {
		before, after, found := strings.Cut(rest, "{")
		if before != "" {
			s = append(s, Part{Text: before})
		}
		if !found {
			return s
		}
		switch value := values[after[0]-'0'].(type) {
		case Sentence:
			s = append(s, value...)
		case Part:
			s = append(s, value)
		default:
			s = append(s, Part{Text: fmt.Sprint(value)})
		}
		rest = after[len("0}"):]
	}
}

// sentence is say for a text that may begin with a value, such as "this issuer".
func sentence(key string, values ...any) Sentence { return say(key, values...).capitalised() }

// capitalised gives our own words a capital letter at the start. Names and domains stay as they are.
func (s Sentence) capitalised() Sentence {
	if first := &s[0]; !first.Name && first.Domain == "" {
		letter, size := utf8.DecodeRuneInString(first.Text)
		first.Text = string(unicode.ToUpper(letter)) + first.Text[size:]
	}
	return s
}

// Count returns a text about a number of things. The key of the text for one thing ends in ".1".
func Count(key string, n int) string {
	if n == 1 {
		key += ".1"
	}
	return Text(key, n)
}

func date(t time.Time) string { return t.UTC().Format(Text("date")) }

// Time returns a time to the minute, in UTC.
func Time(t time.Time) string { return t.UTC().Format(Text("time")) }

// With returns the texts whose keys have one of the prefixes, for scripts.
func With(prefixes ...string) map[string]string {
	found := map[string]string{}
	for key, text := range texts() {
		for _, prefix := range prefixes {
			if strings.HasPrefix(key, prefix) {
				found[key] = text
			}
		}
	}
	return found
}
