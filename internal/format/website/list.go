// Package website reads what a website says about itself: its sitemaps and feeds (list.go), the
// articles on its pages (page.go), and its robots.txt (robots.go).
//
// A page is read in five steps: what it declares to programs (declared.go), where its article is
// (outline.go), which pictures that part shows (shown.go), what is written beside each
// (credits.go), and when it was published (date.go). picture.go recognises the sizes and formats of
// one picture, and encoding.go converts lists and pages to UTF-8.
//
// It reads sitemaps in XML and in plain text (sitemaps.org, with Google's extensions for images and
// videos), RSS 1.0 and 2.0, and Atom, the feeds with Media RSS. Elements are recognised by their local
// names, because many sites misspell the namespaces. Nothing here does I/O.
package website

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"net/url"
	"slices"
	"strings"

	"golang.org/x/net/html"
)

// MaxListBytes is the size of the largest sitemap that sitemaps.org allows, once it is unpacked.
const MaxListBytes = 50 << 20

// MaxElements bounds the elements in one entry of a list. A sitemap's entry may name 1,000
// pictures.
const MaxElements = 10_000

// maxBaseBytes bounds an xml:base, which every address in its scope repeats. It is the length of the
// longest address that sitemaps.org allows.
const maxBaseBytes = 2048

// ErrNoList is the error for a document that is neither a sitemap nor a feed.
var ErrNoList = errors.New("it is not a sitemap or a feed")

// errPHPWarning is the error for a document that begins with <br>, as a faulty plug-in makes it do.
var errPHPWarning = errors.New("it begins with a warning from PHP, or with other HTML, instead of XML")

// List is a sitemap or a feed. All its addresses are absolute.
type List struct {
	Sitemaps []Entry `json:"sitemaps,omitempty"` // of a sitemap index
	Pages    []Entry `json:"pages,omitempty"`
	// HasStrayBytes means that the list has bytes that are not valid UTF-8, and declares no other
	// encoding. Its texts and addresses have U+FFFD in their place.
	HasStrayBytes bool `json:"hasStrayBytes,omitzero"`
}

// Entry is a page or a further sitemap.
type Entry struct {
	URL string `json:"url"`
	// Version changes when the page does. It is a sitemap's lastmod, a digest of a feed's item, or "".
	Version string `json:"version,omitzero"`
	// InSitemap means that the address was written for search engines. A feed's may be for one reader.
	InSitemap bool `json:"inSitemap,omitzero"`

	// These are what the list itself says about an article, as in [Page].
	Headline  string    `json:"headline,omitzero"`
	Published string    `json:"published,omitzero"`
	Pictures  []Picture `json:"pictures,omitempty"`
	// TooLarge means that the entry has more than MaxElements elements, so that only its address
	// was read.
	TooLarge bool `json:"tooLarge,omitzero"`
}

// element is an XML element with everything in it.
type element struct {
	XMLName    xml.Name
	Attributes []xml.Attr
	Text       string
	Children   []element
}

// read reads the rest of an element. It counts room down for each element in it, and skips those
// beyond zero.
func (e *element) read(decoder *xml.Decoder, room *int) error {
	var text strings.Builder
	for {
		token, err := decoder.Token()
		switch token := token.(type) {
		case xml.CharData:
			text.Write(token)
		case xml.EndElement:
			e.Text = text.String()
			return nil
		case xml.StartElement:
			if *room--; *room < 0 {
				err = decoder.Skip()
				break
			}
			child := element{XMLName: token.Name, Attributes: token.Attr}
			err = child.read(decoder, room)
			e.Children = append(e.Children, child)
		}
		if err != nil {
			return err
		}
	}
}

// ParseList parses a sitemap or a feed that was found at an address. It ignores the characters that
// XML forbids, and whatever follows the root element. The error is ErrNoList, or says why the
// document cannot be read.
func ParseList(document []byte, at *url.URL) (*List, error) {
	text, hasStrayBytes, err := decodeList(document)
	if err != nil {
		return nil, err
	}
	parse := parseXML
	if bytes.HasPrefix(bytes.TrimSpace(text), []byte("http")) {
		parse = parseText
	}
	list, err := parse(text, at)
	if err != nil {
		return nil, err
	}
	list.HasStrayBytes = hasStrayBytes
	return list, nil
}

