// Package website reads what a website says about itself: its sitemaps and feeds (list.go), the
// pictures and videos on its pages (page.go), and its robots.txt (robots.go).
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

	"golang.org/x/net/html/charset"

	"mirnode/internal/base/textfile"
)

// MaxListBytes is the size of the largest sitemap that sitemaps.org allows, once it is unpacked.
const MaxListBytes = 50 << 20

// ErrNoList is the error for a document that is neither a sitemap nor a feed.
var ErrNoList = errors.New("it is not a sitemap or a feed")

// List is a sitemap or a feed. All its addresses are absolute.
type List struct {
	Sitemaps []Entry `json:"sitemaps,omitempty"` // of a sitemap index
	Pages    []Entry `json:"pages,omitempty"`
}

// Entry is a page or a further sitemap.
type Entry struct {
	URL string `json:"url"`
	// Version changes when the page does. It is a sitemap's lastmod, a digest of a feed's item, or "".
	Version string  `json:"version,omitzero"`
	Media   []Media `json:"media,omitempty"` // what the list itself names
}

// Media is the address of a picture or a video.
type Media struct {
	URL     string   `json:"url"`
	Credits []string `json:"credits,omitempty"` // from Media RSS
	// Picture is the same for all sizes that one HTML element offers, and is "" outside such an element.
	Picture string `json:"picture,omitzero"`
}

// element is an XML element with everything in it.
type element struct {
	XMLName    xml.Name
	Attributes []xml.Attr `xml:",any,attr"`
	Text       string     `xml:",chardata"`
	Children   []element  `xml:",any"`
}

// ParseList parses a sitemap or a feed that was found at base. The error is ErrNoList, or says why the
// XML cannot be read.
func ParseList(document []byte, base *url.URL) (*List, error) {
	document = bytes.TrimSpace(textfile.Decode(document))
	if bytes.HasPrefix(document, []byte("http")) {
		return parseText(string(document), base)
	}
	decoder := xml.NewDecoder(bytes.NewReader(document))
	decoder.Strict, decoder.Entity = false, xml.HTMLEntity // feeds often have a bare & or an &nbsp;
	decoder.CharsetReader = func(label string, in io.Reader) (io.Reader, error) {
		if utf8.Valid(document) { // whatever it declares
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
		case root == "":
			root = start.Name.Local
			if entryOf[root] == "" {
				return nil, ErrNoList
			}
		case start.Name.Local == entryOf[root]:
			var e element
			if err = decoder.DecodeElement(&e, &start); err == nil {
				list.add(&e, base)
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
	list := new(List)
	for _, line := range strings.FieldsFunc(document, func(r rune) bool { return r == '\n' || r == '\r' }) {
		switch line = strings.TrimSpace(line); {
		case line == "":
		case !strings.HasPrefix(line, "http") || resolve(base, line) == "":
			return nil, ErrNoList
		default:
			list.Pages = append(list.Pages, Entry{URL: resolve(base, line)})
		}
	}
	return list, nil
}

func (l *List) add(e *element, base *url.URL) {
	entry := Entry{URL: resolve(base, e.textOf("loc")), Version: e.textOf("lastmod")}
	if name := e.XMLName.Local; name == "item" || name == "entry" {
		// An item's date often stays the same when its article is edited.
		entry = Entry{URL: resolve(base, e.article()), Version: fmt.Sprintf("%.12x", sha256.Sum256(fmt.Append(nil, *e)))}
	}
	page, err := url.Parse(entry.URL)
	switch {
	case entry.URL == "" || err != nil:
	case e.XMLName.Local == "sitemap":
		l.Sitemaps = append(l.Sitemaps, entry)
	default:
		found := finder{page: page, base: page}
		found.inElement(e, nil)
		entry.Media = found.media
		l.Pages = append(l.Pages, entry)
	}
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

// inElement finds the media in an entry. As in Media RSS, the nearest credits apply.
func (f *finder) inElement(e *element, credits []string) {
	if own := slices.Concat(e.textsOf("credit"), e.textsOf("copyright")); len(own) > 0 {
		credits = own
	}
	kind := cmp.Or(e.attribute("medium"), e.attribute("type"))
	visual := kind == "" || strings.HasPrefix(kind, "image") || strings.HasPrefix(kind, "video")
	switch name := e.XMLName.Local; {
	case e.attribute("url") != "": // media:content, media:thumbnail or an enclosure
		if visual && (name == "content" || name == "thumbnail" || name == "enclosure") {
			f.add(e.attribute("url"), credits)
		}
	case name == "link" && e.attribute("rel") == "enclosure" && visual:
		f.add(e.attribute("href"), credits)
	case name == "image":
		f.add(e.textOf("loc"), credits)
	case name == "content_loc", name == "thumbnail_loc":
		f.add(e.Text, credits)
	case name == "img": // in Atom's XHTML
		f.add(e.attribute("src"), nil)
	case name == "encoded", name == "description", name == "content", name == "summary":
		f.inHTML(strings.NewReader(e.Text))
	}
	for i := range e.Children {
		f.inElement(&e.Children[i], credits)
	}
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
