package sharelink

import (
	"net/url"
	"slices"
	"strings"

	"mirnode/internal/base/lazyregexp"
)

// This file finds the question of a link that stands among other words.

// QuestionIn returns the question of the link to an ID that stands in a text, such as a message. A mail
// program may have wrapped the link in its own, escaped it for HTML, or broken its lines. Without such a
// link, the question has only the ID.
func QuestionIn(text, id string) Question {
	words := wordsOf(text)
	for i, word := range words {
		rest := words[i+1:]
		if len(rest) > 0 && !strings.Contains(word, id) && !strings.Contains(rest[0], id) {
			word, rest = word+rest[0], rest[1:] // the line may end within the ID
		}
		if !strings.Contains(word, id) {
			continue
		}
		if q := rejoined(id, word, rest); q.Query() != "" {
			return q
		}
	}
	return Question{ID: id}
}

var pagePath = lazyregexp.New(`/(?:a|proof)/((?:assertion_)?[0-9a-f]{64})\?`)

// QuestionsIn returns the question of each link in a text that leads to a page or a proof, and has a query.
func QuestionsIn(text string) (all []Question) {
	for _, found := range pagePath.FindAllStringSubmatch(strings.Join(wordsOf(text), ""), -1) {
		if !slices.ContainsFunc(all, func(q Question) bool { return q.ID == found[1] }) {
			all = append(all, QuestionIn(text, found[1]))
		}
	}
	return all
}

// wordsOf returns the words of a text in lower case, and without the escapes of links and of HTML.
func wordsOf(text string) []string {
	if unescaped, err := url.PathUnescape(text); err == nil {
		text = unescaped
	}
	return strings.Fields(strings.ReplaceAll(strings.ToLower(text), "&amp;", "&"))
}

// rejoined returns the question of a link, together with those following words that continue it. A search
// box turns each line break into a space, so only their characters tell the link's pieces from prose.
func rejoined(id, link string, following []string) Question {
	q := ParseQuestion(id, parametersIn(link))
	for _, word := range following[:min(len(following), maxPieces)] {
		if strings.Contains(word, "/") || (q.Check() == nil && !continues(link, word)) {
			break
		}
		link += word
		q = ParseQuestion(id, parametersIn(link))
	}
	return q
}

// maxPieces is enough for the longest link at 60 characters to a line.
const maxPieces = 40

var (
	openEnd     = lazyregexp.New(`[?&=~_-]$`)
	inOutcome   = lazyregexp.New(`like=[0-9a-f]{64}[-~][\w~-]*$`)
	hasFigure   = lazyregexp.New(`\d`)
	onlyInLinks = lazyregexp.New(`[&=~_]|^[?-]\w`)
)

// continues reports whether a word is the next piece of a link that would make sense without it. A last
// piece that has only letters cannot be told from a word, and is lost.
func continues(link, word string) bool {
	return openEnd.MatchString(link) || onlyInLinks.MatchString(word) ||
		(inOutcome.MatchString(link) && hasFigure.MatchString(word))
}

// parametersIn returns the parameters of a link, and those of any link that it wraps.
func parametersIn(link string) url.Values {
	link, _, _ = strings.Cut(link, "#")
	query, _ := url.ParseQuery(strings.ReplaceAll(link, "?", "&")) // it keeps those that are well-formed
	return query
}
