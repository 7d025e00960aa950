package sharelink

import (
	"cmp"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"mirnode/internal/base/lazyregexp"
	"mirnode/protocol"
)

// This file is the grammar of a link's query. It accepts everything that any release has written, so
// a word may be added to it, but never removed.

// parameterNames has the parameters that a node puts into a link.
var parameterNames = []string{"differs", "domain", "extent", "extras", "issuer", "lang", "like", "search"}

const (
	matchPattern = `-(?:copy|related|layout|overlap|scene|still|crop\d{0,2}|part\d{1,2})`
	trackPattern = `~(?:frames|sound)_(?:no-difference|different|cropped|shared-part|unrelated|unknown|layout|unconfirmed)` +
		`(?:_(?:(?:count|share|changed|gap|\d+to)\d+|retimed|extended))*`
	// maxOutcome is the most bytes that an outcome has.
	maxOutcome = 600
)

var (
	wholeOutcome = lazyregexp.New(`^(?:` + matchPattern + `)?(?:` + trackPattern + `|~mirrored){0,3}$`)
	span         = lazyregexp.New(`_(?P<from>\d+)to(?P<to>\d+)`)
	wholeSearch  = lazyregexp.New(`^(?:complete|partial|failed|unsupported|skipped|unheard)$`)
	wholeExtent  = lazyregexp.New(`^(?:first-page|first-frame|one-picture|scene|frames)$`)
	wholeExtras  = lazyregexp.New(`^(?:hidden|subtitles)(?:,(?:hidden|subtitles))?$`)
	escapes      = lazyregexp.New(`(?:%[0-9a-fA-F]{2})+`)
)

// ParseQuestion reads the query of a link to an ID, as it stands in the link. It ignores unknown
// parameters, because social networks add their own. It also ignores whatever clings to the end of a value,
// such as a quotation mark or an emoji. Call [Question.Check] before answering the result.
func ParseQuestion(id, rawQuery string) Question { return parseQuery(id, rawQuery).Question }

// parsedQuery is a question, with the facts that tell how much of its link was read.
type parsedQuery struct {
	Question
	parameters int  // how many of a node's parameters the link has, readable or not
	endsInName bool // the link ends within the name of another one
}

func parseQuery(id, rawQuery string) parsedQuery {
	p := parsedQuery{Question: Question{ID: id}}
	if rawQuery == "" {
		return p
	}
	query, endsInName := parametersIn(rawQuery)
	p.endsInName = endsInName
	p.Damaged = endsInName
	for _, values := range query {
		p.parameters += len(values)
	}
	read := func(name string, cut func(string) string, isWhole func(string) bool) string {
		if !query.Has(name) {
			return ""
		}
		if value := cut(query.Get(name)); isWhole(value) {
			return value
		}
		p.Damaged = true
		return ""
	}
	p.Domain = read("domain", leadingDomain, isDomain)
	p.Issuer = read("issuer", leadingWord, protocol.IsIssuerID)
	p.Search = read("search", leadingWord, wholeSearch.MatchString)
	p.Extent = read("extent", leadingWord, wholeExtent.MatchString)
	p.Extras = read("extras", leadingList, wholeExtras.MatchString)
	p.readMatches(query["like"], query["differs"])
	return p
}

// readMatches sets the question's matches from the values of the parameters like and differs.
func (q *Question) readMatches(likes, differing []string) {
	for _, value := range likes {
		m, isWhole := parseMatch(value)
		q.Damaged = q.Damaged || !isWhole
		if m.Statement != "" {
			q.Matches = append(q.Matches, m)
		}
	}
	for _, value := range differing {
		m, isWhole := parseMatch(value)
		isNamed := false
		for i := range q.Matches {
			if q.Matches[i].Statement == m.Statement {
				q.Matches[i].Differs = true
				isNamed = true
			}
		}
		q.Damaged = q.Damaged || !isWhole || !isNamed // like comes later, so the link has lost its end
	}
	slices.SortFunc(q.Matches, func(x, y Match) int {
		return cmp.Or(cmp.Compare(x.Statement, y.Statement), cmp.Compare(x.Outcome, y.Outcome))
	})
	q.Matches = slices.Compact(q.Matches)
}

