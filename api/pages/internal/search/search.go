// Package search finds the passages of the manual that answer a question.
//
// A query becomes a few terms, each of which is a word's stem with its synonyms (query.go). Every
// passage that has one of them is ranked with BM25: a rare term counts for more than a common one,
// further mentions count for less and less, and a long passage gains nothing from its length. A
// passage also gains if its heading, one of its sentences or one of its phrasings says what was
// asked (rank.go). The phrasings are in phrasings.txt, which works like a book's index: it says in
// everyday words what each section answers.
//
// If a question misses, first check that a section really answers it, and improve the manual if none
// does. Then add a short phrasing under that section's address in phrasings.txt, in words that other
// people would use too. Use synonyms.txt only for a word that stands for one of ours throughout the
// manual, as "photo" does for "picture". Do not change the weights for one question.
package search

import (
	"cmp"
	"slices"
	"strings"
)

const (
	maxResults = 20
	maxExcerpt = 40 // words
)

// Passage is the text under one heading.
type Passage struct {
	Link       string   // the address of the heading
	Page       string   // the title of the page
	Heading    string   // empty for the beginning of a page
	Paragraphs []string // plain text; a row of a table counts as a paragraph
	Background bool     // the passage is written for implementers, so others come first
	// Symptoms are the error codes and problems for which the passage is the place to start. Each is
	// part of a paragraph.
	Symptoms []string
	// Aliases are the passage's other names: the texts of links to it, and the terms that it defines.
	Aliases []string
	// Phrasings say in everyday words what the passage answers. They are never part of a result.
	Phrasings []string
}

// Result is a passage that matches a query.
type Result struct {
	Link, Page, Heading string
	Excerpt             string // plain text
}

// Index holds passages for searching. The zero value is empty. Once all passages have been added,
// it is safe for concurrent use.
type Index struct {
	entries []entry
	having  map[string][]int // for each stem, the positions of the entries that have it
	words   int              // in the paragraphs of all entries
}

// entry is a passage with its texts in the form in which they are searched.
type entry struct {
	Passage
	page, heading         text
	paragraphs, sentences []text
	symptoms, aliases     []text
	phrasings             []text
	words                 int // in its paragraphs
}

// Add adds a passage. Among equally good results, those that were added first come first.
func (x *Index) Add(p Passage) {
	e := entry{
		Passage:    p,
		page:       textOf(p.Page),
		heading:    textOf(cmp.Or(p.Heading, p.Page)),
		paragraphs: textsOf(p.Paragraphs),
		symptoms:   textsOf(p.Symptoms),
		aliases:    textsOf(p.Aliases),
		phrasings:  textsOf(p.Phrasings),
	}
	for _, paragraph := range p.Paragraphs {
		e.words += len(wordsOf(paragraph))
		sentences := strings.Split(strings.ReplaceAll(paragraph, "\n", " "), ". ")
		e.sentences = append(e.sentences, textsOf(sentences)...)
	}
	if x.having == nil {
		x.having = map[string][]int{}
	}
	position := len(x.entries)
	for _, one := range slices.Concat([]text{e.page, e.heading}, e.paragraphs, e.aliases, e.phrasings) {
		for stem := range strings.FieldsSeq(string(one)) {
			if list := x.having[stem]; len(list) == 0 || list[len(list)-1] != position {
				x.having[stem] = append(list, position)
			}
		}
	}
	x.entries = append(x.entries, e)
	x.words += e.words
}

// Find returns up to 20 passages that contain a word of the query or a synonym, with the best first.
// Case, punctuation, common English endings and words such as "which" do not matter. Only the
// query's first twelve terms and first 200 bytes count.
func (x *Index) Find(query string) (results []Result) {
	matches := x.rank(x.termsOf(query))
	for _, m := range matches[:min(len(matches), maxResults)] {
		results = append(results, Result{m.Link, m.Page, m.Heading, m.excerpt()})
	}
	return results
}

// excerpt returns the part of the best paragraph in which the first term occurs.
func (m *match) excerpt() string {
	if len(m.Paragraphs) == 0 {
		return ""
	}
	words := strings.Fields(m.Paragraphs[m.bestParagraph()])
	first := slices.IndexFunc(words, func(word string) bool {
		_, count := m.termsIn(textOf(word))
		return count > 0
	})
	start := max(0, min(first-maxExcerpt/2, len(words)-maxExcerpt))
	end := min(len(words), start+maxExcerpt)
	excerpt := strings.Join(words[start:end], " ")
	if start > 0 {
		excerpt = "… " + excerpt
	}
	if end < len(words) {
		excerpt += " …"
	}
	return excerpt
}
