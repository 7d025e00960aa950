// Package words has what people read about a record: the table of states, and every text of the pages. Pages,
// badge, link previews and the command line take theirs from here, so that they never disagree. The texts are in
// en.json. All functions are safe for concurrent use.
package words

import (
	_ "embed"
	"encoding/json"
	"fmt"
	"strings"
	"sync"
	"time"
)

//go:embed en.json
var english []byte

var texts = sync.OnceValue(func() (all map[string]string) {
	if err := json.Unmarshal(english, &all); err != nil {
		panic(err) // an embedded file, which tests read
	}
	return all
})

// Part is a piece of a sentence.
type Part struct {
	Text string `json:"text"`
	Name bool   `json:"name,omitzero"` // somebody chose it: set it apart from the words around it
}

// Sentence is text with names in it.
type Sentence []Part

// innerQuotes keeps a name from closing its own quotation marks.
var innerQuotes = strings.NewReplacer("“", "‘", "”", "’")

// String returns the sentence with its names in quotation marks.
func (s Sentence) String() string {
	var b strings.Builder
	for _, part := range s {
		if part.Name {
			part.Text = "“" + innerQuotes.Replace(part.Text) + "”"
		}
		b.WriteString(part.Text)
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
		value := values[after[0]-'0']
		part, ok := value.(Part)
		if !ok {
			part.Text = fmt.Sprint(value)
		}
		s, rest = append(s, part), after[len("0}"):]
	}
}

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
