// Package website reads what a website says about itself: its sitemaps and feeds (list.go), the
// articles on its pages (page.go), and its robots.txt (robots.go).
//
// A page is read in five steps: what it declares to programs (declared.go), where its article is
// (outline.go), which pictures that part shows (shown.go), what is written beside each
// (credits.go), and when it was published (date.go). picture.go recognises the sizes and formats of
// one picture.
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
	"unicode/utf8"

	"golang.org/x/net/html"
	"golang.org/x/net/html/charset"

	"mirnode/internal/base/textfile"
)

// MaxListBytes is the size of the largest sitemap that sitemaps.org allows, once it is unpacked.
const MaxListBytes = 50 << 20

// MaxElements bounds the elements in one entry of a list. A sitemap's entry may name 1,000
// pictures.
const MaxElements = 10_000

// ErrNoList is the error for a document that is neither a sitemap nor a feed.
var ErrNoList = errors.New("it is not a sitemap or a feed")

// errPHPWarning is the error for a document that begins with <br>, as a faulty plug-in makes it do.
var errPHPWarning = errors.New("it begins with a warning from PHP, or with other HTML, instead of XML")

// List is a sitemap or a feed. All its addresses are absolute.
type List struct {
	Sitemaps []Entry `json:"sitemaps,omitempty"` // of a sitemap index
	Pages    []Entry `json:"pages,omitempty"`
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

// ParseList parses a sitemap or a feed that was found at base. The error is ErrNoList, or says why
// the document cannot be read.
func ParseList(document []byte, base *url.URL) (*List, error) {
	if textfile.IsUnmarkedUTF16(document) {
		return nil, textfile.ErrNotText
	}
	document = textfile.Decode(document)
	if bytes.HasPrefix(bytes.TrimSpace(document), []byte("http")) {
		return parseText(string(document), base)
	}
	decoder := xml.NewDecoder(bytes.NewReader(document))
	decoder.Strict, decoder.Entity = false, xml.HTMLEntity // feeds often have a bare & or an &nbsp;
	decoder.CharsetReader = func(label string, in io.Reader) (io.Reader, error) {
		// A headline is signed permanently, so it must not be garbled. Valid UTF-8 stays as it is,
		// whatever it declares. UTF-16 is already decoded, and the decoder of UTF-8 would hide a
		// stray byte.
		if _, name := charset.Lookup(label); utf8.Valid(document) || strings.HasPrefix(name, "utf-") {
			return in, nil
		}
		return charset.NewReaderLabel(label, in)
	}
	list, root := new(List), ""
	for {
		token, err := decoder.Token()
		start, isStart := token.(xml.StartElement)
		switch {
		case errors.Is(err, io.EOF) && root == "":
			return nil, ErrNoList
		case errors.Is(err, io.EOF):
			return list, nil
		case !isStart:
		case root == "" && start.Name.Local == "br":
			return nil, errPHPWarning
		case root == "":
			root = start.Name.Local
			if entryOf[root] == "" {
				return nil, ErrNoList
			}
		case start.Name.Local == entryOf[root]:
			e, room := element{XMLName: start.Name}, MaxElements
			if err = e.read(decoder, &room); err == nil {
				list.add(&e, base, room < 0)
			}
		}
		if err != nil {
			return nil, fmt.Errorf("it is cut off or damaged: %w", err)
		}
	}
}

// entryOf has the name of the entries under each kind of root element.
var entryOf = map[string]string{"sitemapindex": "sitemap", "urlset": "url", "rss": "item", "RDF": "item", "feed": "entry"}

// parseText parses a sitemap that has one address on each line.
func parseText(document string, base *url.URL) (*List, error) {
	if !utf8.ValidString(document) {
		return nil, errors.New("it is not in UTF-8, which a sitemap in plain text has to be")
	}
	list := new(List)
	for _, line := range strings.FieldsFunc(document, func(r rune) bool { return r == '\n' || r == '\r' }) {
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

func (l *List) add(e *element, base *url.URL, tooLarge bool) {
	entry := Entry{URL: resolve(base, e.textOf("loc")), Version: e.textOf("lastmod"), InSitemap: true}
	if name := e.XMLName.Local; name == "item" || name == "entry" {
		// An item's date often stays the same when its article is edited.
		entry = Entry{URL: resolve(base, e.article()), Version: fmt.Sprintf("%.12x", sha256.Sum256(fmt.Append(nil, *e)))}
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
		e.findPictures(page, Picture{}, found.add)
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

// article returns the address of the article of a feed's item.
func (e *element) article() string {
	guid := ""
	for i := range e.Children {
		switch child := &e.Children[i]; child.XMLName.Local {
		case "link":
			address := cmp.Or(child.attribute("href"), strings.TrimSpace(child.Text))
			if rel := child.attribute("rel"); address != "" && (rel == "" || rel == "alternate") {
				return address
			}
		case "guid":
			if child.attribute("isPermaLink") != "false" {
				guid = child.Text
			}
		}
	}
	return guid
}

// findPictures passes the pictures in an entry to found. p has the credits of the enclosing
// elements, and as in Media RSS, the nearest ones apply.
func (e *element) findPictures(page *url.URL, p Picture, found func(Picture)) {
	if own := slices.Concat(e.textsOf("credit"), e.textsOf("copyright")); len(own) > 0 {
		p.FeedCredits = addText(nil, own...)
	}
	inherited := p
	name := e.XMLName.Local
	switch {
	case p.addFile(page, e.mediaAddress()):
		for _, caption := range slices.Concat(e.textsOf("caption"), e.textsOf("description")) {
			p.addCaption(plainText(caption))
		}
		found(p)
	case name == "encoded", name == "description", name == "content", name == "summary":
		// HTML that cannot be parsed is on the article's page too, where it is reported.
		if d, err := parseDocument(strings.NewReader(e.asHTML()), page); err == nil {
			for _, shown := range d.pictures() {
				found(shown)
			}
		}
	}
	for i := range e.Children {
		if e.attribute("type") != "xhtml" {
			e.Children[i].findPictures(page, inherited, found)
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