// parseMatch reads a statement's digits and an outcome. If the value is not whole, the match has as much
// as could be read.
func parseMatch(value string) (_ Match, isWhole bool) {
	value = strings.TrimPrefix(leadingWord(value), "assertion_")
	if len(value) < 64 || strings.TrimLeft(value[:64], "0123456789abcdef") != "" {
		return Match{}, false
	}
	m := Match{Statement: value[:64]}
	if !isOutcome(value[64:]) {
		return m, false
	}
	m.Outcome = value[64:]
	return m, true
}

func isOutcome(text string) bool {
	if len(text) > maxOutcome || !wholeOutcome.MatchString(text) {
		return false
	}
	for _, times := range span.FindAllStringSubmatch(text, -1) {
		from, _ := strconv.Atoi(times[span.SubexpIndex("from")]) // both have only digits
		to, _ := strconv.Atoi(times[span.SubexpIndex("to")])
		if to < from {
			return false
		}
	}
	return true
}

func isDomain(text string) bool {
	_, err := protocol.ParseDomain(text)
	return err == nil
}

// parametersIn returns a node's parameters in a query, in lower case. Unlike [url.ParseQuery], it never
// drops one for a stray percent sign or semicolon, because that parameter may name a denial.
func parametersIn(rawQuery string) (query url.Values, endsInName bool) {
	query = url.Values{}
	for _, part := range splitQuery(rawQuery) {
		part = strings.ToLower(Unescape(part))
		name, _, hasValue := strings.Cut(part, "=")
		endsInName = !hasValue && beginsName(leadingWord(name))
		if !slices.Contains(parameterNames, name) {
			continue
		}
		for _, inner := range splitQuery(part) { // some programs escape the separators too
			if name, value, ok := strings.Cut(inner, "="); ok && slices.Contains(parameterNames, name) {
				query.Add(name, value)
			}
		}
	}
	return query, endsInName
}

// splitQuery also splits at question marks, because some sites append their parameters with a second one.
func splitQuery(query string) []string {
	query = strings.ReplaceAll(query, "&amp;", "&")
	return strings.FieldsFunc(query, func(r rune) bool { return r == '&' || r == '?' })
}

// beginsName reports whether a text is the beginning of a parameter's name, or all of it.
func beginsName(text string) bool {
	return text != "" && slices.ContainsFunc(parameterNames, func(name string) bool { return strings.HasPrefix(name, text) })
}

// Unescape decodes the percent escapes in a text, and leaves any other percent sign as it is.
func Unescape(text string) string {
	if !strings.Contains(text, "%") {
		return text
	}
	return escapes.ReplaceAllStringFunc(text, func(escaped string) string {
		plain, _ := url.PathUnescape(escaped) // the pattern matches only valid escapes
		return plain
	})
}

// leadingWord returns a value without the text that clings to its end.
func leadingWord(value string) string { return strings.TrimRight(leading(value, "-_~"), "-_~") }

// leadingList is like leadingWord, for words with commas between them.
func leadingList(value string) string { return strings.TrimRight(leading(value, ","), ",") }

// leadingDomain is like leadingWord, for a domain, which a full stop or an ellipsis may follow.
func leadingDomain(value string) string {
	domain, _, _ := strings.Cut(leading(value, "-."), "..")
	return strings.TrimSuffix(domain, ".")
}

// leading returns the beginning of a text that has only small ASCII letters, digits and the given marks.
func leading(text, marks string) string {
	rest := strings.TrimLeft(text, "abcdefghijklmnopqrstuvwxyz0123456789"+marks)
	return text[:len(text)-len(rest)]
}
