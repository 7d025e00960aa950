// Package pages makes the pages that need no account: look-up, share, saved proof, badge, status and manual. It turns
// values into bytes; package api serves them. Templates are in html, scripts in js, and texts in package words. All
// functions are safe for concurrent use.
package pages

import (
	"bytes"
	"embed"
	"encoding/json"
	"html/template"
	"strings"
	"sync"
	"unicode/utf8"

	"mirnode/internal/format/language"
	"mirnode/internal/reading/words"
)

//go:generate go run ./internal/bundle

//go:embed html js/*.js bundles static
var embedded embed.FS

// Policy is the content security policy that every page needs.
const Policy = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; " +
	"base-uri 'none'; form-action 'self'; frame-ancestors 'none'"

// FilePolicy is the policy with which a node serves the pages. It adds what those need that take a
// reader's files: playing a chosen video, and being a target for sharing.
const FilePolicy = Policy + "; media-src blob:; manifest-src 'self'"

// Site is what every page says of its node.
type Site struct {
	Name     string
	URL      string // the base of links to pass on, without a final slash
	Network  string
	Contact  string // a mailto: or https: address; "" for none
	TipLine  string // like Contact, for readers who have found nothing
	Accounts bool
	IsMirror bool            // the node has no domain, so URL is that of a public node
	Lang     language.Choice // the zero value means English, without a switch
	// OutOfDate is the warning of a node that is out of date, in that language, and otherwise "". It is for
	// pages without an answer, since an answer has its own cautions.
	OutOfDate string
}

func (s Site) shownIn() *language.Language { return s.Lang.Shown() }

// Page is one of the types below.
type Page interface{ template() string }

// Lookup is the front page.
type Lookup struct {
	Site
	Wrong  string  // what was searched for, if it did not lead to one page
	Answer *Answer // what there is to say about that; nil for nothing
	// Examples has the file names of the pictures that the page offers, each at /static/example-NAME.
	// It is nil for none, and a pointer so that a Lookup stays comparable.
	Examples *[]string
}

// Refusal says why there is no page.
type Refusal struct {
	Site
	Message, Hint string
	LacksRecord   bool // the node has not found a record, so it matters whether it is out of date
}

func (Lookup) template() string  { return "lookup.html" }
func (Refusal) template() string { return "refused.html" }

// scriptTexts has the beginnings of the keys whose texts the pages' scripts can use.
var scriptTexts = []string{
	"js.", "format.", "says.", "caution.", "speaker.", "event.", "fact.dated.by", "fact.recorded",
	"fact.subject", "state.claim.caveat", "state.unconfirmed.caveat", "claim.", "share.how",
}

var templates = language.Cached(TemplatesIn)

// TemplatesIn returns a new set of the templates in a language, to which package portal adds its own.
func TemplatesIn(l *language.Language) *template.Template {
	scriptWords := sync.OnceValue(func() string {
		texts, _ := json.Marshal(words.In(l).With(scriptTexts...)) // strings
		return string(texts)
	})
	return template.Must(template.New("").Funcs(template.FuncMap{
		"t": words.In(l).Text, "english": words.Text, "time": l.Time, "scriptWords": scriptWords,
		"direction": func() string { return l.Direction }, "languages": language.All, "inLanguage": language.Link,
		"characters": utf8.RuneCountInString, "withoutScheme": withoutScheme,
		"searchText": func(a *Answer, suffix string) string { return a.text(l, suffix) },
		"list":       func(values ...any) []any { return values }, "fullStop": fullStop,
		"example":      func(name string) example { return exampleOf(l, name) },
		"previewWidth": func() int { return previewWidth }, "previewHeight": func() int { return previewHeight },
	}).Funcs(directoryFuncs).ParseFS(embedded, "html/*.html"))
}

// fullStop ends an error's message like a sentence. The style sheet capitalises its first letter.
func fullStop(message string) string {
	if message == "" || strings.HasSuffix(message, ".") || strings.HasSuffix(message, "?") {
		return message
	}
	return message + "."
}

// Append appends a page's HTML.
func Append(b []byte, p Page) ([]byte, error) {
	in := language.English
	if site, hasSite := p.(interface{ shownIn() *language.Language }); hasSite {
		in = site.shownIn()
	}
	out := bytes.NewBuffer(b)
	err := templates(in).ExecuteTemplate(out, p.template(), p)
	return out.Bytes(), err
}
