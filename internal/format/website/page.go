package website

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"net/url"
	"strings"
	"time"

	"golang.org/x/net/html"

	"mirnode/internal/base/lazyregexp"
)

// Page is what a page says about its article.
type Page struct {
	Kind      Kind      `json:"kind"`
	Headline  string    `json:"headline,omitzero"`
	Published string    `json:"published,omitzero"` // as in 2013-03-14; "" if it is not stated, or in doubt
	InDoubt   bool      `json:"inDoubt,omitzero"`   // the page states dates that contradict each other
	Canonical string    `json:"canonical,omitzero"` // the address of the original article, if the page names one
	Pictures  []Picture `json:"pictures,omitempty"`
}

// Kind says whether a page is an article.
type Kind string

// The values of [Kind].
const (
	Article  Kind = "article"
	Wall     Kind = "wall"     // it asks for consent, a login or a proof that the reader is a person
	Unlisted Kind = "unlisted" // it is no article, and asks search engines to ignore it
	Other    Kind = "other"    // such as a front page or a gallery
)

// articleLetters is how much prose makes a page an article even if its markup does not say so.
const articleLetters = 400

var wallWords = lazyregexp.New(`(?i)consent|cookie|captcha|paywall|\b(log|sign)[ -]?in\b|subscribe|` +
	`your (privacy|choices)|before you continue|just a moment|access denied|attention required|` +
	`are you (a )?(human|robot)|` +
	`(under|for) maintenance|^maintenance$|enable javascript|zustimm|einwillig|anmeld|connexion|toestemming|privacy-?gate`)

// NamesWall reports whether an address is named like a page that asks for consent or a login.
func NamesWall(address string) bool { return wallWords.MatchString(address) }

// ParsePage reads the page that was found at an address. It leaves out the pictures that surround
// the article, such as logos, advertisements and the teasers of other articles. contentType is the
// header's value, which may name the encoding, and fetched is when the site sent the page. The error
// says why the page cannot be parsed. A page that declares no encoding is read as UTF-8, and its texts
// have U+FFFD in place of any invalid bytes.
func ParsePage(content []byte, contentType string, at *url.URL, fetched time.Time) (*Page, error) {
	if len(bytes.TrimSpace(content)) == 0 {
		return nil, errors.New("the page is empty")
	}
	d, err := parseDocument(decodePage(content, contentType), at, at)
	if err != nil {
		return nil, fmt.Errorf("the page cannot be parsed: %w", err)
	}
	d.findArticle()
	page := &Page{Headline: d.headlineText(), Canonical: d.canonical, Kind: d.kind()}
	page.Published, page.InDoubt = d.published(fetched)
	page.Pictures = d.withDeclared(d.pictures())
	d.readDetached(page.Pictures)
	return page, nil
}

// document is a parsed page, or the HTML in a feed's item.
type document struct {
	declared
	page    *url.URL
	base    *url.URL // of relative addresses
	root    *html.Node
	extents map[*html.Node]*extent

	headline *html.Node // nil if the page has none
	body     *html.Node // holds most of the article's prose
	frame    *html.Node // the <article> around the body, or else the body
}

func parseDocument(content io.Reader, at, base *url.URL) (*document, error) {
	// Without scripts, the parser also reads the pictures that a page loads lazily.
	root, err := html.ParseWithOptions(content, html.ParseOptionEnableScripting(false))
	if err != nil {
		return nil, err
	}
	d := &document{page: at, base: base, root: root, body: root, frame: root, extents: map[*html.Node]*extent{}}
	d.readDeclarations()
	d.measure(root, 0)
	return d, nil
}

func (d *document) kind() Kind {
	marked := d.frame.Data == "article" || d.meta["og:type"] == "article"
	unlisted := strings.Contains(strings.ToLower(d.meta["robots"]), "noindex")
	long := d.extents[d.body].prose >= articleLetters
	asks := wallWords.MatchString(d.title) || wallWords.MatchString(textOf(d.headline))
	switch {
	case len(d.dates) > 0:
		return Article
	case asks && (unlisted || !marked && d.extents[d.body].prose < 4*articleLetters):
		return Wall
	case marked, long && !unlisted:
		return Article
	case unlisted:
		return Unlisted
	}
	return Other
}

// headlineText prefers the headline that readers see. The <title> is no substitute, because it is
// often only the name of the site.
func (d *document) headlineText() string {
	return cmp.Or(textOf(d.headline), plainText(d.statedHeadline), plainText(d.meta["og:title"]))
}

func attribute(n *html.Node, name string) string {
	for _, a := range n.Attr {
		if a.Key == name {
			return strings.TrimSpace(a.Val)
		}
	}
	return ""
}

// set returns the words of a list as a set.
func set(list string) map[string]bool {
	words := map[string]bool{}
	for word := range strings.FieldsSeq(list) {
		words[word] = true
	}
	return words
}

var (
	unreadElements = set("script style template svg head select textarea iframe noembed audio")
	phraseElements = set("a b i u em strong sub sup abbr mark wbr")
	markup         = lazyregexp.New(`</?[a-zA-Z][^<>]*>`)
)

// textOf returns the text in a node on one line. The node may be nil.
func textOf(n *html.Node) string {
	var text strings.Builder
	var write func(*html.Node)
	write = func(n *html.Node) {
		switch {
		case n.Type == html.TextNode:
			text.WriteString(n.Data)
		case !unreadElements[n.Data]:
			gap := " "
			if phraseElements[n.Data] || n.Type == html.CommentNode {
				gap = ""
			}
			text.WriteString(gap)
			for child := range n.ChildNodes() {
				write(child)
			}
			text.WriteString(gap)
		}
	}
	if n != nil {
		write(n)
	}
	return strings.Join(strings.Fields(text.String()), " ")
}

// plainText returns a value that may contain HTML as one line of text.
func plainText(value string) string {
	return strings.Join(strings.Fields(html.UnescapeString(markup.ReplaceAllString(value, " "))), " ")
}
