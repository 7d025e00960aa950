package sharelink

import (
	"slices"
	"strings"

	"mirnode/internal/base/lazyregexp"
)

// This file finds the question of a link that stands among other words.

var (
	pagePath = lazyregexp.New(`/(?:a|proof)/((?:assertion_)?[0-9a-f]{64})\?`)
	linkEnd  = lazyregexp.New(`#|/(?:a|proof)/(?:assertion_)?[0-9a-f]{64}`) // a fragment, or another link
)

const (
	// maxPieces is enough for the longest link at 60 characters to a line.
	maxPieces = 40
	// minLine is the length of the shortest line at which a mail program breaks a link.
	minLine = 20
	// maxWrappers is how many programs may have wrapped a link in their own.
	maxWrappers = 3
)

// QuestionIn returns the question of the link to an ID that stands in a text, such as a message. A mail
// program may have wrapped the link in its own, escaped it for HTML, or broken its lines. Without such a
// link, the question has only the ID. It is damaged if the text has only damaged links to the ID.
func QuestionIn(text, id string) Question {
	found := Question{ID: id}
	words := wordsOf(text)
	passed := "" // the words so far, without spaces, because a line may end within the ID
	for i, word := range words {
		passed = passed[max(0, len(passed)-len(id)+1):] + word
		parts := strings.Split(passed, id)
		for j := 1; j < len(parts); j++ {
			q := rejoined(id, parametersBefore(parts[j-1])+strings.Join(parts[j:], id), words[i+1:])
			if q.Damaged {
				found = q
			} else if q.Query() != "" {
				return q
			}
		}
	}
	return found
}

// QuestionsIn returns the question of each link in a text that leads to a page or a proof, and has a query.
func QuestionsIn(text string) (all []Question) {
	plain := strings.Join(wordsOf(text), "")
	for range maxWrappers {
		plain = Unescape(plain)
	}
	for _, found := range pagePath.FindAllStringSubmatch(plain, -1) {
		if !slices.ContainsFunc(all, func(q Question) bool { return q.ID == found[1] }) {
			all = append(all, QuestionIn(text, found[1]))
		}
	}
	return all
}

// SoleQuestionIn returns the question of a text's only link with a query, if that link names similar files
// or is damaged. The text's other digits and IDs may then belong to that query, and ask nothing themselves.
func SoleQuestionIn(text string) (_ Question, ok bool) {
	all := QuestionsIn(text)
	if len(all) != 1 || (len(all[0].Matches) == 0 && !all[0].Damaged) {
		return Question{}, false
	}
	return all[0], true
}

// wordsOf returns the words of a text in lower case, without the marks of a quoted email.
func wordsOf(text string) []string {
	isQuoteMark := func(word string) bool { return strings.Trim(word, ">") == "" }
	return slices.DeleteFunc(strings.Fields(strings.ToLower(text)), isQuoteMark)
}

// parametersBefore returns the query that comes before an ID, if the ID is the value of the parameter hash.
func parametersBefore(text string) string {
	if at := strings.LastIndex(text, "?"); at >= 0 && strings.HasSuffix(text, "&hash=") {
		return text[at:]
	}
	return ""
}

// rejoined returns the question of the text after a link's ID, together with those following words that
// continue it. A search box turns each line break into a space, so only the grammar tells the link's
// pieces from prose.
func rejoined(id, tail string, following []string) Question {
	best := parseTail(id, tail)
	for _, word := range following[:min(len(following), maxPieces)] {
		if strings.Contains(word, "/") {
			break // another link begins
		}
		tail += word
		if longer := parseTail(id, tail); longer.continues(best) {
			best = longer
		}
		if len(word) < minLine && !strings.ContainsAny(word, "&=") {
			break // only a link's last piece can be an ordinary word
		}
	}
	return best.Question
}

// parseTail reads the text after a link's ID. A link that is wrapped in another has its separators escaped.
func parseTail(id, tail string) parsedQuery {
	for i := 0; i < maxWrappers && strings.HasPrefix(tail, "%"); i++ {
		tail = Unescape(tail)
	}
	if end := linkEnd.FindStringIndex(tail); end != nil {
		tail = tail[:end[0]]
	}
	// What comes before the first separator still belongs to the ID.
	if at := strings.IndexAny(tail, "?&"); at >= 0 {
		return parseQuery(id, tail[at:])
	}
	return parseQuery(id, "")
}

// continues reports whether p is more of the same link than shorter, and not that link with prose after it.
// The added words must bring another parameter, mend the link, or add a field to an outcome. Words that only
// lengthen a whole value never count, because any number could follow "-crop", and any word a domain.
func (p parsedQuery) continues(shorter parsedQuery) bool {
	switch {
	case p.parameters != shorter.parameters:
		return p.parameters > shorter.parameters
	case p.Damaged || shorter.endsInName:
		return false
	default:
		return shorter.Damaged || p.outcomeFields() > shorter.outcomeFields()
	}
}

// outcomeFields counts the separators in the outcomes of a question's matches.
func (q Question) outcomeFields() (count int) {
	for _, m := range q.Matches {
		count += strings.Count(m.Outcome, "-") + strings.Count(m.Outcome, "~") + strings.Count(m.Outcome, "_")
	}
	return count
}
