package website

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"golang.org/x/net/html"

	"mirnode/internal/base/lazyregexp"
)

// declared is what a page tells programs, in <meta> elements and in schema.org's JSON-LD.
type declared struct {
	meta           map[string]string // the first value for each name, which is in lower case
	title          string
	canonical      string
	statedHeadline string
	dates          []string  // of the publication, as they are written
	previews       []Picture // the pictures that stand for the article elsewhere
	described      []Picture // any picture for which the structured data has a credit or a caption
}

var (
	publicationName = lazyregexp.New(`(^|[:._-])(publi(sh|shed|cation)[_-]?(time|date|at)|published|pub[_-]?date|` +
		`date[._-]?published|issued|release_date)$|^((dc|dcterms)\.)?date$`)
	cdataMark   = lazyregexp.New(`^[/* ]*<!\[CDATA\[[/* ]*|[/* ]*\]\]>[/* ]*$`)
	articleType = lazyregexp.New(`Article|Posting|Report|Review|Recipe`)
	// defaultPreview matches the names of the previews that a site gives to articles without a
	// picture.
	defaultPreview = lazyregexp.New(`(?i)logo|default|fallback|placeholder|favicon|(^|[^a-z])icon([^a-z]|$)|` +
		`^(fb|facebook|twitter|social|share|media|image|card|[_-])+$`)
)

func (d *document) readDeclarations() {
	d.meta = map[string]string{}
	for n := range d.root.Descendants() {
		switch {
		case n.Type != html.ElementNode:
		case n.Data == "base":
			if base, err := d.page.Parse(attribute(n, "href")); err == nil {
				d.base = base
			}
		case n.Data == "title":
			d.title = cmp.Or(d.title, textOf(n))
		case n.Data == "link" && strings.EqualFold(attribute(n, "rel"), "canonical"):
			d.canonical = cmp.Or(d.canonical, resolve(d.base, attribute(n, "href")))
		case n.Data == "meta":
			d.readMeta(n)
		case n.Data == "script" && strings.Contains(attribute(n, "type"), "ld+json") && n.FirstChild != nil:
			var data any
			text := strings.Join(strings.Fields(n.FirstChild.Data), " ") // many sites leave line breaks in strings
			if json.Unmarshal([]byte(cdataMark.ReplaceAllString(text, "")), &data) == nil {
				d.readStructured(data, true)
			}
		}
	}
}

func (d *document) readMeta(n *html.Node) {
	name := strings.ToLower(cmp.Or(attribute(n, "property"), attribute(n, "name"), attribute(n, "itemprop")))
	value := attribute(n, "content")
	switch {
	case value == "":
	case name == "og:image", name == "twitter:image", name == "twitter:image:src":
		d.addPreview(value)
	case strings.HasSuffix(name, ":image:alt") && len(d.previews) > 0:
		d.previews[len(d.previews)-1].addCaption(value)
	case publicationName.MatchString(name) && d.meta[name] == "":
		d.dates = append(d.dates, value)
	}
	d.meta[name] = cmp.Or(d.meta[name], value)
}

func (d *document) addPreview(address string) {
	var p Picture
	if p.addFile(d.base, address) && len(d.previews) < maxPictures {
		d.previews = append(d.previews, p)
	}
}

// readStructured reads a value of JSON-LD. Only an object at the top describes the page itself,
// whereas a nested article is a related or a reviewed one.
func (d *document) readStructured(value any, top bool) {
	switch value := value.(type) {
	case []any:
		for _, item := range value {
			d.readStructured(item, top)
		}
	case map[string]any:
		kind := strings.Join(textsIn(value["@type"]), " ")
		switch {
		case strings.Contains(kind, "ImageObject"), strings.Contains(kind, "VideoObject"):
			d.readMediaObject(value)
		case top && articleType.MatchString(kind):
			d.dates = append(d.dates, textsIn(value["datePublished"])...)
			d.statedHeadline = cmp.Or(d.statedHeadline, cmp.Or(textsIn(value["headline"])...))
			for _, address := range textsIn(value["image"], "contentUrl", "url") {
				d.addPreview(address)
			}
		}
		for _, name := range slices.Sorted(maps.Keys(value)) {
			d.readStructured(value[name], top && (name == "@graph" || name == "mainEntity"))
		}
	}
}

func (d *document) readMediaObject(object map[string]any) {
	var p Picture
	for _, address := range textsIn(object, "contentUrl", "url", "thumbnailUrl") {
		p.addFile(d.base, address)
	}
	for _, member := range []string{"creditText", "copyrightNotice", "copyrightHolder", "creator", "author"} {
		for _, credit := range textsIn(object[member], "name") {
			p.addCredit(plainText(credit))
		}
	}
	for _, caption := range textsIn(object, "caption", "description") {
		p.addCaption(plainText(caption))
	}
	if len(p.Credits)+len(p.Captions) > 0 && len(d.described) < maxPictures {
		d.described = append(d.described, p)
	}
}

// textsIn returns the strings in a value of JSON-LD. Of an object, it reads only the named members.
func textsIn(value any, members ...string) (texts []string) {
	switch value := value.(type) {
	case string:
		return []string{value}
	case []any:
		for _, item := range value {
			texts = append(texts, textsIn(item, members...)...)
		}
	case map[string]any:
		for _, name := range members {
			texts = append(texts, textsIn(value[name])...)
		}
	}
	return texts
}

// hasOwnPreview is false for a front page or a profile, whose preview is a logo or an article's
// picture.
func (d *document) hasOwnPreview() bool {
	return d.meta["og:type"] != "website" && d.meta["og:type"] != "profile" || len(d.dates) > 0
}

// withDeclared adds the previews, and the credits of the structured data, to the pictures that a
// page shows.
func (d *document) withDeclared(shown []Picture) []Picture {
	all := albumOf(shown)
	for _, p := range d.previews {
		isDefault := defaultPreview.MatchString(nameOf(p.Files[0])) || themePath.MatchString(p.Files[0])
		if d.hasOwnPreview() && (all.find(&p) != nil || !isDefault) {
			all.addUnseen(p)
		}
	}
	for _, p := range d.described {
		if known := all.find(&p); known != nil {
			known.merge(Picture{Credits: p.Credits, Captions: p.Captions})
		}
	}
	return all.list()
}
