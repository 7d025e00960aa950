package pages

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"html/template"
	"slices"
	"sync"
	"time"

	"mirnode/assertions/proof"
	"mirnode/internal/reading/inquiry"
	"mirnode/internal/reading/position"
	"mirnode/internal/reading/words"
	"mirnode/protocol"
)

// Saved is a proof as one file, which verifies itself without a network. It shows the answer of its page,
// but its check covers only the signed records.
type Saved struct {
	Share
	Data *proof.Saved
	Time time.Time
	// Kept has the page's statements whose records are in Data.
	Kept []KeptStatement
	// Hidden is the caution about statements that the proof lacks, or "".
	Hidden string
	// Apart means that the answer rests on more than those records: on a match, a search, the node's
	// coverage, or a statement that the proof lacks.
	Apart bool
	// Values has the names and values in a claim's signed metadata.
	Values []words.Fact
}

// KeptStatement is a statement in a saved proof.
type KeptStatement struct {
	words.Statement
	OtherFile   string // the hash of its file, if that only resembles the file in question
	HasSentence bool   // the answer above has its cautions already
}

// NewSaved returns the proof of a page. data has the records with the IDs in proved, and gets the question.
func NewSaved(page Share, answer *inquiry.Answer, data *proof.Saved, proved []string, now time.Time) Saved {
	s := Saved{Share: page, Data: data, Time: now, Apart: answer.Coverage.OutOfDate()}
	for i, statement := range page.Statements {
		s.Kept = append(s.Kept, KeptStatement{Statement: statement, HasSentence: i < page.Named})
	}
	for _, like := range page.Alike {
		s.Kept = append(s.Kept, KeptStatement{Statement: like.Plain, OtherFile: like.Hash})
	}
	listed := len(s.Kept)
	s.Kept = slices.DeleteFunc(s.Kept, func(k KeptStatement) bool { return !slices.Contains(proved, k.ID) })
	if len(s.Kept) < listed || page.Cursor != "" {
		s.Hidden = words.Text("saved.hidden")
	}
	if file := answer.File; file == nil {
		s.Values = words.ClaimValues(answer.Claim.Signed)
	} else {
		isUnproved := func(said *position.Said) bool { return !slices.Contains(proved, said.Assertion.ID) }
		if slices.ContainsFunc(file.Grounds(), isUnproved) {
			s.Hidden, s.Apart = words.Text("saved.hidden.named"), true
		}
		s.Apart = s.Apart || file.Incomplete || page.OfCopy() || file.Search == position.SearchFailed
	}
	data.Question = answer.Question.String()
	if answer.Coverage.OutOfDate() || (answer.File != nil && answer.File.Incomplete) {
		data.Coverage = answer.Coverage
	}
	return s
}

// inline is what each saved proof has in place of links.
type inline struct {
	Script template.JS
	Style  template.CSS
	Policy string // allows those two, and nothing else
}

var savedInline = sync.OnceValue(func() inline {
	script, style := read("bundles/saved.js"), read("static/site.css")+read("html/saved.css")
	hash := func(text string) string {
		sum := sha256.Sum256([]byte(text))
		return base64.StdEncoding.EncodeToString(sum[:])
	}
	policy := fmt.Sprintf("default-src 'none'; script-src 'sha256-%s'; style-src 'sha256-%s'; base-uri 'none'",
		hash(script), hash(style))
	return inline{template.JS(script), template.CSS(style), policy} //nolint:gosec // embedded files
})

type savedPage struct {
	Saved
	inline
	Records template.JS
	QR      template.HTML
	Keys    map[string][]string
}

func (savedPage) template() string { return "saved.html" }

// Append appends the file.
func (s Saved) Append(b []byte) ([]byte, error) {
	records, err := json.MarshalIndent(s.Data, "", " ")
	if err != nil {
		return b, err
	}
	code, err := s.AppendQR(nil)
	if err != nil {
		return b, err
	}
	//nolint:gosec // encoding/json escapes "<", and the code has only numbers
	p := savedPage{s, savedInline(), template.JS(records), template.HTML(code), map[string][]string{}}
	for domain := range s.Data.Keys {
		keys, _ := s.Data.KeysOf(domain) // it never fails
		for _, key := range keys {
			p.Keys[domain] = append(p.Keys[domain], protocol.EncodePublicKey(key.Public))
		}
	}
	page, err := Append(nil, p)
	return append(b, proof.WithChecksum(string(page))...), err
}
