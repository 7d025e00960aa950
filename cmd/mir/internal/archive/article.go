package archive

import (
	"fmt"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"mirnode/client"
	"mirnode/internal/format/dateline"
	"mirnode/internal/format/sourcelink"
	"mirnode/protocol"
)

// Article is the page on which a file was published. It is the zero value for a file in a folder.
type Article struct {
	URL string `json:"url"` // it tells articles apart, and may contain a subscriber's token
	// Public is an address for the article that is known to be public, or "".
	Public    string `json:"public,omitzero"`
	Headline  string `json:"headline,omitzero"`
	Published string `json:"published,omitzero"` // as in 2013-03-14, or "" if it is not known
}

// Link returns the address that a statement may publish, or "" if there is none.
func (a Article) Link() string {
	link := a.Public
	if link == "" && !strings.Contains(a.URL, "?") {
		link = a.URL
	}
	if isGarbledAddress(link) {
		return ""
	}
	return link
}

// isGarbled reports whether a text has a replacement character or a byte that is not valid UTF-8.
func isGarbled(text string) bool { return strings.ContainsRune(text, utf8.RuneError) }

// isGarbledAddress reports whether an address has a replacement character, which may be escaped.
func isGarbledAddress(address string) bool {
	return isGarbled(address) || strings.Contains(strings.ToUpper(address), "%EF%BF%BD")
}

// Dated returns a context that begins with the day and the headline of the article, in plain words
// that every node shows to readers:
//
//	Published on 14 March 2013 in “The harbour reopens”. https://news.example/harbour
//
// The headline is shortened if it has to be, and is left out if it is garbled. The context stays as
// it is if the day is not known, or if the context has one already or has no room for it.
func (a Article) Dated(context string) string {
	const leastRoom, mostLetters = 20, 160 // for a headline
	day, err := time.Parse(time.DateOnly, a.Published)
	if err != nil || dateline.Find(context) != "" {
		return context
	}
	words := dateline.Words(day)
	room := protocol.MaxContext - utf8.RuneCountInString(words+". "+context)
	if room < 0 {
		return context
	}
	isUnsignable := func(r rune) bool { return unicode.IsControl(r) || unicode.Is(unicode.Bidi_Control, r) }
	headline := []rune(strings.Join(strings.FieldsFunc(a.Headline, isUnsignable), ""))
	room = min(room-utf8.RuneCountInString(" in “”"), mostLetters)
	if len(headline) > 0 && room >= leastRoom && !isGarbled(a.Headline) {
		if len(headline) > room {
			headline = append(headline[:room-1], '…')
		}
		words += " in “" + string(headline) + "”"
	}
	return strings.TrimSpace(words + ". " + context)
}

// lacksDate reports whether a file has a claim that could say when it was published, but does not.
func (r *run) lacksDate(f *file) bool {
	context := f.status.Context
	return r.Type == protocol.IssuedBy && f.status.Assertion != "" && f.picture.article.Dated(context) != context
}

// Redated is [Article.Dated] for the context of an earlier statement. A context that is only a link
// was written by a run, and may lead to a later article, so that link is replaced.
func (a Article) Redated(context string) string {
	if words, link := sourcelink.Split(context); words == "" || link == "" {
		if linked, err := sourcelink.Attach(words, a.Link()); err == nil && a.Dated(linked) != linked {
			return a.Dated(linked)
		}
	}
	return a.Dated(context)
}

// dateWrite returns the write that replaces a file's statement with one that has the date.
func (r *run) dateWrite(f *file) *write {
	w := &write{file: f, replaces: true}
	w.sign = func() (request writeRequest, err error) {
		request.AssertionID = f.status.Assertion
		request.Supersession, w.id, err = r.Signer.Redate(f.status.Assertion, f.picture.article)
		return request, err
	}
	w.done = func(result *client.WriteResult, err error) {
		if err != nil {
			r.fail(f, fmt.Errorf("its date cannot be added: %s", failure(f.name, err).Reason))
			return
		}
		f.status.Assertion = w.id
		f.created = true
		r.journal.addReceipt(result.Proven)
		r.settle(f, dated, "")
	}
	return w
}