// parseXML parses a list that decodeList has converted.
func parseXML(document []byte, at *url.URL) (*List, error) {
	decoder := xml.NewDecoder(bytes.NewReader(document))
	decoder.Strict, decoder.Entity = false, xml.HTMLEntity // feeds often have a bare & or an &nbsp;
	decoder.CharsetReader = func(_ string, in io.Reader) (io.Reader, error) { return in, nil }
	for {
		token, err := decoder.Token()
		root, isRoot := token.(xml.StartElement)
		switch {
		case errors.Is(err, io.EOF):
			return nil, ErrNoList
		case err != nil:
			return nil, damaged(err)
		case !isRoot:
		case root.Name.Local == "br":
			return nil, errPHPWarning
		case entryOf[root.Name.Local] == "":
			return nil, ErrNoList
		default:
			return readRoot(decoder, &element{XMLName: root.Name, Attributes: root.Attr}, at)
		}
	}
}

func damaged(cause error) error { return fmt.Errorf("it is cut off or damaged: %w", cause) }

// readRoot reads the entries of a list, up to the end of its root element.
func readRoot(decoder *xml.Decoder, root *element, at *url.URL) (*List, error) {
	list := new(List)
	bases := []*url.URL{root.base(at)} // one for each open element
	for len(bases) > 0 {
		token, err := decoder.Token()
		switch token := token.(type) {
		case xml.EndElement:
			bases = bases[:len(bases)-1]
		case xml.StartElement:
			e := element{XMLName: token.Name, Attributes: token.Attr}
			base := e.base(bases[len(bases)-1])
			switch {
			case e.XMLName.Local == entryOf[root.XMLName.Local]:
				room := MaxElements
				if err = e.read(decoder, &room); err == nil {
					list.add(&e, at, base, room < 0)
				}
			case len(bases) == MaxElements:
				err = fmt.Errorf("its elements are nested more than %d deep", MaxElements)
			default:
				bases = append(bases, base)
			}
		}
		if err != nil {
			return nil, damaged(err)
		}
	}
	// A stray end tag, such as </p>, also closes the root, which would lose the later entries. The
	// decoder then fails without reading any further.
	end := decoder.InputOffset()
	_, err := decoder.Token()
	if _, isSyntax := errors.AsType[*xml.SyntaxError](err); isSyntax && decoder.InputOffset() == end {
		return nil, damaged(err)
	}
	return list, nil
}

// entryOf has the name of the entries under each kind of root element.
var entryOf = map[string]string{"sitemapindex": "sitemap", "urlset": "url", "rss": "item", "RDF": "item", "feed": "entry"}

// parseText parses a sitemap that has one address on each line.
func parseText(document []byte, base *url.URL) (*List, error) {
	list := new(List)
	for _, line := range strings.FieldsFunc(string(document), func(r rune) bool { return r == '\n' || r == '\r' }) {
		switch line = strings.TrimSpace(line); {
		case line == "":
		case !strings.HasPrefix(line, "http") || resolve(base, line) == "":
			return nil, ErrNoList
		default:
			list.Pages = append(list.Pages, Entry{URL: resolve(base, line), InSitemap: true})
		}
	}
	return list, nil
}

// add adds an entry. at is the list's address, and base is what xml:base makes of it in the entry.
func (l *List) add(e *element, at, base *url.URL, tooLarge bool) {
	entry := Entry{URL: resolve(base, e.textOf("loc")), Version: e.textOf("lastmod"), InSitemap: true}
	if name := e.XMLName.Local; name == "item" || name == "entry" {
		// An item's date often stays the same when its article is edited.
		entry = Entry{URL: e.article(base), Version: fmt.Sprintf("%.12x", sha256.Sum256(fmt.Append(nil, *e)))}
	}
	page, err := url.Parse(entry.URL)
	switch {
	case entry.URL == "" || err != nil:
	case e.XMLName.Local == "sitemap":
		l.Sitemaps = append(l.Sitemaps, entry)
	case tooLarge:
		l.Pages = append(l.Pages, Entry{URL: entry.URL, TooLarge: true})
	default:
		found := albumOf(nil)
		if base == at { // without an xml:base, pictures are relative to their article
			base = page
		}
		e.findPictures(page, base, Picture{}, found.add)
		entry.Pictures = found.list()
		entry.Headline, entry.Published = e.publication()
		l.Pages = append(l.Pages, entry)
	}
}

// publication returns the headline and the day that a feed or a news sitemap gives for an article.
func (e *element) publication() (headline, published string) {
	for i := range e.Children {
		if e.Children[i].XMLName.Local == "news" {
			return e.Children[i].publication()
		}
	}
	day, _ := findDay(cmp.Or(e.textOf("pubDate"), e.textOf("published"), e.textOf("publication_date"), e.textOf("date")))
	return plainText(e.textOf("title")), formatDay(day)
}

