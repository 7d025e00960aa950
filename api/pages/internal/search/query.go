package search

import (
	_ "embed"
	"slices"
	"strings"
	"sync"
)

const (
	maxQuery = 200 // bytes of a query that are read
	maxTerms = 12

	minMessageWords = 3 // of a query that is also searched for as a whole

	maxPhraseWords   = 3   // in synonyms.txt
	synonymCloseness = 0.6 // the word that was typed has 1

	minPrefix      = 4 // letters of an unknown word that is completed
	maxCompletions = 5
)

// term is one notion of a query, as the phrases that express it.
type term []phrase

// phrase is one way to express a term.
type phrase struct {
	stems     string // as in a [text]
	closeness float64
}

// isQuotation reports whether the term is several words without synonyms, such as a setting's name.
func (t term) isQuotation() bool { return len(t) == 1 && len(strings.Fields(t[0].stems)) > 1 }

// count returns how often some texts have the term. A synonym counts for less than one.
func (t term) count(in ...text) (count float64) {
	for _, one := range in {
		for _, p := range t {
			count += p.closeness * float64(strings.Count(string(one), p.stems))
		}
	}
	return count
}

// best returns the closeness of the term's best phrase in a text, or 0 if the text has none.
func (t term) best(in text) (closeness float64) {
	for _, p := range t {
		if strings.Contains(string(in), p.stems) {
			closeness = max(closeness, p.closeness)
		}
	}
	return closeness
}

// termsOf returns the terms of a query. Besides its words, these are each name such as peers.quorum,
// and the whole query, which may be a pasted error message.
func (x *Index) termsOf(query string) (terms []term) {
	query = query[:min(len(query), maxQuery)]
	var typed []text
	for words := wordsOf(query); len(words) > 0; {
		n := phraseLength(words)
		if n > 1 || !isFiller(words[0]) {
			typed = append(typed, textOf(strings.Join(words[:n], " ")))
		}
		words = words[n:]
	}
	for name := range strings.FieldsSeq(query) {
		if len(wordsOf(name)) > 1 && !strings.ContainsAny(name, "'’") {
			typed = append(typed, textOf(name))
		}
	}
	typed = typed[:min(len(typed), maxTerms)]
	if len(typed) > 0 && len(wordsOf(query)) >= minMessageWords {
		typed = append(typed, textOf(query))
	}
	for i, one := range typed {
		if !slices.Contains(typed[:i], one) {
			terms = append(terms, x.termOf(one))
		}
	}
	return terms
}

// termOf returns a word or a phrase with its synonyms.
func (x *Index) termOf(typed text) term {
	others := synonyms()[typed]
	if others == nil {
		others = x.completions(strings.TrimSpace(string(typed)))
	}
	t := term{{string(typed), 1}}
	for _, other := range others {
		if other != typed {
			t = append(t, phrase{string(other), synonymCloseness})
		}
	}
	return t
}

// completions returns a few words that begin with a stem, if no passage has that stem itself.
// "Auth" thus finds "authorise", whereas "port" does not find "portal".
func (x *Index) completions(prefix string) (found []text) {
	if len(prefix) < minPrefix || x.having[prefix] != nil {
		return nil
	}
	for stem := range x.having {
		if strings.HasPrefix(stem, prefix) {
			found = append(found, text(" "+stem+" "))
		}
	}
	slices.Sort(found)
	return found[:min(len(found), maxCompletions)]
}

// phraseLength returns how many of the first words belong together, as those of "log in" do.
func phraseLength(words []string) int {
	for n := min(len(words), maxPhraseWords); n > 1; n-- {
		if synonyms()[textOf(strings.Join(words[:n], " "))] != nil {
			return n
		}
	}
	return 1
}

var (
	//go:embed fillers.txt
	fillersFile string
	//go:embed synonyms.txt
	synonymsFile string
)

// isFiller reports whether a word says nothing about the subject of a question.
func isFiller(word string) bool { return fillers()[word] }

// isFillerStem reports whether a word of a [text] is the stem of a filler, as "mak" is of "make".
func isFillerStem(stem string) bool { return fillerStems()[stem] }

var (
	fillers     = sync.OnceValue(func() map[string]bool { return setOf(fillersFile) })
	fillerStems = sync.OnceValue(func() map[string]bool { return setOf(string(textOf(fillersFile))) })
)

func setOf(words string) map[string]bool {
	set := map[string]bool{}
	for word := range strings.FieldsSeq(words) {
		set[word] = true
	}
	return set
}

// synonyms maps the words that people type to those of the manual.
var synonyms = sync.OnceValue(func() map[text][]text {
	table := map[text][]text{}
	for line := range strings.Lines(synonymsFile) {
		typed, meant, found := strings.Cut(line, ":")
		if !found || strings.HasPrefix(line, "#") {
			continue
		}
		for from := range strings.SplitSeq(typed, ",") {
			key := textOf(from)
			for to := range strings.SplitSeq(meant, ",") {
				if !slices.Contains(table[key], textOf(to)) {
					table[key] = append(table[key], textOf(to))
				}
			}
		}
	}
	return table
})
