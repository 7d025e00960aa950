// Package search finds passages of the manual. The manual is about a megabyte of text that never
// changes while a node runs, so a search simply reads all of it.
package search

import (
	"cmp"
	"slices"
	"strings"
	"unicode"
)

const (
	maxQuery   = 200 // bytes of a query that are read
	maxTerms   = 8
	maxResults = 20
	maxExcerpt = 40 // words

	symptomPoints = 15 // for each term: as much as its mentions, a heading and a title can give
)

// Passage is the text under one heading.
type Passage struct {
	Link       string   // the address of the heading
	Page       string   // the title of the page
	Heading    string   // empty for the beginning of a page
	Paragraphs []string // plain text; a row of a table counts as a paragraph
	Background bool     // the passage is written for implementers, so others come first
	// Symptoms are the error codes and problems for which the passage is the place to start.
	Symptoms []string
}

// Result is a passage that matches a query.
type Result struct {
	Link, Page, Heading string
	Excerpt             string // plain text
}

// Index holds passages for searching. The zero value is empty. Once all passages have been added,
// it is safe for concurrent use.
type Index struct{ entries []entry }

// entry is a passage with its texts in the form that [normalise] returns.
type entry struct {
	Passage
	page, heading, body string
}

// Add adds a passage. Among equally good results, those that were added first come first.
func (x *Index) Add(p Passage) {
	x.entries = append(x.entries, entry{
		Passage: p,
		page:    normalise(p.Page),
		heading: normalise(cmp.Or(p.Heading, p.Page)),
		body:    normalise(strings.Join(p.Paragraphs, " ")),
	})
}

// Find returns up to 20 passages that contain every word of the query, with the best first. If there
// are none, it returns those that contain the most words. Case, punctuation and common English endings
// do not matter. Only the query's first eight words and first 200 bytes count.
func (x *Index) Find(query string) []Result {
	terms := termsOf(query)
	type match struct {
		*entry
		score int
	}
	var matches []match
	most := 1
	for i := range x.entries {
		found, score := x.entries[i].score(terms)
		if found > most {
			matches, most = nil, found
		}
		if found == most {
			matches = append(matches, match{&x.entries[i], score})
		}
	}
	slices.SortStableFunc(matches, func(a, b match) int { return b.score - a.score })
	var results []Result
	for _, m := range matches[:min(len(matches), maxResults)] {
		results = append(results, Result{m.Link, m.Page, m.Heading, excerpt(m.Paragraphs, terms)})
	}
	return results
}

// score returns how many terms the passage has, and how well it matches them. A heading counts for more
// than any number of mentions, so that long passages do not always win.
func (e *entry) score(terms []string) (found, score int) {
	for _, term := range terms {
		points := min(strings.Count(e.body, term), 4)
		if strings.Contains(e.heading, term) {
			points += 8
		}
		if strings.Contains(e.page, term) {
			points += 3
		}
		if points > 0 {
			found++
		}
		score += points
	}
	if e.Background {
		return found, score
	}
	if slices.ContainsFunc(e.Symptoms, func(symptom string) bool { return describes(terms, symptom) }) {
		score += symptomPoints * len(terms)
	}
	return found, 2 * score
}

// describes reports whether a symptom has all the terms. A single word, such as "key", names a topic
// rather than a problem, unless it is a number such as 503. An error code such as KEY_EXPIRED counts as
// several words.
func describes(terms []string, symptom string) bool {
	query := strings.Join(terms, "")
	isTopic := strings.Count(query, " ") <= 1 && strings.ContainsFunc(query, unicode.IsLetter)
	return !isTopic && countTerms(symptom, terms) == len(terms)
}

// normalise returns the words of a text in lower case, each after a space. A term that begins with
// a space therefore matches only at the beginning of a word.
func normalise(text string) string {
	separates := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }
	return " " + strings.Join(strings.FieldsFunc(strings.ToLower(text), separates), " ")
}

// fillers are the words of a question that say nothing about its subject.
var fillers = strings.Fields("a an can do does how i is my of our the to what")

// termsOf returns the normalised stems of a query's words. A word such as peers.quorum stays one
// term, whose parts must follow each other.
func termsOf(query string) (terms []string) {
	for word := range strings.FieldsSeq(query[:min(len(query), maxQuery)]) {
		term := normalise(word)
		if term != " " && !slices.Contains(fillers, term[1:]) && len(terms) < maxTerms {
			terms = append(terms, stem(term))
		}
	}
	return terms
}

// stem removes an ending, so that "erase", "erased" and "erasure" find each other.
func stem(term string) string {
	for _, ending := range []string{"ures", "ure", "ing", "ed", "es", "e", "s"} {
		if rest, ok := strings.CutSuffix(term, ending); ok && len(rest) >= len(" key") {
			return rest
		}
	}
	return term
}

// excerpt returns the part of the paragraph with the most terms in which the first of them occurs.
func excerpt(paragraphs, terms []string) string {
	var words []string
	most := -1
	for _, paragraph := range paragraphs {
		if found := countTerms(paragraph, terms); found > most {
			words, most = strings.Fields(paragraph), found
		}
	}
	first := slices.IndexFunc(words, func(word string) bool { return countTerms(word, terms) > 0 })
	start := max(0, min(first-maxExcerpt/2, len(words)-maxExcerpt))
	end := min(len(words), start+maxExcerpt)
	text := strings.Join(words[start:end], " ")
	if start > 0 {
		text = "… " + text
	}
	if end < len(words) {
		text += " …"
	}
	return text
}

func countTerms(text string, terms []string) (found int) {
	text = normalise(text)
	for _, term := range terms {
		if strings.Contains(text, term) {
			found++
		}
	}
	return found
}