// base returns the address against which the links in an element are resolved. That is outer, unless
// the element has an xml:base.
func (e *element) base(outer *url.URL) *url.URL {
	declared := e.attribute("base")
	if declared == "" {
		return outer
	}
	base, err := outer.Parse(declared)
	if err != nil || len(base.String()) > maxBaseBytes {
		return outer
	}
	return base
}

// article returns the absolute address of the article of a feed's item, or "".
func (e *element) article(base *url.URL) string {
	guid := ""
	for i := range e.Children {
		switch child := &e.Children[i]; child.XMLName.Local {
		case "link":
			address := cmp.Or(child.attribute("href"), strings.TrimSpace(child.Text))
			if rel := child.attribute("rel"); address != "" && (rel == "" || rel == "alternate") {
				return resolve(child.base(base), address)
			}
		case "guid":
			if child.attribute("isPermaLink") != "false" {
				guid = resolve(child.base(base), child.Text)
			}
		}
	}
	return guid
}

// findPictures passes the pictures in an entry to found. p has the credits of the enclosing
// elements, and as in Media RSS, the nearest ones apply.
func (e *element) findPictures(page, base *url.URL, p Picture, found func(Picture)) {
	if own := slices.Concat(e.textsOf("credit"), e.textsOf("copyright")); len(own) > 0 {
		p.FeedCredits = addText(nil, own...)
	}
	inherited := p
	name := e.XMLName.Local
	switch {
	case p.addFile(base, e.mediaAddress()):
		for _, caption := range slices.Concat(e.textsOf("caption"), e.textsOf("description")) {
			p.addCaption(plainText(caption))
		}
		found(p)
	case name == "encoded", name == "description", name == "content", name == "summary":
		// HTML that cannot be parsed is on the article's page too, where it is reported.
		if d, err := parseDocument(strings.NewReader(e.asHTML()), page, base); err == nil {
			for _, shown := range d.pictures() {
				found(shown)
			}
		}
	}
	for i := range e.Children {
		if e.attribute("type") != "xhtml" {
			e.Children[i].findPictures(page, e.Children[i].base(base), inherited, found)
		}
	}
}

// mediaAddress returns the address of the picture or the video that an element names, or "".
func (e *element) mediaAddress() string {
	kind := cmp.Or(e.attribute("medium"), e.attribute("type"))
	switch name := e.XMLName.Local; {
	case kind != "" && !strings.HasPrefix(kind, "image") && !strings.HasPrefix(kind, "video"):
	case name == "content", name == "thumbnail", name == "enclosure":
		return e.attribute("url")
	case name == "link" && e.attribute("rel") == "enclosure":
		return e.attribute("href")
	case name == "image":
		return e.textOf("loc")
	case name == "content_loc", name == "thumbnail_loc":
		return e.Text
	case name == "img": // in HTML that a feed has not escaped
		return e.attribute("src")
	}
	return ""
}

// asHTML returns the HTML in an element, which is its text except in Atom's XHTML.
func (e *element) asHTML() string {
	if e.attribute("type") != "xhtml" {
		return e.Text
	}
	var text strings.Builder
	e.writeHTML(&text)
	return text.String()
}

func (e *element) writeHTML(w io.Writer) {
	fmt.Fprintf(w, "<%s", e.XMLName.Local)
	for _, a := range e.Attributes {
		fmt.Fprintf(w, ` %s="%s"`, a.Name.Local, html.EscapeString(a.Value))
	}
	fmt.Fprintf(w, ">%s", html.EscapeString(e.Text))
	for i := range e.Children {
		e.Children[i].writeHTML(w)
	}
	fmt.Fprintf(w, "</%s>", e.XMLName.Local)
}

func (e *element) attribute(name string) string {
	for _, a := range e.Attributes {
		if a.Name.Local == name {
			return strings.TrimSpace(a.Value)
		}
	}
	return ""
}

// textsOf returns the texts of the children with a name.
func (e *element) textsOf(name string) (texts []string) {
	for i := range e.Children {
		if text := strings.TrimSpace(e.Children[i].Text); e.Children[i].XMLName.Local == name && text != "" {
			texts = append(texts, text)
		}
	}
	return texts
}

func (e *element) textOf(name string) string { return cmp.Or(e.textsOf(name)...) }

// resolve returns the absolute form of a web address without its fragment, or "" for anything else.
func resolve(base *url.URL, address string) string {
	if address = strings.TrimSpace(address); address == "" {
		return ""
	}
	u, err := base.Parse(address)
	if err != nil || u.Scheme != "https" && u.Scheme != "http" || u.Host == "" {
		return ""
	}
	u.Fragment, u.Host = "", strings.ToLower(u.Host)
	return u.String()
}
