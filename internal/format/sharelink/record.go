package sharelink

import (
	"net/url"
	"strings"

	"mirnode/internal/base/lazyregexp"
)

// A Record is a claim or an assertion that somebody has named by its ID, or by a link.
type Record struct {
	ID   string // claim_ or assertion_, and 64 hex digits in lower case
	Site string // the address of the link's node; "" if the ID was given by itself
	// Query is that of the link's [Question], with its question mark, or "".
	Query string
}

// Question returns all that the record's link asks.
func (r Record) Question() Question { return QuestionIn(r.ID+r.Query, r.ID) }

// IsClaim reports whether the record is a claim. Otherwise it is an assertion.
func (r Record) IsClaim() bool { return strings.HasPrefix(r.ID, "claim_") }

const idPattern = `(?P<id>(?:claim|assertion)_[0-9a-fA-F]{64})`

var (
	bareID = lazyregexp.New(`^(?i)` + idPattern + `$`)
	// recordPath matches the path of a record's page, proof or JSON, also at the end of a sentence.
	recordPath = lazyregexp.New(`^(?P<prefix>.*)/(?:a|proof|claims|assertions)/` + idPattern + `\b`)
)

// ParseRecord reads the ID of a claim or an assertion, or an HTTP link to one. Brackets and punctuation
// around it are ignored, and the link may be wrapped in that of a mail program. A link with a user name
// names no record, because its host is easy to misread.
func ParseRecord(text string) (record Record, found bool) {
	text = strings.Trim(text, " \t\r\n<>()[]\"'.,;")
	if bareID.MatchString(text) {
		return Record{ID: strings.ToLower(text)}, true
	}
	link, err := url.Parse(text)
	if err != nil || (link.Scheme != "https" && link.Scheme != "http") || link.Host == "" || link.User != nil {
		return Record{}, false
	}
	parts := recordPath.FindStringSubmatch(link.Path)
	if parts == nil {
		return ParseRecord(link.Query().Get("url"))
	}
	site := url.URL{Scheme: link.Scheme, Host: link.Host, Path: parts[1]}
	id := strings.ToLower(parts[2])
	return Record{ID: id, Site: site.String(), Query: ParseQuestion(id, link.RawQuery).Query()}, true
}

// idInText matches an ID among other words, and the letters that make it too long or a file's name.
var idInText = lazyregexp.New(`(?:^|[^0-9a-z])` + idPattern + `(?P<more>\.?[0-9a-z])?`)

// FindRecords returns the parts of a message that name records, for [ParseRecord], and one for each record. That is
// a link if the message has an intact one, and otherwise the ID, even if a mail program has escaped or wrapped it.
func FindRecords(text string) (names []string) {
	seen := map[string]bool{}
	add := func(name string) {
		if record, found := ParseRecord(name); found && !seen[record.ID] {
			seen[record.ID] = true
			names = append(names, name)
		}
	}
	words := strings.Fields(strings.ReplaceAll(text, "`", " "))
	for _, word := range words {
		add(word)
	}
	for _, candidate := range []string{text, strings.Join(words, "")} {
		for _, parts := range idInText.FindAllStringSubmatch(strings.ToLower(Unescape(candidate)), -1) {
			if parts[2] == "" {
				add(parts[1])
			}
		}
	}
	return names
}
