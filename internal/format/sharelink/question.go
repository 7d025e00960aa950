package sharelink

import (
	"errors"
	"fmt"
	"net/url"
	"strings"

	"mirnode/internal/base/lazyregexp"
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
	Damaged bool   // the link has a parameter that cannot be read, so it cannot be answered
}

// Match is a file that resembles the one in question.
type Match struct {
	Statement string // the digits in the ID of an assertion about that file
	Outcome   string // how well it matched, and its tracks; package position gives this text its meaning
	Differs   bool
}

// AssertionID returns the ID of the assertion that names the file.
func (m Match) AssertionID() string { return "assertion_" + m.Statement }

// The errors of [Question.Check].
var (
	ErrDamaged = errors.New("this link is damaged: it is cut off, or has been changed")
	ErrTooMany = fmt.Errorf("this link names more than %d similar files", MaxMatches)
)

// Check returns [ErrDamaged] or [ErrTooMany] for a question that cannot be answered. Leaving a match out
// instead could hide a denial.
func (q Question) Check() error {
	if len(q.Matches) > MaxMatches {
		return ErrTooMany
	}
	if q.Damaged {
		return ErrDamaged
	}
	return nil
}

// IsOfClaim reports whether the question is about a claim.
func (q Question) IsOfClaim() bool { return strings.HasPrefix(q.ID, "claim_") }

// IsOfAssertion reports whether the question names its file by an assertion about it.
func (q Question) IsOfAssertion() bool { return strings.HasPrefix(q.ID, "assertion_") }

// Values returns the parameters of the question's link. The link of a damaged question is damaged too.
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
	if q.Damaged {
		query.Add("like", "")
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
	return ParseQuestion(found[1], text[len(found[0]):]), true
}
