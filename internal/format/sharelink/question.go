package sharelink

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"mirnode/internal/base/lazyregexp"
	"mirnode/protocol"
)

// MaxMatches bounds the similar files that one link names.
const MaxMatches = 10

// Question is everything that a link asks. Whoever passes a link on, or makes anything of it, keeps this
// value whole. It has no content code and no file name. Anybody can write a link, so its matches are only
// the word of whoever has shared it.
//
// A link names each similar file by one statement about it, as like=ID. A suffix says how well the file
// matched, as in like=ID-part42, and a file with differences is also named as differs=ID.
type Question struct {
	ID      string // a file's SHA-256, or the ID of an assertion or a claim, in lower case
	Domain  string // the domain that leads the answer; "" for none
	Issuer  string // the ID of the issuer that leads the answer; "" for none
	Matches []Match
	Search  string // why copies were not searched for, as in package position; "" if nobody tried
	Extent  string // the part of the reader's file from which its codes were made, as in package extent
	Extras  string // what else the reader's recording holds, likewise
}

// Match is a file that resembles the one in question.
type Match struct {
	Statement string // the digits in the ID of an assertion about that file
	Outcome   string // how well it matched, and its tracks; package position writes and reads this text
	Differs   bool
}

// AssertionID returns the ID of the assertion that names the file.
func (m Match) AssertionID() string { return "assertion_" + m.Statement }

var (
	likeValue = lazyregexp.New(`^(?:assertion_)?(?P<statement>[0-9a-f]{0,65})(?P<outcome>[-~][\w~-]{0,600})?`)
	keywords  = lazyregexp.New(`^[a-z,-]{1,40}$`)
)

// ParseQuestion reads the query of a link to an ID. It ignores unknown parameters, because social networks
// add their own, and the punctuation after a link that ends a sentence. Call [Question.Check] before
// answering the result.
func ParseQuestion(id string, query url.Values) Question {
	value := func(name string) string { return cleaned(query.Get(name)) }
	q := Question{ID: id}
	if len(query) == 0 {
		return q
	}
	q.Domain, _ = protocol.ParseDomain(value("domain")) // it is "" after an error
	if issuer := value("issuer"); protocol.IsIssuerID(issuer) {
		q.Issuer = issuer
	}
	q.Search = keywords.FindString(value("search"))
	q.Extent = keywords.FindString(value("extent"))
	q.Extras = keywords.FindString(value("extras"))
	var differing []string
	for _, text := range query["differs"] {
		differing = append(differing, parseMatch(text).Statement)
	}
	for _, text := range query["like"] {
		m := parseMatch(text)
		m.Differs = slices.Contains(differing, m.Statement)
		q.Matches = append(q.Matches, m)
	}
	for _, statement := range differing {
		if !slices.ContainsFunc(q.Matches, func(m Match) bool { return m.Statement == statement }) {
			q.Matches = append(q.Matches, Match{}) // the link has lost its end, and Check says so
		}
	}
	slices.SortFunc(q.Matches, func(x, y Match) int {
		return cmp.Or(cmp.Compare(x.Statement, y.Statement), cmp.Compare(x.Outcome, y.Outcome))
	})
	q.Matches = slices.Compact(q.Matches)
	return q
}

func cleaned(value string) string { return strings.ToLower(strings.TrimRight(value, ".,;:!)]>\"'` ")) }

func parseMatch(value string) Match {
	parts := likeValue.FindStringSubmatch(cleaned(value)) // it matches any text
	return Match{Statement: parts[likeValue.SubexpIndex("statement")], Outcome: parts[likeValue.SubexpIndex("outcome")]}
}

// The errors of [Question.Check].
var (
	ErrCutOff  = errors.New("this link is cut off, or has been changed")
	ErrTooMany = fmt.Errorf("this link names more than %d similar files", MaxMatches)
)

// Check returns [ErrCutOff] or [ErrTooMany] for a question that cannot be answered. Leaving a match out
// instead could hide a denial.
func (q Question) Check() error {
	if len(q.Matches) > MaxMatches {
		return ErrTooMany
	}
	if slices.ContainsFunc(q.Matches, func(m Match) bool { return len(m.Statement) != 64 }) {
		return ErrCutOff
	}
	return nil
}

// IsOfClaim reports whether the question is about a claim.
func (q Question) IsOfClaim() bool { return strings.HasPrefix(q.ID, "claim_") }

// IsOfAssertion reports whether the question names its file by an assertion about it.
func (q Question) IsOfAssertion() bool { return strings.HasPrefix(q.ID, "assertion_") }

// Values returns the parameters of the question's link.
func (q Question) Values() url.Values {
	query := url.Values{}
	set := func(name, value string) {
		if value != "" {
			query.Set(name, value)
		}
	}
	set("domain", q.Domain)
	set("issuer", q.Issuer)
	set("search", q.Search)
	set("extent", q.Extent)
	set("extras", q.Extras)
	for _, m := range q.Matches {
		query.Add("like", m.Statement+m.Outcome)
		if m.Differs {
			query.Add("differs", m.Statement)
		}
	}
	return query
}

// Query returns the query of the question's link with its question mark, or "" if the ID is enough.
func (q Question) Query() string {
	if query := q.Values().Encode(); query != "" {
		return "?" + query
	}
	return ""
}

// String returns what follows /a/ or /proof/ in the question's links. [QuestionOf] reads it.
func (q Question) String() string { return q.ID + q.Query() }

// Link returns the link to the question's page. The site is a node's address without a final slash.
func (q Question) Link(site string) string { return site + "/a/" + q.String() }

var questionText = lazyregexp.New(`^((?:claim_|assertion_)?[0-9a-f]{64})(?:\?|$)`)

// QuestionOf reads the result of [Question.String].
func QuestionOf(text string) (_ Question, ok bool) {
	found := questionText.FindStringSubmatch(text)
	if found == nil {
		return Question{}, false
	}
	return QuestionIn(text, found[1]), true
}
