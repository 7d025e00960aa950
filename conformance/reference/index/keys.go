package index

import (
	"bytes"
	"encoding/json"
	"regexp"
	"slices"
	"unicode/utf8"
)

var spaces = map[string]byte{"artifact": 1, "assertion": 2, "issuer": 3}

// Key returns the key of a name in a space.
func Key(space, name string) Hash {
	lower := []byte(name)
	for i, c := range lower {
		if 'A' <= c && c <= 'Z' {
			lower[i] = c - 'A' + 'a'
		}
	}
	sum := hash([]byte("mir-index-key/v1\n"+space+"\n"), lower)
	return Hash(append([]byte{spaces[space]}, sum[:]...))
}

// filings has the members that each kind is filed under, with their spaces.
var filings = map[string][]struct{ member, space string }{
	"assertion":             {{"artifactHash", "artifact"}, {"supersedes", "assertion"}},
	"revocation":            {{"assertionId", "assertion"}},
	"direct-revocation":     {{"assertionId", "assertion"}},
	"issuer":                {{"id", "issuer"}},
	"issuer-key-revocation": {{"issuerId", "issuer"}},
	"issuer-move":           {{"issuerId", "issuer"}, {"to", "issuer"}},
}

// Covers reports whether entries of a kind are indexed.
func Covers(kind string) bool { return filings[kind] != nil }

// Keys returns the distinct keys of a record.
func Keys(kind string, body []byte) (keys []Hash) {
	members := textMembers(body)
	if kind != "issuer" {
		members = textMembers([]byte(members["payload"]))
	}
	for _, filing := range filings[kind] {
		name := members[filing.member]
		if key := Key(filing.space, name); name != "" && !slices.Contains(keys, key) {
			keys = append(keys, key)
		}
	}
	return keys
}

// The bounds of a body or a payload.
const (
	maxBytes  = 16_384
	maxLevels = 8
	maxValues = 1_024
)

// textMembers returns the members of a document that are strings of valid Unicode.
func textMembers(document []byte) map[string]string {
	if len(document) > maxBytes || !json.Valid(document) {
		return nil
	}
	r := &reader{document: document, tokens: json.NewDecoder(bytes.NewReader(document)), members: map[string]string{}}
	r.tokens.UseNumber()
	if r.value(0); r.broken || r.values > maxValues {
		return nil
	}
	return r.members
}

// reader walks through valid JSON.
type reader struct {
	document []byte
	tokens   *json.Decoder
	values   int
	broken   bool              // it is too deep, or has a name twice
	members  map[string]string // of the outermost object
}

// spelling is a string that is not valid Unicode, as the document has it.
type spelling string

// escapes matches a surrogate pair, a lone surrogate, or any other escape.
var escapes = regexp.MustCompile(`(?i)\\ud[89ab]..\\ud[c-f]..|(?P<lone>\\ud[89a-f]..)|\\.`)

func (r *reader) token() json.Token {
	start := r.tokens.InputOffset()
	token, _ := r.tokens.Token() // the document is valid
	if _, isString := token.(string); !isString {
		return token
	}
	literal := r.document[start:r.tokens.InputOffset()]
	literal = literal[bytes.IndexByte(literal, '"'):]
	lone := func(match [][]byte) bool { return match[escapes.SubexpIndex("lone")] != nil }
	if !utf8.Valid(literal) || slices.ContainsFunc(escapes.FindAllSubmatch(literal, -1), lone) {
		return spelling(literal)
	}
	return token
}

// value reads a value inside so many objects and arrays, and returns its first token.
func (r *reader) value(level int) json.Token {
	r.values++
	first := r.token()
	if _, container := first.(json.Delim); !container {
		return first
	}
	r.broken = r.broken || level >= maxLevels
	for seen := map[json.Token]bool{}; r.tokens.More(); {
		if first == json.Delim('[') {
			r.value(level + 1)
			continue
		}
		name := r.token()
		r.broken, seen[name] = r.broken || seen[name], true
		text, _ := r.value(level + 1).(string)
		if name, valid := name.(string); valid && level == 0 {
			r.members[name] = text
		}
	}
	r.token()
	return first
}
